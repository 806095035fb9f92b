package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A data directory that is built beside the one in use, and renamed when it is complete.
 *
 * @param name the folder below {@code DATA.koi}
 */
public record Staging(Instance pg, String name) {

  /** For a new database or a clone. */
  public static Staging fresh(Instance pg) {
    return new Staging(pg, "new");
  }

  public static Staging restored(Instance pg) {
    return new Staging(pg, "restored");
  }

  public Path path() {
    return pg.state(name);
  }

  /**
   * Where the copy of a tablespace goes until it is installed. What an earlier attempt left there
   * is removed.
   */
  public Path emptyTablespaceIn(Path folder) {
    Path place = folder.resolve("koi-" + name);
    Disk.deleteTree(place);
    return place;
  }

  /** Is held while a restore builds the directory. */
  public Path lock() {
    return pg.state(name + ".lock");
  }

  /** A recovery may have outlived an interrupted {@code restore}. */
  public void remove() {
    stopServerIn(pg, path());
    FormerDirectories.delete(path());
  }

  static void stopServerIn(Instance pg, Path directory) {
    long pid = Server.lockFileIn(directory).pid();
    while (Processes.worksIn(pid, directory) && Processes.signal(pg.call(), pid, "QUIT")) {
      Time.sleep(100);
    }
  }

  /** A new folder in {@code wal_dir}, if the service has that. Each data directory has its own. */
  Optional<Path> newWalFolder() {
    return pg.call().has("WAL_DIR")
        ? Optional.of(Disk.makeUniqueFolder(Path.of(pg.call().get("WAL_DIR")), "koi-wal-"))
        : Optional.empty();
  }

  /** For a copy that no server has used yet. */
  public void moveWal() {
    Path wal = path().resolve("pg_wal");
    newWalFolder()
        .ifPresent(folder -> {
          new Command(pg.call(), "cp", "-a", wal + "/.", folder)
              .run()
              .orFail("Cannot move the WAL to " + folder);
          Disk.deleteTree(wal);
          Disk.link(wal, folder);
        });
  }

  static Command initdb(Instance pg, Path directory) {
    Invocation call = pg.call();
    Command command =
        pg.tool(
            "initdb",
            "--encoding=" + call.get("ENCODING", "UTF8"),
            "--locale=" + call.get("LOCALE", "C.UTF-8"),
            "--auth-local=peer",
            "--auth-host=scram-sha-256",
            "--no-instructions",
            "-D",
            directory);
    if (call.get("CHECKSUMS", "true").equals("true")) {
      return command.add("--data-checksums");
    }
    return pg.programVersion() >= 18 ? command.add("--no-data-checksums") : command;
  }

  public void createDatabase() {
    if (!Disk.isEmpty(pg.data())) {
      throw new Failure(
          pg.data() + " is not empty, but holds no database. Move it away or repair it.");
    }
    pg.out().line("Creating a database in " + pg.data());
    initialize();
    install();
  }

  /** Makes it a new database. */
  void initialize() {
    remove();
    Command initdb = initdb(pg, path());
    newWalFolder().ifPresent(folder -> initdb.add("--waldir=" + folder));
    Command.Result result = initdb.run();
    if (!result.ok()) {
      throw new Failure("Cannot create a database: " + result.errors());
    }
    new SizedMemory(pg).recordIn(path());
  }

  /** Puts it in place of the data directory, which is set aside. */
  public void install() {
    new Server(pg).stopFast(Duration.ofMinutes(1));
    Path aside = new FormerDirectories(pg).newName();
    if (!Disk.isEmpty(pg.data())) {
      // Somebody may have moved it back.
      pg.clear(Marker.KOI_EXPIRES, Marker.KOI_UNUSED, Marker.KOI_UPGRADED);
      Disk.rename(pg.data(), aside);
      if (pg.has(Marker.REDUNDANT)) {
        Disk.write(Marker.KOI_EXPIRES.in(aside), "");
      }
      if (pg.has(Marker.FROM_BACKUP)) {
        Disk.write(Marker.KOI_UNUSED.in(aside), "");
      }
      pg.out()
          .line(
              "Moved the previous data directory to "
                  + aside
                  + ". Remove it when you no longer need it.");
    }
    pg.clear(Marker.FROM_BACKUP, Marker.REDUNDANT, Marker.UNVERIFIED);
    for (Path link : Disk.list(path().resolve("pg_tblspc"))) {
      Disk.linkTarget(link)
          .filter(copy -> copy.endsWith("koi-" + name))
          .ifPresent(copy -> installTablespace(link, copy, aside));
    }
    Disk.rename(path(), pg.data());
    Disk.sync(Disk.parent(pg.data()), pg.state());
  }

  /** Moves the copy up into its folder, and what was there into {@code old-TIME}. */
  private void installTablespace(Path link, Path copy, Path aside) {
    Path folder = Disk.parent(copy);
    Path old = folder.resolve(FormerDirectories.suffix(aside));
    for (String version :
        Disk.names(copy).stream().filter(each -> each.startsWith("PG_")).toList()) {
      if (Files.exists(folder.resolve(version))) {
        Disk.makeFolder(old);
        new FormerDirectories(pg).redirectTablespace(folder, old);
        Disk.rename(folder.resolve(version), old.resolve(version));
        pg.out().line("Moved the previous files of the tablespace " + folder + " to " + old + ".");
      }
      Disk.rename(copy.resolve(version), folder.resolve(version));
    }
    Disk.delete(copy);
    Disk.link(link, folder);
    Disk.sync(folder, Disk.parent(link));
  }
}
