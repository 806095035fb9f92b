package dev.koi.node.admin;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.impact.Impact;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.problem.Finding;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.ElectorReason.Preference;
import dev.koi.core.reason.English;
import dev.koi.core.replication.Risk;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Groups;
import dev.koi.core.status.Loss;
import dev.koi.core.status.Zone;
import dev.koi.node.admin.order.Plan;
import dev.koi.node.admin.order.Plans;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.ElectorCount;
import dev.koi.node.status.GroupNames;
import dev.koi.node.status.PairProblems;
import dev.koi.node.status.ReplicaProblems;
import dev.koi.node.status.ZoneNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.ImpactView;
import dev.koi.wire.api.LossView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.SimulationView;
import dev.koi.wire.api.SimulationView.Move;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One {@code koi simulate} on the leader: plans an order as if it were given, and words the {@link
 * Forecast}.
 */
final class Simulation {

  private final ClusterView cluster;
  private final PairProblems pair;
  private final Situation at;
  private final LossViews losses;
  private final List<Impact> impacts;
  private final List<Move> moves = new ArrayList<>();

  /** Each text has {@code %s} where its groups go. */
  private final Map<String, List<GroupName>> ofGroups = new LinkedHashMap<>();

  private final List<String> warnings = new ArrayList<>();

  Simulation(
      ClusterView cluster,
      PairProblems pair,
      Situation at,
      LossViews losses,
      List<Impact> impacts) {
    this.impacts = impacts;
    this.cluster = cluster;
    this.pair = pair;
    this.at = at;
    this.losses = losses;
  }

  Response response(Request request) {
    if (!cluster.isQuorateLeader(at.now())) {
      return Response.refused(
          Refusal.NO_QUORUM,
          "The leader has no quorum, so nothing would move; `koi why` says what helps.");
    }
    String action = Objects.requireNonNull(request.explain()).action();
    if (ExplainRequest.ALL.equals(action)) {
      return Response.simulate(losses.all());
    }
    if (ExplainRequest.KILL.equals(action) && request.zone() != null) {
      Zone zone = ZoneNames.find(cluster, request.zone(), at.now());
      return zone == null
          ? ZoneNames.unknown(cluster, request.zone(), at.now())
          : view(kill("zone " + zone.name(), zone.nodes()), List.of(losses.of(zone)), null);
    }
    if (ExplainRequest.KILL.equals(action)) {
      Peer peer = at.heard().named(Objects.requireNonNull(request.node())).orElse(null);
      return peer == null
          ? GroupNames.unknownNode(cluster, request)
          : view(
              kill(peer.card().name().text(), List.of(peer)),
              List.of(losses.of(peer)),
              losses.reboot(peer));
    }
    Request order =
        ExplainRequest.MAINTENANCE.equals(action)
            ? Request.maintenance(true, request.group(), request.node(), Duration.ZERO)
            : request.group() == null
                ? drain(request)
                : Request.ofGroup(Command.MOVE, request.group(), request.node());
    return switch (new Plans(cluster).plan(order, at)) {
      case Plan.Refused(Response answer) ->
          answer.refusal() == Refusal.UNKNOWN_NODE || answer.refusal() == Refusal.UNKNOWN_GROUP
              ? answer
              : view(
                  (answer.refusal() == null ? "" : "The order would be refused: ")
                      + answer.message());
      case Plan.Accepted plan ->
          order.command() == Command.MAINTENANCE ? maintenance(plan) : order(order, plan);
    };
  }

  private static Request drain(Request request) {
    return request.zone() == null
        ? Request.about(Command.DRAIN, request.node())
        : Request.ofZone(Command.DRAIN, request.zone(), null);
  }

  /** Returns the summary. */
  private String kill(String name, List<Peer> nodes) {
    Set<NodeId> lost = Zone.ids(nodes);
    Assessment.Electors electors = ElectorCount.of(cluster, at.now());
    for (Peer peer : nodes) {
      if (electors.voting().contains(peer.id())) {
        warnings.addAll(pair.whyNotFenced(peer.card().name(), at.now()));
      }
    }
    Loss.Control control = losses.control(nodes);
    if (control == Loss.Control.NO_COMMITS) {
      return withoutCommits(name, lost);
    }
    if (control == Loss.Control.NO_QUORUM) {
      for (GroupName group : Groups.inUse(at.agreed(), at.heard())) {
        Holder holder = at.agreed().group(group).holder();
        if (holder != null) {
          boolean stays = at.agreed().maintenance(group) && !lost.contains(holder.node());
          String why =
              stays ? "it is in maintenance" : "no lease is renewed or granted without a quorum";
          moves.add(new Move(group.text(), masterOf(group), null, stays, why));
        }
      }
      warnings.add(
          cluster.storeTiebreak().usesStore()
              ? "The other node would wait until " + name + " returns, or for `koi confirm-dead`."
              : "The quorum would be lost until an elector returns.");
      return "If " + name + " failed, the cluster would lose its quorum: " + count() + ".";
    }
    boolean elector = nodes.stream().anyMatch(peer -> peer.card().elector());
    if (elector && electors.spareWithout(lost, at) == 0) {
      warnings.add("The quorum would hold, but not survive the loss of another elector.");
    }
    if (cluster.storeTiebreak() == Tiebreak.FENCE && elector) {
      warnings.add("This assumes that " + name + " can be fenced.");
      warnOfSurvivor(lost);
    }
    if (lost.contains(cluster.self().id())) {
      warnings.add(
          name(cluster.self().id()) + " is the leader, so another one would be elected first.");
    }
    Forecast forecast = Forecast.ofLoss(at, lost);
    forecast.outcomes().forEach((group, outcome) -> add(group, outcome, forecast.after(), true));
    standbys(nodes, forecast);
    return "If " + name + " failed, " + count() + ".";
  }

  /** SAFETY P2, P3: the leader of a pair renews leases alone, but commits only after a fence. */
  private String withoutCommits(String name, Set<NodeId> lost) {
    for (GroupName group : Groups.inUse(at.agreed(), at.heard())) {
      GroupState state = at.agreed().group(group);
      if (state.holder() != null) {
        boolean stays = !lost.contains(state.holder().node());
        String why = stays ? "the leader renews its lease" : "no grant can be committed";
        moves.add(new Move(group.text(), masterOf(group), null, stays, why));
        if (stays && state.replicas() != null && state.replicas().required() > 0) {
          warn(group, "Writes to %s that need this standby would wait.");
        }
      }
    }
    warnings.add("That would last until " + name + " returns, or until `koi confirm-dead`.");
    return "If " + name + " failed, no change could be committed: " + count() + ".";
  }

  /** Adds what the other node of a pair reports against a failover, such as a full disk. */
  private void warnOfSurvivor(Set<NodeId> lost) {
    for (Peer other : at.heard().freshElectors(at.now(), cluster.self().patience())) {
      Message.Report report = other.report();
      if (report != null && !lost.contains(other.id())) {
        report.health().findings().stream()
            .filter(Finding::endangersFailover)
            .forEach(each -> warnings.add("On " + other.card().name() + ": " + each.text() + "."));
      }
    }
  }

  /** What the loss of standbys means to the groups that keep their master. */
  private void standbys(List<Peer> lost, Forecast forecast) {
    Candidates before = new Candidates(at);
    Candidates after = new Candidates(forecast.after());
    for (GroupName group : Groups.inUse(at.agreed(), at.heard())) {
      if (forecast.outcomes().containsKey(group) || at.agreed().group(group).holder() == null) {
        continue;
      }
      if (lost.stream().anyMatch(peer -> Candidates.mayServe(before.fitness(peer, group)))
          && at.heard().peers().keySet().stream()
              .noneMatch(id ->
                  Candidates.mayServe(after.fitness(forecast.after().heard().peer(id), group)))) {
        warn(group, "No standby would be left for %s.");
      }
      List<Risk> known = risks(group, at);
      for (Risk risk : risks(group, forecast.after())) {
        if (!known.contains(risk)) {
          StatusView.Problem problem = ReplicaProblems.problem(group, risk);
          String node = problem.node() == null ? "" : "on " + problem.node() + ": ";
          warnings.add("Until the replica set has adapted: " + node + problem.text() + ".");
        }
      }
    }
  }

  private static List<Risk> risks(GroupName group, Situation situation) {
    GroupReplicas replicas = GroupReplicas.of(group, situation);
    return replicas == null ? List.of() : replicas.risks();
  }

  private Response order(Request order, Plan.Accepted plan) {
    List<GroupName> groups = new ArrayList<>();
    if (plan.group() != null) {
      groups.add(plan.group());
    } else {
      plan.nodes().forEach(node -> groups.addAll(Forecast.heldBy(at, node)));
    }
    Forecast forecast = Forecast.ofOrder(at, plan.changes(), groups);
    forecast.outcomes().forEach((group, outcome) -> add(group, outcome, forecast.after(), false));
    String drained = order.zone() == null ? order.node() : "zone " + order.zone();
    return view(
        order.command() == Command.DRAIN
            ? "If " + drained + " were drained, " + count() + "."
            : "If " + order.group() + " were moved to " + order.node() + ", " + count() + ".");
  }

  private Response maintenance(Plan.Accepted plan) {
    var after = at.agreed().replay(plan.changes());
    for (GroupName group : Groups.inUse(at.agreed(), at.heard())) {
      if (after.maintenance(group)) {
        boolean held = after.group(group).holder() != null;
        String why =
            held
                ? "its services stay as they are, unchecked"
                : "no master is elected in maintenance";
        moves.add(new Move(group.text(), masterOf(group), null, held, why));
        warn(group, "Until `koi maintenance off`, there would be no failover of %s.");
      }
    }
    return view(
        "In maintenance nothing would move, and no script of the affected groups and nodes would"
            + " run.");
  }

  private void add(GroupName group, Forecast.Outcome outcome, Situation after, boolean killed) {
    String from = masterOf(group);
    GroupState state = at.agreed().group(group);
    switch (outcome) {
      case Forecast.Granted granted -> {
        boolean back = state.isHeldBy(granted.to());
        String text = English.of(granted.why(), this::name);
        String why = text.substring(text.indexOf(": ", text.indexOf(" granted to ")) + 2);
        moves.add(new Move(group.text(), from, back ? null : name(granted.to()), back, why));
        caveats(group, granted, killed);
      }
      case Forecast.Vacant(Obstacle obstacle) -> {
        moves.add(new Move(group.text(), from, null, false, English.of(obstacle, this::name)));
        if (obstacle instanceof Obstacle.DataAtRisk risk) {
          warnings.add(
              group
                  + " would wait for a replica: "
                  + ReplicaProblems.advice(group, risk.blocker())
                  + ".");
        } else {
          warn(group, "No master would be left for %s.");
        }
      }
      case Forecast.Kept _ -> {
        moves.add(new Move(group.text(), from, null, !killed, whyKept(group, after, killed)));
        if (killed) {
          warn(group, "No master would be left for %s.");
        }
      }
    }
  }

  private void caveats(GroupName group, Forecast.Granted granted, boolean killed) {
    Holder holder = at.agreed().group(group).holder();
    if (killed && holder != null && holder.timing().kind() == GroupClass.FENCE) {
      warn(group, "The node would have to be fenced before %s can move.");
    }
    if (granted.why() instanceof ElectorReason.Granted g) {
      boolean byLoad =
          g.because() == Preference.FEWEST_MASTERS
              || g.because() == Preference.LONGEST_UP
              || g.because() == Preference.APART;
      if (byLoad && holder != null && isBalanced(holder.node())) {
        warn(group, "The targets of %s depend on the order in which the groups become free.");
      }
    } else if (killed) {
      warn(
          group,
          "For %s the positions at the time of the failure decide; these are the last ones seen.");
    } else {
      warn(
          group,
          "For %s this assumes that the standbys catch up; a move is undone if its target does"
              + " not.");
    }
    GroupSpec spec = at.agreed().spec().group(group);
    if (granted.why() instanceof ElectorReason.Granted g
        && g.because() == Preference.NAMED
        && spec != null
        && spec.failback() != null
        && spec.prefersOthersTo(
            cluster.nameOf(granted.to()), cluster.heard().zoneOf(granted.to()))) {
      warn(group, "Failback would later return %s to a preferred node.");
    }
  }

  private boolean isBalanced(NodeId from) {
    return Forecast.heldBy(at, from).size() > 1;
  }

  private String whyKept(GroupName group, Situation after, boolean killed) {
    GroupState state = at.agreed().group(group);
    if (at.agreed().maintenance(group)) {
      return "the group is in maintenance, and does not move";
    }
    if (killed || state.unconfirmed()) {
      return "its lease does not end by time: the node must return, or `koi confirm-dead` must be"
          + " given";
    }
    if (state.holder() != null
        && !after.agreed().spec().drained().contains(state.holder().node())) {
      return "it is there already";
    }
    if (state.replicas() != null && state.replicas().required() == 0) {
      return "acknowledged writes may be on the master alone";
    }
    return "no other node can take it; `koi why " + group + "` says why";
  }

  private String count() {
    long moved = moves.stream().filter(move -> move.to() != null).count();
    long stay = moves.stream().filter(Move::stays).count();
    long lost = moves.size() - moved - stay;
    List<String> parts = new ArrayList<>();
    if (moved > 0) {
      parts.add(groups(moved) + " would move");
    }
    if (stay > 0) {
      parts.add(groups(stay) + " would stay");
    }
    if (lost > 0) {
      parts.add(groups(lost) + " would have no master");
    }
    return parts.isEmpty() ? "no group would move" : String.join(" and ", parts);
  }

  private static String groups(long count) {
    return count == 1 ? "1 group" : count + " groups";
  }

  private void warn(GroupName group, String text) {
    ofGroups.computeIfAbsent(text, _ -> new ArrayList<>()).add(group);
  }

  private Response view(String summary) {
    return view(summary, List.of(), null);
  }

  private Response view(
      String summary, List<LossView> lost, SimulationView.@Nullable Reboot reboot) {
    List<String> all = new ArrayList<>();
    ofGroups.forEach((text, groups) -> all.add(text.formatted(GroupNames.list(groups))));
    all.addAll(warnings);
    return Response.simulate(
        new SimulationView(
            SimulationView.VERSION, summary, moves, all, lost, reboot, ImpactView.of(impacts)));
  }

  private @Nullable String masterOf(GroupName group) {
    Holder holder = at.agreed().group(group).holder();
    return holder == null ? null : name(holder.node());
  }

  private String name(NodeId node) {
    return cluster.nameOf(node).text();
  }
}
