package dev.koi.core.rollout;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Action;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.ReplicaReport;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a group is on one node, by what its real services have answered.
 *
 * @param why for people; empty if it is healthy
 */
record GroupHealth(State state, String why) {

  /** The best first. */
  enum State {
    HEALTHY,
    /** It runs, and reports a problem. */
    IMPAIRED,
    /** A script is at work, within its own time-out, or an interruption is passing. */
    WORKING,
    UNHEALTHY,
    FAILED,
  }

  static final GroupHealth HEALTHY = new GroupHealth(State.HEALTHY, "");

  /** What is wrong may be due to a suspension of the master. */
  static final GroupHealth INTERRUPTED =
      new GroupHealth(State.WORKING, "the master was interrupted");

  /** A service waits for one of another group, which the same roll-out may be starting. */
  static final GroupHealth WAITING = new GroupHealth(State.WORKING, "it waits for another group");

  /** By the node's latest report. A node that does not run the group has nothing to prove. */
  static GroupHealth of(Situation at, GroupName group, Peer peer) {
    GroupReport report = peer.group(group);
    if (!runs(at, group, peer)) {
      return HEALTHY;
    }
    if (report == null) {
      // Without services, default is not reported beside named groups.
      return group.equals(GroupName.DEFAULT) && peer.report() != null
          ? HEALTHY
          : new GroupHealth(State.UNHEALTHY, "it does not report the group");
    }
    for (ServiceReport service : report.services()) {
      if (service.failed()) {
        String cause = service.message() == null ? "" : ": " + service.message();
        return new GroupHealth(State.FAILED, service.name() + cause);
      }
    }
    if (isWorking(report)) {
      return new GroupHealth(State.WORKING, "a script is running");
    }
    if (report.hasWaitingService()) {
      // A restore cannot begin before the roll-out has ended.
      return report.has(ProblemKind.SERVICE_AWAITS_RESTORE) ? HEALTHY : WAITING;
    }
    String missing = missing(at, report, peer);
    String problem = problems(report).stream().findFirst().orElse(null);
    if ((missing != null || problem != null) && isInterrupted(at, group)) {
      return INTERRUPTED;
    }
    if (missing != null) {
      return new GroupHealth(State.UNHEALTHY, problem == null ? missing : problem);
    }
    return problem == null ? HEALTHY : new GroupHealth(State.IMPAIRED, problem);
  }

  static boolean runs(Situation at, GroupName group, Peer peer) {
    GroupSpec spec = at.agreed().spec().group(group);
    return peer.card().runner()
        && !at.agreed().wish(group, peer.id()).stopped()
        && at.agreed().spec().isDeclared(group)
        && (spec == null || spec.allows(peer.card().name()));
  }

  /** Whether the node does what its role asks, perhaps with a problem. */
  boolean serves() {
    return state == State.HEALTHY || state == State.IMPAIRED;
  }

  /** Whether its database waits for a restore, and nothing is wrong but that it cannot archive. */
  static boolean onlyAwaitsRestore(@Nullable GroupReport report) {
    return report != null
        && report.problems().stream()
            .anyMatch(each -> each.finding().code().equals("DATABASE_AWAITS_RESTORE"))
        && faults(report).allMatch(each -> each.finding().code().equals("MARIADB_ARCHIVE_FAILING"));
  }

  static List<String> problems(GroupReport report) {
    return faults(report).map(ServiceProblem::text).toList();
  }

  /** Without those of ranking checks, which {@link HealthChecks} judges by themselves. */
  private static Stream<ServiceProblem> faults(GroupReport report) {
    return report.problems().stream()
        .filter(each -> each.impact() != ServiceProblem.Impact.NOTICE)
        .filter(each -> !each.is(ProblemKind.RANKING_CHECK_FAILING))
        // An edit says nothing about how a service runs.
        .filter(each -> !each.is(ProblemKind.DEFINITION_EDITED))
        .filter(each -> !each.is(ProblemKind.SERVICE_WAITING))
        .filter(each -> !each.is(ProblemKind.SERVICE_AWAITS_RESTORE));
  }

  private static boolean isWorking(GroupReport report) {
    ReplicaReport replica = report.replica();
    return (replica != null && replica.state() == ReplicaReport.State.JOINING)
        || report.services().stream()
            .anyMatch(service -> service.action() != null && service.action() != Action.STATUS);
  }

  /** What the node lacks for its role; null if nothing. */
  static @Nullable String missing(Situation at, GroupReport report, Peer peer) {
    GroupState state = at.agreed().group(report.group());
    if (state.isHeldBy(peer.id())) {
      boolean started =
          report.services().stream().noneMatch(s -> s.state() == ServiceState.STARTING);
      return isPromoted(at, report.group()) && started && report.state() == NodeState.MASTER
          ? null
          : "it is not promoted";
    }
    ReplicaReport replica = report.replica();
    if (replica != null && !isPromoted(at, report.group())) {
      boolean up = report.state() == NodeState.SLAVE || report.state() == NodeState.LIVE;
      return up ? null : "its services are not started"; // it has no master to follow
    }
    if (report.state() != NodeState.SLAVE || (!report.ready() && report.exclusion() == null)) {
      return "its services are not ready";
    }
    return replica == null || replica.follows(state.epoch())
        ? null
        : "it does not follow the master";
  }

  /** Whether the holder reports that it is promoted in the agreed epoch. */
  static boolean isPromoted(Situation at, GroupName group) {
    return promoted(at, group) != null;
  }

  /** Whether the master is suspended, or its standbys may still be reconnecting (SAFETY S7). */
  static boolean isInterrupted(Situation at, GroupName group) {
    Held held = promoted(at, group);
    return held != null && held.continuity() != Held.Continuity.STEADY;
  }

  private static @Nullable Held promoted(Situation at, GroupName group) {
    GroupState state = at.agreed().group(group);
    Holder holder = state.holder();
    Peer peer = holder == null ? null : at.heard().peer(holder.incarnation());
    GroupReport report = peer == null ? null : peer.group(group);
    Held held = report == null ? null : report.held();
    return held != null && held.epoch().equals(state.epoch()) && held.phase() == Held.Phase.PROMOTED
        ? held
        : null;
  }
}
