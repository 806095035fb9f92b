package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.ServiceComparison;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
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

    /** The quorum needs both of two electors, and at least one of them also runs services. */
    record TwoElectors() implements Cause {}

    /** The group has standbys, and the quorum would be lost with its master's machine. */
    record QuorumNeedsMaster(GroupName group) implements Cause {}

    record DemotionUnconfirmed(GroupName group) implements Cause {}

    /** The group needs no master, and its last holder has yet to give it up. */
    record NotReleased(GroupName group, NodeId holder) implements Cause {}

    /** The group's next grant would be refused. */
    record GrantBlocked(GroupName group, Obstacle obstacle) implements Cause {}

    /** The group may run on any runner, there are others, and only its master has it. */
    record OnlyOnMaster(GroupName group, NodeId master) implements Cause {}

    /** The group has no standby, and these of its listed runners are unknown or no runners. */
    record RunnersAbsent(GroupName group, List<NodeName> runners) implements Cause {}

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
   * @param confirmed the observer leads, and has a quorum
   * @param voting the nodes that count for the quorum, of those that were ever heard
   */
  public record Electors(
      int known,
      int heard,
      int needed,
      boolean founding,
      boolean hasLeader,
      boolean confirmed,
      Set<NodeId> voting) {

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
   * @param situation null unless the observer leads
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
      @Nullable Situation situation,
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
    Situation at = facts.situation();
    Candidates candidates = at == null ? null : new Candidates(at);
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
        Obstacle obstacle = at == null ? null : Elector.otherBackend(at, group);
        if (obstacle != null) {
          causes.add(new Cause.GrantBlocked(group, obstacle));
        }
        SortedMap<NodeId, Fitness> standbys = standbys(group, facts, candidates);
        Cause absent = standbys.isEmpty() ? absentStandbys(group, holder, runners, facts) : null;
        if (absent != null && at != null) {
          causes.add(absent);
        }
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
        && !group.stray()
        && !unconfirmed
        && !group.isImpaired();
  }

  /**
   * The standbys up to the first that could take over. A node that was stopped, drained or put into
   * maintenance is not expected to.
   */
  private static SortedMap<NodeId, Fitness> standbys(
      GroupName group, Facts facts, @Nullable Candidates candidates) {
    SortedMap<NodeId, Fitness> standbys = new TreeMap<>();
    for (Peer peer : Groups.concerned(facts.agreed(), group, facts.heard())) {
      if (!facts.agreed().group(group).isHeldBy(peer.id())
          && peer.isFresh(facts.now(), facts.patience())
          && !isExcused(group, peer.id(), facts.agreed())
          && !isExcluded(peer.group(group))) {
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

  private static boolean isExcluded(@Nullable GroupReport report) {
    return report != null && report.exclusion() != null;
  }

  private static boolean isExcused(GroupName group, NodeId node, Agreed agreed) {
    return agreed.wish(group, node).stopped()
        || agreed.spec().drained().contains(node)
        || agreed.maintenance(group, node);
  }

  /** Why a group has no standby at all; null if the administrator has arranged that. */
  private static @Nullable Cause absentStandbys(
      GroupName group, Holder holder, List<Peer> runners, Facts facts) {
    Agreed agreed = facts.agreed();
    if (Groups.isRunByCommand(agreed, group)) {
      return null;
    }
    GroupSpec spec = agreed.spec().group(group);
    if (spec != null && !spec.runners().isEmpty()) {
      List<NodeName> absent =
          spec.runners().stream()
              .filter(name -> facts.heard().called(name).stream().noneMatch(p -> p.card().runner()))
              .toList();
      return absent.isEmpty() ? null : new Cause.RunnersAbsent(group, absent);
    }
    // A runner of the first release cannot have a named group.
    boolean lacking =
        Groups.concerned(agreed, group, facts.heard()).size() == 1
            && runners.stream()
                .anyMatch(
                    peer ->
                        !peer.id().equals(holder.node())
                            && peer.card().supports(FeatureLevel.GROUPS)
                            && !Groups.isStarting(agreed, peer, facts.now())
                            && !isExcused(group, peer.id(), agreed));
    return lacking ? new Cause.OnlyOnMaster(group, holder.node()) : null;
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
