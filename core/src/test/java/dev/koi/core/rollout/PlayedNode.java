package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.message.Action;
import dev.koi.core.message.Card;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.RankingCheck;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.problem.Severity;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicationPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One node of a {@link RolloutCluster}. Each of its groups has the services web and vip. */
final class PlayedNode {

  static final ServiceName WEB = new ServiceName("web");

  private static final ServiceReport VIP =
      new ServiceReport(new ServiceName("vip"), ServiceState.STARTED, null, false, null);

  /** How a group is on the node. */
  enum Condition {
    HEALTHY,
    FAILED,
    UNREADY,
    /** Its start script runs. */
    WORKING,
    /** Its status script runs. */
    CHECKING,
    /** Only its next check will tell whether web works. */
    UNCONFIRMED,
    IMPAIRED,
    /** It is not ready, and names a problem. */
    BROKEN,
    NOTICE,
    /** systemd has restarted the unit of web. */
    RESTARTED,
    /** Its database waits for a restore, and cannot archive. */
    UNRESTORED,
    /** Its database waits for a restore, and it names another problem. */
    UNRESTORED_AND_IMPAIRED,
    /** The group is not reported. */
    MISSING,
    /** The report lists no service. */
    EMPTY,
    /** It has no service but web. */
    ALONE,
    /** It is granted the group and does not finish promoting. */
    PROMOTING,
    /** It is promoted, and a service has not begun to start. */
    STARTING,
    JOINING,
    FOLLOWING,
    DETACHED,
    /** Its script follow has failed. */
    REJECTED,
    /** That script runs again. */
    RETRYING,
    /** It follows, and names a problem. */
    EXPIRED,
    /** A replica that is not ready. */
    RECOVERING,
    /** Web is a ranking check that passes. */
    RANKED,
    /** Web is a ranking check that fails. */
    OUTRANKED,
  }

  final String name;
  final Map<GroupName, Condition> conditions = new TreeMap<>();

  /** What a group's condition becomes with its next step. */
  final Map<GroupName, Condition> next = new TreeMap<>();

  /**
   * silent, planning, stale (its reports lag behind its steps), stuck, forgetful, blocks,
   * suspended, resumed, votes (its probe of db on a fails), digests (it reports those of web).
   */
  final Set<String> flags = new TreeSet<>();

  boolean elector = true;
  boolean runner = true;
  long start = 1;
  String failure;
  NodePlan plan = NodePlan.of(0, List.of());

  private final Map<GroupName, Long> running = new TreeMap<>();
  private final List<GroupName> changed = new ArrayList<>();
  private long settingsEnd;
  private long lastStep;

  PlayedNode(String name) {
    this.name = name;
  }

  void forgetSteps() {
    plan = NodePlan.of(0, List.of());
    changed.clear();
    failure = null;
  }

  void begin(GroupName group, long end) {
    if (group == null) {
      settingsEnd = end;
    } else {
      running.put(group, end);
    }
  }

  void endSteps(long millis) {
    for (GroupName group : List.copyOf(running.keySet())) {
      if (running.get(group) <= millis) {
        running.remove(group);
        if (!plan.change(group).isPassive()) {
          changed.add(group);
        }
        plan = plan.without(group);
        lastStep = millis;
        if (next.containsKey(group)) {
          conditions.put(group, next.remove(group));
        }
      }
    }
    if (settingsEnd != 0 && settingsEnd <= millis) {
      settingsEnd = 0;
      if (plan.settings() == NodePlan.Reload.RESTART) {
        start++;
        conditions.putAll(next);
        next.clear();
      }
      plan = flags.contains("forgetful") ? plan : plan.withoutSettings();
    }
  }

  NodeProgress progress() {
    if (flags.contains("planning")) {
      return NodeProgress.UNKNOWN;
    }
    NodeProgress progress =
        new NodeProgress(plan, false, List.of(), changed, failure, 0, null, null);
    for (GroupName group : running.keySet()) {
      progress = progress.started(group);
    }
    return (settingsEnd == 0 ? progress : progress.started(null))
        .asOfReport(flags.contains("stale") ? Long.MAX_VALUE : lastStep);
  }

  Card card(long millis) {
    return new Card(
        Cast.run(name, start),
        new NodeName(name),
        elector,
        runner,
        0,
        "1",
        Duration.ofSeconds('z' - name.charAt(0)).plusMillis(millis),
        new Machine(Cast.node(name).uuid(), false),
        HighWater.NONE,
        FeatureLevel.DRILLS);
  }

  private Held.Continuity continuity() {
    if (flags.contains("suspended")) {
      return Held.Continuity.SUSPENDED;
    }
    return flags.contains("resumed") ? Held.Continuity.RESUMED : Held.Continuity.STEADY;
  }

  private static ServiceProblem problem(String code, Severity severity, String text) {
    return ServiceProblem.of(Finding.of(code, severity, text, ""));
  }

  GroupReport report(GroupName group, GroupState state) {
    Condition condition = conditions.get(group);
    boolean holds = state.isHeldBy(state.epoch(), Cast.run(name, start));
    Held.Phase phase =
        condition == Condition.PROMOTING ? Held.Phase.PROMOTING : Held.Phase.PROMOTED;
    NodeState shown =
        switch (condition) {
          case FAILED -> NodeState.FAILED;
          case UNREADY, WORKING, BROKEN, RECOVERING -> NodeState.LIVE;
          case HEALTHY,
              CHECKING,
              UNCONFIRMED,
              IMPAIRED,
              NOTICE,
              RESTARTED,
              UNRESTORED,
              UNRESTORED_AND_IMPAIRED,
              MISSING,
              EMPTY,
              ALONE,
              PROMOTING,
              STARTING,
              JOINING,
              FOLLOWING,
              RANKED,
              OUTRANKED,
              REJECTED,
              RETRYING,
              EXPIRED,
              DETACHED ->
              holds ? NodeState.MASTER : NodeState.SLAVE;
        };
    ServiceReport service =
        new ServiceReport(
            WEB,
            condition == Condition.STARTING ? ServiceState.STARTING : ServiceState.STARTED,
            Map.of(Condition.WORKING, Action.START, Condition.CHECKING, Action.STATUS)
                .get(condition),
            condition == Condition.FAILED,
            condition == Condition.FAILED ? "start exited with 1" : null,
            null,
            condition == Condition.UNCONFIRMED);
    RankingCheck.Result result =
        Map.of(
                Condition.RANKED, RankingCheck.Result.PASSING,
                Condition.OUTRANKED, RankingCheck.Result.FAILING)
            .get(condition);
    service = service.with(result == null ? null : new RankingCheck(result, Duration.ofMinutes(1)));
    List<ServiceProblem> ofCheck =
        Map.of(
                Condition.OUTRANKED,
                List.of(RankingCheck.problem(WEB)),
                Condition.RESTARTED,
                List.of(problem("SYSTEMD_UNIT_RESTARTED", Severity.NOTICE, "web was restarted")),
                Condition.UNRESTORED,
                List.of(
                    problem("DATABASE_AWAITS_RESTORE", Severity.NOTICE, "web is empty"),
                    problem("MARIADB_ARCHIVE_FAILING", Severity.WARNING, "web does not archive")),
                Condition.UNRESTORED_AND_IMPAIRED,
                List.of(
                    problem("DATABASE_AWAITS_RESTORE", Severity.NOTICE, "web is empty"),
                    problem("SLOW", Severity.WARNING, "web is slow")))
            .getOrDefault(condition, List.of());
    ServiceProblem.Impact impact =
        Map.of(
                Condition.IMPAIRED,
                ServiceProblem.Impact.DEGRADED,
                Condition.BROKEN,
                ServiceProblem.Impact.DEGRADED,
                Condition.EXPIRED,
                ServiceProblem.Impact.DEGRADED,
                Condition.REJECTED,
                ServiceProblem.Impact.DEGRADED,
                Condition.RETRYING,
                ServiceProblem.Impact.DEGRADED,
                Condition.NOTICE,
                ServiceProblem.Impact.NOTICE)
            .get(condition);
    ReplicaReport.State replica =
        Map.of(
                Condition.JOINING,
                ReplicaReport.State.JOINING,
                Condition.EXPIRED,
                ReplicaReport.State.FOLLOWING,
                Condition.RETRYING,
                ReplicaReport.State.JOINING,
                Condition.REJECTED,
                ReplicaReport.State.FOLLOW_FAILED,
                Condition.FOLLOWING,
                ReplicaReport.State.FOLLOWING,
                Condition.RECOVERING,
                ReplicaReport.State.IDLE,
                Condition.DETACHED,
                ReplicaReport.State.IDLE)
            .get(condition);
    ReplicationPolicy policy = new ReplicationPolicy(1, flags.contains("blocks"), true, true, null);
    var digest = new ServiceDigest(WEB, false, 1, new TreeMap<>(), new TreeMap<>(), List.of());
    return new GroupReport(
            group,
            shown,
            Epoch.NONE,
            Epoch.NONE,
            holds ? new Held(state.epoch(), state.holder().timing(), phase, continuity()) : null,
            shown == NodeState.SLAVE || shown == NodeState.MASTER,
            false,
            false,
            false,
            null,
            List.of(service, VIP)
                .subList(
                    0, Map.of(Condition.EMPTY, 0, Condition.ALONE, 1).getOrDefault(condition, 2)),
            List.of(),
            impact == null
                ? ofCheck
                : List.of(
                    new ServiceProblem(impact, ProblemKind.SCRIPT_PROBLEM.of("web is slow", ""))))
        .with(
            replica == null
                ? null
                : new ReplicaReport(policy, replica, state.epoch(), null, false, null, null))
        .with(new GroupDigests(0, 0, flags.contains("digests") ? List.of(digest) : List.of()));
  }
}
