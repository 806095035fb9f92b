package dev.koi.node.admin.order;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Wish;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The orders about the services on a node: start, stop and recover, of one group or of all. */
final class ServiceOrders implements OrderType {

  private final ClusterView cluster;

  ServiceOrders(ClusterView cluster) {
    this.cluster = cluster;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.START, Command.STOP, Command.RECOVER);
  }

  @Override
  public Duration scriptBudget(Command command, Configuration.Service service) {
    return switch (command) {
      case START -> service.startTimeout();
      case STOP -> service.demoteTimeout().plus(service.stopTimeout());
      default -> service.stopTimeout().plus(service.startTimeout());
    };
  }

  @Override
  public boolean canConflict(Command command) {
    return command != Command.RECOVER;
  }

  @Override
  public boolean replaces(Plan.Accepted later, Plan.Accepted earlier) {
    return !Collections.disjoint(later.nodes(), earlier.nodes())
        && (later.group() == null || later.group().equals(earlier.group()));
  }

  @Override
  public Plan plan(Request request, @Nullable GroupName named, Situation at) {
    Agreed agreed = cluster.agreed();
    // At level 1 `default` is all that a node has, and only orders for a whole node can be written.
    GroupName group = agreed.level() < FeatureLevel.GROUPS ? null : named;
    Command command = request.command();
    if (command == Command.RECOVER && request.node() == null) {
      List<Peer> failed =
          cluster.heard().peers().values().stream().filter(peer -> hasFailed(peer, group)).toList();
      return failed.isEmpty()
          ? new Plan.Refused(Response.done("no node has failed; nothing is changed"))
          : accept(command, failed, group);
    }
    Peer peer = Plans.named(cluster, request);
    if (peer == null) {
      return Plans.unknown(cluster, request);
    }
    if (!peer.card().runner()) {
      return Plans.noServices(peer);
    }
    if (agreed.spec().nodeMaintenance().containsKey(peer.id())) {
      return Plans.inMaintenance(cluster, peer.id());
    }
    Plan refusal = group == null ? null : refusal(command, peer, group, at.now());
    return refusal == null ? accept(command, List.of(peer), group) : refusal;
  }

  private @Nullable Plan refusal(Command command, Peer peer, GroupName group, Moment now) {
    Agreed agreed = cluster.agreed();
    GroupSpec spec = agreed.spec().group(group);
    if (spec != null && !spec.allows(peer.card().name())) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE,
          "Node %s may not run %s: the group's runners are %s."
              .formatted(peer.card().name(), group, GroupNames.list(spec.runners())));
    }
    if (peer.group(group) == null && !Groups.isStarting(agreed, peer, now)) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE,
          "Node %s does not have group %s: `koi group show %s` lists the nodes that do."
              .formatted(peer.card().name(), group, group));
    }
    if (command == Command.START && agreed.wish(peer.id()).stopped()) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE,
          "All groups of %s are stopped: run `koi start %s` first."
              .formatted(peer.card().name(), peer.card().name()));
    }
    return null;
  }

  private boolean hasFailed(Peer peer, @Nullable GroupName group) {
    Agreed agreed = cluster.agreed();
    return Groups.reports(peer).stream()
        .filter(report -> group == null || report.group().equals(group))
        .filter(report -> !agreed.maintenance(report.group(), peer.id()))
        .anyMatch(report -> report.state() == NodeState.FAILED || report.sinceFailure() != null);
  }

  private Plan accept(Command command, List<Peer> peers, @Nullable GroupName group) {
    Agreed agreed = cluster.agreed();
    List<Change> changes = new ArrayList<>();
    for (Peer peer : peers) {
      NodeId node = peer.id();
      if (group != null) {
        changes.add(
            new Change.GroupWished(group, node, after(command, agreed.spec().wish(group, node))));
        continue;
      }
      changes.add(new Change.Wished(node, after(command, agreed.wish(node))));
      if (command == Command.START) {
        changes.addAll(startSingleGroups(node));
      }
    }
    Set<NodeId> nodes = peers.stream().map(Peer::id).collect(Collectors.toSet());
    return new Plan.Accepted(
        group, nodes, changes, new ServiceCompletion(cluster, command, peers, group));
  }

  /** Starting a node also starts the groups that were stopped singly, but runs no package on it. */
  private List<Change> startSingleGroups(NodeId node) {
    Agreed agreed = cluster.agreed();
    List<Change> changes = new ArrayList<>();
    for (GroupName group : agreed.spec().wishes().keySet()) {
      Wish wish = agreed.spec().wish(group, node);
      if (wish.stopped() && !Groups.isRunByCommand(agreed, group)) {
        changes.add(new Change.GroupWished(group, node, after(Command.START, wish)));
      }
    }
    return changes;
  }

  private static Wish after(Command command, Wish before) {
    return switch (command) {
      case START -> new Wish(false, before.recoveries());
      case STOP -> new Wish(true, before.recoveries());
      case RECOVER -> new Wish(before.stopped(), before.recoveries() + 1);
      default -> throw new IllegalStateException("no order about services: " + command);
    };
  }
}
