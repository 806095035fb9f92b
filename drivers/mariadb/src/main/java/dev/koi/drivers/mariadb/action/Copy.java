package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.io.CopyCheck;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.PrivateServer;
import dev.koi.drivers.mariadb.io.Restorer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.BiConsumer;

/** Restores a copy that runs beside the service's server with only a socket, and removes it. */
public record Copy(Instance db) {

  public void run() {
    String step = db.call().require("KOI_COPY");
    Runnable work =
        switch (step) {
          case "check" -> () -> db.out().line(planned().explanation());
          case "create" -> () -> create(this::announce);
          case "verify" -> () -> create(this::verify);
          case "discard" -> this::discard;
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

  private void create(BiConsumer<PrivateServer, Restorer.Result> use) {
    Restorer restorer = planned();
    remove(); // what an interrupted call has left
    db.out().line(restorer.explanation());
    Disk.makeFolder(home());
    Path data = Disk.makeUniqueFolder(parent(), "koi-copy-");
    Disk.link(home().resolve("data"), data);
    try {
      Restorer.Result result = restorer.restore(data, home());
      use.accept(new PrivateServer(db, Restorer.sideOptions(db, home()), data, home()), result);
    } finally {
      discard();
    }
  }

  private void announce(PrivateServer server, Restorer.Result result) {
    Disk.write(home().resolve("complete"), "");
    db.out().line("The copy runs. Its last GTID is " + result.state().tips().text() + ".");
    db.out().line("KOI_CONNECT --socket=" + server.socket());
    db.out().line("Connect with: mariadb --socket=" + server.socket());
  }

  private void verify(PrivateServer server, Restorer.Result result) {
    server.use(session -> new CopyCheck(db, session).run());
    String time = Instant.ofEpochSecond(result.newestCommit()).toString();
    db.out().line("KOI_NEWEST_COMMIT " + time.replace('T', ' ').replace("Z", "+00"));
  }

  /** Only a user's copy becomes complete. */
  private void discard() {
    if (!Files.exists(home().resolve("complete"))) {
      remove();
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
