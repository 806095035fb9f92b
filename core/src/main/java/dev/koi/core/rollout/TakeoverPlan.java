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
    long runners = peers().filter(peer -> peer.card().runner()).count();
    return new UnitTakeover(units, masters, (int) runners, false);
  }

  private boolean isStorable() {
    return at.agreed().level() >= FeatureLevel.UNIT_TAKEOVER && units.size() <= MAX_STORED;
  }

  /** What the user is asked about, given what the new settings change in the agreed groups. */
  public List<String> cautions(RolloutOptions options, List<Change.GroupDeclared> declarations) {
    List<String> cautions = new ArrayList<>();
    if (!units.isEmpty() && !isStorable()) {
      cautions.add(
          "the units that koi takes over stay stopped if this change fails, unless you "
              + (units.size() > MAX_STORED
                  ? "add fewer at a time"
                  : "first run `koi upgrade finalize`"));
    }
    for (RunningUnit unit : units) {
      if (unit.masterOnly()) {
        NodeName master = masterAfter(unit.group(), options);
        cautions.add(caution(unit, master, failsBack(unit.group(), master, declarations)));
      }
    }
    return cautions;
  }

  private static String caution(RunningUnit unit, @Nullable NodeName master, boolean failsBack) {
    if (master == null || failsBack) {
      return "%s stops on %s, and then runs on whichever node becomes master of %s"
          .formatted(unit.name(), unit.node(), unit.group());
    }
    return master.equals(unit.node())
        ? "%s restarts on %s when koi takes it over".formatted(unit.name(), master)
        : "%s stops on %s, and then runs only on %s, the master of %s"
            .formatted(unit.name(), unit.node(), master, unit.group());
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
            .anyMatch(
                card ->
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

  /** The node that runs most of the group's units. A database's master is chosen by its data. */
  private @Nullable NodeName firstMaster(GroupName group) {
    if (!isStorable()
        || !hasNoServices(group)
        || at.agreed().group(group).manual()
        || changes(group).anyMatch(change -> change.needsAllNodes() || !change.onlyAdds())) {
      return null;
    }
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
