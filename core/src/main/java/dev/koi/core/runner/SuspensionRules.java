package dev.koi.core.runner;

import dev.koi.core.guard.Leftover;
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

  /**
   * How often in a row suspensions and pauses may put off a check. The next one counts even if it
   * is disturbed, because a service that hangs would otherwise never be found out.
   */
  private static final int MAX_POSTPONEMENTS = 3;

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
    Scope database = service.findings().writesLocally() ? Scope.LOCAL_DATABASES : Scope.BASE_TREE;
    return switch (SuspensionRole.of(service.spec())) {
      case ADDRESS -> Scope.EPOCH_TREE;
      case DATABASE -> serves && service.findings().freezable() ? database : null;
      case DECLARED -> serves ? Scope.DECLARED_TREES : null;
      case DECLARED_UNIT -> serves && service.findings().freezable() ? Scope.DECLARED_TREES : null;
      case UNAFFECTED, TURNED_OFF, HAS_LEFTOVER, NEEDS_DEMOTE -> null;
    };
  }

  /** Whether a suspension removes or freezes this leftover of the group. */
  public static boolean covers(RunnerState state, Leftover leftover) {
    return leftover.isOfVip()
        || state.services().values().stream()
            .anyMatch(each -> leftover.equals(SuspensionRole.frozenUnit(each.spec().options())));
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
        .anyMatch(role ->
            role == SuspensionRole.DATABASE
                || role == SuspensionRole.DECLARED
                || role == SuspensionRole.DECLARED_UNIT);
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
   * A service in each step of a suspension, and in the first one after it. A check that is under
   * way is repeated, since it may depend on what is frozen. The time of a check or a frozen script
   * stands still, and an address is due to be promoted again.
   *
   * @param begins whether this is the first step of the suspension
   */
  static ServiceRun suspended(Turn turn, ServiceRun service, boolean begins) {
    Phase phase = service.phase();
    ServiceRun next = service;
    if (isPromotedAddress(service)
        && (phase instanceof Phase.Promoted || phase instanceof Phase.Promoting)) {
      next = dropScript(turn, service.with(new Phase.Started()));
    } else if (begins && awaitsCheck(turn, service)) {
      next = postponeCheck(turn, service);
    }
    Running running = next.running();
    return running == null
            || (isUnaffected(next) && !isChecking(next) && running.stoppedAt() == null)
        ? next
        : next.withRunning(running.withTimeStopped(turn.goal.isSuspended(), turn.now));
  }

  /** After its machine has stood still, a check is repeated: its own time-outs may have passed. */
  static ServiceRun paused(Turn turn, ServiceRun service) {
    Running running = service.running();
    return running != null && running.fate() == Running.Fate.FREE && isChecking(service)
        ? postponeCheck(turn, service)
        : service;
  }

  /** Repeats this check alone, so that the checks of the other services still count. */
  static ServiceRun excused(Turn turn, ServiceRun service, long launch) {
    Running running = service.running();
    return running != null
            && running.id() == launch
            && running.fate() == Running.Fate.FREE
            && isChecking(service)
        ? dropScript(turn, service)
        : service;
  }

  /**
   * Whether a check that is due must wait. It may depend on what is frozen, or on an address that
   * is about to return. The last check that may not be dropped still waits for that, but only once.
   */
  static boolean holdsCheck(Turn turn, ServiceRun service, boolean addressReturns) {
    return turn.goal.isSuspended()
        || (addressReturns
            && service.health().postponed() <= MAX_POSTPONEMENTS
            && !isPromotedAddress(service));
  }

  /** It looks at every service, so a loop over all of them asks it only once. */
  static boolean hasReturningAddress(Turn turn) {
    return turn.services.values().stream().anyMatch(each -> isReturning(turn, each));
  }

  /** An address that waits for another service is not returning, since that may need a check. */
  private static boolean isReturning(Turn turn, ServiceRun address) {
    Phase phase = address.phase();
    return isPromotedAddress(address)
        && (phase instanceof Phase.Started || phase instanceof Phase.Promoting)
        && !turn.isHalfPromoted()
        && turn.promotableUnder(address) != null
        && Order.mayPromote(turn, address);
  }

  private static boolean isChecking(ServiceRun service) {
    Running running = service.running();
    return running != null && running.action() == Action.STATUS && service.phase().isUp();
  }

  /** Whether a check is due, or runs and would count. */
  private static boolean awaitsCheck(Turn turn, ServiceRun service) {
    Running running = service.running();
    if (running != null) {
      return isChecking(service) && running.fate() != Running.Fate.DROPPED;
    }
    Moment due = service.health().due();
    return service.phase().isUp()
        && service.script(Action.STATUS) != null
        && (due == null || !turn.now.isBefore(due));
  }

  /** The check stays due, so it begins again as soon as it may. */
  private static ServiceRun postponeCheck(Turn turn, ServiceRun service) {
    ServiceRun.Health health = service.health();
    return isChecking(service) && health.postponed() >= MAX_POSTPONEMENTS
        ? service
        : dropScript(turn, service)
            .with(
                new ServiceRun.Health(
                    health.answer(),
                    health.due(),
                    health.failures(),
                    health.passes(),
                    health.postponed() + 1));
  }

  /** It gets its time once more, because it may have stood still before koi learned of that. */
  private static ServiceRun dropScript(Turn turn, ServiceRun service) {
    Running running = service.running();
    return running == null || running.fate() == Running.Fate.DROPPED
        ? service
        : service.withRunning(running.doomed(Running.Fate.DROPPED, turn.now.plus(running.given())));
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
