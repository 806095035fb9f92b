package dev.koi.core.runner;

import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.RunnerReason;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Takes in what the runner is told. */
final class Inputs {

  private Inputs() {}

  static void apply(Turn turn, RunnerInput input) {
    switch (input) {
      case RunnerInput.Tick _ -> {}
      case RunnerInput.Found found -> found(turn, found.services(), found.copiesOfRemoved());
      case RunnerInput.Ended ended -> ended(turn, ended);
      case RunnerInput.Progressed progress -> progressed(turn, progress);
      case RunnerInput.DiskStalled stall ->
          turn.services.replaceAll((_, service) -> diskStalled(service, stall.launchId()));
      case RunnerInput.Surveyed surveyed -> surveyed(turn, surveyed);
      case RunnerInput.Tree tree -> turn.inhabited = tree.inhabited();
      case RunnerInput.Clean _ -> clean(turn);
      case RunnerInput.TakenDown down ->
          turn.services.replaceAll((_, service) -> Demotion.takenDown(turn, service, down.confirmed()));
      case RunnerInput.SuspensionEnded _ ->
          turn.services.replaceAll((_, service) -> SuspensionRules.ended(turn, service));
      case RunnerInput.Paused _ ->
          turn.services.replaceAll((_, service) -> SuspensionRules.paused(turn, service));
      case RunnerInput.Excused excused ->
          turn.services.replaceAll(
              (_, service) -> SuspensionRules.excused(turn, service, excused.launchId()));
      case RunnerInput.Dependency news ->
          turn.services.replaceAll(
              (name, each) -> name.equals(news.service()) ? DependencyRules.told(each, news.state()) : each);
      case RunnerInput.Recover _ -> Faults.recoverAsked(turn);
      case RunnerInput.WatcherEnded ended -> checkNow(turn, ended.service());
      case RunnerInput.StatusDue due -> checkNow(turn, due.service());
      case RunnerInput.Recheck recheck -> recheck(turn, recheck.service());
    }
  }

  private static ServiceRun diskStalled(ServiceRun service, long launchId) {
    Running running = service.running();
    return running != null && running.id() == launchId && service.phase().isUp()
        ? service
            .withRunning(running.extendedForDisk())
            .with(service.findings().with(service.findings().evidence().withDiskWait()))
        : service;
  }

  private static void recheck(Turn turn, ServiceName name) {
    ServiceRun service = turn.services.get(name);
    if (service != null && service.promotion() == null && !service.isStray()) {
      turn.services.put(name, service.with(ServiceRun.Health.UNKNOWN));
    }
  }

  private static void checkNow(Turn turn, ServiceName name) {
    ServiceRun service = turn.services.get(name);
    if (service != null) {
      turn.services.put(name, service.dueNow());
    }
  }

  private static void found(Turn turn, List<ServiceSpec> specs, List<ServiceSpec> copies) {
    Map<ServiceName, ServiceSpec> now = new TreeMap<>();
    specs.forEach(spec -> now.put(spec.name(), spec));
    now.forEach(
        (name, spec) -> turn.services.put(name, found(turn, turn.services.get(name), spec)));
    turn.services.replaceAll(
        (name, service) -> {
          if (now.containsKey(name) || service.gone()) {
            return service;
          }
          turn.say(new RunnerReason.Vanished(name));
          return vanished(service, copies);
        });
    turn.found = true;
    turn.cleaning = false;
  }

  /** A copy may lack what the scripts need, so it confirms no demotion (SAFETY R5). */
  private static ServiceRun vanished(ServiceRun service, List<ServiceSpec> copies) {
    Promotion promotion = service.suspected().promotion();
    for (ServiceSpec copy : copies) {
      if (copy.name().equals(service.name())
          && (promotion == null || promotion.bare())
          && !(service.phase() instanceof Phase.Asked)) {
        ServiceRun gone = service.with(SettingsChange.merge(service, copy), true);
        // A status may have missed its files before the removal was seen, and then stop has too.
        return gone.phase().equals(new Phase.Failed(true)) ? gone.with(new Phase.Stopping()) : gone;
      }
    }
    return service.with(service.spec(), true);
  }

  private static ServiceRun found(Turn turn, @Nullable ServiceRun known, ServiceSpec spec) {
    ServiceName name = spec.name();
    boolean back = known == null || known.gone();
    if (back) {
      turn.say(new RunnerReason.Joined(name));
    }
    boolean wasDisabled = !back && known != null && known.spec().disabled();
    if (spec.disabled() != wasDisabled) {
      turn.say(new RunnerReason.Disabled(name, spec.disabled()));
    }
    if (known != null) {
      return known.with(SettingsChange.merge(known, spec), false);
    }
    ServiceRun service = ServiceRun.found(spec);
    return turn.cleaning ? Demotion.cleanUp(turn, service) : service;
  }

  private static void clean(Turn turn) {
    turn.cleaning = !turn.found;
    turn.services.replaceAll(
        (_, service) ->
            service.phase() instanceof Phase.Stopped && service.running() == null
                ? Demotion.cleanUp(turn, service)
                : service);
  }

  /** An ending of a launch that is not known any more says nothing. */
  private static void ended(Turn turn, RunnerInput.Ended ended) {
    turn.services.replaceAll(
        (_, service) -> {
          Running running = service.running();
          return running != null && running.id() == ended.launchId()
              ? Endings.ended(turn, service, running, ended.report(), ended.server())
              : service;
        });
  }

  private static void progressed(Turn turn, RunnerInput.Progressed progress) {
    turn.services.replaceAll(
        (_, service) -> {
          Running running = service.running();
          return running != null
                  && running.id() == progress.launchId()
                  && running.mayProgress(turn.mayDemoteSlowly(service))
              ? service
                  .withRunning(running.progressed(progress.text(), turn.now))
                  .withMessage(progress.text())
              : service;
        });
  }

  private static void surveyed(Turn turn, RunnerInput.Surveyed surveyed) {
    turn.services.replaceAll(
        (_, service) -> {
          ServiceRun.Pruning pruning = service.pruning();
          if (pruning != null && pruning.ticket() == surveyed.ticket()) {
            return pruned(service, pruning, surveyed.alive());
          }
          return Demotion.surveyed(turn, service, surveyed);
        });
  }

  private static ServiceRun pruned(
      ServiceRun service, ServiceRun.Pruning pruning, Set<Long> alive) {
    Running running = service.running();
    Set<Long> left = new TreeSet<>(service.sessions());
    left.removeIf(
        id ->
            pruning.ids().contains(id)
                && !alive.contains(id)
                && (running == null || running.id() != id));
    return service.withSessions(left, null);
  }
}
