package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.ServerPosition;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.io.Backrest;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Positions;
import dev.koi.drivers.postgresql.io.Recovery;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.io.Staging;
import dev.koi.drivers.postgresql.plan.RestorePlan;
import dev.koi.drivers.postgresql.plan.RestorePlanner;
import dev.koi.drivers.postgresql.plan.RestoreTarget;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Point-in-time recovery with pgBackRest. {@code check} changes nothing, {@code prepare} recovers a
 * copy while the server runs, and {@code install} puts that in place of the data directory.
 */
public final class Restore {
  private final Instance pg;
  private final DataDirectory data;
  private final Backrest backrest;
  private final Staging staging;

  public Restore(Instance pg) {
    this.pg = pg;
    data = new DataDirectory(pg);
    backrest = new Backrest(pg);
    staging = Staging.restored(pg);
  }

  public void run() {
    String stage = pg.call().require("KOI_RESTORE");
    switch (stage) {
      case "check" -> check(readStanza());
      case "prepare" -> prepare(readStanza());
      case "install" -> install(pg.call().require("KOI_RESTORE_ID"));
      default -> throw Failure.unparsable("the variable KOI_RESTORE", stage);
    }
  }

  private RepositoryFacts.Stanza readStanza() {
    if (!pg.parameters().hasStanza()) {
      throw new Failure(
          "A restore needs backups by pgBackRest: give the service the parameter stanza.");
    }
    if (!(new Repository(pg).requireUsable() instanceof RepositoryFacts.Stanza stanza)) {
      throw new Failure("The repository has no stanza " + pg.parameters().stanza() + ".");
    }
    long version = pg.programVersion();
    if (stanza.version() != version) {
      throw new Failure(
          "The backups are of PostgreSQL %d, and %s is version %d."
              .formatted(stanza.version(), pg.postgres(), version));
    }
    return stanza;
  }

  private RestorePlan plan(RepositoryFacts.Stanza stanza) {
    RestorePlanner.Request request =
        new RestorePlanner.Request(
            RestoreTarget.parse(pg.call().require("KOI_RESTORE_TO")),
            pg.call().number("KOI_RESTORE_TIMELINE", 0),
            archivingTimeline(stanza),
            Instant.now().getEpochSecond());
    return RestorePlanner.plan(request, stanza.backups(), new Repository(pg).timelines(stanza));
  }

  private boolean hasDatabaseOf(RepositoryFacts.Stanza stanza) {
    try {
      return data.hasDatabase() && data.control().systemId().equals(stanza.systemId());
    } catch (Failure e) {
      pg.out().line(e.text()); // damaged data is a reason to restore
      return false;
    }
  }

  /** This node's timeline if it is a primary of the stanza's database; else 0. */
  private long archivingTimeline(RepositoryFacts.Stanza stanza) {
    if (!pg.parameters().writesToStanza()
        || !new Server(pg).isReady()
        || !data.hasDatabase()
        || !data.control().systemId().equals(stanza.systemId())) {
      return 0;
    }
    return new Positions(pg)
        .ask()
        .filter(ServerPosition::isPrimary)
        .map(answer -> answer.position().timeline())
        .orElse(0L);
  }

  private void check(RepositoryFacts.Stanza stanza) {
    RestorePlan plan = plan(stanza);
    requireRoom(plan.backup(), tablespaces(plan.backup()));
    pg.out().line(plan.explain());
    if (pg.parameters().writesToStanza() && !hasDatabaseOf(stanza)) {
      pg.out()
          .line(
              "This cluster will then write to the stanza "
                  + pg.parameters().stanza()
                  + ". If the original cluster still runs,"
                  + " first give this service the parameter rehearsal=true.");
    }
  }

  /**
   * The backup's tablespaces, in this node's folders. The replay would create any other over the
   * files of the running server.
   */
  private Map<String, Path> tablespaces(BackupSet backup) {
    Map<String, Path> folders = backrest.tablespaces(backup);
    for (Path link : Disk.list(pg.data("pg_tblspc"))) {
      Optional<Path> folder = Disk.linkTarget(link);
      if (folder.isPresent() && folders.replace(Disk.name(link), folder.get()) == null) {
        throw new Failure(
            "The tablespace in %s is newer than the backup %s, and a recovery could overwrite it."
                    .formatted(folder.get(), backup.label())
                + " Choose a time after a backup that has it, or move its tables and drop it.");
      }
    }
    return folders;
  }

  /** A full disk would stop the server that runs. */
  private void requireRoom(BackupSet backup, Map<String, Path> tablespaces) {
    Path parent = Disk.parent(pg.data());
    long free = DiskGauge.freeMegabytes(pg.call(), parent);
    long needed = (backup.bytes() >> 20) + 256;
    if (tablespaces.isEmpty() && free < needed) {
      throw new Failure(
          "The copy needs %d MB in %s, and %d MB are free. `koi replica prune` deletes former data."
              .formatted(needed, parent, free));
    }
  }

  private void prepare(RepositoryFacts.Stanza stanza) {
    RestorePlan plan = plan(stanza);
    Map<String, Path> tablespaces = tablespaces(plan.backup());
    staging.remove();
    requireRoom(plan.backup(), tablespaces);
    try {
      plan = archiveLatestWrites(plan, archivingTimeline(stanza));
      restoreFiles(plan, stanza, tablespaces);
      new Recovery(pg, staging.path(), plan).run();
      Path marker = Marker.KOI_RESTORED.in(staging.path());
      Disk.write(marker, pg.call().require("KOI_RESTORE_ID") + "\n" + plan.endedTimeline() + "\n");
      Disk.sync(marker, staging.path());
    } catch (RuntimeException e) {
      staging.remove();
      throw e;
    }
  }

  private RestorePlan archiveLatestWrites(RestorePlan plan, long timeline) {
    if (timeline == 0) {
      return plan;
    }
    ServerLog log = new ServerLog(pg);
    boolean continues = plan.history().timeline() == timeline;
    String segment = log.require(new Server(pg).sql().within(60).runScript("switch-wal"));
    StallWatch stall = pg.stallWatch();
    for (List<String> waiting = data.marked(".ready");
        waiting.contains(segment);
        waiting = data.marked(".ready")) {
      if (!stall.advances("archiving " + waiting.getFirst())) {
        if (continues && plan.target() instanceof RestoreTarget.Latest) {
          throw new Failure(
              "Archiving fails, so the latest writes would be lost. See " + log.file() + ".");
        }
        return plan; // the target may be earlier
      }
      Time.sleep(100);
    }
    return continues ? plan.withLastSegment(segment) : plan;
  }

  private void restoreFiles(
      RestorePlan plan, RepositoryFacts.Stanza stanza, Map<String, Path> tablespaces) {
    List<String> options = new ArrayList<>();
    tablespaces.forEach(
        (oid, folder) ->
            options.add("--tablespace-map=" + oid + "=" + staging.emptyTablespaceIn(folder)));
    Disk.makeFolder(pg.state());
    Optional<String> error = backrest.restore(plan.backup(), staging.path(), options);
    if (error.isPresent()) {
      throw new Failure("Cannot restore the backup " + plan.backup().label() + ": " + error.get());
    }
    staging.moveWal();
    // The new timeline gets the first number that has no history file, and must be the highest.
    for (long timeline = plan.history().timeline() + 1;
        timeline <= plan.highestTimeline();
        timeline++) {
      DataDirectory.addHistory(
          staging.path().resolve("pg_wal"),
          backrest.history(stanza, timeline).orElse(new TimelineHistory(timeline, "# unknown")));
    }
  }

  /** May be repeated after a crash. */
  private void install(String id) {
    if (!pg.read(Marker.KOI_RESTORED).equals(id)) {
      Path copy = staging.path();
      List<String> noted = Text.lines(Disk.read(Marker.KOI_RESTORED.in(copy)));
      List<String> histories =
          Disk.names(copy.resolve("pg_wal")).stream().filter(Segments::isHistory).toList();
      if (noted.size() != 2 || !noted.getFirst().equals(id) || histories.isEmpty()) {
        throw new Failure("The recovered copy in " + copy + " is gone.");
      }
      Path history = copy.resolve("pg_wal/" + histories.getLast());
      if (!Text.afterLast(Disk.read(history).strip(), "\n").startsWith("# restored")) {
        Disk.append(
            history,
            "# restored at "
                + Instant.now().getEpochSecond()
                + " from timeline "
                + noted.get(1)
                + "\n");
      }
      Disk.write(Marker.STANDBY_SIGNAL.in(copy), "");
      for (Marker marker :
          List.of(
              Marker.KOI_DIVERGED, Marker.KOI_INDEPENDENT, Marker.KOI_ROOM, Marker.KOI_REHEARSAL)) {
        Disk.delete(marker.in(copy));
      }
      pg.clear(Marker.REDUNDANT);
      if (pg.parameters().isRehearsal()) {
        Disk.write(Marker.KOI_REHEARSAL.in(copy), pg.parameters().stanza() + "\n");
        Disk.sync(Marker.KOI_REHEARSAL.in(copy));
      }
      Disk.sync(history, copy);
      staging.install();
    }
    pg.clear(Marker.UNPROTECTED, Marker.REINIT, Marker.UNSHARED);
    data.markComplete();
  }
}
