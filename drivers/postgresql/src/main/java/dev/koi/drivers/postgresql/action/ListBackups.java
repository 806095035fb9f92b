package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.io.Backrest;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Repository;
import java.util.ArrayList;
import java.util.List;

/** Prints each repository's backups, and the periods that it can restore. It changes nothing. */
public record ListBackups(Instance pg) {

  public void run() {
    if (!pg.parameters().hasStanza()) {
      throw new Failure("Backups need pgBackRest: give the service the parameter stanza.");
    }
    new Backrest(pg)
        .askEach(this::describe).values().stream().flatMap(List::stream).forEach(pg.out()::line);
  }

  private List<String> describe(long key) {
    List<String> lines = new ArrayList<>(List.of("KOI_REPOSITORY repo" + key));
    switch (new Backrest(pg).read(key)) {
      case RepositoryFacts.Failing(String cause) -> lines.add(problem(cause));
      case RepositoryFacts.Missing _ ->
          lines.add(problem("it has no stanza " + pg.parameters().stanza()));
      case RepositoryFacts.Stanza stanza -> {
        stanza.earlier().forEach(each -> describe(each, " " + each.version(), lines));
        describe(stanza, "", lines);
      }
    }
    return lines;
  }

  private void describe(RepositoryFacts.Stanza database, String suffix, List<String> lines) {
    database.backups().forEach(backup -> lines.add(line(backup)));
    try {
      new Repository(pg)
          .periods(database)
          .forEach(period -> lines.add("KOI_PERIOD " + period.from() + " " + period.to() + suffix));
    } catch (Failure e) {
      lines.add(problem(e.text()));
    }
  }

  private static String problem(String cause) {
    return "KOI_PROBLEM " + cause.replace('\n', ' ');
  }

  private static String line(BackupSet backup) {
    return "KOI_BACKUP_SET %s %s %d %d %s"
        .formatted(
            backup.label(),
            backup.type(),
            backup.time(),
            backup.bytes(),
            Lsn.format(backup.end().lsn()));
  }
}
