package dev.koi.core.rollout;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The running units that a roll-out puts under koi. It is stored with the roll-out, because no node
 * can tell later where they ran.
 *
 * @param runners those that have checked the change. No other runner gets it before the roll-out
 *     has succeeded, so only these can have koi's copy of a unit
 * @param returning the change has been taken back, and the nodes now start these units again
 */
public record UnitTakeover(
    List<RunningUnit> units,
    List<FirstMaster> firstMasters,
    List<NodeName> runners,
    boolean returning) {

  public UnitTakeover {
    units = List.copyOf(units);
    firstMasters = List.copyOf(firstMasters);
    runners = List.copyOf(runners);
  }

  /** Whether this node was absent when the change was checked, and must not get it yet. */
  static boolean leavesOut(Target target, Peer peer) {
    UnitTakeover takeover = target.options().takeover();
    return takeover != null
        && target.mode() == Target.Mode.ROLL_OUT
        && peer.card().runner()
        && !takeover.runners.contains(peer.card().name());
  }

  /** The units that the nodes start for this target; null if it has another purpose. */
  public static @Nullable List<RunningUnit> returnedBy(Target target) {
    UnitTakeover takeover = target.options().takeover();
    return takeover != null && takeover.returning && target.mode() == Target.Mode.TAKE_BACK
        ? takeover.units
        : null;
  }

  /** The plan of a node that starts its share of these units. */
  public static NodePlan startPlan(List<RunningUnit> units, NodeName node) {
    Map<GroupName, List<ServiceChange>> steps = new TreeMap<>();
    for (RunningUnit unit : units) {
      if (unit.node().equals(node)) {
        var step =
            new ServiceChange(
                unit.service(), ServiceChange.Kind.START, ServiceChange.Scope.SERVICE);
        steps.computeIfAbsent(unit.group(), _ -> new ArrayList<>()).add(step);
      }
    }
    return NodePlan.of(
        0, steps.entrySet().stream().map(e -> new GroupChange(e.getKey(), e.getValue())).toList());
  }

  /**
   * The nodes that get the group's services while it has no master: its first master, and then the
   * others on which a unit has to stop. Empty if the group has no first master.
   */
  static List<NodeName> firstNodes(Target target, GroupName group) {
    UnitTakeover takeover = target.options().takeover();
    if (takeover == null || target.mode() != Target.Mode.ROLL_OUT) {
      return List.of();
    }
    return takeover.firstMasters.stream()
        .filter(first -> first.group().equals(group))
        .flatMap(first -> Stream.concat(Stream.of(first.node()), takeover.nodesOf(group)))
        .distinct()
        .toList();
  }

  private Stream<NodeName> nodesOf(GroupName group) {
    return units.stream()
        .filter(unit -> unit.masterOnly() && unit.group().equals(group))
        .map(RunningUnit::node);
  }

  /** What the user must know after a failure that is not taken back. */
  List<String> recoveryAdvice() {
    return units.stream()
        .filter(RunningUnit::masterOnly)
        .map(unit ->
            "%s may be stopped. To run it without koi again, run `koi config rollback`, and then %s"
                .formatted(unit.name(), unit.startAdviceAfterRemoval()))
        .toList();
  }

  UnitTakeover startingAgain(List<RunningUnit> returned) {
    return new UnitTakeover(returned, List.of(), runners, true);
  }
}
