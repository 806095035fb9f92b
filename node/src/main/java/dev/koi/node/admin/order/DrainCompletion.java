package dev.koi.node.admin.order;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.Preparation;
import dev.koi.core.elector.PrepareRules;
import dev.koi.core.elector.PromotionReturn;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.English;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tells when a drain is done: each of the nodes' groups is promoted elsewhere, or cannot be. */
final class DrainCompletion implements Plan.Completion {

  /** A standby may be unfit for a moment; for so long that is not reported as an obstacle. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** Once the master has stopped, busy standbys may need longer for their final positions. */
  private static final Duration GRACE_WITHOUT_MASTER = Duration.ofSeconds(10);

  private final ClusterView cluster;
  private final Set<NodeId> nodes;
  private final String subject;
  private final String argument;

  /** The groups that the nodes have held since the order, or have just given up. */
  private final SortedSet<GroupName> held = new TreeSet<>();

  private @Nullable Moment stuckSince;

  /** The answer calls the nodes {@code subject}, and {@code koi undrain} takes {@code argument}. */
  DrainCompletion(ClusterView cluster, Set<NodeId> nodes, String subject, String argument) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.subject = subject;
    this.argument = argument;
    noteHeld();
    noteReleased();
  }

  /**
   * A new leader may get the order again when a group has left the node and is not yet promoted
   * elsewhere. The agreed state does not name its former holder.
   */
  private void noteReleased() {
    Agreed agreed = cluster.agreed();
    List<NodeId> drained =
        nodes.stream().filter(node -> agreed.spec().drained().contains(node)).toList();
    for (GroupName group : agreed.groups().keySet()) {
      if (MasterOrders.promoted(cluster, group) == null
          && drained.stream().anyMatch(node -> mayHaveHeld(node, group))) {
        held.add(group);
      }
    }
  }

  private boolean mayHaveHeld(NodeId node, GroupName group) {
    Peer peer = cluster.heard().peer(node);
    if (peer == null || peer.report() == null) {
      return true;
    }
    GroupReport report = peer.group(group);
    if (report == null) {
      return false;
    }
    GroupState state = cluster.agreed().group(group);
    Epoch last = report.held() == null ? report.dead() : report.held().epoch();
    return last.isAfter(Epoch.NONE) && (state.holder() != null || last.equals(state.epoch()));
  }

  private void noteHeld() {
    cluster
        .agreed()
        .groups()
        .forEach((name, state) -> {
          if (nodes.stream().anyMatch(state::isHeldBy)) {
            held.add(name);
          }
        });
  }

  @Override
  public @Nullable Response check(Moment now) {
    Situation at = cluster.situation(now);
    if (at == null) {
      return null;
    }
    noteHeld();
    SortedMap<NodeName, List<GroupName>> moved = new TreeMap<>();
    SortedMap<String, List<GroupName>> stuck = new TreeMap<>();
    for (GroupName group : held) {
      NodeId master = MasterOrders.promoted(cluster, group);
      if (master != null && !nodes.contains(master)) {
        moved.computeIfAbsent(cluster.nameOf(master), _ -> new ArrayList<>()).add(group);
      } else if (at.agreed().group(group).holder() != null
          || Groups.needsMaster(at.agreed(), group)) {
        String obstacle = obstacle(at, group);
        if (obstacle == null) {
          stuckSince = null;
          return null;
        }
        stuck.computeIfAbsent(obstacle, _ -> new ArrayList<>()).add(group);
      }
    }
    Moment since = stuckSince == null ? now : stuckSince;
    stuckSince = since;
    boolean vacant =
        stuck.values().stream()
            .flatMap(List::stream)
            .anyMatch(group -> at.agreed().group(group).holder() == null);
    Duration grace = vacant ? GRACE_WITHOUT_MASTER : GRACE;
    return !stuck.isEmpty() && now.since(since).compareTo(grace) < 0 ? null : answer(moved, stuck);
  }

  /** Why the group gets no master on another node; null if it is on its way. */
  private @Nullable String obstacle(Situation at, GroupName group) {
    Agreed agreed = at.agreed();
    GroupState state = agreed.group(group);
    boolean here = nodes.stream().anyMatch(state::isHeldBy);
    if (agreed.maintenance(group)) {
      return "the group is in maintenance";
    }
    if (here && state.unconfirmed()) {
      return "its demotion is not confirmed";
    }
    if (state.holder() != null && (!here || state.recall() != null)) {
      return null;
    }
    Preparation.Cause cause = PrepareRules.failure(at, group, false);
    if (cause != null) {
      return PrepareRules.words(at, cause)
          + "; koi tries again within a minute, and --force stops the master regardless";
    }
    if (PromotionReturn.best(at, group) != null
        || Elector.obstacle(at, group) instanceof ElectorReason.Obstacle.CollectingPositions) {
      return null;
    }
    Candidates candidates = new Candidates(at);
    SortedSet<String> unfit = new TreeSet<>();
    for (Peer peer : at.heard().peers().values()) {
      if (!nodes.contains(peer.id()) && Groups.concerns(agreed, group, peer)) {
        Fitness fitness = candidates.fitness(peer, group);
        if (Candidates.mayServe(fitness)) {
          return null;
        }
        String name = peer.card().name().text();
        unfit.add(name + ": " + English.of(fitness, name, group.text()));
      }
    }
    return (unfit.isEmpty()
            ? "no other node has the group"
            : "no standby is ready (" + GroupNames.list(unfit) + ")")
        + (here ? "" : ", so it has no master now");
  }

  private Response answer(
      SortedMap<NodeName, List<GroupName>> moved, SortedMap<String, List<GroupName>> stuck) {
    List<String> lines = new ArrayList<>();
    lines.add(
        stuck.isEmpty()
            ? "%s is drained and takes no group until `koi undrain %s`".formatted(subject, argument)
            : subject
                + " takes no new group, but some of its groups cannot move yet; they move when they"
                + " can");
    stuck.forEach(
        (why, groups) -> lines.add("cannot move " + GroupNames.list(groups) + ": " + why));
    moved.forEach((to, groups) -> lines.add("moved to " + to + ": " + GroupNames.list(groups)));
    String text = String.join("\n", lines);
    return stuck.isEmpty() ? Response.done(text) : Response.refused(Refusal.FAILED, text);
  }
}
