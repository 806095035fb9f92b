package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.reason.RunnerReason.Why;
import dev.koi.core.service.ServiceType;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Who waits for whom: lower priorities go first on start and promote, higher ones on demote and stop,
 * equal ones together. A service without a priority waits for nobody, and nobody waits for it.
 * Of nested mounts with one priority, the outer is promoted first and demoted last.
 */
final class Order {

  private Order() {}

  static boolean mayStart(Turn turn, ServiceRun service) {
    return lower(turn, service, s -> turn.wantsRunning(s) && !s.phase().isUp());
  }

  static boolean mayPromote(Turn turn, ServiceRun service) {
    Predicate<ServiceRun> pending =
        s ->
            turn.wantsPromoted(s)
                && !(s.phase() instanceof Phase.Promoted)
                && !DependencyRules.isDeferred(turn, s);
    Predicate<ServiceRun> deferred = s -> awaitsDatabase(turn, s, pending);
    return !deferred.test(service)
        && lower(turn, service, mayNeedAddress(service) ? pending : pending.and(deferred.negate()))
        && nested(turn, service, pending.and(s -> isInside(service, s)));
  }

  /**
   * An address is added after the group's database is promoted, so that no client reaches a read-only
   * server. The priorities hold if they put a service between the two, as that may need the address.
   */
  private static boolean awaitsDatabase(Turn turn, ServiceRun service, Predicate<ServiceRun> pending) {
    return service.spec().options().type() instanceof ServiceType.Vip
        && turn.services.values().stream()
            .filter(s -> s.spec().options().isDatabase() && pending.test(s))
            .anyMatch(database -> !isNeededBefore(turn, service, database));
  }

  private static boolean isNeededBefore(Turn turn, ServiceRun address, ServiceRun database) {
    int from = priorityOr(address, Integer.MAX_VALUE);
    return !lower(turn, database, s -> priorityOr(s, from) > from && mayNeedAddress(s));
  }

  private static boolean mayNeedAddress(ServiceRun service) {
    return service.script(Action.PROMOTE) != null
        && !service.spec().options().isDatabase()
        && !(service.spec().options().type() instanceof ServiceType.Vip);
  }

  /**
   * A demote goes on as soon as those before it have ended well, not only when they are confirmed:
   * each confirmation would cost the hand-over the time of a status script.
   */
  static boolean mayDemote(Turn turn, ServiceRun service) {
    Predicate<ServiceRun> pending =
        s -> turn.mustDemote(s) && !hasDemoted(s.phase()) && !outlastsReplica(turn, s);
    return !outlastsReplica(turn, service)
        && higher(turn, service, pending)
        && nested(turn, service, pending.and(s -> isInside(s, service)));
  }

  /** Whether no other mount is in the way. */
  private static boolean nested(Turn turn, ServiceRun service, Predicate<ServiceRun> inTheWay) {
    return service.spec().options().mount() == null || turn.services.values().stream().noneMatch(inTheWay);
  }

  private static boolean isInside(ServiceRun inner, ServiceRun outer) {
    return Objects.equals(inner.spec().priority(), outer.spec().priority())
        && inner.spec().options().mountsBelow(outer.spec().options());
  }

  /**
   * While the lease lasts, an address stays until the group's replicated service is demoted, whatever their
   * priorities. Without the address, that service could not close its clients' connections.
   */
  private static boolean outlastsReplica(Turn turn, ServiceRun service) {
    return service.spec().options().type() instanceof ServiceType.Vip
        && service.phase() instanceof Phase.Promoted
        && turn.goal.urgency() == null
        && turn.services.values().stream()
            .anyMatch(
                s ->
                    s.spec().options().replication() != null
                        && turn.mustDemote(s)
                        && (s.phase() instanceof Phase.Promoted || s.phase() instanceof Phase.Demoting)
                        && priorityOr(s, Integer.MAX_VALUE) <= priorityOr(service, -1));
  }

  /** A stop that shall confirm a demotion goes at once, but not before what stands on the service. */
  static boolean mayRescue(Turn turn, ServiceRun service) {
    return higher(
        turn,
        service,
        s ->
            s.phase() instanceof Phase.RescueStop
                || s.phase() instanceof Phase.EmergencyDemote
                || isCleanUpStop(s.phase()));
  }

  /** The clean-up of a service that has nothing to confirm. */
  static boolean isCleanUpStop(Phase phase) {
    return phase instanceof Phase.Stopping stopping && stopping.after() == Why.CLEAN_UP;
  }

  static boolean mayStop(Turn turn, ServiceRun service) {
    return higher(turn, service, s -> !turn.wantsRunning(s) && !hasStopped(s.phase()));
  }

  private static boolean hasDemoted(Phase phase) {
    return switch (phase) {
      case Phase.Confirming _, Phase.Surveying _, Phase.Sweeping _ -> true;
      case Phase.RescueStatus _ -> true;
      case Phase.RescueSurvey survey -> survey.awaitUntil() == null;
      case Phase.Failing _, Phase.Stopping _, Phase.Failed _, Phase.Unconfirmed _ -> true;
      case Phase.Stopped _, Phase.Asked _, Phase.Starting _, Phase.Started _ -> false;
      case Phase.Promoting _, Phase.Promoted _ -> false;
      case Phase.Demoting _, Phase.EmergencyDemote _ -> false;
      // After a cut all demotes come first, then all stops: there is no time to wait for one.
      case Phase.RescueStop stop -> stop.why() != Why.NOT_CONFIRMED;
    };
  }

  private static boolean hasStopped(Phase phase) {
    boolean asked = phase instanceof Phase.Asked;
    return asked || phase.isDown() || (phase instanceof Phase.Failing failing && failing.then().isDown());
  }

  /** Whether no service of a lower priority is in the way. */
  private static boolean lower(Turn turn, ServiceRun service, Predicate<ServiceRun> inTheWay) {
    Integer mine = service.spec().priority();
    return mine == null
        || turn.services.values().stream()
            .noneMatch(s -> priorityOr(s, mine) < mine && inTheWay.test(s));
  }

  private static boolean higher(Turn turn, ServiceRun service, Predicate<ServiceRun> inTheWay) {
    Integer mine = service.spec().priority();
    return mine == null
        || turn.services.values().stream()
            .noneMatch(s -> priorityOr(s, mine) > mine && inTheWay.test(s));
  }

  private static int priorityOr(ServiceRun service, int none) {
    Integer priority = service.spec().priority();
    return priority == null ? none : priority;
  }
}
