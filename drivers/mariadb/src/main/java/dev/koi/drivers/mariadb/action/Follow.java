package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.DiskLevel;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Link;
import dev.koi.drivers.mariadb.facts.LocalData;
import dev.koi.drivers.mariadb.facts.MasterFacts;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.io.Cloner;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.DataUpgrade;
import dev.koi.drivers.mariadb.io.FormerDirectories;
import dev.koi.drivers.mariadb.io.History;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Master;
import dev.koi.drivers.mariadb.io.OtherFolders;
import dev.koi.drivers.mariadb.io.OwnLogin;
import dev.koi.drivers.mariadb.io.Programs;
import dev.koi.drivers.mariadb.io.Replication;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.io.Starter;
import dev.koi.drivers.mariadb.plan.HistoryRules;
import dev.koi.drivers.mariadb.plan.RejoinPlan;
import dev.koi.drivers.mariadb.plan.RejoinPlanner;
import dev.koi.drivers.mariadb.status.Requirements;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Makes this node a standby of the master, with only the master's history. */
public final class Follow {
  private static final long CONNECT_MILLIS = 10_000;
  private static final int ROUNDS = 5;

  private final Instance db;
  private final Master master;
  private final Server server;
  private final DataDirectory data;

  public Follow(Instance db) {
    this.db = db;
    master = new Master(db, db.call().require("KOI_MASTER_ADDRESS"));
    server = new Server(db);
    data = new DataDirectory(db);
  }

  public void run() {
    if (new DiskGauge().measure(db.call(), List.of(db.data())).level() == DiskLevel.FULL) {
      throw new Failure("The disk of " + db.data() + " is full.");
    }
    if (db.has(Marker.INSTALLING)) {
      server.stop();
      data.finishInstalling();
    }
    Version theirs = master.version(10);
    matchVersion(theirs);
    follow(theirs);
    if (theirs.hasLongTimestamps()) {
      db.clear(Marker.KOI_SHORT_TIMESTAMPS);
    }
  }

  private void follow(Version theirs) {
    RejoinPlan plan = plan(theirs);
    if (plan.step() == RejoinPlan.Step.RECOVER) {
      plan = recover(plan, theirs);
    }
    if (plan == RejoinPlan.WITHIN_HISTORY && !server.isReady()) {
      new Starter(db).start();
      plan = plan(theirs); // recovery may have finished DDL that the log did not have
    }
    if (plan.step() == RejoinPlan.Step.REFUSE) {
      throw new Failure(
          "%s. Run `%s`, which sets its data aside."
              .formatted(data.ownWrites(data.held()).orElse(plan.reason()), data.reinitCommand()));
    }
    if (plan.step() == RejoinPlan.Step.STREAM) {
      db.set(Marker.KOI_MEMBER);
      if (stream()) {
        return;
      }
      plan = RejoinPlan.LOG_PURGED;
    }
    replace(plan);
    if (!stream()) {
      throw new Failure(
          "The master purged its binary log during the copy. Raise binlog_expire_logs_seconds.");
    }
    new FormerDirectories(db).applyLimit();
  }

  /** MariaDB cannot replicate or copy from a newer major version. SAFETY Q11. */
  private void matchVersion(Version theirs) {
    Version running = server.currentVersion();
    if (!running.isOlderThan(theirs)) {
      return; // whatever is installed meanwhile
    }
    if (server.isReady()) {
      try (Connection session = server.connect()) {
        new Replication(db, session).endReceiver();
      }
    }
    Version installed = new Programs(db).server();
    if (installed.isOlderThan(theirs)) {
      throw new Failure(
          "MariaDB %s cannot follow a master of version %s. Install %s on %s."
              .formatted(installed, theirs, theirs, db.call().node()));
    }
    db.out().line("Restarting MariaDB, because the master has version " + theirs);
    server.stop();
  }

  private RejoinPlan plan(Version theirs) {
    if (server.isReady()) {
      try (Connection session = server.connect()) {
        new Replication(db, session).endReceiver();
        new History(db).checkStandby(session);
      }
    }
    // The master is asked last, so that it has whatever this node has received from it.
    LocalData local = survey(theirs);
    MasterFacts facts = master.facts();
    RejoinPlan plan = RejoinPlanner.plan(local, facts, db.call().flag("KOI_KEEP_DATA"));
    if (plan == RejoinPlan.GIVEN_UP && !HistoryRules.hasGapAfter(local.state(), facts.state())) {
      db.store(Marker.KOI_LOST_WRITES, RejoinPlanner.lostWrites(local.state(), facts.state()));
    } else {
      db.clear(Marker.KOI_LOST_WRITES);
    }
    return plan;
  }

  private LocalData survey(Version theirs) {
    Set<LocalData.Trait> traits = EnumSet.noneOf(LocalData.Trait.class);
    if (!data.isUsed()) {
      return new LocalData(GtidState.EMPTY, traits);
    }
    GtidState state = held();
    new History(db)
        .standbyBreak()
        .ifPresent(cause ->
            traits.add(
                cause.mayHideWrites()
                    ? LocalData.Trait.HIDDEN_WRITES
                    : LocalData.Trait.INCOMPLETE));
    Map.of(
            LocalData.Trait.USED,
            true,
            LocalData.Trait.MEMBER,
            data.isMember(),
            LocalData.Trait.WAS_REPLICA,
            db.has(Marker.KOI_WAS_REPLICA),
            LocalData.Trait.UNRECOVERED,
            db.has(Marker.KOI_PRIMARY),
            LocalData.Trait.ERRANT,
            data.ownWrites(state).isPresent(),
            LocalData.Trait.ONLY_BY_RECOVERY,
            data.hasOnlyRecoveryWrites(state),
            LocalData.Trait.HANDED_BACK,
            db.has(Marker.KOI_HANDED_BACK) || db.has(Marker.KOI_OUTDATED),
            LocalData.Trait.SHORT_TIMESTAMPS,
            theirs.hasLongTimestamps() && new DataUpgrade(db, db.data()).hasShortTimestamps(),
            LocalData.Trait.REINIT,
            db.has(Marker.REINIT))
        .forEach((trait, applies) -> {
          if (applies) {
            traits.add(trait);
          }
        });
    return new LocalData(state, traits);
  }

  /** Data that is to be replaced may be unreadable. With an empty state it is preserved. */
  private GtidState held() {
    try {
      if (!data.isMember() && !db.has(Marker.KOI_SEED)) {
        data.examine();
      }
      return data.held();
    } catch (Failure e) {
      if (!db.has(Marker.REINIT)) {
        throw new Failure(e.text() + " For a new copy, run `" + data.reinitCommand() + "`.", e);
      }
      db.out().line(e.text());
      return GtidState.EMPTY;
    }
  }

  private RejoinPlan recover(RejoinPlan plan, Version theirs) {
    db.out().line("Rolling back, because " + plan.reason());
    server.stop();
    db.set(Marker.KOI_BEHIND);
    try {
      new Starter(db).startAndTruncate();
    } catch (Failure e) {
      db.out().line(e.text()); // as after DDL, which it cannot roll back
      return RejoinPlan.AHEAD;
    }
    return plan(theirs);
  }

  private void replace(RejoinPlan plan) {
    db.out().line("Copying the master, because " + plan.reason());
    new OtherFolders(db).requireMovable(db.state(Cloner.FOLDER));
    server.stop();
    Instance explaining = new Instance(db.call(), db.out().explainingProgress(plan::reason));
    Path copy = new Cloner(explaining, master).fetch();
    data.install(copy, plan.step() == RejoinPlan.Step.REPLACE);
  }

  /** Returns false if the master has purged what this node needs. */
  private boolean stream() {
    new Starter(db).start();
    try (Connection session = server.connect()) {
      Replication replication = new Replication(db, session);
      for (int attempt = 0; ; attempt++) {
        replication.applyRelayLog(db.data());
        MasterFacts facts = master.facts();
        db.note(Marker.SOURCE_ID, facts.serverId());
        replication.attach(master.host(), facts.namesThisNode(), master.needsTls());
        if (catchUp(replication, facts.state())) {
          db.clear(Marker.KOI_BEHIND);
          db.conditions().clear("connecting");
          db.conditions().clear(Requirements.SOURCE);
          new OwnLogin(db).keep(session);
          return true;
        }
        Link link = replication.link().orElseThrow();
        if (link.needsPurgedLog()) {
          return false;
        }
        // The master may have dropped the account, or its log may have a torn end from a crash.
        if (attempt == 2 || !(link.isRefused() || link.hasReceiverEnded())) {
          throw new Failure("Cannot replicate from " + master.host() + ": " + link.trouble());
        }
      }
    }
  }

  /** It ends close to the master, because commits may soon wait for this standby. */
  private boolean catchUp(Replication replication, GtidState first) {
    long[] lastConnected = {Time.millis()};
    Predicate<Link> isHopeless =
        link -> {
          if (link.isReceiving()) {
            lastConnected[0] = Time.millis();
          }
          return link.hasReceiverEnded()
              || link.isRefused()
              || Time.millis() - lastConnected[0] > CONNECT_MILLIS;
        };
    // A place in the master's log shows that it has accepted this node's GTIDs.
    for (Link link = replication.link().orElseThrow();
        !link.isReceiving() || link.file().isEmpty();
        link = replication.link().orElseThrow()) {
      if (isHopeless.test(link)) {
        return false;
      }
      Time.sleep(3);
    }
    GtidState target = first;
    for (int round = 0; round < ROUNDS; round++) {
      long begun = Time.millis();
      if (!replication.awaitApplied(target, isHopeless)) {
        return false;
      }
      if (Time.millis() - begun < 1000) {
        break;
      }
      target = master.facts().state();
    }
    return true;
  }
}
