package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.io.Collations;
import dev.koi.drivers.postgresql.io.Conversion;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Installation;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Rehearsal;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.Statistics;
import dev.koi.drivers.postgresql.io.Successor;
import dev.koi.drivers.postgresql.plan.CopyRules;
import dev.koi.drivers.postgresql.plan.UpgradeRules;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/** The tasks of {@code koi replica upgrade}, which converts the master's data with pg_upgrade. */
public record Upgrade(Instance pg) {

  public void run() {
    String task = pg.call().require("KOI_UPGRADE");
    switch (task) {
      case "describe" -> describe();
      case "check" -> {
        Successor successor = successor();
        check(successor);
        pg.out().line("KOI_UPGRADE conversion " + successor.from());
      }
      case "prepare" -> prepare(successor());
      case "convert" -> Conversion.run(successor(), links());
      case "finish" -> finish();
      default -> throw Failure.unparsable("the variable KOI_UPGRADE", task);
    }
  }

  private long wanted() {
    String to = pg.call().require("KOI_UPGRADE_TO");
    if (!Text.isNumber(to)) {
      throw new Failure(
          "A major version of PostgreSQL is one number, such as " + Text.before(to, ".") + ".");
    }
    return Long.parseLong(to);
  }

  /** The version of the data. pg_upgrade needs its programs too. */
  private long present() {
    new Installation(pg).requireMatch();
    return pg.programVersion();
  }

  private Successor successor() {
    long from = present();
    if (wanted() <= from) {
      throw new Failure("PostgreSQL cannot go from version %d to %d.".formatted(from, wanted()));
    }
    return Successor.find(pg, from, wanted());
  }

  private boolean converts() {
    return pg.call().node().equals(pg.call().get("KOI_UPGRADE_MASTER"));
  }

  private boolean links() {
    return pg.call().flag("KOI_UPGRADE_LINK");
  }

  private void describe() {
    long from = present();
    if (wanted() != from) {
      successor().parameters().forEach(parameter -> pg.out().line("KOI_PARAMETER " + parameter));
    }
    pg.out().line("KOI_UPGRADE conversion " + from);
  }

  private void check(Successor successor) {
    if (!new Server(pg).isReady() && !converts()) {
      pg.out()
          .line(
              "PostgreSQL does not run here, so its extensions and the free space are not checked");
      return;
    }
    List<String> facts = Text.lines(ask("postgres", "upgrade-cluster"));
    List<String> obstacles =
        facts.stream().flatMap(fact -> UpgradeRules.obstacle(fact).stream()).toList();
    if (converts() && !obstacles.isEmpty()) {
      throw new Failure(String.join(" ", obstacles.subList(0, Math.min(5, obstacles.size()))));
    }
    long megabytes = sum(facts, "megabytes");
    requireRoom(converts() && links() ? 0 : megabytes);
    List<String> needs =
        values(facts, "database").stream()
            .flatMap(name -> Text.lines(ask(name, "upgrade-database")).stream())
            .toList();
    try (Rehearsal rehearsal = new Rehearsal(successor, superuser())) {
      rehearsal.tryNewVersion(
          new TreeSet<>(values(needs, "library")), new TreeSet<>(values(needs, "extension")));
      if (converts()) {
        estimate(rehearsal.convertSchema(), sum(needs, "objects"), megabytes);
      }
    }
    facts.forEach(fact -> UpgradeRules.warning(fact, converts()).ifPresent(pg.out()::line));
    if (converts() && pg.parameters().writesToStanza()) {
      pg.out()
          .line(
              "afterwards only `koi replica copy` restores earlier times, and it needs the packages"
                  + " of version "
                  + successor.from());
    }
    if (Files.isSymbolicLink(pg.data("pg_wal")) && !pg.call().has("WAL_DIR")) {
      pg.out().line("the WAL moves into the data directory, unless you first set wal_dir");
    }
  }

  private void estimate(OptionalLong rehearsed, long largeObjects, long megabytes) {
    rehearsed.ifPresentOrElse(
        millis -> {
          long seconds = UpgradeRules.pauseSeconds(millis, largeObjects, links() ? 0 : megabytes);
          pg.out().line("KOI_PAUSE_SECONDS " + seconds);
          UpgradeRules.poolerWarning(seconds).ifPresent(pg.out()::line);
        },
        () ->
            pg.out()
                .line(
                    "the schema is too large to rehearse, so the pause will be minutes or longer"));
    pg.out()
        .line(
            "KOI_COPY_SECONDS " + UpgradeRules.copySeconds(megabytes, pg.call().get("CLONE_RATE")));
  }

  private void requireRoom(long copied) {
    long needed = copied + CopyRules.MARGIN_MEGABYTES;
    long free = DiskGauge.freeMegabytes(pg.call(), pg.data());
    if (free < needed) {
      throw new Failure(
          ("The new version needs %d MB beside %s, and %d MB are free. `koi replica prune`"
                  + " deletes former data.")
              .formatted(needed, pg.data(), free));
    }
  }

  private String ask(String database, String script) {
    return new Server(pg)
        .sql()
        .asClientOf(database)
        .within(60)
        .runScript(script)
        .orFail("Cannot look at the database " + database + ".");
  }

  private static List<String> values(List<String> facts, String name) {
    return facts.stream()
        .filter(fact -> fact.startsWith(name + " "))
        .map(fact -> Text.after(fact, " "))
        .toList();
  }

  private static long sum(List<String> facts, String name) {
    return values(facts, name).stream().mapToLong(value -> Text.number(name, value)).sum();
  }

  /** pg_upgrade must work as the user that has created the database. */
  private String superuser() {
    return new Server(pg)
        .sql()
        .within(60)
        .run("SELECT rolname FROM pg_authid WHERE oid = 10")
        .orFail("Cannot ask for the first superuser.");
  }

  private void prepare(Successor successor) {
    successor.prepare();
    if (converts()) {
      List<String> facts = Text.lines(ask("postgres", "upgrade-cluster"));
      new Collations(successor.next()).save(pg, values(facts, "database"));
      Conversion.prepare(successor, superuser());
    }
  }

  private void finish() {
    boolean backsUp = pg.parameters().writesToStanza();
    if (backsUp) {
      // Archiving fails until the stanza knows the new version.
      Repository repository = new Repository(pg);
      String systemId = new DataDirectory(pg).control().systemId();
      Locks.with(repository.lock(), () -> repository.prepareStanza(systemId, true));
    }
    Optional<String> statisticsError = new Statistics(pg).complete();
    if (backsUp) {
      while (pg.has(Marker.UNSHARED)) {
        pg.out().progress("waiting for a standby, before which no WAL is archived");
        Time.sleep(500);
      }
      pg.out().progress("taking a full backup");
      new Backup(pg).run();
    }
    // Until here it may have had the only copy of the old version's last WAL.
    Conversion.deleteLinkedPredecessor(pg);
    if (statisticsError.isPresent()) {
      throw new Failure(
          "Cannot update the statistics: %s. Run `vacuumdb --all --analyze-only`."
              .formatted(statisticsError.get()));
    }
  }
}
