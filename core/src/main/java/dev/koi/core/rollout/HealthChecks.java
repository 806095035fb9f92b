package dev.koi.core.rollout;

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

/** Watches the groups of changed nodes until each has been healthy for long enough. */
final class HealthChecks {

  /** A master that reports a new problem serves its clients badly, so it gets less time. */
  private static final Duration IMPAIRED_MASTER = Duration.ofSeconds(15);

  /** A node is checked again when it is promoted: some services run only then. */
  private record Subject(GroupName group, Incarnation run, Epoch held) {}

  /** A ranking check on one node. */
  private record Check(NodeId node, ServiceName service) {}

  private static final class Timer {
    private Moment seen;
    private @Nullable Moment healthySince;
    private Duration unhealthy = Duration.ZERO;
    private boolean passed;

    Timer(Moment now) {
      seen = now;
    }
  }

  /**
   * The result of a check.
   *
   * @param healthy whether it is so now, for however long
   * @param failure null unless it has failed or run out of time
   */
  record Result(boolean healthy, boolean passed, @Nullable RolloutFailure failure) {}

  private final RolloutOptions options;

  /** Every check passes at once. */
  private final boolean assumed;

  private final Map<Subject, Timer> timers = new LinkedHashMap<>();
  private final Map<GroupName, Boolean> impairedBefore = new LinkedHashMap<>();
  private final Map<GroupName, List<Check>> passedBefore = new LinkedHashMap<>();

  HealthChecks(RolloutOptions options, boolean assumed) {
    this.options = options;
    this.assumed = assumed;
  }

  /** Call it before a group is changed: a problem that it had already is not due to the change. */
  void noteProblems(Situation at, GroupName group) {
    impairedBefore.computeIfAbsent(
        group,
        _ ->
            at.heard().reporting(group).stream()
                .map(peer -> peer.group(group))
                .anyMatch(report -> report != null && GroupHealth.problem(report) != null));
    passedBefore.computeIfAbsent(group, _ -> passingChecks(at, group));
  }

  private static List<Check> passingChecks(Situation at, GroupName group) {
    return at.heard().reporting(group).stream()
        .flatMap(
            peer ->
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

  private static Stream<ServiceReport> services(Peer peer, GroupName group) {
    GroupReport report = peer.group(group);
    return report == null ? Stream.empty() : report.services().stream();
  }

  /** Checks by the node's report, if that has this number or a later one. */
  Result check(Situation at, GroupName group, Peer peer, long report) {
    if (assumed) {
      return new Result(true, true, null);
    }
    GroupState state = at.agreed().group(group);
    boolean holds = state.isHeldBy(peer.id());
    Subject subject =
        new Subject(group, peer.card().incarnation(), holds ? state.epoch() : Epoch.NONE);
    Moment now = at.now();
    Timer timer = timers.computeIfAbsent(subject, _ -> new Timer(now));
    Duration elapsed = now.since(timer.seen);
    timer.seen = now;

    Message.Report latest = peer.report();
    GroupHealth health =
        latest == null || latest.sequence() < report
            ? new GroupHealth(GroupHealth.State.UNHEALTHY, "its report is missing")
            : GroupHealth.of(at, group, peer);
    if (isAcceptable(health, group)) {
      health = brokenCheck(group, peer).orElse(health);
    }
    NodeName name = peer.card().name();
    boolean impaired = health.state() == GroupHealth.State.IMPAIRED;
    if (health.state() == GroupHealth.State.FAILED) {
      return new Result(false, false, new RolloutFailure.ServiceFailed(name, group, health.why()));
    }
    if (isAcceptable(health, group)) {
      timer.healthySince = timer.healthySince == null ? now : timer.healthySince;
      timer.passed |= now.since(timer.healthySince).compareTo(options.settle()) >= 0;
      return new Result(true, timer.passed, null);
    }
    timer.healthySince = null;
    timer.passed = false;
    if (health.state() != GroupHealth.State.WORKING) {
      timer.unhealthy = timer.unhealthy.plus(elapsed);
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

  private boolean isAcceptable(GroupHealth health, GroupName group) {
    return health.state() == GroupHealth.State.HEALTHY
        || (health.state() == GroupHealth.State.IMPAIRED
            && impairedBefore.getOrDefault(group, true));
  }

  /** Time in which a group was not looked at, as during maintenance, does not count. */
  void skip(GroupName group, Moment now) {
    timers.forEach(
        (subject, timer) -> {
          if (subject.group().equals(group)) {
            timer.seen = now;
          }
        });
  }
}
