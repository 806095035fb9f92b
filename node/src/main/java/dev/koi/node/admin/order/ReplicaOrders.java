package dev.koi.node.admin.order;

import dev.koi.core.agreed.Change;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.English;
import dev.koi.core.reason.ReplicationWords;
import dev.koi.core.replication.Blocker;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.SetChanges;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.node.status.ReplicaProblems;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code koi replica forget}, and what a replicated service adds to the orders about a master. */
final class ReplicaOrders implements OrderType {

  private final ClusterView cluster;

  ReplicaOrders(ClusterView cluster) {
    this.cluster = cluster;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.REPLICA_FORGET);
  }

  @Override
  public Plan plan(Request request, @Nullable GroupName named, Situation at) {
    GroupName group = Objects.requireNonNull(named);
    GroupReplicas replicas = GroupReplicas.of(group, at);
    ReplicaSet set = at.agreed().group(group).replicas();
    if (replicas == null || set == null) {
      return Plan.refused(Refusal.NOT_ELIGIBLE, "Group " + group + " has no replica set.");
    }
    String name = request.node();
    List<Replica> matching =
        set.members().stream()
            .filter(node -> node.name().text().equals(name) || node.id().toString().equals(name))
            .toList();
    if (matching.isEmpty()) {
      return Plan.refused(
          Refusal.UNKNOWN_NODE,
          "%s is not in the replica set of %s (%s)."
              .formatted(name, group, GroupNames.list(set.members())));
    }
    ReplicaReport master =
        replicas.current() == null ? null : replicas.heard().report(set.master());
    if (master == null || !set.promoted()) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE,
          "Group %s has no master, so %s may hold the only copy of a write. See `koi group show %s`."
              .formatted(group, name, group));
    }
    List<Replica> lost =
        matching.stream().filter(node -> replicas.heard().report(node) == null).toList();
    if (lost.isEmpty()) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE,
          "%s still has the replicated service of %s. Remove the service there, or shut the node down, first."
              .formatted(name, group));
    }
    Change change =
        new Change.ReplicasChanged(
            group, set.epoch(), SetChanges.forget(set, lost, master.policy()));
    return new Plan.Accepted(group, Set.of(), List.of(change), _ -> forgotten(group, lost));
  }

  private @Nullable Response forgotten(GroupName group, List<Replica> lost) {
    ReplicaSet set = cluster.agreed().group(group).replicas();
    if (set == null || Collections.disjoint(set.members(), lost)) {
      return Response.done(group + ": " + lost.getFirst() + " is no longer in the replica set");
    }
    return Collections.disjoint(set.sync().standbys(), lost)
        ? null
        : Response.refused(
            Refusal.FAILED,
            "The replica set of %s changed meanwhile and still has %s. Run the command again."
                .formatted(group, lost.getFirst()));
  }

  /**
   * Why a node that is otherwise ready cannot be named as master; null if it can, or if its answer
   * is still to come.
   */
  static @Nullable String objection(
      GroupReplicas replicas, Peer peer, GroupName group, Situation at, boolean acceptsLoss) {
    Replica node = GroupReplicas.replica(peer);
    Condition condition = replicas.objection(peer);
    boolean vacant = at.agreed().group(group).holder() == null;
    if (condition == null && vacant && replicas.heard().report(node) != null) {
      condition = replicas.survey().asTarget(node);
    }
    if (condition == null || condition instanceof Condition.Usable) {
      return null;
    }
    String why = "it " + ReplicationWords.of(condition);
    if (condition instanceof Condition.NotReplicated) {
      return why;
    }
    if (acceptsLoss || (vacant && condition instanceof Condition.Pending)) {
      return null;
    }
    if (!vacant) {
      return why + "\nnext: wait until `koi group show " + group + "` lists it as following";
    }
    if (condition instanceof Condition.Unverified) {
      return replicas.survey().pending().isEmpty() ? blocked(group, at) : null;
    }
    return why + "\nnext: choose another node, or add --accept-data-loss";
  }

  /**
   * The refusal of {@code koi confirm-dead} for a node that holds no lease, but whose data a group
   * waits for; null if no group does.
   *
   * @param only the group that was named, if one was
   */
  static @Nullable Plan awaitedForData(String node, @Nullable GroupName only, Situation at) {
    for (GroupName group : only == null ? at.agreed().groups().keySet() : Set.of(only)) {
      if (at.agreed().group(group).replicas() != null
          && Elector.obstacle(at, group) instanceof Obstacle.DataAtRisk(Blocker.TooFewAnswers few)
          && few.missing().stream().anyMatch(entry -> entry.node().text().equals(node))) {
        return Plan.refused(
            Refusal.NOT_ELIGIBLE,
            "%s need not be confirmed dead: it holds no lease. Group %s waits for its data.\nnext: %s"
                .formatted(node, group, ReplicaProblems.advice(group, few)));
      }
    }
    return null;
  }

  /**
   * Why not even {@code --accept-data-loss} finds a master; null while a replica is ready, or may
   * be starting.
   */
  static @Nullable String noneCanServe(GroupName group, Situation at) {
    GroupReplicas replicas = GroupReplicas.of(group, at);
    if (replicas == null) {
      return null;
    }
    List<String> causes = new ArrayList<>();
    for (Replica node : replicas.heard().reports().keySet()) {
      Fitness fitness = new Candidates(at).fitnessApartFromData(at.heard().peer(node.id()), group);
      if (Candidates.mayServe(fitness)
          || fitness instanceof Fitness.NoEcho
          || fitness.equals(new Fitness.NotReady(NodeState.LIVE.word()))) {
        return null;
      }
      causes.add(node + ": " + English.of(fitness, node.toString(), group.text()));
    }
    if (causes.isEmpty() && hasNewRunner(at)) {
      return null;
    }
    return "no replica is ready"
        + (causes.isEmpty() ? "" : " (" + String.join("; ", causes) + ")")
        + "\n"
        + "next: the order stays in force, so the first replica that is ready becomes master; `koi"
        + " demote"
        + GroupNames.option(group)
        + "` withdraws it";
  }

  /** A daemon that has just started, as after a forced cluster, has yet to report its replica. */
  private static boolean hasNewRunner(Situation at) {
    return at.heard().fresh(at.now(), at.settings().patience()).stream()
        .anyMatch(peer -> peer.card().runner() && peer.uptime(at.now()).toSeconds() < 10);
  }

  /**
   * Why the group's data allows no grant, and what helps; null if that is not what it waits for.
   */
  static @Nullable String blocked(GroupName group, Situation at) {
    return Elector.obstacle(at, group) instanceof Obstacle.DataAtRisk(Blocker blocker)
            && !(blocker instanceof Blocker.NoneReady)
        ? ReplicationWords.of(blocker) + "\nnext: " + ReplicaProblems.advice(group, blocker)
        : null;
  }
}
