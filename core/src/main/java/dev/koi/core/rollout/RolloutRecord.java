package dev.koi.core.rollout;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a leader remembers of one roll-out: its steps, moves and waits. A successor starts anew. */
final class RolloutRecord {

  /** How long nodes that catch up or take back wait for another one to make its plan. */
  private static final Duration PLAN_PATIENCE = Duration.ofSeconds(5);

  private record Key(NodeName node, @Nullable GroupName group, boolean move) {}

  private final Map<Key, RolloutStep> steps = new LinkedHashMap<>();

  /** For each group, the epochs in which it was ordered to move. */
  private final Map<GroupName, Set<Epoch>> moves = new LinkedHashMap<>();

  /** For each group, the standby that was changed last and has not passed its check yet. */
  final Map<GroupName, NodeId> unproven = new LinkedHashMap<>();

  /** The groups whose master was demoted so that all nodes could change at once. */
  final Set<GroupName> stopped = new TreeSet<>();

  /** The groups whose master was asked to prepare its restart in place. */
  final Set<GroupName> prepared = new TreeSet<>();

  /** The groups whose master was restarted before its standbys. */
  final Set<GroupName> masterFirst = new TreeSet<>();

  /** The groups whose master was restarted in place because its standbys were down. */
  final Set<GroupName> withoutStandby = new TreeSet<>();

  /** The groups whose master must be restarted in place if a repaired standby cannot follow it. */
  final Set<GroupName> mayRestartMaster = new TreeSet<>();

  private final Map<GroupName, Set<NodeId>> unprepared = new LinkedHashMap<>();
  private final Map<String, Moment> waits = new LinkedHashMap<>();
  private final Set<String> waitsOfTurn = new LinkedHashSet<>();

  void install(
      RolloutTurn turn, RolloutTurn.Node node, @Nullable GroupName group, boolean onMaster) {
    turn.actions.add(new RolloutAction.Install(node.id(), group, onMaster));
    steps.put(
        new Key(node.name(), group, false), step(turn, node, group).in(RolloutStep.State.RUNNING));
  }

  void move(RolloutTurn turn, GroupName group, RolloutTurn.Node from, RolloutTurn.Node to) {
    steps.keySet().removeIf(key -> key.move() && group.equals(key.group()));
    move(turn, group, to.id());
    String action = "take over as master from " + from.name();
    steps.put(
        new Key(to.name(), group, true),
        new RolloutStep(to.name(), group, action, RolloutStep.State.RUNNING));
  }

  void move(RolloutTurn turn, GroupName group, NodeId to) {
    moves
        .computeIfAbsent(group, _ -> new LinkedHashSet<>())
        .add(turn.at.agreed().group(group).epoch());
    turn.steer(group, false, to);
  }

  /** The nodes that did not get ready for a move of the group, so that others are tried. */
  Set<NodeId> unprepared(GroupName group) {
    return unprepared.computeIfAbsent(group, _ -> new TreeSet<>());
  }

  boolean wasMoved(GroupName group) {
    return moves.containsKey(group);
  }

  /** How many moves have ended an earlier epoch. One that the elector has dropped ended none. */
  int movesBefore(GroupName group, Epoch epoch) {
    Set<Epoch> ordered = moves.getOrDefault(group, Set.of());
    return ordered.size() - (ordered.contains(epoch) ? 1 : 0);
  }

  /** Notes how a node is after its step, or after the group has moved to it. */
  void checked(
      NodeName node, @Nullable GroupName group, boolean asMaster, RolloutStep.State state) {
    Key move = new Key(node, group, true);
    Key key = asMaster && steps.containsKey(move) ? move : new Key(node, group, false);
    steps.computeIfPresent(
        key,
        (_, step) ->
            step.state() == RolloutStep.State.DONE && state != RolloutStep.State.FAILED
                ? step
                : step.in(state));
  }

  boolean hasStep(NodeName node, GroupName group) {
    return steps.containsKey(new Key(node, group, false));
  }

  /** Notes the fault that a node has kept through its step; null if none. */
  void remains(NodeName node, GroupName group, @Nullable String fault) {
    steps.computeIfPresent(
        new Key(node, group, false),
        (_, step) -> step.noting(fault == null ? null : "still not healthy: " + fault));
  }

  /** An absent node gets a revision later, but nothing makes up for a restart or reload. */
  void skipAbsent(RolloutTurn turn, Operation operation) {
    for (Peer peer : turn.at.heard().peers().values()) {
      NodeName name = peer.card().name();
      Message.Report report = peer.report();
      if (report == null
          || turn.nodes.stream().anyMatch(node -> node.name().equals(name))
          || !operation.concerns(name)) {
        continue;
      }
      String why =
          !peer.isFresh(turn.at.now(), turn.at.settings().patience())
              ? "it is not heard"
              : turn.at.agreed().spec().nodeMaintenance().containsKey(peer.id())
                  ? "it is in maintenance"
                  : "it runs an older koi";
      for (GroupReport group : report.groups()) {
        if ((operation.group() == null || operation.group().equals(group.group()))
            && (operation.service() == null
                ? group.replica() != null
                : group.services().stream().anyMatch(s -> s.name().equals(operation.service())))) {
          String action = operation.verb().word() + " " + operation.subject();
          steps.merge(
              new Key(name, group.group(), false),
              new RolloutStep(name, group.group(), action, RolloutStep.State.SKIPPED, why),
              (was, skipped) -> was.hasEnded() ? was : skipped);
        }
      }
    }
  }

  /** Whether every decision has waited for this for at least so long. */
  boolean hasWaited(String what, Duration limit, Moment now) {
    waitsOfTurn.add(what);
    return now.since(waits.computeIfAbsent(what, _ -> now)).compareTo(limit) >= 0;
  }

  /** A node without a plan may be in the middle of a step that an earlier leader ordered. */
  boolean hasAllPlans(RolloutTurn turn) {
    Duration patience = turn.isStrict() ? turn.target.options().ready() : PLAN_PATIENCE;
    boolean all = true;
    for (Peer peer : turn.undecided) {
      boolean late = hasWaited("plan " + peer.id(), patience, turn.at.now());
      if (late) {
        turn.fail(new RolloutFailure.NoAnswer(peer.card().name()));
      }
      all &= late && !turn.isStrict();
    }
    return all;
  }

  /** A node without a plan may still be installing what is taken back. */
  boolean mayFinish(RolloutTurn turn) {
    return turn.holds.isEmpty()
        && (turn.undecided.isEmpty()
            || hasWaited("last plan", turn.target.options().ready(), turn.at.now()));
  }

  void endTurn() {
    waits.keySet().retainAll(waitsOfTurn);
    waitsOfTurn.clear();
  }

  /** Those that have begun, in their order, and then those that wait. */
  List<RolloutStep> steps(RolloutTurn turn) {
    Map<Key, RolloutStep> all = new LinkedHashMap<>(steps);
    for (RolloutTurn.Node node : turn.nodes) {
      if (node.plan().settings() != NodePlan.Reload.NONE) {
        all.putIfAbsent(new Key(node.name(), null, false), step(turn, node, null));
      }
      for (GroupChange change : node.plan().groups()) {
        Key key = new Key(node.name(), change.group(), false);
        all.put(
            key,
            all.getOrDefault(key, step(turn, node, change.group())).noting(node.progress().note()));
      }
    }
    return List.copyOf(all.values());
  }

  private static RolloutStep step(
      RolloutTurn turn, RolloutTurn.Node node, @Nullable GroupName group) {
    boolean standby = group != null && !turn.at.agreed().group(group).isHeldBy(node.id());
    return step(node.name(), node.plan(), group, standby);
  }

  static RolloutStep step(
      NodeName node, NodePlan plan, @Nullable GroupName group, boolean standby) {
    String keys = plan.keys().isEmpty() ? "" : " (" + String.join(", ", plan.keys()) + ")";
    String action =
        group != null
            ? Objects.requireNonNull(plan.change(group)).words(standby)
            : plan.settings() == NodePlan.Reload.RESTART
                ? "restart all services for the settings" + keys
                : "reload the settings" + keys;
    return new RolloutStep(node, group, action, RolloutStep.State.WAITING);
  }
}
