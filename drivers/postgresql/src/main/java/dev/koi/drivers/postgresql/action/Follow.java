package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.LocalData.Trait;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.io.Cloner;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Conversion;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.FormerDirectories;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Master;
import dev.koi.drivers.postgresql.io.RecoveryWatch;
import dev.koi.drivers.postgresql.io.Rewinder;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.io.Starter;
import dev.koi.drivers.postgresql.io.WalArchive;
import dev.koi.drivers.postgresql.io.WalSupply;
import dev.koi.drivers.postgresql.plan.RejoinPlan;
import dev.koi.drivers.postgresql.plan.RejoinPlanner;
import dev.koi.drivers.postgresql.plan.Standbys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Makes the server a streaming standby of the master: as it is, after a rewind, or from a new
 * clone.
 */
public final class Follow {
  private final Instance pg;
  private final Server server;
  private final DataDirectory data;
  private final Master master;

  /** Why the data is treated as it is. Each progress names it, for {@code koi why}. */
  private String reason = "";

  public Follow(Instance instance) {
    pg = new Instance(instance.call(), instance.out().explainingProgress(() -> reason));
    server = new Server(pg);
    data = new DataDirectory(pg);
    Disk.makeFolder(pg.state());
    master = Master.prepare(pg);
  }

  public void run() {
    awaitEarlierCopy();
    Survey survey = Survey.take(pg, master);
    try (WalSupply supply = new WalSupply(pg, master, survey.master())) {
      carryOut(
          RejoinPlanner.plan(survey.local(), survey.master(), supply::isArchived), survey, supply);
      pg.clear(Marker.UNPROTECTED, Marker.LOWER_LIMITS_DUE, Marker.UNSHARED, Marker.UNVERIFIED);
      pg.conditions().forgetEvent("gave_way");
      new WalArchive(pg).archiveSpoolInBackground();
      awaitStreaming(survey.master(), supply);
      supply.finish();
    }
    pg.clear(Marker.REDUNDANT, Marker.BACKUP_TRIED, Marker.FROM_BACKUP, Marker.UNSTREAMED);
    long keep = pg.call().number("KEEP_ASIDE", 0);
    if (keep > 0) {
      new FormerDirectories(pg).limitTo(keep);
    }
    pg.conditions().clear("idle");
    pg.out().report("standby, streaming");
  }

  /** An earlier call may have left a copy recovering. It is not replaced while that advances. */
  private void awaitEarlierCopy() {
    if (pg.has(Marker.INCOMPLETE) && server.isRunning() && server.isManaged()) {
      RecoveryWatch recovery = new RecoveryWatch(pg);
      while (server.isRecovering() && recovery.advances()) {
        Time.sleep(100);
      }
      if (server.isReady()) {
        data.markComplete();
      }
    }
  }

  private void carryOut(RejoinPlan plan, Survey survey, WalSupply supply) {
    long timeline = survey.local().database() == null ? 0 : survey.database().position().timeline();
    reason = plan.explain(pg.call().node(), master.name(), pg.data().toString(), timeline);
    if (plan.step() == RejoinPlan.Step.REFUSE || plan.step() == RejoinPlan.Step.CLONE) {
      master.requireSameVersion();
    }
    if (plan.step() == RejoinPlan.Step.REFUSE) {
      throw new Failure(reason);
    }
    pg.out().line(reason);
    if (plan.reason() == RejoinPlan.Reason.AHEAD_AND_ACKNOWLEDGED
        || plan.reason() == RejoinPlan.Reason.OTHER_HISTORY) {
      pg.set(Marker.KOI_LOST_WRITES, RejoinPlanner.lostWrites(survey.database(), survey.master()));
    } else {
      pg.clear(Marker.KOI_LOST_WRITES);
    }
    if (plan.keeps()) {
      pg.clear(Marker.REDUNDANT);
    } else if (plan.step() != RejoinPlan.Step.ATTACH) {
      pg.set(Marker.REDUNDANT);
    }
    boolean resumes =
        plan.step() == RejoinPlan.Step.ATTACH && survey.local().is(Trait.RECEIVED_WAL);
    if (resumes) {
      supply.receive();
    } else if (plan.step() != RejoinPlan.Step.START) {
      WalSupply.discardReceived(pg);
    }
    if (plan.fetches()) {
      supply.addArchive();
    }
    switch (plan.step()) {
      case ATTACH -> attach(timeline, supply);
      case COMPLETE -> {
        pg.out().report("completing a restored backup with the WAL of " + master.name());
        data.markIncomplete();
        supply.addUnstreamable(timeline);
        restart(timeline, supply);
      }
      case START -> startClone(survey.master(), supply);
      case REWIND -> rewind(survey, supply);
      case CLONE -> replace(survey.master(), supply);
      case REFUSE -> throw new AssertionError(plan);
    }
  }

  private void attach(long timeline, WalSupply supply) {
    supply.addUnstreamable(timeline);
    if (supply.restoreCommand().isEmpty()
        && server.isRunning()
        && data.newestTimeline() <= timeline) {
      new Configuration(pg).writeRole(Standbys.NONE, master.standbyConninfo());
      server.reload();
    } else {
      restart(timeline, supply);
    }
  }

  private void rewind(Survey survey, WalSupply supply) {
    MasterFacts facts = survey.master();
    pg.out().progress("preparing a rewind");
    new Starter(pg).ensureStarted();
    Optional<String> obstacle =
        new Rewinder(pg, master, facts)
            .rewind(survey.database().position(), survey.database().fork(facts).orElseThrow());
    if (obstacle.isEmpty()) {
      supply.receiveAfterRewind(data.backupStart(data.control()).lsn());
      restart(facts.history().timeline(), supply);
    } else {
      pg.out().line(obstacle.get());
      pg.out().line("Cannot rewind " + pg.data() + "; cloning instead");
      reason = "A rewind failed: " + obstacle.get();
      replace(facts, supply);
    }
  }

  private void replace(MasterFacts facts, WalSupply supply) {
    pg.out().progress("preparing a clone");
    Conversion.retirePredecessor(pg);
    Cloner cloner = new Cloner(pg, master);
    cloner.requireRoom();
    boolean fromBackup = cloner.fromBackup(facts);
    if (!fromBackup) {
      cloner.fromMaster();
    }
    pg.clear(Marker.REINIT);
    pg.set(Marker.REDUNDANT);
    if (fromBackup) {
      long timeline = data.backupStart(data.control()).timeline();
      supply.addArchive();
      supply.addUnstreamable(timeline);
      restart(timeline, supply);
    } else {
      Disk.append(pg.file(Marker.UNSTREAMED), Survey.cloneConditions(pg, facts) + "\n");
      startClone(facts, supply);
    }
  }

  private void startClone(MasterFacts facts, WalSupply supply) {
    supply.receiveAfterClone();
    restart(facts.history().timeline(), supply);
  }

  private void restart(long timeline, WalSupply supply) {
    if (server.isRunning()) {
      server.stopFast(Duration.ofMinutes(1));
    }
    supply.open(timeline);
    new Starter(pg).start(master.standbyConninfo(), supply.restoreCommand());
  }

  /**
   * Returns once the server has all that the master had, and the master confirms that it sends the
   * rest.
   */
  private void awaitStreaming(MasterFacts facts, WalSupply supply) {
    ServerLog log = new ServerLog(pg);
    long timeline = facts.history().timeline();
    StallWatch stall = pg.stallWatch();
    boolean restarted = false;
    long replayed = 0;
    while (true) {
      awaitConnections(supply);
      data.markComplete();
      supply.handOverWhenReplayed(replayed);
      Command.Result result =
          server
              .sql()
              .within(60)
              .set("timeline", timeline)
              .set("lsn", facts.lsn())
              .set("logical_slots", pg.parameters().keepsLogicalSlots())
              .runScript("follow");
      // The master has answered from the database postgres, so replay makes that usable here too.
      // On its way, it may end this session.
      if ((Messages.isDatabaseUnusable(result.errors())
              || result.errors().contains("conflict with recovery"))
          && stall.advances(new RecoveryWatch(pg).point())) {
        Time.sleep(200);
        continue;
      }
      List<String> answer = Text.fields("the progress of replication", log.require(result), 3);
      replayed = Lsn.parse(answer.get(2));
      // The receiver says that it streams before the master has answered its request.
      boolean served = !supply.isReceiving() && master.serveFrom(Lsn.parse(answer.get(1)));
      if (served && answer.getFirst().equals("streaming")) {
        return;
      }
      if (answer.getFirst().equals("paused") && !restarted) {
        // The server pauses when the primary raises a limit such as max_connections above its own.
        pg.out().line("Restarting PostgreSQL: its replay is paused");
        restarted = true;
        restart(timeline, supply);
        stall = pg.stallWatch();
      } else if (!stall.advances("received and replayed " + answer.get(1) + "-" + answer.get(2))) {
        throw log.failure(
            "Replication from %s makes no progress; if that lasts, run `koi replica reinit %s`."
                .formatted(master.name(), pg.call().node()));
      }
      Time.sleep(20);
    }
  }

  /** Until the first connection, only the control file tells that a copy has become consistent. */
  private void awaitConnections(WalSupply supply) {
    ServerLog log = new ServerLog(pg);
    RecoveryWatch recovery = new RecoveryWatch(pg);
    while (server.isRecovering()) {
      supply.handOverWhenReached(recovery);
      if (!recovery.advances()) {
        if (!data.isUnfinishedBackup(data.control())) {
          data.markComplete();
        }
        throw log.failure(
            "PostgreSQL accepts no connections, and its recovery from "
                + master.name()
                + " makes no progress.");
      }
      Time.sleep(20);
    }
    if (!server.isReady()) {
      throw log.failure("PostgreSQL stopped while it began to follow " + master.name() + ".");
    }
  }
}
