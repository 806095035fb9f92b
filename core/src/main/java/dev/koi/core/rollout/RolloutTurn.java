package dev.koi.core.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What one decision of a {@link RolloutScheduler} looks at, and the actions that it collects. */
final class RolloutTurn {

  /** A node that is heard, and has said what it has to do. */
  record Node(Peer peer, NodeProgress progress, NodePlan plan) {

    NodeId id() {
      return peer.id();
    }

    NodeName name() {
      return peer.card().name();
    }

    /** Whether it can be told to do its steps. */
    boolean isAble() {
      return progress.obstacle() == null;
    }
  }

  final Situation at;
  final Target target;
  final Procedure procedure;
  final Holds holds;

  /** By name. */
  final List<Node> nodes = new ArrayList<>();

  /** Heard, but without a plan yet. */
  final List<Peer> undecided = new ArrayList<>();

  final List<RolloutAction> actions = new ArrayList<>();

  RolloutTurn(Situation at, Target target, Holds holds, Map<NodeId, NodeProgress> progress) {
    this.at = at;
    this.target = target;
    this.procedure = Procedure.of(target);
    this.holds = holds;
    progress.forEach((id, state) -> {
      Peer peer = at.heard().peer(id);
      NodePlan plan = state.plan();
      if (peer == null
          || at.agreed().spec().nodeMaintenance().containsKey(id)
          || UnitTakeover.leavesOut(target, peer)) {
        return;
      }
      if (plan == null) {
        undecided.add(peer);
      } else if (!target.isBehind(plan)) {
        nodes.add(new Node(peer, state, plan));
      }
    });
    nodes.sort(Comparator.comparing(Node::name).thenComparing(Node::id));
    undecided.sort(Comparator.comparing(Peer::id));
  }

  @Nullable Node node(@Nullable NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElse(null);
  }

  @Nullable Node named(NodeName name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElse(null);
  }

  /** The nodes that may run the group, and are not among {@link #nodes}. */
  SortedSet<NodeName> absentRunners(GroupName group) {
    SortedSet<NodeName> names = runners(at, group);
    nodes.forEach(node -> names.remove(node.name()));
    return names;
  }

  /** The nodes that may run the group, heard or not. */
  static SortedSet<NodeName> runners(Situation at, GroupName group) {
    SortedSet<NodeName> names = new TreeSet<>();
    GroupSpec spec = at.agreed().spec().group(group);
    ReplicaSet set = at.agreed().group(group).replicas();
    if (spec != null && !spec.runners().isEmpty()) {
      names.addAll(spec.runners());
    } else {
      at.heard().peers().values().stream()
          .filter(peer -> peer.card().runner())
          .forEach(peer -> names.add(peer.card().name()));
      if (set != null) {
        set.members().forEach(member -> names.add(member.name()));
      }
    }
    return names;
  }

  /** A problem that another node than this one has with the group, after its name. */
  Optional<String> problemBeside(NodeName name, GroupName group) {
    for (Node each : nodes) {
      GroupReport report = each.peer().group(group);
      List<String> problems = report == null ? List.of() : GroupHealth.problems(report);
      if (!each.name().equals(name) && !problems.isEmpty()) {
        return Optional.of(each.name() + ": " + problems.getFirst());
      }
    }
    return Optional.empty();
  }

  boolean isUndecided(NodeId id) {
    return undecided.stream().anyMatch(peer -> peer.id().equals(id));
  }

  /** The nodes that still have to change the group, and can. */
  List<Node> pending(GroupName group) {
    return nodes.stream().filter(n -> n.isAble() && n.plan().change(group) != null).toList();
  }

  /** The groups that any node has changed, or still has to. */
  SortedSet<GroupName> groups() {
    SortedSet<GroupName> groups = new TreeSet<>();
    for (Node node : nodes) {
      node.plan().groups().forEach(change -> groups.add(change.group()));
      groups.addAll(node.progress().changed());
    }
    return groups;
  }

  boolean isRunning(GroupName group) {
    return nodes.stream().anyMatch(node -> node.progress().running().contains(group));
  }

  boolean isStrict() {
    return target.mode() == Target.Mode.ROLL_OUT;
  }

  /** Stops a user's roll-out. The other modes go on. */
  void fail(RolloutFailure why) {
    if (isStrict()) {
      actions.add(new RolloutAction.Fail(why));
    }
  }

  void hold(Holds next) {
    actions.add(new RolloutAction.Hold(next));
  }

  void steer(GroupName group, boolean manual, @Nullable NodeId to) {
    actions.add(new RolloutAction.Steer(new Change.Steered(group, manual, to)));
  }

  /** The changed node that would be granted the group; null if none can be. */
  @Nullable Node successor(GroupName group, Predicate<Node> isChanged) {
    for (Peer peer : Forecast.successors(at, group)) {
      Node node = node(peer.id());
      if (node != null && isChanged.test(node)) {
        return node;
      }
    }
    return null;
  }

  /** Whether another node than the holder is meant to take the group, healthy or not. */
  boolean hasStandby(GroupName group) {
    return !standbys(group).isEmpty();
  }

  List<Peer> standbys(GroupName group) {
    Agreed agreed = at.agreed();
    return at.heard().freshReporting(group, at.now(), at.settings().patience()).stream()
        .filter(peer ->
            peer.card().runner()
                && !agreed.group(group).isHeldBy(peer.id())
                && !DistantNodes.needsOrder(at, peer, group)
                && !agreed.wish(group, peer.id()).stopped()
                && !agreed.spec().drained().contains(peer.id()))
        .toList();
  }
}
