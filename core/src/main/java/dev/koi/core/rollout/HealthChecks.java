package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.message.RankingCheck;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches the groups of changed nodes until each has been healthy for long enough, or has shown
 * that it is no worse than before.
 */
final class HealthChecks {

  /** A master that reports a new problem serves its clients badly, so it gets less time. */
  private static final Duration IMPAIRED_MASTER = Duration.ofSeconds(15);

  /** A service whose checks are further apart does not hold up a roll-out for longer. */
  private static final Duration NEXT_CHECK = Duration.ofSeconds(30);

  /** A node is checked again when it is promoted: some services run only then. */
  private record Subject(GroupName group, NodeId node, Epoch held) {}

  /** A ranking check on one node. */
  private record Check(NodeId node, ServiceName service) {}

  private static final class Timer {
    private final Incarnation run;
    private Moment seen;
    private @Nullable Moment healthySince;
    private Duration unhealthy = Duration.ZERO;

    /** How long interruptions of the master have excused it since it was last healthy. */
    private Duration interrupted = Duration.ZERO;

    /** How long a service has waited for another group. That never fails a roll-out. */
    private Duration waited = Duration.ZERO;

    private boolean passed;

    /** The fault from before the change that the node has kept; null if none. */
    private @Nullable String remaining;

    /** A daemon that keeps restarting does not get its time to become healthy again. */
    Timer(Incarnation run, @Nullable Timer earlierRun, Moment now) {
      this.run = run;
      seen = now;
      if (earlierRun != null && !earlierRun.passed) {
        unhealthy = earlierRun.unhealthy;
      }
    }
  }

  /**
   * The result of a check.
   *
   * @param healthy whether it is so now, for however long
   * @param failure null unless it has failed or run out of time
   * @param remaining what is still wrong with a node that has passed because it is no worse
   */
  record Result(
      boolean healthy,
      boolean passed,
      @Nullable RolloutFailure failure,
      @Nullable String remaining) {
    Result(boolean healthy, boolean passed, @Nullable RolloutFailure failure) {
      this(healthy, passed, failure, null);
    }
  }

  final Baseline before;

  private final RolloutOptions options;
  private final MasterWatch watch;

  /** Every check passes at once. */
  final boolean assumed;

  private final Map<Subject, Timer> timers = new LinkedHashMap<>();

  private final Map<GroupName, List<Check>> passedBefore = new LinkedHashMap<>();

  HealthChecks(RolloutOptions options, boolean assumed, Baseline before) {
    this.before = before;
    this.options = options;
    this.watch = new MasterWatch(options.watch());
    this.assumed = assumed;
  }

  /** Call it before a group is changed. */
  void noteRankingChecks(Situation at, GroupName group) {
    passedBefore.computeIfAbsent(group, _ -> passingChecks(at, group));
  }

  private static List<Check> passingChecks(Situation at, GroupName group) {
    return at.heard().reporting(group).stream()
        .flatMap(peer ->
            services(peer, group)
                .filter(service -> service.is(RankingCheck.Result.PASSING))
                .map(service -> new Check(peer.id(), service.name())))
        .toList();
  }

  /** A ranking check speaks against a change only if it passed on that node before. */
  private Optional<GroupHealth> brokenCheck(GroupName group, Peer peer) {
    List<Check> passed = passedBefore.getOrDefault(group, List.of());
    return services(peer, group)
        .filter(service -> service.ranking() != null && !service.is(RankingCheck.Result.PASSING))
        .filter(service -> passed.contains(new Check(peer.id(), service.name())))
        .map(service -> "the ranking check " + service.name() + " no longer passes")
        .map(why -> new GroupHealth(GroupHealth.State.UNHEALTHY, why))
        .findFirst();
  }

  /** Whether only the next check will tell that a service of this node works. */
  static boolean isUnconfirmed(Situation at, GroupName group, Peer peer) {
    return at.agreed().level() >= FeatureLevel.CONFIRMED_STARTS
        && services(peer, group).anyMatch(ServiceReport::unconfirmed);
  }

  private static Stream<ServiceReport> services(Peer peer, GroupName group) {
    GroupReport report = peer.group(group);
    return report == null ? Stream.empty() : report.services().stream();
  }

  /** Checks by the node's report, if that has this number or a later one. */
  Result check(RolloutTurn turn, GroupName group, Peer peer, long report) {
    Situation at = turn.at;
    if (assumed) {
      return new Result(true, true, null);
    }
    GroupState state = at.agreed().group(group);
    boolean holds = state.isHeldBy(peer.id());
    Subject subject = new Subject(group, peer.id(), holds ? state.epoch() : Epoch.NONE);
    Incarnation run = peer.card().incarnation();
    Moment now = at.now();
    Timer timer =
        timers.compute(
            subject,
            (_, old) -> old != null && old.run.equals(run) ? old : new Timer(run, old, now));
    Duration elapsed = now.since(timer.seen);
    timer.seen = now;

    Message.Report latest = peer.report();
    boolean stale = latest == null || latest.sequence() < report;
    GroupHealth health =
        stale
            ? new GroupHealth(GroupHealth.State.UNHEALTHY, "its report is missing")
            : GroupHealth.of(at, group, peer);
    if (health.equals(GroupHealth.WAITING)) {
      timer.waited = timer.waited.plus(elapsed);
      health = timer.waited.compareTo(options.ready()) > 0 ? GroupHealth.HEALTHY : health;
    }
    // A node that has taken the group must be promoted, however it was as a standby.
    boolean excused =
        !stale
            && !health.serves()
            && (!holds || health.state() == GroupHealth.State.FAILED)
            && excuses(turn, health.state(), group, peer.id());
    if (!excused) {
      timer.remaining = null;
    }
    if (isAcceptable(turn, health, group, peer)) {
      health = brokenCheck(group, peer).orElse(health);
    }
    NodeName name = peer.card().name();
    boolean impaired = health.state() == GroupHealth.State.IMPAIRED;
    boolean failed = health.state() == GroupHealth.State.FAILED;
    String why = failed && !excused ? health.why() : watch.failure(group, peer, health, now);
    if (why != null) {
      return new Result(false, false, new RolloutFailure.ServiceFailed(name, group, why));
    }
    if (isAcceptable(turn, health, group, peer)) {
      timer.interrupted = Duration.ZERO;
      timer.healthySince = timer.healthySince == null ? now : timer.healthySince;
      timer.passed |= now.since(timer.healthySince).compareTo(options.settle()) >= 0;
      boolean watched = !holds || watch.passes(group, peer, state.epoch(), now);
      boolean confirmed =
          options.settle().isZero()
              || !isUnconfirmed(at, group, peer)
              || now.since(timer.healthySince).compareTo(NEXT_CHECK) >= 0;
      return new Result(true, timer.passed && watched && confirmed, null);
    }
    boolean working = health.state() == GroupHealth.State.WORKING;
    // Suspensions are not the change's fault, and must not keep the roll-out from ending.
    if (!working || !GroupHealth.isInterrupted(at, group)) {
      timer.healthySince = null;
      timer.passed = false;
    }
    if (health.equals(GroupHealth.INTERRUPTED)) {
      timer.interrupted = timer.interrupted.plus(elapsed);
      working = timer.interrupted.compareTo(options.ready()) <= 0;
    }
    if (!working) {
      timer.unhealthy = timer.unhealthy.plus(elapsed);
    }
    if (excused) {
      if (health.state() == GroupHealth.State.FAILED
          || (health.state() == GroupHealth.State.UNHEALTHY
              && timer.unhealthy.compareTo(options.recovery()) >= 0)) {
        timer.remaining = health.why();
      }
      return new Result(false, timer.remaining != null, null, timer.remaining);
    }
    boolean urgent = impaired && holds && IMPAIRED_MASTER.compareTo(options.ready()) < 0;
    Duration limit = urgent ? IMPAIRED_MASTER : options.ready();
    return new Result(
        false,
        false,
        timer.unhealthy.compareTo(limit) > 0
            ? new RolloutFailure.NotHealthy(name, group, limit, health.why())
            : null);
  }

  private boolean isAcceptable(RolloutTurn turn, GroupHealth health, GroupName group, Peer peer) {
    return health.serves()
        && (before.allows(health.state(), group, peer.id())
            || (turn.procedure.toleratesPriorFaults()
                && GroupHealth.onlyAwaitsRestore(peer.group(group))));
  }

  /**
   * Whether a node may stay down because it was. New data must work, and the first master of a
   * replicated service is chosen among all nodes, since any may be the one with the data.
   */
  private boolean excuses(RolloutTurn turn, GroupHealth.State state, GroupName group, NodeId node) {

    Holds.Manual hold = turn.holds.of(group);
    boolean firstMaster =
        hold != null && hold.node() == null && turn.at.agreed().group(group).replicas() == null;
    return turn.procedure.toleratesPriorFaults()
        && !firstMaster
        && before.allows(state, group, node);
  }

  /** The group's nodes get their whole time again. */
  void restart(GroupName group) {
    timers.keySet().removeIf(subject -> subject.group().equals(group));
  }

  /** Time in which a group was not looked at, as during maintenance, does not count. */
  void skip(GroupName group, Moment now) {
    timers.forEach((subject, timer) -> {
      if (subject.group().equals(group)) {
        timer.seen = now;
      }
    });
  }
}
