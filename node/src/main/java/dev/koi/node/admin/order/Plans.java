package dev.koi.node.admin.order;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What an order is to change in what is agreed, or why it is refused. */
public final class Plans {

  private final ClusterView cluster;
  private final LostGatewayPeer lostPeer;
  private final Map<Command, OrderType> types = new EnumMap<>(Command.class);

  public Plans(ClusterView cluster) {
    this.cluster = cluster;
    this.lostPeer = new LostGatewayPeer(cluster);
    for (OrderType type :
        List.of(
            new MasterOrders(cluster),
            new ServiceOrders(cluster),
            new DrainOrders(cluster),
            new MaintenanceOrders(cluster, lostPeer),
            new ReplicaOrders(cluster),
            new Deaths(cluster))) {
      type.commands().forEach(command -> types.put(command, type));
    }
  }

  public Set<Command> commands() {
    return Collections.unmodifiableSet(types.keySet());
  }

  /** The family of one of {@link #commands}. */
  public OrderType typeOf(Command command) {
    return Objects.requireNonNull(types.get(command), command.word());
  }

  /**
   * Whether a new leader may be given the order again, so that its answer says how it ended. That holds for
   * an order that names a state to reach. The others act once each time, or give a consent that is valid
   * only for the situation in which it was given.
   */
  public static boolean mayBeRepeated(Request request) {
    return switch (request.command()) {
      case MOVE, PROMOTE, DEMOTE, ELECT, START, STOP, DRAIN, UNDRAIN, MAINTENANCE ->
          !request.acceptDataLoss();
      default -> false;
    };
  }

  public Plan plan(Request request, Situation at) {
    if (LostGatewayPeer.isAbout(request, at)) {
      return lostPeer.plan(request, at);
    }
    Command command = request.command();
    OrderType type = typeOf(command);
    Agreed agreed = at.agreed();
    if (agreed.maintenance() && !type.isAllowedInMaintenance()) {
      return Plan.refused(
          Refusal.MAINTENANCE,
          "the cluster is in maintenance and no script runs: koi maintenance off comes first");
    }
    boolean movesDefault = command == Command.MOVE && GroupName.DEFAULT.text().equals(request.group());
    if (agreed.level() < FeatureLevel.GROUPS && request.isUnknownAtLevel1() && !movesDefault) {
      return Plan.refused(
          Refusal.FAILED,
          "This order needs feature level 2 and the cluster is at level 1: run `koi upgrade finalize`.");
    }
    Response unknown = GroupNames.unknown(cluster, request);
    if (unknown != null) {
      return new Plan.Refused(unknown);
    }
    GroupName group = request.group() == null ? null : new GroupName(request.group());
    if (group != null && agreed.maintenance(group) && !type.isAllowedInMaintenance()) {
      return inMaintenance(cluster, group);
    }
    return type.plan(request, group, at);
  }

  /** The refusal for a group that is in maintenance itself, or through the node of its master. */
  static Plan inMaintenance(ClusterView cluster, GroupName group) {
    Holder holder = cluster.agreed().group(group).holder();
    if (holder != null && !cluster.agreed().spec().groupMaintenance().containsKey(group)) {
      return inMaintenance(cluster, holder.node());
    }
    return Plan.refused(
        Refusal.MAINTENANCE,
        "Group %1$s is in maintenance: run `koi maintenance off --group %1$s` first.".formatted(group));
  }

  static Plan inMaintenance(ClusterView cluster, NodeId node) {
    return Plan.refused(
        Refusal.MAINTENANCE,
        "Node %1$s is in maintenance: run `koi maintenance off --node %1$s` first."
            .formatted(cluster.nameOf(node)));
  }

  /** The node that the request names; null if none of that name or UUID is known. */
  static @Nullable Peer named(ClusterView cluster, Request request) {
    return request.node() == null ? null : cluster.heard().named(request.node()).orElse(null);
  }

  /** The same, also one of these that is no longer heard: it is named by its UUID then. */
  static @Nullable NodeId named(ClusterView cluster, Request request, Iterable<NodeId> remembered) {
    Peer peer = named(cluster, request);
    if (peer != null) {
      return peer.id();
    }
    for (NodeId node : remembered) {
      if (node.toString().equals(request.node()) || cluster.nameOf(node).text().equals(request.node())) {
        return node;
      }
    }
    return null;
  }

  static Plan unknown(ClusterView cluster, Request request) {
    return new Plan.Refused(GroupNames.unknownNode(cluster, request));
  }

  static Plan noServices(Peer peer) {
    return Plan.refused(Refusal.NOT_ELIGIBLE, peer.card().name() + " is no runner: it has no services");
  }
}
