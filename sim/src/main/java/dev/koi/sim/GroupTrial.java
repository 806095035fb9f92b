package dev.koi.sim;

import dev.koi.core.name.GroupName;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One order to a settled cluster without faults: what it must achieve, and which masters must stay.
 */
final class GroupTrial {

  private final Stage stage;
  private final GroupOperator operator;
  private final GroupLayout before;
  private final Map<GroupName, SimNode> bystanders = new TreeMap<>();
  private String description = "";
  private BooleanSupplier goal = () -> true;

  private GroupTrial(Stage stage, GroupOperator operator) {
    this.stage = stage;
    this.operator = operator;
    before = operator.wanted();
    for (GroupName group : before.groups()) {
      SimNode master = stage.master(group);
      if (master != null && !before.failsBack(group)) {
        bystanders.put(group, master);
      }
    }
  }

  /** Draws an order and gives it. */
  static GroupTrial begin(Shape shape, Stage stage, GroupOperator operator, Chance chance) {
    GroupTrial trial = new GroupTrial(stage, operator);
    GroupName group = chance.pick(operator.wanted().groups());
    GroupName named = chance.pick(GroupLayout.NAMES);
    switch (chance.between(0, 4)) {
      case 0 -> trial.move(group, chance);
      case 1 -> trial.drain(chance.pick(stage.nodes().stream().filter(SimNode::isRunner).toList()));
      case 2 -> trial.remove(named);
      case 3 -> trial.declare(named, GroupLayout.Section.draw(shape, chance));
      default -> trial.moveAddress(group);
    }
    return trial;
  }

  private void move(GroupName group, Chance chance) {
    SimNode target =
        chance.pick(stage.nodes().stream().filter(n -> before.allows(group, n)).toList());
    expect(
        "move " + group + " " + target.name(), List.of(group), () -> stage.master(group) == target);
    operator.order(Request.ofGroup(Command.MOVE, group.text(), target.name()));
  }

  private void drain(SimNode node) {
    List<GroupName> leaving = new ArrayList<>();
    for (GroupName group : before.groups()) {
      boolean canLeave = stage.nodes().stream().anyMatch(n -> n != node && before.allows(group, n));
      if (canLeave && stage.master(group) == node) {
        leaving.add(group);
      }
    }
    expect(
        "drain " + node.name(),
        leaving,
        () ->
            leaving.stream()
                .map(stage::master)
                .allMatch(master -> master != null && master != node));
    operator.order(Request.about(Command.DRAIN, node.name()));
  }

  private void remove(GroupName group) {
    expect("the removal of " + group, List.of(group), () -> !stage.isPromotedAnywhere(group));
    operator.reconfigure(before.without(group));
  }

  private void declare(GroupName group, GroupLayout.Section section) {
    GroupLayout after = before.with(group, section);
    expect(
        "declaring " + group + " as " + section,
        List.of(group),
        () -> hasMaster(group, master -> after.allows(group, master)));
    operator.reconfigure(after);
  }

  private void moveAddress(GroupName group) {
    boolean moves = !group.equals(before.addressOwner());
    List<GroupName> both = List.of(before.addressOwner(), group);
    if (moves && both.contains(GroupName.DEFAULT)) {
      bystanders.clear(); // other leftovers of default restart the daemons
    }
    expect(
        "moving the address from " + before.addressOwner() + " to " + group,
        moves ? both : List.of(),
        () -> !moves || hasMaster(group, master -> master.scripts().hasAddressOf(group)));
    operator.reconfigure(before.withAddressIn(group));
  }

  private boolean hasMaster(GroupName group, Predicate<SimNode> which) {
    SimNode master = stage.master(group);
    return master != null && which.test(master);
  }

  private void expect(String what, List<GroupName> affected, BooleanSupplier done) {
    description = what;
    affected.forEach(bystanders::remove);
    goal = done;
  }

  boolean isDone() {
    return goal.getAsBoolean();
  }

  /**
   * A group that the order is not about, and whose master is master no more; null if there is none.
   */
  @Nullable GroupName disturbed() {
    for (Map.Entry<GroupName, SimNode> entry : bystanders.entrySet()) {
      if (!entry.getValue().scripts().isMaster(entry.getKey())) {
        return entry.getKey();
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return description;
  }
}
