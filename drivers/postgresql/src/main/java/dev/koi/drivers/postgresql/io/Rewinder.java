package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.plan.RejoinPlanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Takes back the WAL that the master does not have, with pg_rewind. Its success alone proves too
 * little.
 */
public final class Rewinder {
  /**
   * The master's sessions may all wait for this very standby, and a clone needs none of their
   * connections.
   */
  private static final Duration LOGIN_PATIENCE = Duration.ofMinutes(5);

  private final Instance pg;
  private final Master master;
  private final MasterFacts facts;
  private final Server server;
  private final DataDirectory data;
  private final Path commonWal;

  public Rewinder(Instance pg, Master master, MasterFacts facts) {
    this.pg = pg;
    this.master = master;
    this.facts = facts;
    server = new Server(pg);
    data = new DataDirectory(pg);
    commonWal = pg.state("common_wal");
  }

  /** Returns the cause if only a clone helps, and fails if a later attempt may succeed. */
  public Optional<String> rewind(Position end, long fork) {
    pg.out().report("rewinding to the history of " + master.name());
    return logIn().or(this::compareChecksums).or(() -> stopAt(end)).or(() -> copyChanges(fork));
  }

  private Optional<String> compareChecksums() {
    String masters = master.require(master.sql().run("SELECT current_setting('data_checksums')"));
    return RejoinPlanner.checksumObstacle(data.control().checksums(), masters.equals("on"));
  }

  private Optional<String> copyChanges(long fork) {
    new Psql(pg, master.conninfo())
        .set("timeline", facts.history().timeline())
        .run(
            "SELECT 'CHECKPOINT' FROM pg_control_checkpoint() WHERE timeline_id <> :timeline"
                + " \\gexec")
        .orFail("Cannot request a checkpoint on " + master.name());
    try {
      keepCommonWal(fork);
      data.markIncomplete();
      Optional<String> error =
          CopyTool.run(
              pg,
              "pg_rewind",
              pg.tool("pg_rewind", "-D", pg.data(), "--no-ensure-shutdown")
                  .add("--source-server=" + master.conninfo() + " dbname=postgres"));
      // It makes its only connection before it opens a file.
      if (error.isPresent() && error.get().startsWith("connection to server at ")) {
        data.markComplete();
        throw noLogin(error.get());
      }
      // These are copies of the master's, which archives the files itself.
      for (String file : data.marked(".ready")) {
        Disk.rename(
            pg.archiveStatus().resolve(file + ".ready"),
            pg.archiveStatus().resolve(file + ".done"));
      }
      if (error.isPresent()) {
        return Optional.of("pg_rewind: " + error.get());
      }
      return Files.exists(pg.data("backup_label"))
          ? restoreCommonWal(fork)
          : Optional.of("pg_rewind found nothing to do, although the histories differ");
    } finally {
      Disk.deleteTree(commonWal);
    }
  }

  /**
   * pg_rewind needs an ordinary connection, and right after a failover the clients often take them
   * all.
   */
  private Optional<String> logIn() {
    Command.Result login = master.sql().asClientOf("postgres").run("SELECT 1");
    if (!login.ok()
        && !pg.conditions().hasLasted("rewind_login", LOGIN_PATIENCE, pg.call().get("KOI_EPOCH"))) {
      throw noLogin(login.errors());
    }
    return login.ok()
        ? Optional.empty()
        : Optional.of("pg_rewind cannot log in: " + Messages.connectionCause(login.errors()));
  }

  private Failure noLogin(String errors) {
    return new Failure(
        "pg_rewind cannot log in to %s: %s. koi tries again, and clones after %d minutes.%s"
            .formatted(
                master.name(),
                errors.isEmpty() ? "no answer" : Messages.connectionCause(errors),
                LOGIN_PATIENCE.toMinutes(),
                Messages.isOutOfConnections(errors)
                    ? " Stop some clients of " + master.name() + " until the rewind has ended."
                    : ""));
  }

  /**
   * pg_rewind restores only the pages that WAL up to the control file's position has changed. After
   * a crash that position is too low until replay has ended. Its own recovery would run the server
   * as a primary.
   */
  private Optional<String> stopAt(Position end) {
    awaitReplay(end);
    // A shutdown records the position only if it finds no restart point to write.
    if (server.isReady() && !server.sql().run("CHECKPOINT").ok()) {
      return Optional.of("PostgreSQL wrote no restart point");
    }
    server.stopFast(Duration.ofMinutes(10));
    return RejoinPlanner.rewindObstacle(data.control(), end, pg.dataVersion());
  }

  /**
   * Returns when the server has replayed up to there, waits for WAL that it does not have, or has
   * ended.
   */
  private void awaitReplay(Position end) {
    ServerLog log = new ServerLog(pg);
    StallWatch stall = pg.stallWatch();
    RecoveryWatch recovery = new RecoveryWatch(pg);
    while (server.isRunning()) {
      boolean advances;
      if (server.isReady()) {
        String replayed =
            log.require(server.sql().within(60).set("lsn", end.lsn()).runScript("replayed"));
        if (replayed.equals("done")) {
          return;
        }
        advances = stall.advances("replayed " + replayed);
      } else if (data.control().confirms(end) || recovery.waitsForWal()) {
        return;
      } else {
        advances = recovery.advances();
      }
      if (!advances) {
        throw new Failure(
            "PostgreSQL's recovery makes no progress. It must finish before the rewind. See "
                + log.file()
                + ".");
      }
      Time.sleep(100);
    }
  }

  /** pg_rewind removes the segments that the master lacks. Links keep them, and need no space. */
  private void keepCommonWal(long fork) {
    Disk.deleteTree(commonWal);
    Disk.makeFolder(commonWal);
    try {
      for (String name : data.segmentFiles()) {
        if (facts.segments().start(name) < fork) {
          Files.createLink(commonWal.resolve(name), pg.wal(name));
        }
      }
    } catch (IOException _) {
      // pg_wal is on another file system. restoreCommonWal finds out whether a segment is missed.
    }
  }

  /**
   * Replay begins at the redo point of the last common checkpoint, which may be long before the
   * fork.
   */
  private Optional<String> restoreCommonWal(long fork) {
    Segments segments = facts.segments();
    long redo = Position.ofBackupLabel(Disk.read(pg.data("backup_label")), 0).lsn();
    for (String name : Disk.names(commonWal)) {
      if (segments.end(name) > redo && segments.end(name) <= fork && !Files.exists(pg.wal(name))) {
        Disk.rename(commonWal.resolve(name), pg.wal(name));
        Disk.write(pg.archiveStatus().resolve(name + ".done"), "");
      }
    }
    Set<Long> present =
        data.segmentFiles().stream().map(segments::start).collect(Collectors.toSet());
    for (long needed = segments.floor(redo);
        needed < segments.floor(fork);
        needed += segments.size()) {
      if (!present.contains(needed)) {
        return Optional.of(
            "Neither this node nor %s has the WAL from the last common checkpoint, %s"
                .formatted(master.name(), Lsn.format(redo)));
      }
    }
    Disk.sync(pg.wal());
    return Optional.empty();
  }
}
