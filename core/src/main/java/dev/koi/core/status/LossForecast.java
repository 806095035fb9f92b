package dev.koi.core.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Outage;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Risk;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.core.status.Loss.Control;
import dev.koi.core.status.Loss.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the {@link Forecast} of a single loss into what clients would see. {@link SingleLosses}
 * compares the same forecast with what the user chose.
 */
public final class LossForecast {

  private final Assessment.Facts facts;
  private final Situation at;
  private final Agreed agreed;
  private final Duration election;
  private final Function<GroupName, List<NodeName>> failedDrills;
  private final SortedMap<GroupName, Effect> withoutMaster = new TreeMap<>();

  /**
   * What the other node of a pair reports against going on alone.
   *
   * @param cannotFence with {@code tiebreak fence}
   * @param needsPeer the groups for which the gateway does not count
   */
  public record Survivor(boolean cannotFence, Predicate<GroupName> needsPeer) {}

  /**
   * Of a leader with a quorum.
   *
   * @param election the longest that the election of another leader takes
   * @param failedDrills the nodes whose latest drill of a group has failed
   */
  public LossForecast(
      Assessment.Facts facts,
      Situation at,
      Duration election,
      Function<GroupName, List<NodeName>> failedDrills) {
    this.failedDrills = failedDrills;
    this.facts = facts;
    this.at = at;
    this.agreed = facts.agreed();
    this.election = election;
    for (GroupName group : facts.groups()) {
      if (!facts.promoted().contains(group) && Groups.needsMaster(agreed, group)) {
        withoutMaster.put(group, Effect.NO_MASTER_NOW);
      }
    }
  }

  /** Whether the other nodes could still decide without this one. */
  public Control control(Peer lost, boolean cannotFence) {
    Assessment.Electors electors = facts.electors();
    if (cannotFence && electors.voting().contains(lost.id())) {
      return isLeader(lost) ? Control.NO_QUORUM : Control.NO_COMMITS;
    }
    return lost.card().elector() && electors.spareWithout(lost.id(), at) < 0
        ? Control.NO_QUORUM
        : Control.KEPT;
  }

  /** The node loses its power. */
  public Loss ofNode(Peer lost, Survivor survivor) {
    Control control = control(lost, survivor.cannotFence());
    Forecast forecast = Forecast.ofLossWithoutLag(at, lost.id());
    SortedMap<GroupName, Effect> effects = new TreeMap<>(withoutMaster);
    List<GroupName> unprotected = new ArrayList<>();
    SortedMap<GroupName, Long> maxLags = new TreeMap<>();
    for (GroupName group : facts.groups()) {
      GroupState state = agreed.group(group);
      Holder holder = state.holder();
      if (holder == null || withoutMaster.containsKey(group)) {
        continue;
      }
      Effect effect;
      if (state.isHeldBy(lost.id())) {
        effect = ofMaster(group, holder, control, forecast);
        ReplicaSet set = state.replicas();
        LagLimit limit = set == null ? null : set.lagLimit();
        if (limit != null && !has(group, at, Risk.LagExceeded.class)) {
          maxLags.put(group, limit.max());
        } else if (set != null && set.required() == 0) {
          unprotected.add(group);
        }
      } else {
        effect = ofBystander(group, holder, lost, control, forecast);
      }
      if (lost.card().elector() && survivor.needsPeer().test(group) && !staysPut(group, lost)) {
        effect = Effect.NEEDS_PEER;
      }
      if (effect != null) {
        effects.put(group, effect);
      }
    }
    return new Loss(control, effects, unprotected, maxLags);
  }

  /** The gateway of a pair stops answering. It counts only while the peer is not heard. */
  public Loss ofGateway() {
    boolean alone = facts.electors().heard() < 2;
    SortedMap<GroupName, Effect> effects = new TreeMap<>(withoutMaster);
    for (GroupName group : facts.groups()) {
      if (alone && facts.promoted().contains(group) && !agreed.maintenance(group)) {
        effects.put(group, Effect.NO_QUORUM);
      }
    }
    return new Loss(alone ? Control.NO_QUORUM : Control.KEPT, effects, List.of(), new TreeMap<>());
  }

  /**
   * What must be over before this node is rebooted, even if the services would survive its loss:
   * another node is absent, is failing, or has yet to catch up.
   */
  public List<Cause> troubleBeside(Peer lost) {
    Assessment.Electors electors = facts.electors();
    boolean missing =
        electors.voting().contains(lost.id()) && !lost.isFresh(facts.now(), facts.patience());
    Assessment assessment = Assessment.of(facts);
    List<Cause> causes = new ArrayList<>(assessment.causes());
    causes.removeIf(
        cause ->
            !((cause instanceof Cause.NodeUnavailable(NodeId away) && !away.equals(lost.id()))
                || (cause instanceof Cause.NodeFault(NodeId faulty) && !faulty.equals(lost.id()))
                || (cause instanceof Cause.ElectorsMissing(int heard, int known)
                    && known - heard > (missing ? 1 : 0))
                || (cause instanceof Cause.ReplicationRisk(_, Risk.StandbyUnusable standby)
                    && !standby.node().equals(lost.card().name()))));
    return causes;
  }

  private Effect ofMaster(GroupName group, Holder holder, Control control, Forecast forecast) {
    if (control != Control.KEPT) {
      return control == Control.NO_QUORUM ? Effect.NO_QUORUM : Effect.NO_GRANT;
    }
    Forecast.Outcome outcome = forecast.outcomes().get(group);
    if (outcome instanceof Forecast.Vacant(Obstacle obstacle)) {
      return obstacle instanceof Obstacle.DataAtRisk ? Effect.AWAITS_DATA : Effect.NO_SUCCESSOR;
    }
    if (!(outcome instanceof Forecast.Granted)) {
      return Effect.PINNED;
    }
    if (has(group, at, Risk.LagExceeded.class)) {
      return Effect.AWAITS_DATA; // the forecast assumed standbys without lag
    }
    if (blocksWithout(holder.node(), group)) {
      return Effect.WRITES_WAIT;
    }
    if (mayGoToFailedNode(group, holder)) {
      return Effect.FAILED_DRILL;
    }
    return holder.timing().kind() == GroupClass.FENCE || isFencedPair(holder.node())
        ? Effect.AWAITS_FENCE
        : Effect.FAILS_OVER;
  }

  /** The elector knows nothing of drills, so it may choose any node that is not drained. */
  private boolean mayGoToFailedNode(GroupName group, Holder holder) {
    return failedDrills.apply(group).stream()
        .flatMap(name -> at.heard().called(name).stream())
        .map(Peer::id)
        .anyMatch(id -> !id.equals(holder.node()) && !agreed.spec().drained().contains(id));
  }

  /** Of a group whose master is on another node; null if it would notice nothing. */
  private @Nullable Effect ofBystander(
      GroupName group, Holder holder, Peer lost, Control control, Forecast forecast) {
    if (control == Control.NO_QUORUM && !staysPut(group, lost)) {
      return Effect.NO_QUORUM;
    }
    boolean writesStall =
        lost.group(group) != null
            && (has(group, forecast.after(), Risk.WritesBlocked.class)
                || has(group, forecast.after(), Risk.NoRemoteStandby.class));
    // The replica set adapts only by a commit, and not in maintenance.
    boolean adapts = control == Control.KEPT && !agreed.maintenance(group);
    if (writesStall && (!adapts || blocksWithout(lost.id(), group))) {
      return Effect.WRITES_WAIT;
    }
    if (isLeader(lost) && !staysPut(group, lost) && !hasGateway()) {
      if (isFencedPair(lost.id())) {
        return Effect.AWAITS_FENCE;
      }
      if (Outage.of(holder.timing(), election).isLeaderMissed(holder.timing())) {
        return Effect.MISSES_LEADER;
      }
    }
    return writesStall ? Effect.WRITES_PAUSE : null;
  }

  /** With {@code without_standbys block}: whether too few standbys would be left for a write. */
  private boolean blocksWithout(NodeId lost, GroupName group) {
    ReplicaSet set = agreed.group(group).replicas();
    Peer master = set == null ? null : at.heard().peer(set.master().id());
    GroupReport report = master == null ? null : master.group(group);
    ReplicaReport replica = report == null ? null : report.replica();
    if (set == null || replica == null || !replica.policy().blocks()) {
      return false;
    }
    long others =
        set.sync().standbys().stream()
            .filter(standby -> !standby.id().equals(lost))
            .filter(standby -> !isUnusable(group, standby))
            .count();
    // One of them replaces a lost master.
    return others - (set.master().id().equals(lost) ? 1 : 0) < replica.policy().syncReplicas();
  }

  private boolean isUnusable(GroupName group, Replica standby) {
    return risks(group, at).stream()
        .anyMatch(
            risk -> risk instanceof Risk.StandbyUnusable s && s.node().equals(standby.name()));
  }

  /** A master in maintenance needs no lease (SAFETY M2). */
  private boolean staysPut(GroupName group, Peer lost) {
    return agreed.maintenance(group) && !agreed.group(group).isHeldBy(lost.id());
  }

  private static boolean has(GroupName group, Situation situation, Class<? extends Risk> kind) {
    return risks(group, situation).stream().anyMatch(kind::isInstance);
  }

  private static List<Risk> risks(GroupName group, Situation situation) {
    GroupReplicas replicas = GroupReplicas.of(group, situation);
    return replicas == null ? List.of() : replicas.risks();
  }

  private boolean isLeader(Peer peer) {
    return peer.id().equals(at.settings().self());
  }

  private boolean isFencedPair(NodeId lost) {
    return facts.electors().tiebreak() == Tiebreak.FENCE
        && facts.electors().voting().contains(lost);
  }

  private boolean hasGateway() {
    return at.settings().backing() instanceof Backing.Promises promises
        && promises.gateway() != null;
  }
}
