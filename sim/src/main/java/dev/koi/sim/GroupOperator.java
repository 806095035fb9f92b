package dev.koi.sim;

import dev.koi.config.GroupConfig;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Wish;
import dev.koi.core.name.GroupName;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An administrator who edits the groups of koi.conf, gives orders about them, and upgrades nodes.
 */
final class GroupOperator {

  /** Above the connections of {@link Orders}. */
  private static final long FIRST_CONNECTION = 1L << 32;

  private final Scene scene;
  private final List<SimNode> nodes;
  private final Chance chance;
  private long connection = FIRST_CONNECTION;
  private GroupLayout wanted;
  private Map<GroupName, GroupConfig> wantedSections;
  private boolean finalizeOrdered;

  GroupOperator(Scene scene, List<SimNode> nodes, Shape.Groups groups, Chance chance) {
    this.scene = scene;
    this.nodes = nodes;
    this.chance = chance;
    wanted = groups.layout();
    wantedSections = wanted.parse().configuration().groups().sections();
    finalizeOrdered = !groups.upgrade();
  }

  /** The latest version of koi.conf, which not every node may have yet. */
  GroupLayout wanted() {
    return wanted;
  }

  /** Whether the cluster may be above feature level 1. */
  boolean hasOrderedFinalize() {
    return finalizeOrdered;
  }

  /** Does something of this kind, whatever state the cluster is in. */
  void act(GroupFault fault, SimNode node, Chance own) {
    GroupName group = own.pick(wanted.groups());
    GroupName named = own.pick(GroupLayout.NAMES);
    SimNode asked = own.pick(nodes);
    switch (fault) {
      case MOVE -> ask(asked, Request.ofGroup(Command.MOVE, group.text(), node.name()));
      case ORDER -> ask(asked, anyOrder(group, node, own));
      case DRAIN -> {
        ask(asked, Request.about(Command.DRAIN, node.name()));
        later(own, Request.about(Command.UNDRAIN, node.name()));
      }
      case GROUP_MAINTENANCE -> maintain(asked, group.text(), null, own);
      case NODE_MAINTENANCE -> maintain(asked, null, node.name(), own);
      case CHANGE -> rollOut(wanted.with(named, GroupLayout.Section.draw(scene.shape(), own)), own);
      case REMOVAL -> rollOut(wanted.without(named), own);
      case ADDRESS_MOVE -> rollOut(wanted.withAddressIn(group), own);
      case BUILD_SWAP -> swapBuild(node, own);
      case FINALIZE -> orderFinalize(asked);
    }
  }

  private static Request anyOrder(GroupName group, SimNode node, Chance own) {
    Command command =
        own.pick(
            List.of(
                Command.PROMOTE,
                Command.DEMOTE,
                Command.ELECT,
                Command.STOP,
                Command.START,
                Command.RECOVER,
                Command.GROUP_SHOW));
    boolean namesNode = command == Command.PROMOTE || command.meansThisNode();
    return Request.ofGroup(command, group.text(), namesNode ? node.name() : null);
  }

  private void maintain(SimNode asked, @Nullable String group, @Nullable String node, Chance own) {
    boolean timed = own.once(0.3);
    Duration length = timed ? Duration.ofSeconds(own.between(1, 10)) : Duration.ZERO;
    ask(asked, Request.maintenance(true, group, node, length));
    if (!timed) {
      later(own, Request.maintenance(false, group, node, Duration.ZERO));
    }
  }

  private void later(Chance own, Request request) {
    SimNode asked = own.pick(nodes);
    scene.timeline().after(own.anyMillis(200, 10_000), () -> ask(asked, request));
  }

  /**
   * Some nodes get the new file and some of those are told, so files and daemons differ for a
   * while.
   */
  private void rollOut(GroupLayout next, Chance own) {
    want(next);
    for (SimNode node : nodes) {
      if (own.once(0.75)) {
        node.installation().write(next);
        if (own.once(0.8)) {
          scene
              .timeline()
              .after(own.anyMillis(1, 3_000), () -> ask(node, Request.of(Command.RECONFIGURE)));
        }
      }
    }
  }

  /** Every node gets the new file, and is told. */
  void reconfigure(GroupLayout next) {
    want(next);
    for (SimNode node : nodes) {
      node.installation().write(next);
      ask(node, Request.of(Command.RECONFIGURE));
    }
  }

  private void want(GroupLayout next) {
    wanted = next;
    wantedSections = next.parse().configuration().groups().sections();
    scene.trace().say("operator", next::toString);
  }

  /** An upgrade, at times only to level 2, or a downgrade while that is still possible. */
  private void swapBuild(SimNode node, Chance own) {
    boolean down = !finalizeOrdered && node.installation().isUpgraded() && own.once(0.5);
    boolean stepwise = node.installation().isAtLevel1();
    node.installation().install(down ? FeatureLevel.INITIAL : FeatureLevel.SUPPORTED);
    if (own.once(0.3)) {
      node.killDaemon();
    } else {
      node.tell(new Event.Stop("simulated SIGTERM"));
    }
    scene.timeline().after(own.anyMillis(500, 5_000), node::startDaemon);
    if (stepwise && own.once(0.3)) {
      node.installation().install(FeatureLevel.GROUPS);
    }
  }

  private void orderFinalize(SimNode asked) {
    finalizeOrdered = true;
    ask(asked, Request.of(Command.UPGRADE_FINALIZE));
  }

  /**
   * What keeps the cluster from running all that is wanted, each with the step that ends it.
   *
   * @param agreed as the leader has it
   * @param upgrade whether an upgrade is to be completed
   */
  List<Repair> repairs(Agreed agreed, boolean upgrade) {
    List<Repair> repairs = new ArrayList<>();
    boolean raised = agreed.level() >= FeatureLevel.GROUPS;
    for (SimNode node : nodes) {
      Installation installation = node.installation();
      if ((upgrade || raised) && installation.runningLevel() < FeatureLevel.SUPPORTED) {
        repairs.add(new Repair(node.name() + " is not upgraded", () -> upgrade(node)));
      } else if (!wanted.equals(installation.loaded()) || !wanted.equals(installation.file())) {
        repairs.add(new Repair(node.name() + " has an old koi.conf", () -> reload(node, wanted)));
      }
      addOrdersAbout(node, agreed, repairs);
    }
    if (agreed.level() < FeatureLevel.SUPPORTED && repairs.isEmpty() && upgrade) {
      repairs.add(
          new Repair(
              "the feature level is " + agreed.level(), () -> orderFinalize(chance.pick(nodes))));
    }
    if (agreed.maintenance()) {
      repairs.add(order("maintenance is on", Request.maintenance(false)));
    }
    for (GroupName group : raised ? wanted.groups() : List.of(GroupName.DEFAULT)) {
      GroupState state = agreed.group(group);
      if (state.manual()) {
        repairs.add(
            order(
                group + " is in manual mode", Request.ofGroup(Command.ELECT, group.text(), null)));
      }
    }
    for (GroupName group : agreed.spec().groupMaintenance().keySet()) {
      if (agreed.spec().isDeclared(group) || needsStop(agreed, group)) {
        Request off = Request.maintenance(false, group.text(), null, Duration.ZERO);
        repairs.add(order(group + " is in maintenance", off));
      }
    }
    for (GroupName group : raised ? GroupLayout.NAMES : List.<GroupName>of()) {
      GroupConfig section = wantedSections.get(group);
      if (!Objects.equals(section == null ? null : section.spec(), agreed.spec().group(group))) {
        repairs.add(
            new Repair(
                group + " is not declared as the files say",
                () -> reload(chance.pick(nodes), wanted)));
      }
    }
    if (raised && lacksAddressOfDefault(agreed)) {
      repairs.add(
          new Repair(
              "default is not declared as the files say",
              () -> reload(chance.pick(nodes), wanted)));
    }
    if (!repairs.isEmpty() && hasStaleDefault(agreed)) {
      // As the refusal advises: default's section comes back for one reload.
      GroupLayout withSection = wanted.withAddressIn(GroupName.DEFAULT);
      repairs.add(
          new Repair(
              "default has settings of no file", () -> reload(chance.pick(nodes), withSection)));
    }
    return repairs;
  }

  /** Whether a removed group is held or promoted, or may keep the address from its next owner. */
  private boolean needsStop(Agreed agreed, GroupName removed) {
    GroupSpec settings = agreed.spec().groups().get(removed);
    GroupName owner = wanted.addressOwner();
    return agreed.group(removed).holder() != null
        || nodes.stream().anyMatch(node -> node.scripts().isPromoted(removed))
        || (settings != null
            && !settings.resources().isEmpty()
            && agreed.spec().isDeclared(owner)
            && agreed.group(owner).holder() == null);
  }

  /** A start does not bring back removed settings, so status asks for {@code koi reconfigure}. */
  private boolean lacksAddressOfDefault(Agreed agreed) {
    GroupSpec settings = agreed.spec().groups().get(GroupName.DEFAULT);
    return settings != null
        && settings.removed()
        && wanted.addressOwner().equals(GroupName.DEFAULT);
  }

  /** Whether default keeps the address by a section that no daemon has loaded any more. */
  private boolean hasStaleDefault(Agreed agreed) {
    GroupSpec settings = agreed.spec().group(GroupName.DEFAULT);
    return settings != null
        && !settings.resources().isEmpty()
        && !wanted.addressOwner().equals(GroupName.DEFAULT)
        && nodes.stream()
            .map(node -> node.installation().loaded())
            .noneMatch(layout -> layout != null && layout.addressOwner().equals(GroupName.DEFAULT));
  }

  private void addOrdersAbout(SimNode node, Agreed agreed, List<Repair> repairs) {
    Inspection inspection = node.inspect();
    if (inspection == null) {
      return;
    }
    var id = inspection.card().incarnation().node();
    String name = node.name();
    ClusterSpec spec = agreed.spec();
    if (agreed.wish(id).stopped()) {
      repairs.add(order(name + " is stopped", Request.about(Command.START, name)));
    }
    if (spec.drained().contains(id)) {
      repairs.add(order(name + " is drained", Request.about(Command.UNDRAIN, name)));
    }
    if (spec.nodeMaintenance().containsKey(id)) {
      repairs.add(
          order(
              name + " is in maintenance", Request.maintenance(false, null, name, Duration.ZERO)));
    }
    for (GroupName group : wanted.groups()) {
      Wish wish = spec.wish(group, id);
      if (wish.stopped()) {
        // A node outside the group's runners refuses the order for that group.
        GroupSpec settings = spec.group(group);
        Request start =
            settings == null || settings.allows(inspection.card().name())
                ? Request.ofGroup(Command.START, group.text(), name)
                : Request.about(Command.START, name);
        repairs.add(order(group + " is stopped on " + name, start));
      }
    }
  }

  /** Something that is not as wanted, and what the administrator does about it. */
  record Repair(String what, Runnable step) {}

  private Repair order(String what, Request request) {
    return new Repair(what, () -> order(request));
  }

  private static void upgrade(SimNode node) {
    node.installation().install(FeatureLevel.SUPPORTED);
    node.tell(new Event.Stop("simulated SIGTERM"));
  }

  private void reload(SimNode node, GroupLayout layout) {
    node.installation().write(layout);
    ask(node, Request.of(Command.RECONFIGURE));
  }

  /** Asks any node. */
  void order(Request request) {
    ask(chance.pick(nodes), request);
  }

  private void ask(SimNode node, Request request) {
    long id = ++connection;
    node.tell(new Event.Asked(id, request));
    scene.timeline().after(Duration.ofSeconds(20).toNanos(), () -> node.tell(new Event.HungUp(id)));
  }
}
