package dev.koi.core.rollout;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.status.Groups;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;

/**
 * Decides the next step of a hand-back. The master's copy runs without a lease afterwards, so its
 * step comes last, when no other node has the service any more.
 */
final class HandBackRollout {
  /** How long the end waits for the group's other services to be promoted again. */
  private static final Duration MASTER_PATIENCE = Duration.ofSeconds(10);

  private final RolloutTurn turn;
  private final RolloutRecord record;
  private final GroupName group;
  private final NodeName keeper;
  private final GroupState state;

  HandBackRollout(RolloutTurn turn, RolloutRecord record) {
    Operation operation = Objects.requireNonNull(turn.target.operation());
    this.turn = turn;
    this.record = record;
    this.group = Objects.requireNonNull(operation.group());
    this.keeper = Objects.requireNonNull(operation.node());
    this.state = turn.at.agreed().group(group);
  }

  /**
   * Finds the service's group and master. If no node reports the service, the operation gets no
   * node, and the nodes only tell what an earlier hand-back did.
   */
  static ReplicaOperations.Outcome resolve(Operation asked, Situation at) {
    ServiceName service = asked.service();
    if (service == null) {
      return new ReplicaOperations.Refused("a hand-back needs the name of a service");
    }
    List<GroupName> groups =
        Groups.inUse(at.agreed(), at.heard()).stream()
            .filter(name -> asked.group() == null || asked.group().equals(name))
            .filter(name ->
                at.heard().freshReporting(name, at.now(), at.settings().patience()).stream()
                    .anyMatch(peer -> has(peer, name, service)))
            .toList();
    if (groups.isEmpty()) {
      return new ReplicaOperations.Accepted(
          Operation.of(asked.verb(), service, asked.group(), null));
    }
    if (groups.size() > 1) {
      return new ReplicaOperations.Refused(
          "the groups %s have a service %s: name one with --group".formatted(groups, service));
    }
    GroupName group = groups.getFirst();
    Holder holder = at.agreed().group(group).holder();
    Peer master = holder == null ? null : at.heard().peer(holder.incarnation());
    if (master == null || !GroupHealth.isPromoted(at, group)) {
      return new ReplicaOperations.Refused(
          "%1$s has no master that could keep %2$s; `koi why %1$s` says why"
              .formatted(group, service));
    }
    NodeName name = master.card().name();
    return has(master, group, service)
        ? new ReplicaOperations.Accepted(Operation.of(asked.verb(), service, group, name))
        : new ReplicaOperations.Refused(
            "the master %s lacks %s; first run `koi move %s NODE` for the node that is to keep it"
                .formatted(name, service, group));
  }

  private static boolean has(Peer peer, GroupName group, ServiceName service) {
    GroupReport report = peer.group(group);
    return report != null && report.services().stream().anyMatch(s -> s.name().equals(service));
  }

  /** Returns whether all is done. */
  boolean advance() {
    List<RolloutTurn.Node> pending = turn.pending(group);
    turn.nodes.stream()
        .filter(node -> !pending.contains(node))
        .forEach(node -> record.checked(node.name(), group, false, RolloutStep.State.DONE));
    if (turn.at.agreed().maintenance(group) || turn.isRunning(group)) {
      return false;
    }
    Duration ready = turn.target.options().ready();
    SortedSet<NodeName> absent = absentRunners();
    if (!absent.isEmpty()) {
      if (record.hasWaited("runners", ready, turn.at.now())) {
        turn.fail(new RolloutFailure.NodeMissing(absent.first(), group));
      }
      return false;
    }
    if (pending.isEmpty()) {
      return turn.holds.of(group) == null
          && turn.nodes.stream().allMatch(HandBackRollout::hasReported)
          && (GroupHealth.isPromoted(turn.at, group)
              || turn.nodes.stream().allMatch(node -> node.peer().group(group) == null)
              || record.hasWaited("master", MASTER_PATIENCE, turn.at.now()));
    }
    RolloutTurn.Node master =
        pending.stream().filter(node -> node.name().equals(keeper)).findFirst().orElse(null);
    if (master == null || !isLastMaster(master)) {
      turn.fail(new RolloutFailure.MasterChanged(group));
    } else if (!awaitsDemotion(master)) {
      pending.stream()
          .filter(node -> pending.size() == 1 || !node.equals(master))
          .forEach(node -> record.install(turn, node, group, node.equals(master)));
    }
    return false;
  }

  private static boolean hasReported(RolloutTurn.Node node) {
    Message.Report report = node.peer().report();
    return node.progress().changed().isEmpty()
        || (report != null && report.sequence() >= node.progress().report());
  }

  /** Such a node would return with the service, and could be promoted beside the master's copy. */
  private SortedSet<NodeName> absentRunners() {
    SortedSet<NodeName> names = turn.absentRunners(group);
    if (turn.named(keeper) == null) {
      names.add(keeper);
    }
    return names;
  }

  private boolean isLastMaster(RolloutTurn.Node node) {
    Holds.Manual hold = turn.holds.of(group);
    return state.isHeldBy(node.id()) || (hold != null && hold.epoch().equals(state.epoch()));
  }

  /** A group that has to stop does so first, so that the standbys receive the last writes. */
  private boolean awaitsDemotion(RolloutTurn.Node master) {
    if (!Objects.requireNonNull(master.plan().change(group)).stopsGroup()) {
      return false;
    }
    if (turn.holds.of(group) == null) {
      turn.hold(
          turn.holds.with(
              new Holds.Manual(group, master.id(), state.epoch(), turn.target.token())));
    }
    return state.holder() != null;
  }
}
