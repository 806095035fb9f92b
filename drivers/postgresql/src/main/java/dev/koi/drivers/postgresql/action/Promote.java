package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Postmaster;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.io.Collations;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Conversion;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.PackageDatabase;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.RecoveryWatch;
import dev.koi.drivers.postgresql.io.ReplicationRole;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Reserve;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.io.Staging;
import dev.koi.drivers.postgresql.io.Starter;
import dev.koi.drivers.postgresql.io.Statistics;
import dev.koi.drivers.postgresql.io.WalArchive;
import dev.koi.drivers.postgresql.io.WalScanner;
import dev.koi.drivers.postgresql.io.WalSupply;
import dev.koi.drivers.postgresql.plan.PromotionPlanner;
import dev.koi.drivers.postgresql.plan.Standbys;
import java.nio.file.Path;

/**
 * Makes the server writable, after the synchronous settings are in force. Creates the first
 * database.
 */
public final class Promote {
  private final Instance pg;
  private final Server server;
  private final DataDirectory data;
  private final ServerLog log;
  private boolean upgraded;

  public Promote(Instance pg) {
    this.pg = pg;
    server = new Server(pg);
    data = new DataDirectory(pg);
    log = new ServerLog(pg);
  }

  public void run() {
    prepareServer();
    new Reserve(pg).release();
    Sync sync = new Sync(pg);
    Standbys standbys = sync.request();
    new Configuration(pg).writeRole(standbys);
    server.reload();
    if (!pg.has(Marker.KOI_PROMOTED)) {
      pg.set(Marker.KOI_PROMOTED);
      Disk.sync(pg.data());
      pg.clear(Marker.KOI_INDEPENDENT);
    }
    pg.clear(Marker.KOI_DIVERGED);
    if (pg.parameters().writesToStanza()) {
      ControlData control = data.control();
      pg.set(Marker.UNSHARED);
      new WalArchive(pg).offerReceived(control.segments());
      skipArchivedTimelines(control);
    }
    sign(endRecovery(standbys));
    sync.dropSlotsOfRemovedMembers();
    if (upgraded) {
      new Collations(pg).restore();
      new Statistics(pg).sample();
    }
    pg.clear(Marker.REINIT, Marker.FACTS, Marker.PROBED);
    pg.conditions().clear("configuration");
    pg.conditions().clear("repository");
    // pg_rewind needs a checkpoint on the new timeline, and the server's own is spread over
    // minutes.
    server.sql().start("SELECT pg_sleep(1)", "CHECKPOINT");
  }

  private void prepareServer() {
    if (pg.has(Marker.INCOMPLETE)) {
      throw new Failure(
          "Cannot promote: a clone or a rewind of "
              + pg.data()
              + " has not finished."
              + " If you have restored a complete database there since, remove "
              + pg.file(Marker.INCOMPLETE)
              + ".");
    }
    Disk.makeFolder(pg.state());
    if (!data.hasDatabase()) {
      upgraded = Conversion.install(pg);
      if (!upgraded) {
        Staging.fresh(pg).createDatabase();
      }
    } else {
      new PackageDatabase(pg).replaceIfUntouched();
    }
    Starter starter = new Starter(pg);
    starter.ensureStarted();
    WalSupply.discardReceived(pg);
    replayUnverifiedWal();
    // A server that has followed a master since its start keeps higher limits, so that a failover
    // stays fast.
    boolean due = pg.has(Marker.LOWER_LIMITS) || pg.has(Marker.LOWER_LIMITS_DUE);
    pg.clear(Marker.LOWER_LIMITS, Marker.LOWER_LIMITS_DUE, Marker.FROM_BACKUP, Marker.REDUNDANT);
    boolean hasSlot = due && !data.slots(true).isEmpty();
    switch (PromotionPlanner.limits(due, pg.dataVersion(), hasSlot, due && awaitsSummaries())) {
      case UNCHANGED -> {}
      case KEPT_FOR_SUMMARIZER ->
          pg.out()
              .line(
                  "PostgreSQL keeps its higher limits: with summarize_wal and an archive, it cannot"
                      + " be promoted with the lower ones");
      case KEPT_FOR_LOGICAL_SLOT ->
          pg.out()
              .line(
                  "PostgreSQL keeps its higher limits:"
                      + " with a logical slot, it cannot start with the lower ones");
      case LOWERED_BY_RESTART -> {
        pg.out().line("Restarting PostgreSQL with its configured limits");
        starter.restartWithConfiguredLimits();
      }
    }
    if (!server.isReady() && data.isUnfinishedBackup(data.control())) {
      throw new Failure(
          "Cannot promote: " + pg.data() + " is a restored backup that waits for WAL");
    }
  }

  /** Whether the promotion waits for the WAL summarizer, which runs only with hot_standby. */
  private boolean awaitsSummaries() {
    Configuration configuration = new Configuration(pg);
    return pg.dataVersion() >= 17
        && configuration.value("summarize_wal").equals("on")
        && !configuration.value("archive_mode").equals("off");
  }

  /**
   * A promotion would take a damaged record for the end of the WAL, short of the position that koi
   * has chosen.
   */
  private void replayUnverifiedWal() {
    String noted = pg.read(Marker.UNVERIFIED);
    if (noted.isEmpty()) {
      return;
    }
    long lsn = Text.number(pg.file(Marker.UNVERIFIED).toString(), noted);
    boolean replayed =
        server.isReady()
            && server
                .sql()
                .set("lsn", lsn)
                .eachSecond(new RecoveryWatch(pg)::advances)
                .confirms(Psql.script("replay-backlog"));
    if (!replayed && new WalScanner(pg, data.control()).fromCheckpoint().lsn() < lsn) {
      throw log.failure(
          "Cannot promote: the WAL that this node has received is damaged before "
              + Lsn.format(lsn)
              + ".");
    }
    pg.clear(Marker.UNVERIFIED);
  }

  /**
   * A promotion takes the first number that has no history file. A standby ignores a history
   * without its own timeline, but only once its recovery has begun.
   */
  private void skipArchivedTimelines(ControlData control) {
    long archived = new Repository(pg).notedTimeline();
    long newest = data.newestTimeline();
    if (archived <= newest || (control.isInProduction() && !server.lockFile().isStarting())) {
      return;
    }
    RecoveryWatch recovery = new RecoveryWatch(pg);
    while (server.running().filter(Postmaster::isStarting).isPresent()
        && !recovery.hasBegunReplay()) {
      Time.sleep(100);
    }
    for (long timeline = newest + 1; timeline <= archived; timeline++) {
      DataDirectory.addHistory(pg.wal(), new TimelineHistory(timeline, "# unknown"));
    }
  }

  /**
   * Returns the new timeline. The server first replays all its WAL; promote_timeout decides about a
   * stall.
   */
  private long endRecovery(Standbys standbys) {
    RecoveryWatch recovery = new RecoveryWatch(pg);
    // A server that crashed with many open subtransactions accepts no connection until it is
    // promoted.
    if (!server.isReady()) {
      Disk.write(pg.data("promote"), "");
      server.signal("USR1");
      while (server.isRecovering()) {
        recovery.advances();
        Time.sleep(20);
      }
      if (!server.isReady()) {
        throw log.failure("PostgreSQL stopped during its recovery.");
      }
    }
    ReplicationRole role = new ReplicationRole(pg);
    Command.Result result = promote(role.prepare(server.sql(), ""), standbys, recovery, "role");
    if (Messages.isDatabaseUnusable(result.errors())) {
      // Only a primary can correct that, so the administrator could not do it now.
      String cause = Psql.cause(result);
      result = promote(server.sql().asReplicaOf("template1"), standbys, recovery, "database");
      if (result.ok()) {
        role.note(role.prepare(server.sql(), "").runScript("role")); // `status` reports a failure
        pg.out().repaired("made the database postgres usable again: " + cause);
      }
    }
    role.note(result);
    String timeline = Text.before(result.out(), "\n");
    if (Psql.hasFailedInAStatement(result) && Text.isNumber(timeline)) {
      // The server is promoted. `status` tries the rest again, and reports it.
      pg.out().line("Cannot set up the replication role: " + Psql.cause(result));
    } else {
      log.require(result, "PostgreSQL was not promoted.");
    }
    return Text.number("the new timeline", timeline);
  }

  private Command.Result promote(
      Psql sql, Standbys standbys, RecoveryWatch recovery, String nextScript) {
    return sql.set("sync_setting", standbys.setting())
        .set("names", String.join(",", Standbys.wantedSlots(pg.call())))
        .eachSecond(() -> {
          recovery.advances();
          server.wakeSummarizer();
        })
        .run(Psql.script("require-sync") + Psql.script("promote") + Psql.script(nextScript));
  }

  /**
   * Two nodes can choose the same timeline number at the same position if neither saw the other's
   * promotion. This comment is copied to every later history file, and lets {@code follow} tell the
   * two apart.
   */
  private void sign(long timeline) {
    Path file = Disk.real(data.historyFile(timeline));
    if (!data.history(timeline).lastLine().startsWith("#")) {
      Disk.append(
          file,
          "# promoted in epoch "
              + pg.call().require("KOI_EPOCH")
              + " on "
              + Standbys.name(pg.call().node())
              + "\n");
    }
    pg.set(Marker.STANDBY_SIGNAL);
    Disk.sync(file, pg.file(Marker.STANDBY_SIGNAL), pg.data());
  }
}
