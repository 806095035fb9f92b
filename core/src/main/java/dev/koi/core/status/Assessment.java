package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.ServiceComparison;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.replication.Risk;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on a cluster and its causes. OK means that every group has a master and that a
 * failover would work.
 *
 * @param causes what stands between the cluster and OK, apart from quorum, maintenance and missing
 *     masters
 */
public record Assessment(Level level, List<Cause> causes) {

  public Assessment {
    causes = List.copyOf(causes);
  }

  /** The first that applies counts, but maintenance of single groups or nodes only replaces OK. */
  public enum Level {
    NO_QUORUM,
    MAINTENANCE,
    NO_MASTER,
    DEGRADED,
    OK,
  }

  /** Why a cluster is degraded. */
  public sealed interface Cause {
    /** Nobody could grant a group. */
    record NoLeader() implements Cause {}

    record ElectorsMissing(int heard, int known) implements Cause {}

    /** The quorum needs both of two electors, and at least one of them also runs services. */
    record TwoElectors() implements Cause {}

    /** The group has standbys, and the quorum would be lost with its master's machine. */
    record QuorumNeedsMaster(GroupName group) implements Cause {}

    record DemotionUnconfirmed(GroupName group) implements Cause {}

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
  }

  /**
   * The electors as the observer counts them.
   *
   * @param founding the store does not exist yet
   * @param voting the nodes that count for the quorum, of those that were ever heard
   */
  public record Electors(
      int known, int heard, int needed, boolean founding, boolean hasLeader, Set<NodeId> voting) {

    /** Whether the loss of any elector would end the quorum. */
    boolean areAllNeeded() {
      return known == needed;
    }
  }

  /**
   * What the observer knows.
   *
   * @param promoted the groups whose holder is known to be promoted
   * @param replaced silent nodes whose name another node has taken over
   * @param faulty nodes with a problem that endangers a failover
   * @param candidates null unless the observer leads
   * @param lease what the observer's configuration would grant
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
      @Nullable Candidates candidates,
      Timing lease,
      Duration patience,
      Moment now) {}

  public static Assessment of(Facts facts) {
    List<Cause> causes = causes(facts);
    return new Assessment(level(facts, causes), causes);
  }

  private static Level level(Facts facts, List<Cause> causes) {
    Electors electors = facts.electors();
    if (electors.founding() || electors.heard() < electors.needed()) {
      return Level.NO_QUORUM;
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
    return partly ? Level.MAINTENANCE : Level.OK;
  }

  private static List<Cause> causes(Facts facts) {
    List<Cause> causes = new ArrayList<>();
    Electors electors = facts.electors();
    if (!electors.hasLeader()) {
      causes.add(new Cause.NoLeader());
    }
    if (electors.heard() != electors.known()) {
      causes.add(new Cause.ElectorsMissing(electors.heard(), electors.known()));
    }
    List<Peer> runners =
        facts.heard().fresh(facts.now(), facts.patience()).stream()
            .filter(p -> p.card().runner())
            .toList();
    if (electors.known() == 2
        && electors.areAllNeeded()
        && runners.stream().anyMatch(p -> electors.voting().contains(p.id()))) {
      causes.add(new Cause.TwoElectors());
    }
    if (!runners.isEmpty() && runners.stream().allMatch(p -> p.guards().late())) {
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
      if (facts.promoted().contains(group) && Groups.needsMaster(facts.agreed(), group)) {
        SortedMap<NodeId, Fitness> standbys = standbys(group, facts);
        if (!standbys.isEmpty() && standbys.values().stream().noneMatch(Candidates::mayServe)) {
          causes.add(new Cause.NoStandby(group, standbys));
        }
        if (!standbys.isEmpty()
            && electors.areAllNeeded()
            && electors.voting().stream().anyMatch(state::isHeldBy)) {
          causes.add(new Cause.QuorumNeedsMaster(group));
        }
        risks(group, facts).forEach(risk -> causes.add(new Cause.ReplicationRisk(group, risk)));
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
    return risks;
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
        && !unconfirmed
        && !group.isImpaired();
  }

  /**
   * The standbys up to the first that could take over. A node that was stopped, drained or put into
   * maintenance is not expected to.
   */
  private static SortedMap<NodeId, Fitness> standbys(GroupName group, Facts facts) {
    SortedMap<NodeId, Fitness> standbys = new TreeMap<>();
    Candidates candidates = facts.candidates();
    for (Peer peer : Groups.concerned(facts.agreed(), group, facts.heard())) {
      if (!facts.agreed().group(group).isHeldBy(peer.id())
          && peer.isFresh(facts.now(), facts.patience())
          && !facts.agreed().wish(group, peer.id()).stopped()
          && !facts.agreed().spec().drained().contains(peer.id())
          && !facts.agreed().maintenance(group, peer.id())) {
        Fitness fitness =
            candidates == null
                ? reportedFitness(peer, group, Groups.timing(facts.agreed(), group, facts.lease()))
                : candidates.fitness(peer, group);
        standbys.put(peer.id(), fitness);
        if (Candidates.mayServe(fitness)) {
          break;
        }
      }
    }
    return standbys;
  }

  /** The part of a runner's fitness that a follower can know. */
  private static Fitness reportedFitness(Peer peer, GroupName name, Timing lease) {
    GroupReport group = peer.group(name);
    if (group == null) {
      return new Fitness.NoReport();
    }
    if (group.state() != NodeState.SLAVE || !group.ready()) {
      return new Fitness.NotReady(group.state().word());
    }
    if (name.equals(GroupName.DEFAULT) && !lease.kind().isAtLeast(peer.guards().asked())) {
      return new Fitness.ClassTooWeak(lease.kind(), peer.guards().asked());
    }
    return peer.guards().keep(lease) ? new Fitness.Fit() : new Fitness.CannotKeep(lease.kind());
  }
}
