package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.ServiceComparison;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.name.ZoneName;
import dev.koi.core.pair.PairGroups;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.Risk;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on a cluster and its causes. OK means that every group has a master, that no node
 * reports a fault, and that {@link SingleLosses} predicts what the user chose.
 *
 * @param causes what stands between the cluster and OK, apart from quorum, maintenance and missing
 *     masters
 * @param notices causes that count only from {@link FeatureLevel#DERIVED_VERDICT} on, because an
 *     upgrade waits for OK after each node, and those about zones that do not count
 */
public record Assessment(Level level, List<Cause> causes, List<Cause> notices) {

  public Assessment {
    causes = List.copyOf(causes);
    notices = List.copyOf(notices);
  }

  /** The first that applies counts, but maintenance of single groups or nodes only replaces OK. */
  public enum Level {
    NO_QUORUM,
    MAINTENANCE,
    NO_MASTER,
    DEGRADED,
    /** All is well, and a failover of some group may lose writes, as its user has chosen. */
    OK_ASYNCHRONOUS,
    OK,
  }

  /** Why a cluster is degraded. */
  public sealed interface Cause {
    /** Nobody could grant a group. */
    record NoLeader() implements Cause {}

    /** The observer is not a leader with a quorum, so what it knows may be out of date. */
    record ViewUnconfirmed() implements Cause {}

    record ElectorsMissing(int heard, int known) implements Cause {}

    /**
     * A member without a vote, such as a distant copy, is silent since before this node's memory.
     */
    record LearnerMissing(NodeName node) implements Cause {}

    /** The quorum needs both of two electors, and at least one of them also runs services. */
    record TwoElectors() implements Cause {}

    /** The group has standbys, and the quorum would be lost with its master's machine. */
    record QuorumNeedsMaster(GroupName group) implements Cause {}

    /** The quorum would be lost with this elector, and the masters on other nodes would stop. */
    record QuorumNeedsNode(NodeId node) implements Cause {}

    /** Both sides of a network partition could have a quorum. */
    record QuorumTooSmall() implements Cause {}

    /** The master's lease would not end by time, so only proof of its death frees the group. */
    record EpochPinned(GroupName group, NodeId master) implements Cause {}

    record DemotionUnconfirmed(GroupName group) implements Cause {}

    /** The group needs no master, and its last holder has yet to give it up. */
    record NotReleased(GroupName group, NodeId holder) implements Cause {}

    /** The group's next grant would be refused. */
    record GrantBlocked(GroupName group, Obstacle obstacle) implements Cause {}

    /** The group may run on any runner, there are others, and only its master has it. */
    record OnlyOnMaster(GroupName group, NodeId master) implements Cause {}

    /** The group has no standby, and these of its listed runners are unknown or no runners. */
    record RunnersAbsent(GroupName group, List<NodeName> runners) implements Cause {}

    /** The group's services have failed on one master after the other. */
    record KeepsFailing(GroupName group) implements Cause {}

    /** A proof that OK needs has failed, is too old, or is not there yet. */
    record Unproven(ProofStanding proof) implements Cause {}

    record AllGuardsLate() implements Cause {}

    /** It is silent, starting, failed or cleaning up. */
    record NodeUnavailable(NodeId node) implements Cause {}

    /** It has a problem that endangers a failover. */
    record NodeFault(NodeId node) implements Cause {}

    /** It lacks a service of the group, or has one with other settings or scripts. */
    record ServicesDiffer(GroupName group, NodeId node) implements Cause {}

    /** The replication of a group does not protect its writes, or would not allow a failover. */
    record ReplicationRisk(GroupName group, Risk risk) implements Cause {}

    /** The group has standbys, and none of them could take it over. */
    record NoStandby(GroupName group, SortedMap<NodeId, Fitness> standbys) implements Cause {}

    /** Nodes have labels, which count only from {@link FeatureLevel#ZONES} on. */
    record ZonesInactive() implements Cause {}

    /** Zones are in use, and nobody knows with which of them these nodes would be lost. */
    record ZoneNotSet(List<NodeName> nodes) implements Cause {}

    /** The quorum would be lost with these voters of one zone, out of {@code known} in all. */
    record QuorumNeedsZone(ZoneName zone, List<NodeName> voters, int known) implements Cause {}

    /** None of the group's standbys outside its master's zone could take it over. */
    record NoStandbyOutside(ZoneName zone, GroupName group, List<NodeName> standbys)
        implements Cause {}

    /** These members outside the master's zone may alone hold a write, and are no candidates. */
    record MembersOutsideUnfit(ZoneName zone, GroupName group, List<NodeName> members)
        implements Cause {}

    /**
     * The master's zone may have the only copies of an acknowledged write.
     *
     * @param replicas how many nodes of the zone have the group
     */
    record WritesInOneZone(ZoneName zone, GroupName group, ReplicationPolicy policy, int replicas)
        implements Cause {}
  }

  /**
   * The electors as the observer counts them.
   *
   * @param founding the store does not exist yet
   * @param confirmed the observer leads, and has a quorum
   * @param voting the nodes that count for the quorum, of those that were ever heard
   * @param tiebreak that of the store
   */
  public record Electors(
      int known,
      int heard,
      int needed,
      boolean founding,
      boolean hasLeader,
      boolean confirmed,
      Set<NodeId> voting,
      Tiebreak tiebreak) {

    /** How many more electors could fail after this node; negative if the quorum ends with it. */
    public int spareWithout(NodeId node, Situation at) {
      Peer lost = at.heard().peer(node);
      if (lost != null && tiebreak.usesStore()) {
        boolean takesOver =
            heard == 2
                && tiebreak == Tiebreak.FENCE
                && !PairGroups.maintenanceForbidsFence(at.agreed(), lost.card().name());
        return takesOver || !node.equals(at.settings().self()) ? 0 : -1;
      }
      boolean counts =
          lost != null && voting.contains(node) && lost.isFresh(at.now(), at.settings().patience());
      return heard - (counts ? 1 : 0) - Math.max(1, needed);
    }

    /** The same after several nodes. A tiebreak makes up for one elector at most. */
    public int spareWithout(Set<NodeId> nodes, Situation at) {
      List<Peer> lost =
          at.heard().electors().stream().filter(peer -> nodes.contains(peer.id())).toList();
      if (lost.size() == 1) {
        return spareWithout(lost.getFirst().id(), at);
      }
      long counted =
          lost.stream()
              .filter(peer -> voting.contains(peer.id()))
              .filter(peer -> peer.isFresh(at.now(), at.settings().patience()))
              .count();
      return heard - (int) counted - Math.max(1, needed);
    }

    /** Whether the loss of any elector would end the quorum. */
    boolean areAllNeeded() {
      return known == needed;
    }
  }

  /**
   * What the observer knows.
   *
   * @param promoted the groups whose holder is known to be promoted
   * @param replaced silent nodes that were removed, or whose name another node has taken over
   * @param faulty nodes with a problem that endangers a failover
   * @param unknownLearners the store's members without a vote of which nothing was heard
   * @param situation null unless the observer leads
   * @param patience how long a node may be silent
   */
  public record Facts(
      Heard heard,
      Agreed agreed,
      Electors electors,
      SortedSet<GroupName> groups,
      Set<GroupName> promoted,
      Set<NodeId> replaced,
      SortedSet<NodeId> faulty,
      List<NodeName> unknownLearners,
      @Nullable Situation situation,
      Duration patience,
      Moment now) {

    /** The nodes that are heard and have no label, apart from distant ones. */
    public List<NodeName> withoutZone() {
      return heard.fresh(now, patience).stream()
          .filter(peer -> peer.card().zone() == null && !peer.card().distant())
          .map(peer -> peer.card().name())
          .sorted()
          .toList();
    }
  }

  public static Assessment of(Facts facts) {
    return of(facts, List.of());
  }

  /** With the groups that keep failing, which the present state does not show. */
  public static Assessment of(Facts facts, List<GroupName> failing) {
    return of(facts, failing, List.of());
  }

  /** And with the proofs. A gap is left out if another cause may explain it. */
  public static Assessment of(Facts facts, List<GroupName> failing, List<ProofStanding> proofs) {
    List<Cause> causes = causes(facts);
    failing.forEach(group -> causes.add(new Cause.KeepsFailing(group)));
    List<Cause> notices =
        causes.stream()
            .filter(cause -> isNotice(cause, facts.agreed()) || isAloneByChoice(cause, facts))
            .toList();
    causes.removeAll(notices);
    boolean unexplained = causes.isEmpty();
    for (ProofStanding gap : ProofStanding.gaps(proofs)) {
      boolean isFault = gap.state() != ProofStanding.State.MISSING;
      if (unexplained || (isFault && !facts.faulty().contains(gap.node()))) {
        causes.add(new Cause.Unproven(gap));
      }
    }
    return new Assessment(level(facts, causes), causes, notices);
  }

  /** A cluster of one node has no standby that its writes could be on. */
  private static boolean isAloneByChoice(Cause cause, Facts facts) {
    return cause instanceof Cause.ReplicationRisk(_, Risk.Unprotected _)
        && facts.agreed().level() >= FeatureLevel.PROOFS
        && facts.electors().known() == 1
        && facts.heard().peers().size() == 1;
  }

  private static boolean isNotice(Cause cause, Agreed agreed) {
    if (cause instanceof Cause.WritesInOneZone writes) {
      return writes.policy().otherZone() == OtherZone.OFF;
    }
    return cause instanceof Cause.ZonesInactive
        || (cause instanceof Cause.KeepsFailing && agreed.level() < FeatureLevel.REPEATED_FAILURES)
        || (agreed.level() < FeatureLevel.DERIVED_VERDICT && wasOk(cause, agreed));
  }

  /** Whether the releases up to feature level 3 said OK despite it. */
  private static boolean wasOk(Cause cause, Agreed agreed) {
    if (cause instanceof Cause.GrantBlocked blocked) {
      return !(blocked.obstacle() instanceof Obstacle.OtherBackend);
    }
    if (cause instanceof Cause.NoStandby none) {
      return none.standbys().keySet().stream()
          .allMatch(node -> SingleLosses.isSetAside(agreed, none.group(), node));
    }
    return cause instanceof Cause.QuorumNeedsNode
        || cause instanceof Cause.QuorumTooSmall
        || cause instanceof Cause.EpochPinned;
  }

  private static Level level(Facts facts, List<Cause> causes) {
    Electors electors = facts.electors();
    if (electors.founding() || electors.heard() < electors.needed()) {
      return Level.NO_QUORUM;
    }
    Situation at = facts.situation();
    if (at != null && DistantNodes.takeover(at) != null) {
      return Level.NO_MASTER; // nobody has asked for this manual mode
    }
    if (facts.agreed().maintenance()) {
      return Level.MAINTENANCE;
    }
    Agreed agreed = facts.agreed();
    boolean served =
        facts.groups().stream()
            .allMatch(
                group -> facts.promoted().contains(group) || !Groups.needsMaster(agreed, group));
    if (!served || facts.groups().isEmpty()) {
      return Level.NO_MASTER;
    }
    if (!causes.isEmpty()) {
      return Level.DEGRADED;
    }
    boolean partly =
        !agreed.spec().nodeMaintenance().isEmpty()
            || facts.groups().stream().anyMatch(agreed::maintenance);
    boolean asynchronous =
        facts.groups().stream()
            .map(group -> agreed.group(group).replicas())
            .anyMatch(set -> set != null && set.lagLimit() != null);
    return partly ? Level.MAINTENANCE : asynchronous ? Level.OK_ASYNCHRONOUS : Level.OK;
  }

  private static List<Cause> causes(Facts facts) {
    List<Cause> causes = new ArrayList<>();
    Electors electors = facts.electors();
    if (!electors.hasLeader()) {
      causes.add(new Cause.NoLeader());
    } else if (!electors.confirmed()) {
      causes.add(new Cause.ViewUnconfirmed());
    }
    if (electors.heard() != electors.known()) {
      causes.add(new Cause.ElectorsMissing(electors.heard(), electors.known()));
    }
    facts.unknownLearners().forEach(node -> causes.add(new Cause.LearnerMissing(node)));
    List<Peer> runners =
        facts.heard().fresh(facts.now(), facts.patience()).stream()
            .filter(p -> p.card().runner())
            .toList();
    if (electors.known() == 2
        && electors.areAllNeeded()
        && runners.stream().anyMatch(p -> electors.voting().contains(p.id()))) {
      causes.add(new Cause.TwoElectors());
    }
    if (!runners.isEmpty() && runners.stream().allMatch(p -> keepsBeingLate(p, facts.now()))) {
      causes.add(new Cause.AllGuardsLate());
    }
    for (Peer peer : facts.heard().peers().values()) {
      boolean excused =
          facts.replaced().contains(peer.id())
              || facts.agreed().spec().nodeMaintenance().containsKey(peer.id());
      if (!excused && !isAvailable(peer, facts)) {
        causes.add(new Cause.NodeUnavailable(peer.id()));
      }
    }
    facts.faulty().forEach(node -> causes.add(new Cause.NodeFault(node)));
    for (GroupName group : facts.groups()) {
      GroupState state = facts.agreed().group(group);
      new ServiceComparison(group, facts.agreed(), facts.heard(), facts.patience(), facts.now())
          .faulty()
          .forEach(node -> causes.add(new Cause.ServicesDiffer(group, node)));
      if (state.unconfirmed()) {
        causes.add(new Cause.DemotionUnconfirmed(group));
      }
      Holder holder = state.holder();
      if (holder == null || facts.agreed().maintenance(group)) {
        continue;
      }
      boolean promoted = facts.promoted().contains(group);
      if (!Groups.needsMaster(facts.agreed(), group)) {
        if (!promoted) {
          causes.add(new Cause.NotReleased(group, holder.node()));
        }
      } else if (promoted) {
        risks(group, facts).forEach(risk -> causes.add(new Cause.ReplicationRisk(group, risk)));
      }
    }
    Situation at = facts.situation();
    if (at != null) {
      causes.addAll(SingleLosses.of(facts, at));
      if (at.settings().backing() instanceof Backing.Promises promises
          && promises.gateway() == null
          && 2 * Math.max(1, promises.quorum()) <= electors.known()) {
        causes.add(new Cause.QuorumTooSmall());
      }
    }
    return causes;
  }

  /** A standby that was stopped or put into maintenance is not expected to follow. */
  private static List<Risk> risks(GroupName group, Facts facts) {
    Agreed agreed = facts.agreed();
    GroupReplicas replicas =
        GroupReplicas.of(group, agreed, facts.heard(), facts.patience(), facts.now());
    if (replicas == null) {
      return List.of();
    }
    List<Risk> risks = new ArrayList<>(replicas.risks());
    for (Peer peer : facts.heard().peers().values()) {
      if (agreed.wish(group, peer.id()).stopped() || agreed.maintenance(group, peer.id())) {
        risks.removeIf(
            risk -> risk instanceof Risk.StandbyUnusable s && s.node().equals(peer.card().name()));
      }
    }
    if (agreed.level() >= FeatureLevel.SLOW_FAILOVER) {
      Risk.SlowFailover.of(replicas.successors(agreed.spec().drained())).ifPresent(risks::add);
    }
    return List.copyOf(risks);
  }

  /** One stall of all machines is over by the time that it is reported. */
  private static boolean keepsBeingLate(Peer peer, Moment now) {
    Moment since = peer.lateSince();
    return since != null && now.since(since).compareTo(Elector.LATENESS_SPEAKS) > 0;
  }

  private static boolean isAvailable(Peer peer, Facts facts) {
    if (!peer.isFresh(facts.now(), facts.patience())
        || Groups.isStarting(facts.agreed(), peer, facts.now())) {
      return false;
    }
    if (peer.card().elector() && peer.isMute(facts.now())) {
      return false; // stopping another elector now would stop the master too
    }
    return Groups.reports(peer).stream()
        .filter(report -> facts.groups().contains(report.group()))
        .allMatch(report -> isSettled(report) || facts.agreed().maintenance(report.group()));
  }

  private static boolean isSettled(GroupReport group) {
    boolean unconfirmed = group.held() != null && group.held().phase() == Held.Phase.UNCONFIRMED;
    return group.state() != NodeState.FAILED
        && !group.cleaning()
        && !group.stray()
        && !unconfirmed
        && !group.isImpaired();
  }
}
