package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Recovery;
import dev.koi.drivers.postgresql.io.RestoreSource;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.io.Staging;
import dev.koi.drivers.postgresql.plan.CopyRules;
import dev.koi.drivers.postgresql.plan.RestorePlan;
import dev.koi.drivers.postgresql.plan.RestoreTarget;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Point-in-time recovery with pgBackRest. {@code check} changes nothing, {@code prepare} recovers a
 * copy while the server runs, and {@code install} puts that in place of the data directory.
 */
public final class Restore {
  private final Instance pg;
  private final DataDirectory data;
  private final Staging staging;

  public Restore(Instance pg) {
    this.pg = pg;
    data = new DataDirectory(pg);
    staging = Staging.restored(pg);
  }

  public void run() {
    String stage = pg.call().require("KOI_RESTORE");
    switch (stage) {
      case "check" -> check(new RestoreSource(pg));
      case "prepare" -> prepare(new RestoreSource(pg));
      case "install" -> install(pg.call().require("KOI_RESTORE_ID"));
      default -> throw Failure.unparsable("the variable KOI_RESTORE", stage);
    }
  }

  private void check(RestoreSource source) {
    RestorePlan plan = source.planForService();
    requireRoom(plan.backup(), source.tablespaces(plan.backup()));
    pg.out().line(source.explain(plan));
    if (pg.parameters().writesToStanza() && !source.isOfLocalDatabase()) {
      pg.out()
          .line(
              "This cluster will then write to the stanza "
                  + pg.parameters().stanza()
                  + ". If the original cluster still runs,"
                  + " first give this service the parameter rehearsal=true.");
    }
  }

  /** A full disk would stop the server that runs. */
  private void requireRoom(BackupSet backup, Map<String, Path> tablespaces) {
    Path parent = Disk.parent(pg.data());
    long free = DiskGauge.freeMegabytes(pg.call(), parent);
    long needed = (backup.bytes() >> 20) + CopyRules.MARGIN_MEGABYTES;
    // The backup does not say how much each tablespace holds, so their disks count together.
    Set<Object> disks = new HashSet<>(Set.of(Disk.device(parent)));
    for (Path folder : tablespaces.values()) {
      if (Files.isDirectory(folder) && disks.add(Disk.device(folder))) {
        free += DiskGauge.freeMegabytes(pg.call(), folder);
      }
    }
    if (free < needed) {
      throw new Failure(
          "The copy needs %d MB in %s, and %d MB are free. `koi replica prune` deletes former data."
              .formatted(needed, parent, free));
    }
  }

  private void prepare(RestoreSource source) {
    Disk.makeFolder(pg.state());
    while (!Locks.tryWith(staging.lock(), () -> recover(source))) {
      Time.sleep(100);
    }
  }

  private void recover(RestoreSource source) {
    RestorePlan plan = source.planForService();
    try {
      plan = archiveLatestWrites(plan, source.archivingTimeline());
      plan = restoreFiles(source, plan);
      List<Path> shared = sharedFolders();
      new Recovery(pg, staging.path(), "restore", source, plan)
          .run(false, () -> shared.forEach(Restore::keepRoom));
      Path marker = Marker.KOI_RESTORED.in(staging.path());
      Disk.write(marker, pg.call().require("KOI_RESTORE_ID") + "\n" + plan.endedTimeline() + "\n");
      Disk.sync(marker, staging.path());
    } catch (RuntimeException e) {
      staging.remove();
      throw e;
    }
  }

  /** Where the recovery writes beside a server that runs. */
  private List<Path> sharedFolders() {
    if (!new Server(pg).isRunning()) {
      return List.of();
    }
    List<Path> folders = new ArrayList<>(List.of(staging.path(), staging.path().resolve("pg_wal")));
    folders.addAll(Disk.list(staging.path().resolve("pg_tblspc")));
    return List.copyOf(folders);
  }

  /** The replay may have dropped a tablespace. */
  private static void keepRoom(Path folder) {
    File disk = folder.toFile();
    if (disk.getUsableSpace() >> 20 < CopyRules.MARGIN_MEGABYTES && disk.exists()) {
      throw new Failure(
          "The restore is given up, because the disk of %s would get full under the running server."
                  .formatted(folder)
              + " `koi replica prune` deletes former data.");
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

  private RestorePlan restoreFiles(RestoreSource source, RestorePlan wanted) {
    RestorePlan plan =
        source.restoreFiles(
            wanted,
            staging.path(),
            backup -> {
              staging.remove();
              requireRoom(backup, source.tablespaces(backup));
            },
            (_, folder) -> staging.emptyTablespaceIn(folder));
    staging.moveWal();
    // The new timeline gets the first number that has no history file, and must be the highest.
    for (long timeline = plan.history().timeline() + 1;
        timeline <= plan.highestTimeline();
        timeline++) {
      DataDirectory.addHistory(
          staging.path().resolve("pg_wal"),
          source.history(timeline).orElse(new TimelineHistory(timeline, "# unknown")));
    }
    return plan;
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
