package dev.koi.core.runner;

import dev.koi.core.lease.Suspension.Scope;
import dev.koi.core.message.Action;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Whether a group's services allow a suspension, and what one does to their state. */
public final class SuspensionRules {

  private SuspensionRules() {}

  /** What the guards may freeze (SAFETY S1); null if the group must be demoted instead. */
  public static @Nullable Scope scope(RunnerState state) {
    if (!state.isMaster() || state.services().isEmpty()) {
      return null;
    }
    Scope widest = Scope.EPOCH_TREE;
    for (ServiceRun service : state.services().values()) {
      if (!isUnaffected(service)) {
        Scope own = scope(service);
        if (own == null) {
          return null;
        }
        widest = own.isWiderThan(widest) ? own : widest;
      }
    }
    return widest;
  }

  private static @Nullable Scope scope(ServiceRun service) {
    if (service.gone() || service.isStray()) {
      return null;
    }
    boolean serves = service.phase() instanceof Phase.Promoted && service.isReady();
    return switch (SuspensionRole.of(service.spec())) {
      case ADDRESS -> Scope.EPOCH_TREE;
      case DATABASE -> serves && service.findings().freezable() ? Scope.BASE_TREE : null;
      case DECLARED -> serves ? Scope.DECLARED_TREES : null;
      case UNAFFECTED, TURNED_OFF, HAS_LEFTOVER, NEEDS_DEMOTE -> null;
    };
  }

  /** Whether this service runs in the tree that is never frozen. */
  public static boolean isUnaffected(RunnerState state, ServiceName name) {
    ServiceRun service = state.services().get(name);
    return service != null && isUnaffected(service);
  }

  /** The services that must keep running in a suspension. */
  public static List<ServiceName> unaffected(RunnerState state) {
    return state.services().values().stream()
        .filter(SuspensionRules::isUnaffected)
        .map(ServiceRun::name)
        .toList();
  }

  /**
   * The services that must keep running, and would be frozen with another one because they were
   * started in the base tree. While there is one, the group is not suspended (SAFETY S1).
   */
  public static List<ServiceName> frozenAlong(RunnerState state, Set<ServiceName> startedInBase) {
    List<ServiceName> exposed =
        state.services().values().stream()
            .filter(each -> startedInBase.contains(each.name()) && isUnaffected(each))
            .filter(SuspensionRules::hasProcesses)
            .map(ServiceRun::name)
            .toList();
    return exposed.isEmpty() || freezesBaseTree(state) ? exposed : List.of();
  }

  /** The processes of a unit are systemd's, and in none of koi's trees. */
  private static boolean hasProcesses(ServiceRun service) {
    return !service.phase().isDown()
        && service.script(Action.START) != null
        && !(service.spec().options().type() instanceof ServiceType.Systemd);
  }

  private static boolean freezesBaseTree(RunnerState state) {
    return state.services().values().stream()
        .map(each -> SuspensionRole.of(each.spec()))
        .anyMatch(role -> role == SuspensionRole.DATABASE || role == SuspensionRole.DECLARED);
  }

  /** What status says of a service from {@link #frozenAlong}. */
  public static ServiceProblem restartNotice(ServiceName service) {
    return ServiceProblem.of(
        ProblemKind.SERVICE_RESTART_PENDING
            .of(
                "a suspension would freeze "
                    + service
                    + " too until it is restarted, so a short disturbance still demotes the master",
                "run `koi restart " + service + "`")
            .ofService(service)
            .asNotice());
  }

  /** Whether this launch checks a service of type link. */
  public static boolean isLinkCheck(RunnerState state, long launch) {
    return state.services().values().stream()
        .filter(each -> each.spec().options().type() instanceof ServiceType.Link)
        .map(ServiceRun::running)
        .anyMatch(running -> running != null && running.id() == launch);
  }

  /** The scripts that it had at its promotion count too. */
  static boolean isUnaffected(ServiceRun service) {
    Promotion promotion = service.promotion();
    return (promotion == null || promotion.bare())
        && SuspensionRole.of(service.spec()) == SuspensionRole.UNAFFECTED;
  }

  /** Whether it is master, and each address that a suspension has removed is back. */
  public static boolean isRestored(RunnerState state) {
    return state.isMaster()
        && state.services().values().stream()
            .allMatch(each -> !isPromotedAddress(each) || each.phase() instanceof Phase.Promoted);
  }

  private static boolean isPromotedAddress(ServiceRun service) {
    return service.promotion() != null
        && service.spec().options().type() instanceof ServiceType.Vip;
  }

  /**
   * A service in each step of a suspension, and in the first one after it. No check counts, since
   * any may depend on what is frozen. The time of a frozen script starts again, and an address is
   * due to be promoted again.
   */
  static ServiceRun suspended(Turn turn, ServiceRun service) {
    Phase phase = service.phase();
    Running running = service.running();
    boolean checks = running != null && running.action() == Action.STATUS && phase.isUp();
    if (isUnaffected(service)) {
      if (running != null && checks && running.fate() == Running.Fate.FREE) {
        return checkedLater(turn, service)
            .withRunning(running.doomed(Running.Fate.DROPPED, running.next()));
      }
      return turn.goal.isSuspended() ? service : checkedLater(turn, service);
    }
    boolean removed =
        isPromotedAddress(service)
            && (phase instanceof Phase.Promoted || phase instanceof Phase.Promoting);
    ServiceRun next = checkedLater(turn, removed ? service.with(new Phase.Started()) : service);
    if (running == null) {
      return next;
    }
    Running.Fate fate = removed || checks ? Running.Fate.DROPPED : running.fate();
    return next.withRunning(running.doomed(fate, turn.now.plus(running.given())));
  }

  private static ServiceRun checkedLater(Turn turn, ServiceRun service) {
    ServiceRun.Health health = service.health();
    Moment due = StatusRule.nextCheck(turn, service);
    return service.with(
        new ServiceRun.Health(health.answer(), due, health.failures(), health.passes()));
  }

  /** The guards spare this service's tree, so its script is killed here. */
  static void endScript(Turn turn, ServiceRun service) {
    Running running = service.running();
    if (running != null && isUnaffected(service)) {
      turn.kill(service, Set.of(running.id()));
    }
  }

  /** A service after the guards have ended a suspended group (SAFETY S5). */
  static ServiceRun ended(Turn turn, ServiceRun service) {
    if (!isUnaffected(service)) {
      return Demotion.takenDown(turn, service, true);
    }
    Phase phase = service.phase();
    return service
        .withPromotion(null)
        .with(phase instanceof Phase.Promoted ? new Phase.Started() : phase);
  }
}
