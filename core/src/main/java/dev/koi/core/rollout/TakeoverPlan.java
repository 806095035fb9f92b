package dev.koi.core.rollout;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the units run that a change takes over. Even one that stays is restarted, because
 * nothing of a master may run without a lease (SAFETY R8).
 */
public final class TakeoverPlan {

  /** They are stored in one value with the revisions. */
  private static final int MAX_STORED = 40;

  private final Situation at;
  private final Map<NodeId, NodePlan> plans;
  private final List<RunningUnit> units;

  public TakeoverPlan(Situation at, Map<NodeId, NodePlan> plans) {
    this.at = at;
    this.plans = plans;
    this.units =
        plans.values().stream()
            .flatMap(plan -> plan.running().stream())
            .sorted(Comparator.comparing(RunningUnit::group).thenComparing(RunningUnit::node))
            .toList();
  }

  /** What is stored with the roll-out; null if nothing is. */
  public @Nullable UnitTakeover toStore() {
    if (units.isEmpty() || !isStorable()) {
      return null;
    }
    List<FirstMaster> masters = new ArrayList<>();
    for (GroupName group : units.stream().map(RunningUnit::group).distinct().toList()) {
      NodeName master = firstMaster(group);
      if (master != null) {
        masters.add(new FirstMaster(group, master));
      }
    }
    List<NodeName> runners =
        peers().filter(peer -> peer.card().runner()).map(peer -> peer.card().name()).toList();
    return new UnitTakeover(units, masters, runners, false);
  }

  private boolean isStorable() {
    return at.agreed().level() >= FeatureLevel.UNIT_TAKEOVER && units.size() <= MAX_STORED;
  }

  /**
   * What the user is asked about.
   *
   * @param declarations what the new settings change in the agreed groups
   * @param restores whether a failure of the change is taken back
   */
  public List<String> cautions(
      RolloutOptions options, List<Change.GroupDeclared> declarations, boolean restores) {
    List<String> cautions = new ArrayList<>();
    if (!units.isEmpty() && (!restores || !isStorable())) {
      cautions.add(
          "the units that koi takes over stay stopped if this change fails, unless you "
              + (!restores
                  ? "add them in a later change, once the rest has succeeded"
                  : units.size() > MAX_STORED
                      ? "add fewer at a time"
                      : "first run `koi upgrade finalize`"));
    }
    for (RunningUnit unit : units) {
      if (unit.masterOnly()) {
        NodeName master = masterAfter(unit.group(), options);
        cautions.add(caution(unit, master, declarations));
      }
    }
    return cautions;
  }

  /** For a change that removes the services of units which a failed change has taken over. */
  public List<String> rollbackCautions(DefinitionLog log) {
    return log.unitsOfFailedChange().stream()
        .filter(unit ->
            changes(unit.group())
                .anyMatch(
                    change -> change.names(ServiceChange.Kind::removes).contains(unit.service())))
        .map(unit ->
            "%s ran before the failed change, and koi does not start it again; afterwards %s"
                .formatted(unit.name(), unit.startAdviceAfterRemoval()))
        .toList();
  }

  private String caution(
      RunningUnit unit, @Nullable NodeName master, List<Change.GroupDeclared> declarations) {
    GroupName group = unit.group();
    if (master == null || failsBack(group, master, declarations)) {
      return "%s stops on %s, and then runs on whichever node becomes master of %s"
          .formatted(unit.name(), unit.node(), group);
    }
    if (master.equals(unit.node())) {
      return "%s restarts on %s when koi takes it over".formatted(unit.name(), master);
    }
    // koi does not move the group itself, since that interrupts the services that it already has.
    boolean canStay =
        !hasNoServices(group)
            && count(group, master) == 0
            && unit.node().equals(preferredNode(group))
            && !failsBack(group, unit.node(), declarations);
    return "%s stops on %s, and then runs only on %s, the master of %s"
            .formatted(unit.name(), unit.node(), master, group)
        + (canStay
            ? "; to keep it on %s, first run `koi move %s %1$s`".formatted(unit.node(), group)
            : "");
  }

  private boolean failsBack(
      GroupName group, @Nullable NodeName master, List<Change.GroupDeclared> declarations) {
    GroupSpec spec =
        declarations.stream()
            .filter(change -> change.group().equals(group))
            .map(Change.GroupDeclared::spec)
            .findFirst()
            .orElse(at.agreed().spec().group(group));
    return spec != null
        && spec.failback() != null
        && peers()
            .map(Peer::card)
            .anyMatch(card ->
                card.name().equals(master) && spec.prefersOthersTo(card.name(), card.zone()));
  }

  /** Null if it is chosen later. */
  private @Nullable NodeName masterAfter(GroupName group, RolloutOptions options) {
    if (hasNoServices(group)) {
      return firstMaster(group);
    }
    Holder holder = at.agreed().group(group).holder();
    boolean moves =
        changes(group)
            .anyMatch(
                change -> change.needsAllNodes() || (change.interrupts() && !options.inPlace()));
    return holder == null || moves ? null : at.heard().nameOf(holder.node(), at.agreed());
  }

  /** A database's master is chosen by its data. */
  private @Nullable NodeName firstMaster(GroupName group) {
    if (!isStorable()
        || !hasNoServices(group)
        || at.agreed().group(group).manual()
        || changes(group).anyMatch(change -> change.needsAllNodes() || !change.onlyAdds())) {
      return null;
    }
    return preferredNode(group);
  }

  /** The node that runs most of the group's units, among those that may take the group. */
  private @Nullable NodeName preferredNode(GroupName group) {
    return peers()
        .filter(peer -> !at.agreed().spec().drained().contains(peer.id()))
        .filter(peer -> !at.agreed().wish(group, peer.id()).stopped())
        .map(peer -> peer.card().name())
        .filter(node -> count(group, node) > 0)
        .sorted()
        .max(Comparator.comparingLong(node -> count(group, node)))
        .orElse(null);
  }

  private long count(GroupName group, NodeName node) {
    return units.stream()
        .filter(unit -> unit.masterOnly() && unit.group().equals(group) && unit.node().equals(node))
        .count();
  }

  private boolean hasNoServices(GroupName group) {
    return at.heard().reporting(group).stream()
        .map(peer -> peer.group(group))
        .allMatch(report -> report == null || report.services().isEmpty());
  }

  private Stream<GroupChange> changes(GroupName group) {
    return plans.values().stream().flatMap(plan -> Stream.ofNullable(plan.change(group)));
  }

  /** The nodes that take part in the change. */
  private Stream<Peer> peers() {
    return plans.keySet().stream()
        .filter(id -> !at.agreed().spec().nodeMaintenance().containsKey(id))
        .flatMap(id -> Stream.ofNullable(at.heard().peer(id)));
  }
}
