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
import dev.koi.core.replication.ZoneStandbys;
import dev.koi.core.status.Assessment.Cause;
import dev.koi.core.status.Loss.Control;
import dev.koi.core.status.Loss.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the {@link Forecast} of the loss of a node or zone into what clients would see. {@link
 * SingleLosses} compares the same forecast with what the user chose.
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

  /** Whether the other nodes could still decide without these. */
  public Control control(List<Peer> nodes, boolean cannotFence) {
    Assessment.Electors electors = facts.electors();
    Set<NodeId> lost = Zone.ids(nodes);
    if (cannotFence && lost.stream().anyMatch(electors.voting()::contains)) {
      return includesLeader(lost) ? Control.NO_QUORUM : Control.NO_COMMITS;
    }
    return includesElector(nodes) && electors.spareWithout(lost, at) < 0
        ? Control.NO_QUORUM
        : Control.KEPT;
  }

  /** The nodes lose their power together. */
  public Loss ofNodes(List<Peer> nodes, Survivor survivor) {
    Control control = control(nodes, survivor.cannotFence());
    Set<NodeId> lost = Zone.ids(nodes);
    Forecast forecast = Forecast.ofLossWithoutLag(at, lost);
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
      if (lost.contains(holder.node())) {
        effect = ofMaster(group, holder, lost, control, forecast);
        ReplicaSet set = state.replicas();
        LagLimit limit = set == null ? null : set.lagLimit();
        if (limit != null && !has(group, at, Risk.LagExceeded.class)) {
          maxLags.put(group, limit.max());
        } else if (set != null && set.required() <= standbysAmong(lost, set)) {
          unprotected.add(group);
        }
      } else {
        effect = ofBystander(group, holder, nodes, control, forecast);
      }
      if (includesElector(nodes) && survivor.needsPeer().test(group) && !staysPut(group, lost)) {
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
    causes.removeIf(cause ->
        !((cause instanceof Cause.NodeUnavailable(NodeId away) && !away.equals(lost.id()))
            || (cause instanceof Cause.NodeFault(NodeId faulty) && !faulty.equals(lost.id()))
            || (cause instanceof Cause.ElectorsMissing(int heard, int known)
                && known - heard > (missing ? 1 : 0))
            || (cause instanceof Cause.ReplicationRisk(_, Risk.StandbyUnusable standby)
                && !standby.node().equals(lost.card().name()))));
    return causes;
  }

  private static long standbysAmong(Set<NodeId> lost, ReplicaSet set) {
    return set.members().stream()
        .filter(member -> !member.equals(set.master()) && lost.contains(member.id()))
        .count();
  }

  private Effect ofMaster(
      GroupName group, Holder holder, Set<NodeId> lost, Control control, Forecast forecast) {
    if (control != Control.KEPT) {
      return control == Control.NO_QUORUM ? Effect.NO_QUORUM : Effect.NO_GRANT;
    }
    Forecast.Outcome outcome = forecast.outcomes().get(group);
    if (outcome instanceof Forecast.Vacant(Obstacle obstacle)) {
      return obstacle instanceof Obstacle.DataAtRisk ? Effect.AWAITS_DATA : Effect.NO_SUCCESSOR;
    }
    if (!(outcome instanceof Forecast.Granted granted)) {
      return Effect.PINNED;
    }
    if (has(group, at, Risk.LagExceeded.class)) {
      return Effect.AWAITS_DATA; // the forecast assumed standbys without lag
    }
    if (blocksWithout(lost, group, granted.to())) {
      return Effect.WRITES_WAIT;
    }
    if (mayGoToFailedNode(group, lost)) {
      return Effect.FAILED_DRILL;
    }
    return holder.timing().kind() == GroupClass.FENCE || isFencedPair(lost)
        ? Effect.AWAITS_FENCE
        : Effect.FAILS_OVER;
  }

  /** The elector knows nothing of drills, so it may choose any node that is not drained. */
  private boolean mayGoToFailedNode(GroupName group, Set<NodeId> lost) {
    return failedDrills.apply(group).stream()
        .flatMap(name -> at.heard().called(name).stream())
        .map(Peer::id)
        .anyMatch(id -> !lost.contains(id) && !agreed.spec().drained().contains(id));
  }

  /** Of a group whose master is on another node; null if it would notice nothing. */
  private @Nullable Effect ofBystander(
      GroupName group, Holder holder, List<Peer> nodes, Control control, Forecast forecast) {
    Set<NodeId> lost = Zone.ids(nodes);
    if (control == Control.NO_QUORUM && !staysPut(group, lost)) {
      return Effect.NO_QUORUM;
    }
    boolean writesStall =
        nodes.stream().anyMatch(node -> node.group(group) != null)
            && (has(group, forecast.after(), Risk.WritesBlocked.class)
                || has(group, forecast.after(), Risk.NoRemoteStandby.class));
    // The replica set adapts only by a commit, and not in maintenance.
    boolean adapts = control == Control.KEPT && !agreed.maintenance(group);
    if (writesStall && (!adapts || blocksWithout(lost, group, holder.node()))) {
      return Effect.WRITES_WAIT;
    }
    if (includesLeader(lost) && !staysPut(group, lost) && !hasGateway()) {
      if (isFencedPair(lost)) {
        return Effect.AWAITS_FENCE;
      }
      if (Outage.of(holder.timing(), election).isLeaderMissed(holder.timing())) {
        return Effect.MISSES_LEADER;
      }
    }
    return writesStall ? Effect.WRITES_PAUSE : null;
  }

  /**
   * Whether writes block without enough standbys, and {@code next} would have too few as master.
   */
  private boolean blocksWithout(Set<NodeId> lost, GroupName group, NodeId next) {
    ReplicaSet set = agreed.group(group).replicas();
    Peer master = set == null ? null : at.heard().peer(set.master().id());
    GroupReport report = master == null ? null : master.group(group);
    ReplicaReport replica = report == null ? null : report.replica();
    if (set == null || replica == null || !replica.policy().blocks()) {
      return false;
    }
    GroupReplicas replicas = GroupReplicas.of(group, at);
    Peer successor = at.heard().peer(next);
    ZoneStandbys zones =
        replicas == null || successor == null
            ? null
            : ZoneStandbys.of(GroupReplicas.replica(successor), replicas.heard());
    if (zones != null) {
      return !zones.sufficeWithout(
          lost, set.epoch()); // it may name standbys that are not named now
    }
    long others =
        set.sync().standbys().stream()
            .filter(standby -> !lost.contains(standby.id()))
            .filter(standby -> !isUnusable(group, standby))
            .count();
    // One of them replaces a lost master.
    return others - (lost.contains(set.master().id()) ? 1 : 0) < replica.policy().syncReplicas();
  }

  private boolean isUnusable(GroupName group, Replica standby) {
    return risks(group, at).stream()
        .anyMatch(
            risk -> risk instanceof Risk.StandbyUnusable s && s.node().equals(standby.name()));
  }

  /** A master in maintenance needs no lease (SAFETY M2). */
  private boolean staysPut(GroupName group, Set<NodeId> lost) {
    return agreed.maintenance(group) && lost.stream().noneMatch(agreed.group(group)::isHeldBy);
  }

  private static boolean has(GroupName group, Situation situation, Class<? extends Risk> kind) {
    return risks(group, situation).stream().anyMatch(kind::isInstance);
  }

  private static List<Risk> risks(GroupName group, Situation situation) {
    GroupReplicas replicas = GroupReplicas.of(group, situation);
    return replicas == null ? List.of() : replicas.risks();
  }

  private boolean includesLeader(Set<NodeId> lost) {
    return lost.contains(at.settings().self());
  }

  private static boolean includesElector(List<Peer> nodes) {
    return nodes.stream().anyMatch(node -> node.card().elector());
  }

  private boolean isFencedPair(Set<NodeId> lost) {
    return facts.electors().tiebreak() == Tiebreak.FENCE
        && lost.stream().anyMatch(facts.electors().voting()::contains);
  }

  private boolean hasGateway() {
    return at.settings().backing() instanceof Backing.Promises promises
        && promises.gateway() != null;
  }
}
