package dev.koi.core.runner;

import dev.koi.core.lease.Suspension.Scope;
import dev.koi.core.message.Action;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import org.jspecify.annotations.Nullable;

/** Whether a group's services allow a suspension, and what one does to their state. */
public final class SuspensionRules {

  private SuspensionRules() {}

  /** What the guards may freeze (SAFETY S1); null if the group must be demoted instead. */
  public static @Nullable Scope scope(RunnerState state) {
    if (!state.isMaster()) {
      return null;
    }
    Scope widest = null;
    for (ServiceRun service : state.services().values()) {
      if (!isUnaffected(service)) {
        Scope own = scope(service);
        if (own == null) {
          return null;
        }
        widest = widest == null || own.compareTo(widest) > 0 ? own : widest;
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
   * A service in each step of a suspension, and in the first one after it. Its script's time starts
   * again, a check that was frozen does not count, and an address is due to be promoted again.
   */
  static ServiceRun suspended(ServiceRun service, Moment now) {
    if (isUnaffected(service)) {
      return service;
    }
    Phase phase = service.phase();
    boolean removed =
        isPromotedAddress(service)
            && (phase instanceof Phase.Promoted || phase instanceof Phase.Promoting);
    ServiceRun next = removed ? service.with(new Phase.Started()) : service;
    Running running = service.running();
    if (running == null) {
      return next;
    }
    boolean dropped = removed || (running.action() == Action.STATUS && phase.isUp());
    Running.Fate fate = dropped ? Running.Fate.DROPPED : running.fate();
    return next.withRunning(running.doomed(fate, now.plus(running.given())));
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
