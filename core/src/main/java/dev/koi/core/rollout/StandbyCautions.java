package dev.koi.core.rollout;

import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ZoneStandbys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What a group lacks while a roll-out restarts a standby that no other one can replace. */
final class StandbyCautions {

  private StandbyCautions() {}

  static List<String> of(Situation at, Map<NodeId, NodePlan> plans) {
    return at.agreed().groups().keySet().stream()
        .filter(group -> at.agreed().group(group).holder() != null)
        .flatMap(group -> of(at, plans, group).stream())
        .toList();
  }

  private static List<String> of(Situation at, Map<NodeId, NodePlan> plans, GroupName group) {
    List<Peer> standbys =
        at.heard().reporting(group).stream()
            .filter(peer -> GroupHealth.runs(at, group, peer))
            .filter(peer -> !DistantNodes.needsOrder(at, peer, group))
            .filter(peer -> !at.agreed().group(group).isHeldBy(peer.id()))
            .toList();
    List<Peer> healthy =
        standbys.stream()
            .filter(peer -> peer.isFresh(at.now(), at.settings().patience()))
            .filter(peer -> GroupHealth.of(at, group, peer).serves())
            .toList();
    List<String> cautions = new ArrayList<>();
    for (Peer peer : healthy) {
      NodePlan plan = plans.get(peer.id());
      GroupChange change = plan == null ? null : plan.change(group);
      if (plan == null || (change != null && change.needsAllNodes())) {
        continue; // the user is asked about the stop of a whole group anyway
      }
      boolean stopsGroup =
          plan.settings() == NodePlan.Reload.RESTART || (change != null && change.stopsGroup());
      boolean restarts = stopsGroup || (change != null && change.interrupts());
      if (restarts && healthy.size() == 1 && standbys.size() > 1) {
        cautions.add(
            "%s, the last healthy standby of %s, restarts, and no node can take over meanwhile"
                .formatted(peer.card().name(), group));
      }
      if (change != null
          && !change.names(kind -> kind == ServiceChange.Kind.REINIT).isEmpty()
          && isMasterImpaired(at, group)) {
        cautions.add(
            ("the master of %s reports a problem (see `koi status`); if that makes the copy fail,"
                    + " %s stays stopped until it is solved")
                .formatted(group, peer.card().name()));
      }
      if (stopsGroup && isRequiredForZones(at, group, peer)) {
        cautions.add(
            "commits of %s wait while %s restarts, because of `other_zone require`"
                .formatted(group, peer.card().name()));
      } else if (stopsGroup && healthy.size() <= neededForCommits(peer, group)) {
        cautions.add(
            "commits of %s wait while %s restarts, because of `without_standbys block`"
                .formatted(group, peer.card().name()));
      }
    }
    return cautions;
  }

  private static boolean isMasterImpaired(Situation at, GroupName group) {
    return at.heard().reporting(group).stream()
        .filter(peer -> at.agreed().group(group).isHeldBy(peer.id()))
        .flatMap(peer -> Stream.ofNullable(peer.group(group)))
        .anyMatch(GroupReport::isImpaired);
  }

  /** Whether commits need a standby in another zone, and would have none without this one. */
  private static boolean isRequiredForZones(Situation at, GroupName group, Peer peer) {
    GroupReplicas replicas = GroupReplicas.of(group, at);
    ReplicaSet set = replicas == null ? null : replicas.current();
    if (replicas == null || set == null) {
      return false;
    }
    ZoneStandbys zones = ZoneStandbys.of(set.master(), replicas.heard());
    return zones != null
        && zones.isRequired()
        && !zones.sufficeWithout(Set.of(peer.id()), set.epoch());
  }

  private static int neededForCommits(Peer peer, GroupName group) {
    GroupReport report = peer.group(group);
    ReplicaReport replica = report == null ? null : report.replica();
    return replica != null && replica.policy().blocks() ? replica.policy().syncReplicas() : 0;
  }
}
