package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.status.Assessment.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Asks the elector what it would do after the loss of each single node, and returns where that is
 * not what the user chose. A group must get another master, unless it is meant for one node, or is
 * in manual mode or maintenance. The masters on the other nodes must keep their quorum.
 */
final class SingleLosses {

  private final Assessment.Facts facts;
  private final Situation at;
  private final Agreed agreed;
  private final List<Cause> causes = new ArrayList<>();
  private final List<GroupName> movable = new ArrayList<>();

  private SingleLosses(Assessment.Facts facts, Situation at) {
    this.facts = facts;
    this.at = at;
    this.agreed = facts.agreed();
  }

  static List<Cause> of(Assessment.Facts facts, Situation at) {
    SingleLosses losses = new SingleLosses(facts, at);
    SortedMap<NodeId, List<GroupName>> masters = losses.masters();
    masters.forEach(losses::loseMaster);
    for (NodeId elector : facts.electors().voting()) {
      if (losses.endsQuorum(elector) && masters.size() > (masters.containsKey(elector) ? 1 : 0)) {
        losses.causes.add(new Cause.QuorumNeedsNode(elector));
      }
    }
    losses.causes.addAll(ZoneLosses.of(facts, at, losses.movable));
    return losses.causes;
  }

  private SortedMap<NodeId, List<GroupName>> masters() {
    SortedMap<NodeId, List<GroupName>> masters = new TreeMap<>();
    for (GroupName group : facts.groups()) {
      Holder holder = agreed.group(group).holder();
      if (holder != null && facts.promoted().contains(group) && Groups.needsMaster(agreed, group)) {
        masters.computeIfAbsent(holder.node(), _ -> new ArrayList<>()).add(group);
      }
    }
    return masters;
  }

  /**
   * A pair continues by its fence agent or after {@code koi confirm-dead}, as its user chose. An
   * elector that is missing already is a cause of its own.
   */
  private boolean endsQuorum(NodeId node) {
    Assessment.Electors electors = facts.electors();
    return !electors.tiebreak().usesStore()
        && electors.heard() == electors.known()
        && electors.spareWithout(node, at) < 0;
  }

  private void loseMaster(NodeId master, List<GroupName> groups) {
    Forecast forecast = Forecast.ofLossWithoutLag(at, Set.of(master));
    for (GroupName group : groups) {
      Forecast.Outcome outcome = forecast.outcomes().get(group);
      if (outcome instanceof Forecast.Granted && !endsQuorum(master)) {
        movable.add(group);
        continue;
      }
      SortedMap<NodeId, Fitness> standbys = standbys(facts, at, group, Set.of(master));
      if (standbys.keySet().stream().allMatch(node -> isSetAside(agreed, group, node))) {
        findAbsentStandbys(group, master);
      } else if (endsQuorum(master)) {
        causes.add(new Cause.QuorumNeedsMaster(group));
      }
      if (outcome instanceof Forecast.Vacant(Obstacle obstacle)) {
        explain(group, obstacle, standbys);
      } else if (outcome instanceof Forecast.Kept && !standbys.isEmpty()) {
        causes.add(new Cause.EpochPinned(group, master));
      }
    }
  }

  private void explain(GroupName group, Obstacle obstacle, SortedMap<NodeId, Fitness> standbys) {
    boolean paused = standbys.keySet().stream().anyMatch(node -> agreed.maintenance(group, node));
    if (obstacle instanceof Obstacle.OtherBackend) {
      causes.add(new Cause.GrantBlocked(group, obstacle));
    } else if (standbys.values().stream().noneMatch(Candidates::mayServe)) {
      // The verdict MAINTENANCE says that the last standby was paused on purpose.
      boolean allSetAside =
          standbys.keySet().stream().allMatch(node -> isSetAside(agreed, group, node));
      if (!standbys.isEmpty() && !(paused && allSetAside)) {
        causes.add(new Cause.NoStandby(group, standbys));
      }
    } else if (!paused && !(obstacle instanceof Obstacle.NoQuorum)) {
      causes.add(new Cause.GrantBlocked(group, obstacle));
    }
  }

  /** The other nodes that are meant to take the group, each with what the elector thinks of it. */
  static SortedMap<NodeId, Fitness> standbys(
      Assessment.Facts facts, Situation at, GroupName group, Set<NodeId> lost) {
    Agreed agreed = facts.agreed();
    Candidates candidates = new Candidates(at);
    SortedMap<NodeId, Fitness> standbys = new TreeMap<>();
    for (Peer peer : Groups.concerned(agreed, group, facts.heard())) {
      GroupReport report = peer.group(group);
      boolean excluded =
          (report != null && report.exclusion() != null)
              || DistantNodes.needsOrder(at, peer, group);
      // A package is run only where it was asked for.
      boolean notRun =
          Groups.isRunByCommand(agreed, group) && agreed.spec().wish(group, peer.id()).stopped();
      if (!lost.contains(peer.id())
          && !excluded
          && !notRun
          && !facts.replaced().contains(peer.id())) {
        standbys.put(peer.id(), candidates.fitness(peer, group));
      }
    }
    return standbys;
  }

  /** Whether an administrator has stopped or drained the node, or put it into maintenance. */
  static boolean isSetAside(Agreed agreed, GroupName group, NodeId node) {
    return agreed.wish(group, node).stopped()
        || agreed.spec().drained().contains(node)
        || agreed.maintenance(group, node);
  }

  /** A group without any standby must be meant for one node. */
  private void findAbsentStandbys(GroupName group, NodeId master) {
    if (Groups.isRunByCommand(agreed, group)) {
      return;
    }
    GroupSpec spec = agreed.spec().group(group);
    if (spec != null && !spec.runners().isEmpty()) {
      List<NodeName> absent =
          spec.runners().stream()
              .filter(name -> facts.heard().called(name).stream().noneMatch(p -> p.card().runner()))
              .toList();
      if (!absent.isEmpty()) {
        causes.add(new Cause.RunnersAbsent(group, absent));
      }
    } else if (Groups.concerned(agreed, group, facts.heard()).size() == 1
        && facts.heard().fresh(facts.now(), facts.patience()).stream()
            .anyMatch(peer -> !peer.id().equals(master) && couldHave(peer, group))) {
      causes.add(new Cause.OnlyOnMaster(group, master));
    }
  }

  /** A runner of the first release cannot have a named group. */
  private boolean couldHave(Peer peer, GroupName group) {
    return peer.card().runner()
        && peer.card().supports(FeatureLevel.GROUPS)
        && !Groups.isStarting(agreed, peer, facts.now())
        && !isSetAside(agreed, group, peer.id());
  }
}
