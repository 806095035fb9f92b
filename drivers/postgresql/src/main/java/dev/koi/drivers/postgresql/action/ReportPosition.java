package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.ServerPosition;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Conversion;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Monitor;
import dev.koi.drivers.postgresql.io.Positions;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.Starter;
import dev.koi.drivers.postgresql.io.WalScanner;
import dev.koi.drivers.postgresql.plan.WalRules;
import java.util.ArrayList;
import java.util.List;

/** Prints the timeline and the WAL offset of this node, or 0 if it has no data. */
public record ReportPosition(Instance pg, Monitor monitor) {

  public void run() {
    DataDirectory data = new DataDirectory(pg);
    Conversion.undo(pg);
    if (pg.has(Marker.INCOMPLETE)) {
      throw new Failure("No position: a clone or a rewind of " + pg.data() + " has not finished");
    }
    // An unused database, such as the one that Debian's package creates, must not outrank one with
    // data.
    if (!data.hasDatabase() || (data.isIndependent() && !DataDirectory.hasUserData(pg.data()))) {
      pg.out().line("0");
      return;
    }
    boolean isFinal = pg.call().get("KOI_POSITION").equals("final");
    Position position =
        !isFinal && new Server(pg).isReady() ? fromServer(data) : fromDisk(data, isFinal);
    pg.out()
        .line((data.isDiverged() ? Position.parse(pg.read(Marker.KOI_DIVERGED)) : position).text());
  }

  private Position fromServer(DataDirectory data) {
    ServerPosition answer =
        monitor
            .position(pg)
            .orElseThrow(() -> new Failure("No position: PostgreSQL does not answer"));
    if (answer.isPrimary() && pg.has(Marker.UNPROTECTED)) {
      pg.out().line("KOI_UNPROTECTED");
    }
    // While a receiver runs, replay has passed all that earlier calls found on disk.
    return answer.isDetached()
        ? new Positions(pg).beyondReplay(answer, data.control(), _ -> true)
        : answer.position();
  }

  private Position fromDisk(DataDirectory data, boolean isFinal) {
    ControlData control = data.control();
    data.requireWholeHistory(control);
    Server server = new Server(pg);
    if (data.isUnfinishedBackup(control)) {
      if (isFinal
          && server.isRunning()
          && server.isManaged()
          && new Configuration(pg).isAttached()) {
        new Positions(pg).stopReceiver();
      }
      throw new Failure("No position: " + pg.data() + " is a restored backup that waits for WAL");
    }
    if (!isFinal) {
      return new WalScanner(pg, control).fromCheckpoint();
    }
    List<Position> replayed = new ArrayList<>();
    Position position = new Positions(pg).readFinal(control, replayed::add);
    boolean hasOwnCommits = pg.call().flag("ALLOW_ASYNC_COMMITS") || pg.has(Marker.UNPROTECTED);
    if (replayed.isEmpty()) {
      WalRules.recoveryStart(control.redo(), position, hasOwnCommits).ifPresent(replayed::add);
    }
    replayed.stream()
        .filter(readable -> WalRules.delaysPromotion(readable, position))
        .forEach(readable -> pg.out().line("KOI_READABLE " + readable.text()));
    if (!pg.has(Marker.STANDBY_SIGNAL)) {
      new Starter(pg).noteForeignPrimary(data.control());
    }
    return position;
  }
}
