package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What would have to be run to take a group down, were it promoted as its folder is now. */
final class Duties {

  private static final List<Action> ACTIONS = List.of(Action.DEMOTE, Action.STOP, Action.STATUS);

  private final RunnerSettings settings;
  private final Epoch epoch;

  /** Priorities, the highest first: what started last is taken down first. */
  private final List<Integer> order;

  private Duties(RunnerSettings settings, RunnerState state, Epoch epoch) {
    this.settings = settings;
    this.epoch = epoch;
    TreeSet<Integer> priorities = new TreeSet<>();
    for (ServiceRun service : state.services().values()) {
      Integer priority = service.spec().priority();
      if (priority != null) {
        priorities.add(priority);
      }
    }
    this.order = List.copyOf(priorities.descendingSet());
  }

  static List<Duty> of(RunnerSettings settings, RunnerState state, Epoch epoch) {
    Duties duties = new Duties(settings, state, epoch);
    List<Duty> all = new ArrayList<>();
    for (ServiceRun service : state.services().values()) {
      duties.add(all, service);
    }
    return all;
  }

  /**
   * See {@link RunnerState#needsTheSameDuties}. In step, for both are in the order of the names: to look each
   * up was a third of what a daemon did while five hundred services were promoted.
   */
  @SuppressWarnings("ReferenceEquality")
  static boolean areTheSame(RunnerState one, RunnerState other) {
    if (one.services().size() != other.services().size()) {
      return false;
    }
    Iterator<ServiceRun> others = other.services().values().iterator();
    for (ServiceRun service : one.services().values()) {
      ServiceRun its = others.next();
      if (service != its && !areTheSame(service, its)) {
        return false;
      }
    }
    return true;
  }

  private static boolean areTheSame(ServiceRun one, ServiceRun other) {
    Promotion mine = one.promotion();
    Promotion its = other.promotion();
    Map<Action, Script> then = mine == null ? one.spec().scripts() : mine.scripts();
    Map<Action, Script> before = its == null ? other.spec().scripts() : its.scripts();
    return one.gone() == other.gone() && one.spec().equals(other.spec()) && then.equals(before);
  }

  /** With neither promote nor demote there is nothing to confirm (SAFETY R5). */
  private void add(List<Duty> all, ServiceRun service) {
    Promotion promotion = service.promotion();
    boolean mayBePromoted = promotion != null || !service.gone();
    Promotion then =
        promotion == null ? Promotion.begun(epoch, service.spec()) : promotion;
    if (!mayBePromoted || then.bare()) {
      return;
    }
    for (Action action : ACTIONS) {
      Script script = script(service, then, action);
      if (script != null) {
        all.add(duty(service.spec(), action, script));
      }
    }
  }

  /**
   * Each is run as it is when it is needed, as the daemon does (SAFETY R5). One that was there at promote and
   * is gone now is handed over all the same, so that it fails instead of counting as absent.
   */
  private static @Nullable Script script(ServiceRun service, Promotion then, Action action) {
    Script script = service.spec().scripts().getOrDefault(action, then.scripts().get(action));
    return script == null ? null : Script.whatever(script.path());
  }

  private Duty duty(ServiceSpec spec, Action action, Script script) {
    Duration timeout = spec.timeout(action, settings);
    List<String> command = spec.command(script, action, PackageAdapter.Role.SUSPECT, false, timeout);
    Map<String, String> environment = spec.environment(settings);
    environment.put("KOI_IS_PROMOTED", "0");
    environment.put("KOI_STATE", NodeState.LIVE.word());
    environment.put("KOI_GROUP", settings.group().text());
    environment.put("KOI_SERVICE", spec.name().text());
    environment.put("KOI_ACTION", action.word());
    environment.put("KOI_EPOCH", epoch.toString());
    // What only a daemon knows, when it launches a script: there all the same, for those with set -u.
    environment.put("KOI_MASTER", "");
    environment.put("KOI_LEASE_MS", "0");
    if (action == Action.DEMOTE) {
      environment.put("KOI_REASON", DemoteReason.EMERGENCY.word()); // the guard adds KOI_DEADLINE_MS
      environment.put("KOI_BY_GUARD", "1");
    }
    return new Duty(
        spec.name(),
        action,
        rank(spec.priority()),
        script,
        command,
        spec.workingDir(action),
        environment,
        timeout);
  }

  /** A service without a priority waits for nobody. */
  private int rank(@Nullable Integer priority) {
    return priority == null ? 0 : order.indexOf(priority);
  }
}
