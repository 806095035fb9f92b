package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.History;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.KeptConnection;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.OwnLogin;
import dev.koi.drivers.mariadb.io.Programs;
import dev.koi.drivers.mariadb.io.Replication;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.io.UnflushedLog;
import dev.koi.drivers.mariadb.plan.HistoryRules;
import java.util.Optional;

/** Prints one more than the number of transactions that this node holds, or 0 without data. */
public record ReportPosition(Instance db, KeptConnection local) {

  public void run() {
    DataDirectory data = new DataDirectory(db);
    Server server = new Server(db);
    boolean isFinal = db.call().get("KOI_POSITION").equals("final");
    History history = new History(db);
    if (isFinal) {
      new OwnLogin(db).keepOnStandby(local);
    }
    if (isFinal && server.isReady()) {
      try (Connection session = server.connect()) {
        Replication replication = new Replication(db, session);
        replication.letReceiverFinish();
        replication.endReceiver();
        if (!server.isPrimary()) {
          history.checkStandby(session);
        }
      }
    }
    UnflushedLog unflushed = new UnflushedLog(db);
    if (unflushed.wasLost()) {
      throw new Failure(
          "No position: its machine crashed with flush_relay_log false, so it may lack commits"
              + ". Boot the last master, which has them all");
    }
    history.check();
    Optional<HistoryRules.Break> cause = history.standbyBreak();
    if (cause.isPresent() && !db.has(Marker.KOI_OUTDATED)) {
      throw new Failure("No position: " + cause.get().text() + ", so it may lack commits");
    }
    if (db.has(Marker.INSTALLING) || db.has(Marker.KOI_BEHIND)) {
      throw new Failure(
          "No position: it was copied or recovered or lost its relay log, and has not caught up");
    }
    if (db.has(Marker.KOI_OUTDATED)) {
      // None of its transactions count. A failure would keep koi from choosing a first master.
      db.out().line(String.valueOf(GtidState.EMPTY.position()));
      return;
    }
    if (!data.isUsed()) {
      db.out().line("0");
      return;
    }
    if (!data.isMember() && !db.has(Marker.KOI_SEED)) {
      throw new Failure("No position: the data in " + db.data() + " has not been examined yet");
    }
    GtidState state =
        !isFinal && server.isReady() && !history.isBroken()
            ? local.ask(server, Server::applied)
            : data.held();
    if (isFinal) {
      unflushed.flush();
    }
    Optional<String> ownWrites = data.ownWrites(state);
    if (ownWrites.isPresent()) {
      throw new Failure("No position: " + ownWrites.get());
    }
    if (server.isPrimary() && (db.has(Marker.UNPROTECTED) || history.isBroken())) {
      db.out().line("KOI_UNPROTECTED");
    }
    if (isFinal && server.isReady() && !server.isPrimary()) {
      reportBacklog(server, state);
    } else if (isFinal
        && server.hasCrashed()
        && !db.has(Marker.UNPROTECTED)
        && !history.isBroken()) {
      db.out().line("KOI_READABLE 0");
    }
    if (isFinal) {
      reportVersion(server);
    }
    // A former master outranks its outdated standbys, also if it has begun an empty log.
    long least = db.has(Marker.KOI_HANDED_BACK) ? GtidState.EMPTY.position() + 1 : 0;
    db.out().line(String.valueOf(Math.max(least, state.position())));
  }

  /** It only guides the choice of a master, so a program that cannot run withholds no position. */
  private void reportVersion(Server server) {
    try {
      Version version =
          server.isReady() ? local.ask(server, Server::version) : new Programs(db).server();
      db.out().line("KOI_VERSION " + version);
    } catch (Failure e) {
      db.out().line(e.text());
    }
  }

  /** A backlog that is applied at once must not decide between two standbys. */
  private void reportBacklog(Server server, GtidState held) {
    long end = Time.millis() + 100;
    GtidState applied = local.ask(server, Server::applied);
    while (!applied.reaches(held) && Time.millis() < end) {
      Time.sleep(5);
      applied = local.ask(server, Server::applied);
    }
    if (!applied.reaches(held)) {
      db.out().line("KOI_READABLE " + applied.position());
    }
  }
}
