package dev.koi.node.admin.order;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.Change;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.status.Zone;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.node.status.ZoneNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code koi drain} and {@code koi undrain}. */
final class DrainOrders implements OrderType {

  private final ClusterView cluster;

  DrainOrders(ClusterView cluster) {
    this.cluster = cluster;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.DRAIN, Command.UNDRAIN);
  }

  @Override
  public Duration scriptBudget(Command command, Configuration.Service service) {
    return command == Command.DRAIN
        ? service.demoteTimeout().plus(service.promoteTimeout())
        : Duration.ZERO;
  }

  @Override
  public boolean replaces(Plan.Accepted later, Plan.Accepted earlier) {
    return !Collections.disjoint(later.nodes(), earlier.nodes());
  }

  @Override
  public Plan plan(Request request, @Nullable GroupName group, Situation at) {
    if (request.zone() != null) {
      return ofZone(request.command(), request.zone(), at);
    }
    NodeId node = Plans.named(cluster, request, cluster.agreed().spec().drained());
    if (node == null) {
      return Plans.unknown(cluster, request);
    }
    NodeName name = cluster.nameOf(node);
    if (request.command() == Command.UNDRAIN) {
      boolean drained = cluster.agreed().spec().drained().contains(node);
      String answer = name + (drained ? " may take groups again" : " was not drained");
      return accept(Set.of(node), false, _ -> Response.done(answer));
    }
    Peer peer = cluster.heard().peer(node);
    if (peer != null && !peer.card().runner()) {
      return Plans.noServices(peer);
    }
    if (cluster.agreed().spec().nodeMaintenance().containsKey(node)) {
      return Plans.inMaintenance(cluster, node);
    }
    return drain(Set.of(node), name.text(), name.text());
  }

  /**
   * The order applies to the runners that are in the zone now. Nothing is stored about the zone.
   */
  private Plan ofZone(Command command, String name, Situation at) {
    Zone zone = ZoneNames.find(cluster, name, at.now());
    if (zone == null) {
      return new Plan.Refused(ZoneNames.unknown(cluster, name, at.now()));
    }
    Zone runners =
        new Zone(zone.name(), zone.nodes().stream().filter(peer -> peer.card().runner()).toList());
    if (runners.nodes().isEmpty()) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE, "zone " + name + " has no runner, and so no services");
    }
    String subject = "zone %s (%s)".formatted(name, GroupNames.list(runners.names()));
    if (command == Command.UNDRAIN) {
      return accept(runners.ids(), false, _ -> Response.done(subject + " may take groups again"));
    }
    for (NodeId node : runners.ids()) {
      if (cluster.agreed().spec().nodeMaintenance().containsKey(node)) {
        return Plans.inMaintenance(cluster, node);
      }
    }
    return drain(runners.ids(), subject, "--zone " + name);
  }

  private Plan drain(Set<NodeId> nodes, String subject, String argument) {
    return accept(nodes, true, new DrainCompletion(cluster, nodes, subject, argument));
  }

  private static Plan accept(Set<NodeId> nodes, boolean on, Plan.Completion completion) {
    List<Change> changes =
        nodes.stream().<Change>map(node -> new Change.Drained(node, on)).toList();
    return new Plan.Accepted(null, nodes, changes, completion);
  }
}
