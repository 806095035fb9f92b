package dev.koi.node.admin.order;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.Change;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.Command;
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
    NodeId node = Plans.named(cluster, request, cluster.agreed().spec().drained());
    if (node == null) {
      return Plans.unknown(cluster, request);
    }
    NodeName name = cluster.nameOf(node);
    if (request.command() == Command.UNDRAIN) {
      return accept(node, false, _ -> Response.done(name + " may take groups again"));
    }
    Peer peer = cluster.heard().peer(node);
    if (peer != null && !peer.card().runner()) {
      return Plans.noServices(peer);
    }
    if (cluster.agreed().spec().nodeMaintenance().containsKey(node)) {
      return Plans.inMaintenance(cluster, node);
    }
    return accept(node, true, new DrainCompletion(cluster, node));
  }

  private static Plan accept(NodeId node, boolean on, Plan.Completion completion) {
    return new Plan.Accepted(null, Set.of(node), List.of(new Change.Drained(node, on)), completion);
  }
}
