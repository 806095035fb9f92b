package dev.koi.node.rollout;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.NodeProgress;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Target;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.events.Diary;
import dev.koi.node.port.DefinitionCopy;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.NodeRequest;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's work towards one {@link Target}: its plan, and the steps that the leader has started.
 */
final class NodeRollout {

  /** Reloads the configuration, and tells how that went. */
  interface Reloader {
    void reload(Consumer<Response> then, Moment now);
  }

  private enum Stage {
    STOPPING,
    WRITING,
    RESUMING,
  }

  final Target target;

  private final Bundle bundle;
  private final DefinitionCopy copy;
  private final ServiceUpdates services;
  private final Reloader reloader;
  private final Jobs jobs;
  private final Diary diary;

  private final SortedMap<GroupName, Stage> running = new TreeMap<>();
  private final SortedSet<GroupName> changed = new TreeSet<>();

  private boolean settingsRunning;
  private boolean abandoned;
  private boolean planning;
  private @Nullable NodePlan plan;
  private @Nullable String failure;

  NodeRollout(
      Target target,
      Bundle bundle,
      DefinitionCopy copy,
      ServiceUpdates services,
      Reloader reloader,
      Jobs jobs,
      Diary diary) {
    this.target = target;
    this.bundle = bundle;
    this.copy = copy;
    this.services = services;
    this.reloader = reloader;
    this.jobs = jobs;
    this.diary = diary;
  }

  /** Makes the plan. The former one and its failure stay visible until it is there. */
  void makePlan(boolean check) {
    if (!planning && !hasSteps()) {
      planning = true;
      jobs.run(job -> copy.plan(job, target, bundle, check), this::planned);
    }
  }

  private void planned(DefinitionCopy.Result result, Moment now) {
    planning = false;
    failure = null;
    plan = planOf(result).plan();
    changed.addAll(planOf(result).changed());
  }

  /** A failure to make a plan is a plan that refuses. */
  static DefinitionCopy.Planned planOf(DefinitionCopy.Result result) {
    return result instanceof DefinitionCopy.Failed(String why)
        ? new DefinitionCopy.Planned(NodePlan.refused(0, why), List.of(), null)
        : (DefinitionCopy.Planned) result;
  }

  /** Whether a step is under way. */
  boolean hasSteps() {
    return settingsRunning || !running.isEmpty();
  }

  /** The leader has another target. Returns whether that is news. */
  boolean abandon() {
    boolean news = !abandoned;
    if (news) {
      running.keySet().forEach(services::abandon);
    }
    abandoned = true;
    return news;
  }

  boolean isPlanning() {
    return planning;
  }

  /** Begins a step, if it is due and may be done. */
  void start(NodeRequest.Start step, Moment now) {
    if (plan == null || planning || progress(0).obstacle() != null || target.isBehind(plan)) {
      return;
    }
    GroupName group = step.group();
    if (group == null) {
      if (!settingsRunning && plan.settings() != NodePlan.Reload.NONE) {
        settingsRunning = true;
        write(true, List.of());
      }
      return;
    }
    GroupChange change = plan.change(group);
    // The group may have failed over to this node since the leader decided.
    if (change != null
        && !running.containsKey(group)
        && (!change.runsScript() || services.hasServices(group))
        && (step.onMaster() || !services.holds(group))) {
      diary.info("%s: %s (%s)".formatted(group, change.words(), purpose()));
      running.put(group, Stage.STOPPING);
      Operation operation = target.operation();
      services.begin(
          change, operation == null ? Map.of() : operation.variables(target.token()), now);
    }
  }

  private String purpose() {
    return target.operation() == null ? "revision " + target.revision() : "by order";
  }

  /** Returns whether a step has ended. */
  boolean step() {
    boolean ended = false;
    List<GroupChange> ready = new ArrayList<>();
    for (GroupName group : List.copyOf(running.keySet())) {
      ServiceUpdates.Progress progress = services.progress(group);
      if (running.get(group) == Stage.STOPPING && progress.mayWrite()) {
        GroupChange change = Objects.requireNonNull(Objects.requireNonNull(plan).change(group));
        if (progress.failure() == null && change.runsScript() && !progress.ranScript()) {
          fail(group + ": its service does not run on this node");
        }
        if (progress.failure() == null && (!change.runsScript() || progress.ranScript())) {
          ready.add(change);
          running.put(group, Stage.WRITING);
        } else {
          services.resume(group, false);
          running.put(group, Stage.RESUMING);
        }
      } else if (running.get(group) == Stage.RESUMING && progress.done()) {
        running.remove(group);
        services.end(group);
        end(group, progress.failure());
        ended = true;
      }
    }
    if (!ready.isEmpty()) {
      write(false, ready);
    }
    return ended;
  }

  private void end(GroupName group, @Nullable String why) {
    NodePlan before = Objects.requireNonNull(plan);
    if (why != null) {
      fail(why);
    } else if (failure == null) {
      if (!Objects.requireNonNull(before.change(group)).isPassive()) {
        changed.add(group);
      }
      plan = before.without(group);
    }
  }

  private void write(boolean settings, List<GroupChange> groups) {
    jobs.<DefinitionCopy.Result>run(
        job -> copy.install(job, target, bundle, settings, groups),
        (result, now) -> written(settings, groups, result, now));
  }

  private void written(
      boolean settings, List<GroupChange> groups, DefinitionCopy.Result result, Moment now) {
    String why = result instanceof DefinitionCopy.Failed failed ? failed.why() : null;
    if (why != null) {
      fail(why);
    }
    for (GroupChange change : groups) {
      services.resume(change.group(), why == null);
      running.put(change.group(), Stage.RESUMING);
    }
    if (settings && why == null) {
      reloader.reload(this::reloaded, now);
    } else if (settings) {
      settingsRunning = false;
    }
  }

  private void reloaded(Response response) {
    NodePlan before = Objects.requireNonNull(plan);
    if (response.refusal() != null) {
      settingsRunning = false;
      fail(String.valueOf(response.message()).replace('\n', ' '));
    } else if (before.settings()
        != NodePlan.Reload.RESTART) { // else it lasts until this daemon ends
      settingsRunning = false;
      plan = before.withoutSettings();
    }
  }

  private void fail(String why) {
    diary.error("A step of the roll-out (" + purpose() + ") failed: " + why);
    failure = failure == null ? why : failure;
  }

  /** With the number of the node's latest report. */
  NodeProgress progress(long report) {
    return new NodeProgress(
        plan,
        settingsRunning,
        List.copyOf(running.keySet()),
        List.copyOf(changed),
        failure,
        report,
        running.keySet().stream()
            .flatMap(group -> Stream.ofNullable(services.progress(group).note()))
            .findFirst()
            .orElse(null),
        null);
  }
}
