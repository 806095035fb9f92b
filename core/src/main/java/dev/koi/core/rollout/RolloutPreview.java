package dev.koi.core.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.impact.ImpactQuestion.Occasion;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a roll-out would do: {@link RolloutScheduler} and the elector decide, and every step
 * succeeds.
 *
 * @param interruptions what would stop or be removed while it runs; the user must agree to these
 * @param cautions what might stop, depending on how the nodes take the change
 * @param obstacle why it would not come to its end; null if it would
 * @param scope what the services are asked about it
 */
public record RolloutPreview(
    List<RolloutStep> steps,
    List<String> interruptions,
    List<String> cautions,
    @Nullable RolloutFailure obstacle,
    ImpactScope scope) {

  /** One that asks no service. */
  RolloutPreview(
      List<RolloutStep> steps,
      List<String> interruptions,
      List<String> cautions,
      @Nullable RolloutFailure obstacle) {
    this(steps, interruptions, cautions, obstacle, new ImpactScope());
  }

  /** Far more than the steps of one group on all nodes; the groups proceed side by side. */
  private static final int MAX_ROUNDS = 10_000;

  /**
   * Plays the roll-out.
   *
   * @param declarations what the new settings change in the agreed groups
   */
  public static RolloutPreview of(
      Situation at,
      Target target,
      Map<NodeId, NodePlan> plans,
      List<Change.GroupDeclared> declarations) {
    RolloutFailure missing = missingNode(at, plans);
    if (missing != null) {
      return new RolloutPreview(List.of(), List.of(), List.of(), missing);
    }
    return Procedure.of(target).preview(new Input(at, target, plans, declarations));
  }

  /** What a {@link Procedure} makes its preview from. */
  record Input(
      Situation at,
      Target target,
      Map<NodeId, NodePlan> plans,
      List<Change.GroupDeclared> declarations) {
    /** Plays the plans through the scheduler and the elector. */
    RolloutPreview play() {
      return new Play(at, target, plans, declarations).run();
    }
  }

  /** Adds what the user must agree to before each node's step in a group. */
  RolloutPreview withConsequences(Input input, BiFunction<Peer, GroupName, List<String>> ofStep) {
    List<String> all = new ArrayList<>(interruptions);
    for (Map.Entry<NodeId, NodePlan> plan : input.plans().entrySet()) {
      Peer peer = input.at().heard().peer(plan.getKey());
      if (peer != null) {
        plan.getValue().groups().forEach(change -> all.addAll(ofStep.apply(peer, change.group())));
      }
    }
    return new RolloutPreview(steps, all, cautions, obstacle, scope);
  }

  RolloutPreview withStandbyCautions(Input input) {
    List<String> all = new ArrayList<>(cautions);
    all.addAll(StandbyCautions.of(input.at(), input.plans()));
    return new RolloutPreview(steps, interruptions, all, obstacle, scope);
  }

  /**
   * A group whose replication begins or ends gets no master until each of its nodes has answered.
   */
  private static @Nullable RolloutFailure missingNode(Situation at, Map<NodeId, NodePlan> plans) {
    SortedSet<NodeName> runners = new TreeSet<>();
    Set<NodeName> present = new TreeSet<>();
    for (Peer peer : at.heard().peers().values()) {
      if (peer.card().runner()) {
        runners.add(peer.card().name());
      }
      if (plans.containsKey(peer.id())
          && !at.agreed().spec().nodeMaintenance().containsKey(peer.id())) {
        present.add(peer.card().name());
      }
    }
    for (NodePlan plan : plans.values()) {
      for (GroupChange change : plan.groups()) {
        GroupSpec spec = at.agreed().spec().group(change.group());
        Collection<NodeName> needed =
            spec == null || spec.runners().isEmpty() ? runners : spec.runners();
        boolean matters = change.needsAllNodes() && at.agreed().spec().isDeclared(change.group());
        for (NodeName node : matters ? needed : List.<NodeName>of()) {
          if (!present.contains(node)) {
            return new RolloutFailure.NodeMissing(node, change.group());
          }
        }
      }
    }
    return null;
  }

  private static final class Play {
    private final RolloutOptions options;
    private final RolloutScheduler scheduler;
    private final Map<NodeId, NodeProgress> nodes = new TreeMap<>();
    private final List<Change> declarations;
    private final List<RolloutStep> steps = new ArrayList<>();
    private final Set<String> interruptions = new LinkedHashSet<>();
    private final ImpactScope scope = new ImpactScope();
    private final Agreed atStart;
    private Situation at;
    private Holds holds = Holds.NONE;

    Play(
        Situation at,
        Target target,
        Map<NodeId, NodePlan> plans,
        List<Change.GroupDeclared> declarations) {
      this.at = at;
      this.atStart = at.agreed();
      this.options = target.options();
      this.scheduler = RolloutScheduler.assumingHealth(target);
      this.declarations = new ArrayList<>(declarations);
      plans.forEach((id, plan) -> nodes.put(id, NodeProgress.of(plan)));
    }

    RolloutPreview run() {
      for (int round = 0; round < MAX_ROUNDS; round++) {
        List<RolloutAction> actions = scheduler.decide(at, holds, nodes);
        if (actions.isEmpty() || actions.getFirst() instanceof RolloutAction.Finish) {
          break;
        }
        for (RolloutAction action : actions) {
          switch (action) {
            case RolloutAction.Install install -> install(install);
            case RolloutAction.Steer(Change.Steered change) ->
                order(List.of(change), List.of(change.group()));
            case RolloutAction.Hold hold -> hold(hold.holds());
            case RolloutAction.Fail(RolloutFailure why) -> {
              return new RolloutPreview(steps, List.copyOf(interruptions), List.of(), why);
            }
            case RolloutAction.Finish _,
                RolloutAction.Outdate _,
                RolloutAction.Advance _,
                RolloutAction.ReturnUnits _ -> {}
          }
        }
      }
      List<String> cautions =
          scheduler.record.mayRestartMaster.stream()
              .map(group ->
                  "the master of "
                      + group
                      + " reports a problem, and "
                      + (options.hasPerson() ? "restarts in place" : "the change needs --in-place")
                      + " if a repaired standby cannot follow it")
              .toList();
      return new RolloutPreview(steps, List.copyOf(interruptions), cautions, null, scope);
    }

    private String condition(GroupName group, String otherwise) {
      return scheduler.record.withoutStandby.contains(group)
          ? ", unless a standby of " + group + " recovers and takes over"
          : otherwise;
    }

    private void hold(Holds next) {
      for (Holds.Manual hold : next.groups()) {
        Holder holder = at.agreed().group(hold.group()).holder();
        if (holds.of(hold.group()) == null
            && holder != null
            && !(options.inPlace() && hold.node() != null)
            && !servicesOf(hold.group(), holder.node()).isEmpty()) {
          interruptions.add(
              "group %s stops on its master %s for a moment"
                      .formatted(hold.group(), name(holder.node()))
                  + condition(hold.group(), ""));
        }
      }
      holds = next;
    }

    private void install(RolloutAction.Install install) {
      NodeId node = install.node();
      GroupName group = install.group();
      NodeProgress progress = Objects.requireNonNull(nodes.get(node));
      NodePlan plan = Objects.requireNonNull(progress.plan());
      boolean standby = group != null && !at.agreed().group(group).isHeldBy(node);
      steps.add(RolloutRecord.step(name(node), plan, group, standby));
      nodes.put(node, progress.finished(group));
      if (group != null) {
        noteInterruptions(node, Objects.requireNonNull(plan.change(group)));
        return;
      }
      if (plan.settings() == NodePlan.Reload.RESTART) {
        for (GroupName held : Forecast.heldBy(at, node)) {
          interruptions.add("group %s stops on its master %s".formatted(held, name(node)));
          scope.change(held, name(node), Occasion.MOVE, null);
        }
      }
      declare();
    }

    private void noteInterruptions(NodeId node, GroupChange change) {
      GroupName group = change.group();
      List<ServiceName> present = servicesOf(group, node);
      if (change.interrupts()) {
        scope.restart(group, name(node), atStart.group(group).isHeldBy(node), change::restarts);
      }
      for (ServiceChange service : change.services()) {
        boolean runs = present.contains(service.service()) && at.agreed().spec().isDeclared(group);
        if (runs && service.kind() == ServiceChange.Kind.REMOVE) {
          interruptions.add(
              "service %s of group %s is stopped and removed".formatted(service.service(), group));
        } else if (runs
            && service.kind() == ServiceChange.Kind.RESTART
            && !options.inPlace()
            && at.agreed().group(group).isHeldBy(node)) {
          interruptions.add(
              "service %s restarts on the master %s".formatted(service.service(), name(node))
                  + condition(group, ", since group " + group + " has no standby"));
        }
      }
    }

    /** The first node that reloads changes the groups for all. */
    private void declare() {
      List<GroupName> held = new ArrayList<>();
      for (Change change : declarations) {
        if (change instanceof Change.GroupDeclared(GroupName group, var _)
            && at.agreed().group(group).holder() != null) {
          held.add(group);
        }
      }
      order(List.copyOf(declarations), held);
      declarations.clear();
    }

    private void order(List<Change> changes, List<GroupName> groups) {
      Agreed before = at.agreed();
      Forecast forecast = Forecast.ofOrder(at, changes, groups);
      at = forecast.after();
      forecast
          .outcomes()
          .forEach((group, outcome) -> {
            Holder was = before.group(group).holder();
            if (was == null) {
              return;
            }
            String from = name(was.node()).text();
            if (outcome instanceof Forecast.Granted granted && !granted.to().equals(was.node())) {
              add(granted.to(), group, "take over as master from " + from);
              scope.change(group, name(was.node()), Occasion.MOVE, name(granted.to()));
            } else if (outcome instanceof Forecast.Granted) {
              add(was.node(), group, "demote and promote again");
              scope.restart(group, name(was.node()), true, _ -> true);
              interruptions.add("group %s stops on %s for a moment".formatted(group, from));
            } else if (outcome instanceof Forecast.Vacant) {
              add(was.node(), group, "demote");
              if (holds.of(group) == null) {
                interruptions.add("group %s is stopped on its master %s".formatted(group, from));
              }
            }
          });
    }

    private void add(NodeId node, GroupName group, String action) {
      steps.add(new RolloutStep(name(node), group, action, RolloutStep.State.WAITING));
    }

    private List<ServiceName> servicesOf(GroupName group, NodeId node) {
      Peer peer = at.heard().peer(node);
      GroupReport report = peer == null ? null : peer.group(group);
      return report == null || at.agreed().wish(group, node).stopped()
          ? List.of()
          : report.services().stream().map(ServiceReport::name).toList();
    }

    private NodeName name(NodeId node) {
      return at.heard().nameOf(node, at.agreed());
    }
  }
}
