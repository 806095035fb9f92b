package dev.koi.core.runner;

import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.service.Dependencies;
import dev.koi.core.service.DependencyObstacle;
import dev.koi.core.service.DependencyObstacle.Cause;
import dev.koi.core.service.DependencyState;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the key {@code after} does: the service's start and promote wait until the other service is
 * usable, and what fails because of the other one does not count. Nothing here stops a service
 * while its status passes, or delays a demotion.
 */
final class DependencyRules {

  /** A client can notice the loss of a master this much earlier than the leader does. */
  private static final Duration NEWS_DELAY = Duration.ofSeconds(3);

  /** Or this much later, by the time-outs of its connection string. */
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30);

  private DependencyRules() {}

  private static Dependencies needs(ServiceRun service) {
    return service.spec().options().dependencies();
  }

  /** Null if the service needs nothing, or all that it needs is usable. */
  static @Nullable DependencyObstacle obstacle(ServiceRun service) {
    Dependencies needs = needs(service);
    DependencyState known = service.dependence().known();
    if (needs.isEmpty()) {
      return null;
    }
    return known != null && known.of().equals(needs)
        ? known.obstacle()
        : new DependencyObstacle(needs.after().getFirst().place(), Cause.UNKNOWN);
  }

  static ServiceRun told(ServiceRun service, DependencyState state) {
    ServiceRun next = service.with(service.dependence().with(state));
    return state.obstacle() == null && service.dependence().doubted() != null
        ? next.dueNow()
        : next;
  }

  /** Whether this script brings the program up. With the role standby, promote stops it. */
  private static boolean startsProgram(ServiceRun service, Action action) {
    return !needs(service).isEmpty()
        && service.script(action) != null
        && (action == Action.START
            || (action == Action.PROMOTE
                && service.spec().options().role() != ServiceRole.STANDBY));
  }

  /** Whether this action may not begin now. */
  static boolean delays(ServiceRun service, Action action) {
    return startsProgram(service, action) && obstacle(service) != null;
  }

  /**
   * Whether its promotion waits, by its own key or behind a service of a lower priority number. The
   * group is master without it. An address does not wait, since it may serve other programs too.
   */
  static boolean isDeferred(Turn turn, ServiceRun service) {
    if (service.phase() instanceof Phase.Promoted) {
      return false;
    }
    if (delays(service, Action.PROMOTE)) {
      return true;
    }
    Integer own = service.spec().priority();
    return own != null
        && !(service.spec().options().type() instanceof ServiceType.Vip)
        && turn.services.values().stream()
            .filter(other -> Objects.requireNonNullElse(other.spec().priority(), own) < own)
            .filter(other -> !(other.phase() instanceof Phase.Promoted))
            .anyMatch(other -> delays(other, Action.PROMOTE));
  }

  static ServiceRun launched(ServiceRun service, Action action, Moment now) {
    return startsProgram(service, action)
        ? service.with(service.dependence().begunAt(now))
        : service;
  }

  /** Its status has given an answer. */
  static ServiceRun answered(ServiceRun service) {
    Dependence dependence = service.dependence();
    return dependence.doubted() == null ? service : service.with(dependence.doubtedAt(null));
  }

  /**
   * A service whose status has failed often enough; null if that counts. While the other service is
   * unusable it is left alone, because it may still run and recover by itself.
   */
  static @Nullable ServiceRun afterFailedCheck(Turn turn, ServiceRun service, Endings.End end) {
    if (needs(service).isEmpty() || !shouldRun(turn, service)) {
      return null;
    }
    Moment doubted = Objects.requireNonNullElse(service.dependence().doubted(), turn.now);
    Moment judged = doubted.plus(NEWS_DELAY);
    if (obstacle(service) == null) {
      boolean excused = wasDisturbed(turn, service, doubted);
      judged = excused ? recoveredAt(service) : judged;
      if (!turn.now.isBefore(judged)) {
        return excused ? startedAgain(turn, service, end) : null;
      }
    }
    ServiceRun.Health health = service.health();
    Moment due = obstacle(service) == null ? judged : StatusRule.nextCheck(turn, service);
    return service
        .with(service.dependence().doubtedAt(doubted))
        .with(new ServiceRun.Health(health.answer(), due, Math.max(1, health.failures()), 0));
  }

  /**
   * The check of a unit or a program says that it has ended. Others may pass once it reconnects.
   */
  private static Moment recoveredAt(ServiceRun service) {
    Moment back = Objects.requireNonNull(service.dependence().known()).since();
    ServiceType type = service.spec().options().type();
    return type instanceof ServiceType.Systemd || type instanceof ServiceType.Run
        ? back
        : back.plus(NEWS_DELAY);
  }

  /** Elsewhere a failing status is about the machine, and not about the program. */
  private static boolean shouldRun(Turn turn, ServiceRun service) {
    TypeAdapter adapter = service.spec().setup().adapter();
    return turn.wantsRunning(service)
        && !turn.mustDemote(service)
        && service.failure() == null
        && !service.isStray()
        && (adapter == null || adapter.role() != ServiceRole.MASTER || service.promotion() != null);
  }

  /** A service whose start or promote has failed. It stays in its phase until that is judged. */
  static ServiceRun afterFailedStart(Turn turn, ServiceRun service, Endings.End end) {
    return startsProgram(service, end.action()) && service.failure() == null && !end.couldNotRun()
        ? service.with(service.dependence().failed(end, turn.now))
        : Endings.takeDown(Endings.fail(turn, service, end));
  }

  /** When that is judged at the latest; null if no start or promote awaits it. */
  static @Nullable Moment judgedAt(ServiceRun service) {
    Moment doubted = service.dependence().doubted();
    return doubted == null || service.dependence().failedStart() == null
        ? null
        : doubted.plus(NEWS_DELAY);
  }

  /** The next move of a service with a {@link #judgedAt}. */
  static ServiceRun judgeStart(Turn turn, ServiceRun service) {
    Endings.End end = Objects.requireNonNull(service.dependence().failedStart());
    ServiceRun judged = service.with(service.dependence().doubtedAt(null));
    if (!(service.phase() instanceof Phase.Starting
        || service.phase() instanceof Phase.Promoting)) {
      return judged; // the guards have taken it down
    }
    if (obstacle(service) != null || wasDisturbed(turn, service, turn.now)) {
      return startedAgain(turn, judged, end);
    }
    boolean mayWait = turn.wantsRunning(service) && !turn.mustDemote(service);
    return mayWait && turn.now.isBefore(Objects.requireNonNull(judgedAt(service)))
        ? service
        : Endings.takeDown(Endings.fail(turn, judged, end));
  }

  /**
   * Whether the other service has come back since this one began, and not long before it failed.
   */
  private static boolean wasDisturbed(Turn turn, ServiceRun service, Moment failed) {
    Moment back = Objects.requireNonNull(service.dependence().known()).since();
    Moment begun = service.dependence().begun();
    Duration unnoticed = CLIENT_TIMEOUT.plus(service.spec().statusInterval(turn.settings));
    return (begun == null || begun.isBefore(back)) && failed.isBefore(back.plus(unnoticed));
  }

  /** Takes this service alone down. It comes up again as one that has joined its group late. */
  private static ServiceRun startedAgain(Turn turn, ServiceRun service, Endings.End end) {
    turn.say(
        new RunnerReason.StartsAgain(service.name(), end.action(), end.outcome(), end.lastLine()));
    Promotion promotion = service.promotion();
    ServiceRun ended =
        service.with(service.dependence().begunAt(turn.now)).with(ServiceRun.Health.UNKNOWN);
    return promotion == null || promotion.bare()
        ? ended.with(new Phase.Stopping(RunnerReason.Why.TO_RECOVER))
        : ended.with(new Phase.Demoting());
  }

  /** What status says of a service that waits; null if it does not. */
  static @Nullable ServiceProblem problem(RunnerState state, ServiceRun service) {
    DependencyObstacle obstacle = obstacle(service);
    if (obstacle == null || !waits(state, service)) {
      return null;
    }
    String text = service.name() + " waits for " + obstacle.words();
    Finding finding =
        obstacle.cause() == Cause.AWAITS_RESTORE
            ? ProblemKind.SERVICE_AWAITS_RESTORE.of(
                text,
                "if the database has backups, run `koi replica restore --to latest`; to use it as"
                    + " it is, run `koi database begin`")
            : ProblemKind.SERVICE_WAITING.of(
                text,
                "it starts by itself; `koi why " + obstacle.place().group() + "` has the cause");
    return ServiceProblem.of(finding.ofService(service.name()));
  }

  private static boolean waits(RunnerState state, ServiceRun service) {
    Goal goal = state.goal();
    if (service.gone()
        || state.failed()
        || !(goal instanceof Goal.Up || goal instanceof Goal.Master)) {
      return false;
    }
    Phase phase = service.phase();
    return service.dependence().doubted() != null
        || (phase instanceof Phase.Stopped && startsProgram(service, Action.START))
        || (phase instanceof Phase.Started
            && goal instanceof Goal.Master
            && startsProgram(service, Action.PROMOTE));
  }
}
