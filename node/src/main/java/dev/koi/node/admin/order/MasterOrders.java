package dev.koi.node.admin.order;

import dev.koi.config.Configuration;
import dev.koi.config.Durations;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Preparation;
import dev.koi.core.elector.PrepareRules;
import dev.koi.core.elector.PromotionReturn;
import dev.koi.core.elector.RankingMove;
import dev.koi.core.elector.RankingResults;
import dev.koi.core.elector.ServiceComparison;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.name.ZoneName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.English;
import dev.koi.core.recovery.StoreTakeover;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.DistantProblems;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The orders about the master of one group: promote, move, demote and elect. */
final class MasterOrders implements OrderType {

  private final ClusterView cluster;

  MasterOrders(ClusterView cluster) {
    this.cluster = cluster;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.PROMOTE, Command.MOVE, Command.DEMOTE, Command.ELECT);
  }

  @Override
  public Duration scriptBudget(Command command, Configuration.Service service) {
    return service.demoteTimeout().plus(service.promoteTimeout());
  }

  @Override
  public boolean replaces(Plan.Accepted later, Plan.Accepted earlier) {
    return Objects.equals(later.group(), earlier.group());
  }

  @Override
  public Plan plan(Request request, @Nullable GroupName named, Situation at) {
    GroupName group = named == null ? GroupName.DEFAULT : named;
    if (named == null && GroupNames.unknown(cluster, group.text(), request.command()) != null) {
      return Plan.refused(
          Refusal.UNKNOWN_GROUP,
          "This cluster has no group default: name one with --group (`koi group list` shows"
              + " them).");
    }
    StoreTakeover successor = DistantNodes.takeover(at);
    if (successor != null && request.command() != Command.DEMOTE) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE,
          "The distant node %s has taken over with a new store.\nnext: %s"
              .formatted(successor.name(), DistantProblems.advice(at)));
    }
    if (at.agreed().maintenance(group)) {
      return Plans.inMaintenance(cluster, group);
    }
    if (!at.agreed().spec().isDeclared(group)) {
      return Plan.refused(
          Refusal.UNKNOWN_GROUP, "Group " + group + " was removed and is being demoted.");
    }
    return switch (request.command()) {
      case DEMOTE -> steer(group, true, null, false, _ -> demoted(group));
      case ELECT -> {
        // With a master there is no election, and the acceptance must not wait for a later one.
        boolean vacant = at.agreed().group(group).holder() == null;
        boolean acceptsLoss =
            request.acceptDataLoss() && vacant && GroupReplicas.of(group, at) != null;
        yield steer(group, false, null, acceptsLoss, now -> elected(group, now));
      }
      default -> move(request, group, at);
    };
  }

  private Plan move(Request request, GroupName group, Situation at) {
    Peer peer = Plans.named(cluster, request);
    if (peer == null) {
      return Plans.unknown(cluster, request);
    }
    GroupState state = at.agreed().group(group);
    Epoch epoch = state.epoch();
    Moment began = at.now();
    Plan.Completion moved = now -> moved(group, peer.id(), epoch, began, now);
    if (state.isHeldBy(peer.id())) {
      return steer(group, false, peer.id(), false, moved);
    }
    // A new leader gets the order again, perhaps while the successor is not heard or not ready.
    if (peer.id().equals(state.target())
        && !state.manual()
        && !state.acceptsLoss()
        && (!request.force() || state.recall() != null || state.holder() == null)
        && !request.acceptDataLoss()
        && ReplicaOrders.blocked(group, at) == null) {
      return new Plan.Accepted(group, Set.of(), List.of(), moved);
    }
    Fitness fitness = Candidates.forOrder(at).fitnessApartFromData(peer, group);
    String of = group.equals(GroupName.DEFAULT) ? "" : " of " + group;
    boolean returns = PromotionReturn.isPossible(at, group, peer);
    if (Candidates.mayServe(fitness) || returns) {
      GroupReplicas replicas = GroupReplicas.of(group, at);
      boolean acceptsLoss = request.acceptDataLoss() && replicas != null;
      String objection =
          replicas == null || returns
              ? null
              : ReplicaOrders.objection(replicas, peer, group, at, acceptsLoss);
      return objection == null
          ? steer(group, false, peer.id(), acceptsLoss, moved)
          : Plan.refused(
              Refusal.NOT_ELIGIBLE,
              peer.card().name() + " cannot be master" + of + " now: " + objection);
    }
    boolean lacks =
        fitness instanceof Fitness.NoReport && !Groups.isStarting(at.agreed(), peer, at.now());
    String why =
        lacks
            ? "it does not have that group"
            : English.of(fitness, peer.card().name().text(), group.text());
    String details = fitness instanceof Fitness.NotReady ? lastOutput(peer.group(group)) : "";
    return Plan.refused(
        Refusal.NOT_ELIGIBLE,
        peer.card().name() + " cannot be master" + of + " now: " + why + details);
  }

  /** One line for each service whose scripts have printed something. */
  private static String lastOutput(@Nullable GroupReport report) {
    return report == null
        ? ""
        : report.services().stream()
            .filter(service -> service.message() != null)
            .map(service -> "\n" + service.name() + ": " + service.message())
            .collect(Collectors.joining());
  }

  private static Plan steer(
      GroupName group,
      boolean manual,
      @Nullable NodeId target,
      boolean acceptsLoss,
      Plan.Completion completion) {
    return new Plan.Accepted(
        group,
        Set.of(),
        List.of(new Change.Steered(group, manual, target, acceptsLoss)),
        completion);
  }

  private @Nullable Response demoted(GroupName group) {
    return cluster.agreed().group(group).holder() == null
        ? Response.done(
            group
                + ": nobody is master; koi elect"
                + GroupNames.option(group)
                + " ends manual mode")
        : null;
  }

  private @Nullable Response elected(GroupName group, Moment now) {
    NodeId master = promoted(cluster, group);
    return master == null ? blocked(group, now) : Response.done(masterIs(cluster, group, master));
  }

  /** The order stays in force, but its answer does not wait for a node that may never return. */
  private @Nullable Response blocked(GroupName group, Moment now) {
    Situation at = cluster.agreed().group(group).holder() == null ? cluster.situation(now) : null;
    boolean forced = cluster.agreed().group(group).acceptsLoss();
    if (at == null) {
      return null;
    }
    String why = forced ? ReplicaOrders.noneCanServe(group, at) : ReplicaOrders.blocked(group, at);
    return why == null ? null : Response.refused(Refusal.FAILED, group + " has no master: " + why);
  }

  private @Nullable Response moved(
      GroupName group, NodeId target, Epoch ordered, Moment began, Moment now) {
    if (target.equals(promoted(cluster, group))) {
      return Response.done(
          masterIs(cluster, group, target)
              + failback(group, cluster.nameOf(target))
              + outranked(group, target, now)
              + lacking(group, target, now)
              + problemsOf(group, target));
    }
    GroupState state = cluster.agreed().group(group);
    NodeId back = state.target();
    Holder holder = state.holder();
    if (holder != null
        && state.epoch().equals(ordered)
        && !state.isHeldBy(target)
        && !target.equals(back)
        && state.recall() == null) {
      return stayed(group, holder.node(), target, now);
    }
    if (back != null && !back.equals(target) && state.replicas() != null) {
      return Response.refused(
          Refusal.FAILED,
          "%sThe move was undone and %s stays master: %s had not caught up, or was not ready."
                  .formatted(GroupNames.prefix(group), cluster.nameOf(back), cluster.nameOf(target))
              + "\nnext: `koi events` shows the positions");
    }
    if (state.target() == null && !state.isHeldBy(target)) {
      return Response.refused(
          Refusal.FAILED,
          GroupNames.prefix(group)
              + cluster.nameOf(target)
              + " did not become master"
              + failureSince(group, target, began, now));
    }
    return blocked(group, now);
  }

  /** A failure from before the order is not its cause. */
  private String failureSince(GroupName group, NodeId target, Moment began, Moment now) {
    Peer peer = cluster.heard().peer(target);
    GroupReport report = peer == null ? null : peer.group(group);
    Duration ago = peer == null ? null : peer.sinceFailure(group, now);
    return report == null
            || report.failures().isEmpty()
            || ago == null
            || ago.compareTo(now.since(began)) > 0
        ? "; `koi events` says what failed there"
        : ": " + report.failures().getLast().what();
  }

  /** The answer to a move that was dropped before its master was recalled. */
  private Response stayed(GroupName group, NodeId master, NodeId target, Moment now) {
    Situation at = cluster.situation(now);
    Preparation.Cause cause = at == null ? null : PrepareRules.failure(at, group, true);
    String why =
        at == null || cause == null
            ? "the move was cancelled\nnext: `koi events` says why"
            : ("%s\nnext: try again when that has changed;"
                    + " `koi move %s %s --force` stops the master regardless")
                .formatted(PrepareRules.words(at, cause), group, cluster.nameOf(target));
    return Response.refused(
        Refusal.FAILED,
        GroupNames.prefix(group) + cluster.nameOf(master) + " stays master, because " + why);
  }

  private String outranked(GroupName group, NodeId master, Moment now) {
    Situation at = cluster.situation(now);
    return at != null && RankingMove.isOutranked(at, group, master)
        ? "\nMore ranking checks fail there than on another node. If that lasts, they move the"
            + " group again in %d min.".formatted(RankingMove.PAUSE.toMinutes())
        : "";
  }

  private String lacking(GroupName group, NodeId master, Moment now) {
    ServiceName service =
        new ServiceComparison(
                group, cluster.agreed(), cluster.heard(), cluster.self().patience(), now)
            .lacking(master);
    return service == null
        ? ""
        : "\nIt lacks "
            + service
            + ", which other nodes have; add it there, or move the group back.";
  }

  /** An administrator may choose a node whose services report a problem, and should know of it. */
  private String problemsOf(GroupName group, NodeId master) {
    Peer peer = cluster.heard().peer(master);
    GroupReport report = peer == null ? null : peer.group(group);
    return report != null && report.isImpaired()
        ? "\nIts services report a problem; see `koi status`."
        : "";
  }

  /** A move leaves no rule behind, so the group's own settings may undo it. */
  private String failback(GroupName group, NodeName master) {
    GroupSpec spec = cluster.agreed().spec().group(group);
    Duration delay = spec == null ? null : spec.failback();
    ZoneName zone =
        cluster.heard().named(master.text()).map(peer -> peer.card().zone()).orElse(null);
    if (spec == null || delay == null || !spec.prefersOthersTo(master, zone)) {
      return "";
    }
    boolean ranksLower =
        cluster.heard().peers().values().stream()
            .filter(peer -> spec.rank(peer.card().name(), peer.card().zone()) == 0)
            .anyMatch(peer -> RankingResults.of(peer, group).penalty() > 0);
    return "\nThe group prefers %s and has `failback after %s`, so it will move back%s."
        .formatted(
            spec.prefer().isEmpty() ? "zone " + spec.preferZone() : spec.prefer().getFirst(),
            Durations.text(delay),
            ranksLower ? " once the ranking checks allow it" : "");
  }

  static String masterIs(ClusterView cluster, GroupName group, NodeId master) {
    return "%s: %s is master (epoch %s)"
        .formatted(group, cluster.nameOf(master), cluster.agreed().group(group).epoch());
  }

  /** The holder, if it reports that it is promoted in the agreed epoch. */
  static @Nullable NodeId promoted(ClusterView cluster, GroupName group) {
    GroupState state = cluster.agreed().group(group);
    Holder holder = state.holder();
    Peer peer = holder == null ? null : cluster.heard().peer(holder.incarnation());
    GroupReport report = peer == null ? null : peer.group(group);
    Held held = report == null ? null : report.held();
    boolean promoted =
        held != null
            && held.epoch().equals(state.epoch())
            && held.phase() == Held.Phase.PROMOTED
            && !held.isSuspended();
    return promoted && holder != null ? holder.node() : null;
  }
}
