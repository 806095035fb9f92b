package dev.koi.core.elector;

import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.replication.Condition;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Whether a node may be master of a group, and how healthy it is for that; {@link Placement} chooses. */
public final class Candidates {

  private final Situation situation;
  private final boolean forOrder;

  /** Collected once for each group: asking every runner for each candidate is quadratic. */
  private final Map<GroupName, ServiceComparison> comparisons = new TreeMap<>();

  private final Map<GroupName, Optional<GroupReplicas>> replicas = new TreeMap<>();

  public Candidates(Situation situation) {
    this(situation, false);
  }

  private Candidates(Situation situation, boolean forOrder) {
    this.situation = situation;
    this.forOrder = forOrder;
  }

  /** Judges each node as if an administrator had named it. */
  public static Candidates forOrder(Situation situation) {
    return new Candidates(situation, true);
  }

  /** Whether it may be master: at best, or if nobody else is left. */
  public static boolean mayServe(Fitness fitness) {
    return switch (fitness) {
      case Fitness.Fit _,
          Fitness.FailedLately _,
          Fitness.Differs _,
          Fitness.Lacks _,
          Fitness.CannotDemote _,
          Fitness.NotTaken _,
          Fitness.Unsteady _,
          Fitness.GuardsLate _ ->
          true;
      case Fitness.ClockApart _,
          Fitness.ClassTooWeak _,
          Fitness.CannotKeep _,
          Fitness.NoRunner _,
          Fitness.NotHeard _,
          Fitness.NoReport _,
          Fitness.NotReady _,
          Fitness.StillHolds _,
          Fitness.BeingFenced _,
          Fitness.NoEcho _,
          Fitness.NotListed _,
          Fitness.Stopped _,
          Fitness.Drained _,
          Fitness.Excluded _,
          Fitness.Distant _,
          Fitness.DataUnfit _,
          Fitness.InMaintenance _ ->
          false;
    };
  }

  /** G6: the guards of the holder are late, and there is a node that is well in every respect. */
  boolean isBetterElsewhere(NodeId holder, GroupName group) {
    Peer peer = situation.heard().peer(holder);
    return peer != null && peer.guards().late() && anyIs(group, Fitness.Fit.class);
  }

  /**
   * R3: the holder says that nothing is promoted yet, and there is a node that is well, but for a service
   * that it may lack. Who did not begin is not, for a while: so a group that nobody can promote does not
   * wander.
   */
  boolean isIdle(NodeId holder, GroupName group, Epoch epoch) {
    Peer peer = situation.heard().peer(holder);
    GroupReport report = peer == null ? null : peer.group(group);
    Held held = report == null ? null : report.held();
    return held != null
        && held.epoch().equals(epoch)
        && held.phase() == Held.Phase.GRANTED
        && situation.heard().reporting(group).stream()
            .map(other -> fitnessApartFromData(other, group)) // no standby follows before the promotion
            .anyMatch(
                fitness ->
                    fitness instanceof Fitness.Fit
                        || fitness instanceof Fitness.Differs
                        || fitness instanceof Fitness.Lacks);
  }

  /** Whether this node may be master of the group now, and if not, why not. */
  public Fitness fitness(@Nullable Peer peer, GroupName name) {
    Fitness fitness = fitnessApartFromData(peer, name);
    if (peer == null || !mayServe(fitness)) {
      return fitness;
    }
    Condition objection =
        replicas
            .computeIfAbsent(name, _ -> Optional.ofNullable(GroupReplicas.of(name, situation)))
            .map(group -> group.objection(peer))
            .orElse(null);
    return objection == null ? fitness : new Fitness.DataUnfit(objection);
  }

  /** The same without regard to the data of a replicated service. */
  public Fitness fitnessApartFromData(@Nullable Peer peer, GroupName name) {
    return fitnessApartFromData(peer, name, true);
  }

  /** Whether nothing but a drain, and perhaps its data, keeps this node from being master. */
  boolean isOnlyDrained(@Nullable Peer peer, GroupName name) {
    return fitnessApartFromData(peer, name) instanceof Fitness.Drained
        && mayServe(fitnessApartFromData(peer, name, false));
  }

  /** Whether it may serve apart from its data, or says 93, as a replica does until it follows the holder. */
  boolean mayServeOnceVacant(Peer peer, GroupName name, boolean drainCounts) {
    Fitness fitness = fitnessApartFromData(peer, name, drainCounts);
    GroupReport report = peer.group(name);
    return mayServe(fitness)
        || (fitness instanceof Fitness.NotReady && report != null && report.state() == NodeState.LIVE);
  }

  private Fitness fitnessApartFromData(@Nullable Peer peer, GroupName name, boolean drainCounts) {
    if (peer == null || !peer.isFresh(situation.now(), situation.settings().patience())) {
      return new Fitness.NotHeard();
    }
    if (!peer.card().runner()) {
      return new Fitness.NoRunner();
    }
    GroupReport group = peer.group(name);
    if (group != null && group.held() != null) {
      return new Fitness.StillHolds(group.held().epoch());
    }
    Fitness excluded = excluded(peer, name, drainCounts);
    if (excluded != null) {
      return excluded;
    }
    if (group == null) {
      return new Fitness.NoReport();
    }
    if (group.exclusion() != null) {
      return new Fitness.Excluded(group.exclusion());
    }
    if (!forOrder && DistantNodes.needsOrder(situation, peer, name)) {
      return new Fitness.Distant();
    }
    if (group.replica() != null && !GroupReplicas.isSupported(situation)) {
      return new Fitness.DataUnfit(new Condition.Unsupported());
    }
    if (group.state() != NodeState.SLAVE || !group.ready()) {
      return new Fitness.NotReady(group.state().word());
    }
    if (situation.agreed().fenceTargets().contains(peer.id())) {
      return new Fitness.BeingFenced();
    }
    Timing offered = situation.timing(name);
    if (!situation.leadership().isRecent(peer.heartbeat().echo(), offered.electorWait(), situation.now())) {
      return new Fitness.NoEcho();
    }
    if (peer.tempo().isApart()) {
      return new Fitness.ClockApart();
    }
    // The class that a node reports is that of default in its file.
    if (name.equals(GroupName.DEFAULT) && !offered.kind().isAtLeast(peer.guards().asked())) {
      return new Fitness.ClassTooWeak(offered.kind(), peer.guards().asked());
    }
    if (!peer.guards().keep(offered)) {
      return new Fitness.CannotKeep(offered.kind());
    }
    if (peer.guards().late()) {
      return new Fitness.GuardsLate();
    }
    Duration memory = situation.settings().failureMemory();
    Moment withdrawn = situation.leadership().untaken(name).get(peer.id());
    Duration missed = withdrawn == null ? memory : situation.now().since(withdrawn);
    if (missed.compareTo(memory) < 0) {
      return new Fitness.NotTaken(missed, memory);
    }
    if (UnsteadyMaster.problem(peer, name) != null) {
      return new Fitness.Unsteady();
    }
    if (group.has(ServiceProblem.Impact.CANNOT_DEMOTE)) {
      return new Fitness.CannotDemote();
    }
    ServiceName lacking = comparison(name).lacking(peer.id());
    if (lacking != null) {
      return new Fitness.Lacks(lacking);
    }
    ServiceName differing = comparison(name).differing(peer.id());
    if (differing != null) {
      return new Fitness.Differs(differing);
    }
    Duration ago = failedLately(peer, name);
    return ago == null ? new Fitness.Fit() : new Fitness.FailedLately(ago, memory);
  }

  /** How long ago; null if it did not, or that is forgotten. */
  @Nullable Duration failedLately(Peer peer, GroupName name) {
    Duration ago = peer.sinceFailure(name, situation.now());
    return ago != null && ago.compareTo(situation.settings().failureMemory()) < 0 ? ago : null;
  }

  private ServiceComparison comparison(GroupName name) {
    return comparisons.computeIfAbsent(
        name,
        _ ->
            new ServiceComparison(
                name,
                situation.agreed(),
                situation.heard(),
                situation.settings().patience(),
                situation.now()));
  }

  private boolean anyIs(GroupName group, Class<? extends Fitness> fitness) {
    return situation.heard().reporting(group).stream().anyMatch(p -> fitness.isInstance(fitness(p, group)));
  }

  /** Whether any node may be granted the group. */
  boolean anyMayServe(GroupName group) {
    return situation.heard().reporting(group).stream().anyMatch(p -> mayServe(fitness(p, group)));
  }

  /** When time alone next improves a candidate, because its failure is forgotten; null: never. */
  @Nullable Moment nextRecovery(GroupName group) {
    Moment next = null;
    for (Peer peer : situation.heard().reporting(group)) {
      Fitness fitness = fitness(peer, group);
      Duration ago = fitness instanceof Fitness.FailedLately failed ? failed.ago() : null;
      ago = fitness instanceof Fitness.NotTaken missed ? missed.ago() : ago;
      if (ago != null) {
        Moment forgotten = situation.now().plus(situation.settings().failureMemory().minus(ago));
        next = next == null ? forgotten : next.min(forgotten);
      }
    }
    return next;
  }

  /** What an administrator's order holds against the node; null if nothing does. */
  private @Nullable Fitness excluded(Peer peer, GroupName name, boolean drainCounts) {
    ClusterSpec cluster = situation.agreed().spec();
    GroupSpec spec = cluster.group(name);
    if (spec != null && !spec.allows(peer.card().name())) {
      return new Fitness.NotListed();
    }
    if (cluster.wish(name, peer.id()).stopped()) {
      return new Fitness.Stopped(spec != null && spec.type() == GroupSpec.Type.PACKAGE);
    }
    if (drainCounts && cluster.drained().contains(peer.id())) {
      return new Fitness.Drained();
    }
    return cluster.nodeMaintenance().containsKey(peer.id()) ? new Fitness.InMaintenance() : null;
  }
}
