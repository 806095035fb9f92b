package dev.koi.config;

import dev.koi.config.info.Position;
import dev.koi.core.gateway.GatewayServices;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules between {@code cluster.tiebreak} and the other keys. */
final class TiebreakChecks {
  private final Values values;
  private final Problems problems;
  private final Position at;

  TiebreakChecks(Values values, Problems problems, Position origin) {
    this.values = values;
    this.problems = problems;
    this.at = values.positionOf(ClusterSettings.TIEBREAK, origin);
  }

  /** {@code self} is null if this node's name is not known. */
  void run(Configuration configuration, @Nullable NodeName self) {
    if (!values.areSound(List.of(ClusterSettings.ELECTORS, StoreSettings.BACKEND))) {
      return;
    }
    switch (configuration.cluster().tiebreak()) {
      case NONE -> {}
      case MANUAL, FENCE -> withStore(configuration, self);
      case GATEWAY -> withGateway(configuration);
    }
  }

  private void withGateway(Configuration configuration) {
    Configuration.Cluster cluster = configuration.cluster();
    if (cluster.hasStore()) {
      problems.error(
          at,
          "cluster.tiebreak gateway works without a store: remove cluster.electors, or "
              + GatewayServices.ADVICE);
    }
    if (!configuration.node().elector()) {
      problems.error(at, "cluster.tiebreak gateway needs `elector true` on both nodes");
    }
    if (cluster.transport().isEmpty()) {
      problems.error(at, "cluster.tiebreak gateway needs both nodes in cluster.transport");
    }
    if (cluster.transport().stream().anyMatch(node -> node.host().equals(cluster.gateway()))) {
      problems.error(
          at,
          "cluster.tiebreak: "
              + cluster.gateway()
              + " is a node in cluster.transport; name the router instead");
    }
    Written quorum = values.written(ClusterSettings.QUORUM);
    if (quorum != null) {
      problems.warning(quorum.keyAt(), "cluster.quorum is ignored with cluster.tiebreak gateway");
    }
    configuration
        .groups()
        .sections()
        .forEach((name, group) -> {
          String why = GatewayServices.refusal(group.leftovers());
          if (why != null) {
            problems.error(at, "group " + name + ": " + why + "; " + GatewayServices.ADVICE);
          }
        });
  }

  private void withStore(Configuration configuration, @Nullable NodeName self) {
    Configuration.Cluster cluster = configuration.cluster();
    String key = "cluster.tiebreak " + cluster.tiebreak().word();
    PeersFile peers = values.peers();
    List<NodeName> electors = peers == null ? cluster.electors() : peers.electors();
    if (cluster.etcd() != null) {
      problems.error(
          at,
          key
              + " needs the embedded store: with store.backend etcd, one elector that reaches etcd"
              + " is enough, so remove the tiebreak");
    } else if (electors.isEmpty()) {
      problems.error(at, key + " needs a store: list both nodes in cluster.electors");
    } else if (electors.size() > 2) {
      problems.warning(
          at,
          key
              + " is not in force: it is for two electors, and a majority of these "
              + electors.size()
              + " decides");
    } else if (cluster.tiebreak() == Tiebreak.FENCE && configuration.node().elector()) {
      electors.forEach(node -> agent(configuration.fence(), node, node.equals(self)));
      command(configuration.fence());
    }
  }

  /** Status can watch only a program whose place is known. */
  private void command(Configuration.@Nullable Fence fence) {
    if (fence != null
        && !fence.command().isEmpty()
        && !fence.command().getFirst().startsWith("/")) {
      problems.error(
          at,
          "cluster.tiebreak fence needs an absolute path in fence.command, found "
              + fence.command().getFirst());
    }
  }

  /** A missing agent is no error, because the cluster definition may bring it later. */
  private void agent(Configuration.@Nullable Fence fence, NodeName node, boolean own) {
    String refusal = fence == null ? null : fence.refusal(node);
    if (fence != null && fence.namesScsi(node)) {
      refusal = "fence_scsi leaves the machine running; add a witness in place of the tiebreak";
    }
    if (refusal != null && refusal.endsWith(FenceAgentTraits.CUTS_NETWORK)) {
      return; // FenceChecks warns: a release accepted such a file, so it must still start
    }
    if (refusal != null) {
      problems.error(
          at, "cluster.tiebreak fence needs an agent that switches " + node + " off: " + refusal);
    } else if (!own && (fence == null || !fence.covers(node))) {
      problems.warning(
          at,
          "cluster.tiebreak fence has no agent for "
              + node
              + ", so its loss waits for `koi confirm-dead`: add fence { node "
              + node
              + " { ... } }");
    }
  }
}
