package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Postmaster;
import dev.koi.drivers.postgresql.facts.ServerPosition;
import dev.koi.drivers.postgresql.plan.Standbys;
import dev.koi.drivers.postgresql.plan.WalRules;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds out how much WAL this node has.
 *
 * <p>The server cannot give a final position: pg_last_wal_receive_lsn() is lost in a restart and
 * may point into a record, and pg_last_wal_replay_lsn() lags. So the WAL that has not been replayed
 * is read from pg_wal.
 */
public final class Positions {
  private final Instance pg;
  private final Server server;
  private final DataDirectory data;

  public Positions(Instance pg) {
    this.pg = pg;
    server = new Server(pg);
    data = new DataDirectory(pg);
  }

  /** Empty if the server does not answer. */
  public Optional<ServerPosition> ask() {
    return askAfter("");
  }

  private Optional<ServerPosition> askAfter(String sql) {
    Command.Result result = server.sqlForMonitoring().within(20).run(sql + Psql.script("position"));
    if (!result.ok()) {
      Text.lines(result.errors()).forEach(pg.out()::line);
      return Optional.empty();
    }
    return ServerPosition.parse(result.out()).or(this::ask);
  }

  /**
   * The last record on disk, of a standby without a receiver.
   *
   * @param maySkipTo decides whether the WAL before this position may stay unread
   */
  public Position beyondReplay(
      ServerPosition answer, ControlData control, Predicate<Position> maySkipTo) {
    WalScanner scanner = new WalScanner(pg, control);
    Position replayed = answer.position();
    Optional<Position> newer = scanner.onNewerTimeline(replayed.timeline());
    if (newer.isPresent()) {
      return newer.get();
    }
    return WalRules.shortcut(
            replayed, answer.received(), Set.copyOf(data.segmentFiles()), control.segments())
        .flatMap(start -> scanner.after(start).filter(_ -> maySkipTo.test(start)))
        .or(() -> scanner.after(replayed))
        .orElse(replayed);
  }

  /**
   * Stops replication, and returns all that is on disk, whether or not the server runs (safety rule
   * D1).
   */
  public Position readFinal(ControlData control) {
    return readFinal(control, _ -> {});
  }

  /** The same. {@code replayed} is told how far replay has come, if the server says so. */
  public Position readFinal(ControlData control, Consumer<Position> replayed) {
    stopFetching();
    pg.clear(Marker.UNVERIFIED, Marker.DETACHED);
    Optional<Postmaster> running = server.running();
    if (running.isEmpty()) {
      server.stopNow(); // backends may have outlived the postmaster
      return fromFiles();
    }
    Postmaster postmaster = running.get();
    if (!server.isManaged()) {
      throw new Failure(
          "The server in " + pg.data() + " was not started by koi, and is left as it is");
    }
    // The control file is read again, since a crashed primary may have begun to recover meanwhile.
    if (control.isInProduction() && !postmaster.isStarting() && data.control().isInProduction()) {
      throw acceptsWrites();
    }
    boolean attached = new Configuration(pg).isAttached();
    if (attached) {
      stopReceiver();
    }
    Optional<ServerPosition> answer =
        postmaster.isReady() ? askAfter(Psql.script("await-no-receiver")) : Optional.empty();
    if (answer.isPresent()) {
      if (answer.get().isPrimary()) {
        throw acceptsWrites();
      }
      replayed.accept(answer.get().position());
      // `promote` lets replay verify what is skipped here.
      Position end =
          beyondReplay(
              answer.get(),
              control,
              start -> Disk.tryWrite(pg.file(Marker.UNVERIFIED), start.lsn() + "\n"));
      Disk.tryWrite(pg.file(Marker.DETACHED), postmaster.pid() + " " + end.text() + "\n");
      return end;
    }
    if (attached || !postmaster.isStarting()) {
      pg.out().line("Stopping PostgreSQL: it did not confirm that it has stopped replicating");
      server.stopNow();
    }
    return fromFiles();
  }

  /**
   * The final position for {@code follow}, for which the new master's commits wait. A server that
   * has stayed detached since its last one is not asked again, and only the WAL after that is read.
   */
  public Position readFinalAgain(ControlData control) {
    String noted = Disk.read(pg.file(Marker.DETACHED));
    Configuration configuration = new Configuration(pg);
    if (noted.startsWith(server.lockFile().pid() + " ")
        && noted.endsWith("\n")
        && server.isReady()
        && control.isStandby()
        && !configuration.isAttached()
        && configuration.overrides().isEmpty()
        && server.find("walreceiver").isEmpty()) {
      Position known = Position.parse(Text.after(noted, " ").strip());
      if (known.lsn() > control.checkpoint().lsn()) {
        return beyondReplay(new ServerPosition("detached", known, 0), control, _ -> false);
      }
    }
    return readFinal(control);
  }

  private Failure acceptsWrites() {
    return new Failure("The server in " + pg.data() + " is a primary that accepts writes");
  }

  private Position fromFiles() {
    ControlData control = data.control();
    if (!control.isStoppedPrimary()) {
      data.segmentFiles().forEach(name -> Disk.sync(pg.wal(name)));
    }
    return new WalScanner(pg, control).fromCheckpoint();
  }

  /** An interrupted {@code follow} may have left a server that takes WAL from the archive. */
  public void stopFetching() {
    if (pg.has(Marker.FETCHING)) {
      if (server.isRunning() && server.isManaged()) {
        server.stopNow();
      }

      pg.clear(Marker.FETCHING);
    }
  }

  /**
   * A WAL receiver flushes what it has when it ends. The startup process would end it only once
   * replay has caught up. A promotion waits for the slot worker, which may wait for the lost master
   * until TCP gives up.
   */
  public void stopReceiver() {
    new Configuration(pg).writeRole(Standbys.NONE);
    server.reload();
    for (long pid : server.find("walreceiver", "slotsync")) {
      ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy);
    }
  }
}
