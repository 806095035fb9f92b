package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.status.Assessment.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks the elector what it would do after the loss of each zone, and returns what would stop
 * (SAFETY Z3). What the loss of one node would stop already is left to {@link SingleLosses}.
 */
final class ZoneLosses {

  private final Assessment.Facts facts;
  private final Situation at;
  private final Agreed agreed;
  private final List<Cause> causes = new ArrayList<>();

  private ZoneLosses(Assessment.Facts facts, Situation at) {
    this.facts = facts;
    this.at = at;
    this.agreed = facts.agreed();
  }

  /** The {@code movable} groups are those that survive the loss of their master. */
  static List<Cause> of(Assessment.Facts facts, Situation at, List<GroupName> movable) {
    List<Zone> zones = new ArrayList<>(Zone.all(facts.heard(), facts.replaced()));
    zones.removeIf(zone -> zone.nodes().stream().allMatch(peer -> peer.card().distant()));
    if (facts.agreed().level() < FeatureLevel.ZONES) {
      return zones.isEmpty() ? List.of() : List.of(new Cause.ZonesInactive());
    }
    ZoneLosses losses = new ZoneLosses(facts, at);
    if (!zones.isEmpty() || facts.groups().stream().anyMatch(losses::requiresOtherZone)) {
      losses.findUnlabelled();
    }
    for (Zone zone : zones) {
      if (zone.nodes().size() > 1 && !losses.isMainSite(zone)) {
        losses.loseVoters(zone);
        losses.loseMasters(zone, movable);
      }
    }
    return losses.causes;
  }

  /** Whether the zone has all ordinary runners, and a distant node elsewhere covers its loss. */
  private boolean isMainSite(Zone zone) {
    List<Peer> outside =
        facts.heard().peers().values().stream()
            .filter(peer -> peer.card().runner() && !facts.replaced().contains(peer.id()))
            .filter(peer -> !zone.name().equals(peer.card().zone()))
            .toList();
    return !outside.isEmpty() && outside.stream().allMatch(peer -> peer.card().distant());
  }

  private void findUnlabelled() {
    List<NodeName> names = facts.withoutZone();
    if (!names.isEmpty()) {
      causes.add(new Cause.ZoneNotSet(names));
    }
  }

  /** An elector that is missing already is a cause of its own. */
  private void loseVoters(Zone zone) {
    Assessment.Electors electors = facts.electors();
    List<NodeName> voters =
        zone.nodes().stream()
            .filter(peer -> electors.voting().contains(peer.id()))
            .map(peer -> peer.card().name())
            .toList();
    if (voters.size() > 1
        && electors.heard() == electors.known()
        && electors.spareWithout(zone.ids(), at) < 0) {
      causes.add(new Cause.QuorumNeedsZone(zone.name(), voters, electors.known()));
    }
  }

  private void loseMasters(Zone zone, List<GroupName> movable) {
    Set<NodeId> lost = zone.ids();
    List<GroupName> groups =
        movable.stream()
            .filter(group -> lost.stream().anyMatch(agreed.group(group)::isHeldBy))
            .filter(group -> !isConfinedTo(zone, group))
            .toList();
    if (groups.isEmpty()) {
      return;
    }
    Forecast forecast = Forecast.ofLossWithoutLag(at, lost);
    for (GroupName group : groups) {
      Forecast.Outcome outcome = forecast.outcomes().get(group);
      if (outcome instanceof Forecast.Granted) {
        findUnfitMembers(zone, group);
      } else if (outcome instanceof Forecast.Vacant(Obstacle obstacle)
          && !(obstacle instanceof Obstacle.NoQuorum)) {
        explain(zone, group, obstacle);
      }
    }
  }

  /**
   * The forecast gives every standby the last write. In fact a member that is no candidate may
   * alone have it, unless the candidates suffice for D2.
   */
  private void findUnfitMembers(Zone zone, GroupName group) {
    ReplicaSet set = agreed.group(group).replicas();
    ReplicationPolicy policy = policy(group);
    if (set == null
        || set.lagLimit() != null
        || policy == null
        || policy.otherZone() == OtherZone.OFF) {
      return;
    }
    SortedMap<NodeId, Fitness> remote = SingleLosses.standbys(facts, at, group, zone.ids());
    int fit = 0;
    List<NodeName> unfit = new ArrayList<>();
    for (Replica member : set.members()) {
      Fitness fitness = remote.get(member.id());
      // The verdict MAINTENANCE says that a standby was paused on purpose.
      if (fitness != null
          && (Candidates.mayServe(fitness) || agreed.maintenance(group, member.id()))) {
        fit++;
      } else if (!zone.ids().contains(member.id())) {
        unfit.add(member.name());
      }
    }
    if (fit < set.quorum() && !unfit.isEmpty()) {
      causes.add(new Cause.MembersOutsideUnfit(zone.name(), group, unfit));
    }
  }

  /** A group whose {@code runners} are all in one zone is meant to stop with it. */
  private boolean isConfinedTo(Zone zone, GroupName group) {
    GroupSpec spec = agreed.spec().group(group);
    return spec != null && !spec.runners().isEmpty() && zone.names().containsAll(spec.runners());
  }

  private void explain(Zone zone, GroupName group, Obstacle obstacle) {
    SortedMap<NodeId, Fitness> remote = SingleLosses.standbys(facts, at, group, zone.ids());
    List<NodeName> names =
        remote.keySet().stream().map(node -> facts.heard().nameOf(node, agreed)).sorted().toList();
    ReplicationPolicy policy = policy(group);
    if (remote.values().stream().anyMatch(Candidates::mayServe)
        && obstacle instanceof Obstacle.DataAtRisk
        && policy != null) {
      causes.add(new Cause.WritesInOneZone(zone.name(), group, policy, replicasIn(zone, group)));
    } else if (remote.isEmpty()
        || !remote.keySet().stream().allMatch(node -> agreed.maintenance(group, node))) {
      // The verdict MAINTENANCE says that the standbys were paused on purpose.
      causes.add(new Cause.NoStandbyOutside(zone.name(), group, names));
    }
  }

  private int replicasIn(Zone zone, GroupName group) {
    return (int) zone.nodes().stream().filter(peer -> peer.group(group) != null).count();
  }

  private boolean requiresOtherZone(GroupName group) {
    ReplicationPolicy policy = policy(group);
    return policy != null && policy.otherZone() == OtherZone.REQUIRE;
  }

  /** The settings of the group's master; null if it is not replicated. */
  private @Nullable ReplicationPolicy policy(GroupName group) {
    ReplicaSet set = agreed.group(group).replicas();
    Peer master = set == null ? null : facts.heard().peer(set.master().id());
    ReplicaReport report = master == null ? null : GroupReplicas.report(master, group);
    return report == null ? null : report.policy();
  }
}
