package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.PrivateServer;
import dev.koi.drivers.mariadb.io.Restorer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Restores a copy that runs beside the service's server with only a socket, and removes it. */
public record Copy(Instance db) {

  public void run() {
    String step = db.call().require("KOI_COPY");
    Runnable work =
        switch (step) {
          case "check" -> () -> db.out().line(planned().explanation());
          case "create" -> this::create;
          case "remove" -> this::removeAndSay;
          default -> throw Failure.unparsable("the variable KOI_COPY", step);
        };
    Disk.makeFolder(db.state());
    if (!Locks.tryWith(db.state("copy.lock"), work)) {
      throw new Failure("Another command is working on the copy. Wait for it, or interrupt it.");
    }
  }

  /** It has the server's socket and options, and a link to its data. */
  private Path home() {
    return db.state("copy");
  }

  private Path parent() {
    if (!db.call().has("KOI_COPY_FOLDER")) {
      return home();
    }
    Path folder = Path.of(db.call().get("KOI_COPY_FOLDER"));
    if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
      throw new Failure(
          "--folder: %s is no folder that %s can write.".formatted(folder, Processes.user()));
    }
    if (Disk.real(folder).startsWith(Disk.real(db.data()))) {
      throw new Failure("--folder: " + folder + " is inside the service's data directory.");
    }
    return folder;
  }

  private Restorer planned() {
    if (db.call().has("KOI_COPY_PORT")) {
      throw new Failure("--port: a copy of MariaDB has only a Unix socket.");
    }
    if (Files.exists(home().resolve("complete"))) {
      throw new Failure(
          "There is a copy in %s already. Remove it first, with --remove.".formatted(home()));
    }
    Restorer restorer = Restorer.planned(db, false);
    restorer.requireRoom(parent().equals(home()) ? db.state() : parent());
    return restorer;
  }

  private void create() {
    Restorer restorer = planned();
    remove(); // what an interrupted call has left
    db.out().line(restorer.explanation());
    Disk.makeFolder(home());
    Path data = Disk.makeUniqueFolder(parent(), "koi-copy-");
    Disk.link(home().resolve("data"), data);
    try {
      GtidState state = restorer.restore(data, home());
      Path socket = new PrivateServer(db, Restorer.sideOptions(db, home()), data, home()).socket();
      Disk.write(home().resolve("complete"), "");
      db.out()
          .line("The copy runs in %s. Its last GTID is %s.".formatted(data, state.tips().text()));
      db.out().line("KOI_CONNECT --socket=" + socket);
      db.out().line("Connect with: mariadb --socket=" + socket);
    } catch (Failure e) {
      remove();
      throw e;
    }
  }

  private void removeAndSay() {
    db.out().line(Files.exists(home()) ? "Removed the copy." : "This machine has no copy.");
    remove();
  }

  private void remove() {
    Disk.linkTarget(home().resolve("data")).ifPresent(PrivateServer::remove);
    Disk.deleteTree(home());
  }
}
