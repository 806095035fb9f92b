package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.ControlData;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Converts the master's data to another major version, and undoes that (safety rule D12). The
 * result waits beside the new data directory until {@code promote}, so that until then the node has
 * no data under the new revision, and its old data is intact.
 */
public final class Conversion {

  private static final String LOCK = "upgrade.lock";

  /** The name that pg_upgrade gives the old control file before it links the files. */
  private static final String DISABLED_CONTROL = "global/pg_control.old";

  private Conversion() {}

  static Staging staging(Instance next) {
    return new Staging(next, "upgraded");
  }

  /** Creates the empty database while the old server still runs, which shortens the pause. */
  public static void prepare(Successor successor, String superuser) {
    Instance next = successor.next();
    next.set(Marker.SUPERUSER, superuser);
    Disk.sync(next.file(Marker.SUPERUSER), next.state());
    try (PgUpgrade tool = new PgUpgrade(successor, superuser)) {
      initialize(successor, tool);
    }
  }

  private static void initialize(Successor successor, PgUpgrade tool) {
    Staging staging = staging(successor.next());
    staging.remove();
    List<String> options = new ArrayList<>();
    staging.newWalFolder().ifPresent(folder -> options.add("--waldir=" + folder));
    Disk.attempt(
        "read",
        successor.old().data(),
        () -> {
          if (Files.getPosixFilePermissions(successor.old().data())
              .contains(PosixFilePermission.GROUP_READ)) {
            options.add("--allow-group-access");
          }
        });
    tool.initdb(successor.next(), staging.path(), options);
    flush(successor.next(), staging.path());
    successor.next().set(Marker.INITIALIZED);
  }

  /** The server must be stopped. */
  public static void run(Successor successor, boolean link) {
    Instance old = successor.old();
    undo(old);
    Locks.with(
        old.state(LOCK),
        () -> {
          try (PgUpgrade tool = new PgUpgrade(successor, successor.next().read(Marker.SUPERUSER))) {
            convert(successor, tool, link);
          }
          return true;
        });
  }

  private static void convert(Successor successor, PgUpgrade tool, boolean link) {
    Instance old = successor.old();
    Instance next = successor.next();
    Path result = staging(next).path();
    if (!new DataDirectory(old).isUsable() || !new Server(old).processes().isEmpty()) {
      throw new Failure(old.data() + " is not the complete data of a stopped server.");
    }
    DataDirectory data = new DataDirectory(old);
    if (!data.slots(true).isEmpty() || !Disk.isEmpty(old.data("pg_tblspc"))) {
      throw new Failure("A logical slot or a tablespace was created after the check.");
    }
    // A server without an archiver may delete what a return to the old version must still archive.
    ControlData control = data.control();
    new WalArchive(old)
        .spoolUnarchived(new Positions(old).readFinalAgain(control), control.segments());
    if (!next.has(Marker.INITIALIZED)) {
      initialize(successor, tool);
    }
    next.clear(Marker.INITIALIZED);
    old.set(Marker.CONVERTING, next.data());
    Disk.sync(old.file(Marker.CONVERTING), old.state(), next.state());
    old.clear(Marker.STANDBY_SIGNAL);
    tool.makePrimary(old.data());
    old.out().progress("running pg_upgrade");
    if (!tool.run(old.data(), result, link, Integer.MAX_VALUE)) {
      throw new Failure("pg_upgrade did not end.");
    }
    old.set(Marker.STANDBY_SIGNAL);
    Disk.delete(next.state("delete_old_cluster.sh"));
    successor.carryFilesTo(result);
    Disk.write(Marker.STANDBY_SIGNAL.in(result), "");
    // pg_upgrade's own flush would miss these files, and its last start of the new server.
    flush(next, result);
    next.set(Marker.CONVERTED);
    Disk.sync(next.state());
  }

  private static void flush(Instance next, Path directory) {
    next.tool("initdb", "--sync-only", "-D", directory).run().orFail("Cannot flush " + directory);
  }

  /** Under the old revision: makes the data usable again if a conversion has begun. */
  public static void undo(Instance old) {
    if (!old.has(Marker.CONVERTING)) {
      return;
    }
    Locks.with(
        old.state(LOCK),
        () -> {
          String target = old.read(Marker.CONVERTING);
          if (!target.isEmpty()) {
            discard(old.with(Map.of("PGDATA", target)));
          }
          // `promote` moves the old directory away before the new version runs on its files.
          if (Files.isDirectory(old.data("global"))) {
            new Server(old).stopNow();
            if (Files.exists(old.data(DISABLED_CONTROL))) {
              Disk.rename(old.data(DISABLED_CONTROL), old.data("global/pg_control"));
            }
            old.set(Marker.STANDBY_SIGNAL);
            Disk.sync(old.data("global"), old.data());
          }
          old.clear(Marker.CONVERTING);
          Disk.sync(old.state());
          return true;
        });
  }

  private static void discard(Instance next) {
    if (next.has(Marker.CONVERTED)) {
      next.clear(Marker.CONVERTED);
      Disk.sync(next.state());
    }
    // pg_upgrade and its programs may have outlived the script.
    while (Processes.all().stream()
            .filter(pid ->
                Processes.worksIn(pid, next.state())
                    && Processes.read(pid, "comm").startsWith("pg_"))
            .filter(pid -> Processes.signal(next.call(), pid, "KILL"))
            .count()
        > 0) {
      Time.sleep(20);
    }
    staging(next).remove();
  }

  /**
   * For {@code promote} without a database: puts converted data in place. Returns false if no
   * upgrade has led to this data directory.
   */
  public static boolean install(Instance pg) {
    if (!pg.has(Marker.PREDECESSOR)) {
      return false;
    }
    if (!pg.has(Marker.CONVERTED) || !Files.isDirectory(staging(pg).path())) {
      throw new Failure(
          ("Cannot promote: %s was to get the data of %s by an upgrade, and has none. To"
                  + " create an empty database, remove %s.")
              .formatted(pg.data(), pg.read(Marker.PREDECESSOR), pg.file(Marker.PREDECESSOR)));
    }
    retirePredecessor(pg);
    staging(pg).install();
    pg.clear(Marker.CONVERTED);
    return true;
  }

  /** Sets the old version's data aside, where no revision of the definition can start it. */
  public static void retirePredecessor(Instance pg) {
    String noted = pg.read(Marker.PREDECESSOR);
    if (noted.isEmpty() || !pg.has(Marker.UPGRADING)) {
      return;
    }
    Instance old = pg.with(Map.of("PGDATA", noted));
    if (Files.isDirectory(old.data())) {
      Staging.stopServerIn(pg, old.data());
      new FormerDirectories(old).handOverTo(pg);
      Path aside = new FormerDirectories(pg).newName();
      old.set(Marker.KOI_UPGRADED);
      Disk.rename(old.data(), aside);
      Disk.sync(Disk.parent(old.data()), Disk.parent(aside));
      if (Files.isDirectory(old.state())) {
        Disk.rename(old.state(), aside.resolve("koi_state"));
      }
      pg.out().line("Moved the data of the previous version to " + aside + ".");
    }
    pg.clear(Marker.UPGRADING, Marker.COPIED_CONFIG);
  }

  /** The master's old directory is of no use once the new version has written to its files. */
  public static void deleteLinkedPredecessor(Instance pg) {
    for (Path folder : Disk.list(Disk.parent(pg.data()))) {
      if (folder.toString().startsWith(pg.data() + ".old-")
          && Files.exists(Marker.KOI_UPGRADED.in(folder))
          && Files.exists(folder.resolve(DISABLED_CONTROL))) {
        FormerDirectories.delete(folder);
      }
    }
  }
}
