package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.io.Backrest;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.plan.EarlierVersions;
import dev.koi.drivers.postgresql.plan.RepositoryRules;
import dev.koi.drivers.postgresql.plan.RestorePlanner;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes a backup of the primary into each repository: a full one every few days, else an
 * incremental one.
 */
public record Backup(Instance pg) {

  public void run() {
    boolean ordered = pg.call().has("KOI_ORDERED");
    if (!pg.parameters().hasStanza()) {
      throw new Failure("Backups need pgBackRest: give the service the parameter stanza.");
    }
    if (pg.parameters().isRehearsal()) {
      if (ordered) {
        throw new Failure("A rehearsal takes no backup, because it does not write to the stanza.");
      }
      pg.out().line("Skipping the scheduled backup: this cluster is a rehearsal");
      return;
    }
    Disk.makeFolder(pg.state());
    while (!Locks.tryWith(pg.state("backup.lock"), () -> backUpAll(ordered))) {
      pg.out().progress("waiting for the backup that is running");
      Time.sleep(1000);
    }
  }

  private void backUpAll(boolean ordered) {
    Server server = new Server(pg);
    if (!server.isReady()) {
      throw new Failure("PostgreSQL is not running.");
    }
    DataDirectory data = new DataDirectory(pg);
    String systemId = data.control().systemId();
    Repository repository = new Repository(pg);
    new Backrest(pg).requireValidConfig();
    Repositories found =
        Locks.with(repository.lock(), () -> repository.prepareStanza(systemId, ordered));
    // pgBackRest takes the timeline from the control file, which gets it with the first checkpoint.
    if (data.newestTimeline() > data.control().checkpoint().timeline()) {
      new ServerLog(pg).require(server.sql().run("CHECKPOINT"));
    }
    List<String> before = ordered ? List.of() : Text.words(pg.read(Marker.BACKED_UP));
    List<String> done = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    found
        .all()
        .forEach((key, facts) ->
            backUp(facts, systemId, before.contains(key.toString()))
                .ifPresentOrElse(
                    error -> errors.add(found.about(key, error)), () -> done.add(key.toString())));
    pg.conditions().clear("repository"); // `status` looks again
    pg.conditions().clear("archive");
    if (!errors.isEmpty()) {
      pg.set(Marker.BACKED_UP, String.join(" ", done));
      throw new Failure(String.join("\n", errors));
    }
    pg.clear(Marker.BACKED_UP);
  }

  /** Returns the error if it fails. */
  private Optional<String> backUp(RepositoryFacts facts, String systemId, boolean repeated) {
    String name = pg.parameters().stanza();
    long now = Instant.now().getEpochSecond();
    return switch (facts) {
      case RepositoryFacts.Stanza stanza when !stanza.systemId().equals(systemId) ->
          Optional.of("The stanza " + name + " holds the backups of another database.");
      case RepositoryFacts.Stanza stanza
          when repeated && RepositoryRules.skipsRepetition(stanza.backups(), now) ->
          Optional.empty();
      case RepositoryFacts.Stanza stanza -> {
        boolean full =
            pg.call().flag("KOI_BACKUP_FULL")
                || RestorePlanner.isFullBackupDue(
                    stanza.backups(), pg.call().number("FULL_BACKUP_DAYS", 7), now);
        yield new Backrest(pg)
            .backUp(stanza.repository(), full, EarlierVersions.postponesExpiry(stanza, full))
            .map(RepositoryRules::explainBackupError)
            .or(() -> completeHistory(stanza));
      }
      case RepositoryFacts.Missing _ ->
          Optional.of("The repository no longer has the stanza " + name + ".");
      case RepositoryFacts.Failing(String cause) ->
          Optional.of("The repository of pgBackRest cannot be read: " + cause);
    };
  }

  /** A repository that was added after the last promotion lacks a file that each restore needs. */
  private Optional<String> completeHistory(RepositoryFacts.Stanza stanza) {
    DataDirectory data = new DataDirectory(pg);
    Backrest backrest = new Backrest(pg);
    long timeline = data.newestTimeline();
    return backrest.history(stanza, timeline).isPresent()
        ? Optional.empty()
        : backrest.archive(data.historyFile(timeline));
  }
}
