package dev.koi.core.runner;

import dev.koi.core.guard.Leftover;
import dev.koi.core.message.Action;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import org.jspecify.annotations.Nullable;

/** What a suspension of its group does with a service, or why it allows none (SAFETY S1). */
public enum SuspensionRole {
  /** It has neither promote nor demote, so it keeps running. */
  UNAFFECTED,
  /** A virtual IP, which is removed. */
  ADDRESS,
  /** It is frozen, if its status has found the server among koi's processes. */
  DATABASE,
  /** It is frozen, because it says {@code suspend true}. */
  DECLARED,
  /** The same for a unit, if its status has found all of it in its slice (SAFETY S8). */
  DECLARED_UNIT,
  /** It says {@code suspend false}. */
  TURNED_OFF,
  /** It has a mount, a unit, a container or an address that koi cannot restore. */
  HAS_LEFTOVER,
  /** Only its demote is known to end what it does. */
  NEEDS_DEMOTE;

  /** The role of a service with these settings and scripts. */
  public static SuspensionRole of(ServiceSpec spec) {
    ServiceOptions options = spec.options();
    if (Boolean.FALSE.equals(options.suspend())) {
      return TURNED_OFF;
    }
    Leftover unit = frozenUnit(options);
    if (!spec.leftovers().stream().allMatch(each -> each.isOfVip() || each.equals(unit))) {
      return HAS_LEFTOVER;
    }
    if (unit != null) {
      return DECLARED_UNIT;
    }
    if (options.type() instanceof ServiceType.Vip) {
      return ADDRESS;
    }
    if (options.isDatabase()) {
      return DATABASE;
    }
    if (options.mayBeFrozen()) {
      return DECLARED;
    }
    boolean promotable =
        spec.scripts().containsKey(Action.PROMOTE) || spec.scripts().containsKey(Action.DEMOTE);
    return promotable || options.replication() != null ? NEEDS_DEMOTE : UNAFFECTED;
  }

  /** The unit that a suspension freezes; null if the service has none. */
  public static @Nullable Leftover frozenUnit(ServiceOptions options) {
    return options.mayBeFrozen() && options.type() instanceof ServiceType.Systemd(String unit)
        ? Leftover.named(unit)
        : null;
  }
}
