package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.TimelineHistory;

/** Decides what precedes a promotion, and what follows from one that koi has not made. */
public final class PromotionPlanner {
  private PromotionPlanner() {}

  /** What happens to limits such as max_connections that a standby has taken from its primary. */
  public enum Limits {
    UNCHANGED,
    KEPT_FOR_LOGICAL_SLOT,
    KEPT_FOR_SUMMARIZER,
    LOWERED_BY_RESTART
  }

  public static Limits limits(
      boolean loweringIsDue, long version, boolean hasLogicalSlot, boolean awaitsSummaries) {
    if (!loweringIsDue) {
      return Limits.UNCHANGED;
    }
    if (awaitsSummaries) {
      return Limits.KEPT_FOR_SUMMARIZER;
    }
    return version >= 16 && hasLogicalSlot
        ? Limits.KEPT_FOR_LOGICAL_SLOT
        : Limits.LOWERED_BY_RESTART;
  }

  /** What it means that a server of koi's has run as a primary without standby.signal. */
  public enum ForeignPrimary {
    HARMLESS,
    /** The master ran without koi's settings, so its commits waited for no standby. */
    UNPROTECTED,
    /** A standby was promoted. With koi's settings it has acknowledged no commit. */
    DIVERGED,
    /** A standby ran with other settings. It may have acknowledged commits, and is left alone. */
    INDEPENDENT
  }

  public static ForeignPrimary foreignPrimary(
      TimelineHistory.Origin origin, String node, String syncSetting, boolean hadKoiSettings) {
    if (origin.promotedOn().equals(Standbys.name(node))) {
      return hadKoiSettings ? ForeignPrimary.HARMLESS : ForeignPrimary.UNPROTECTED;
    }
    if (!syncSetting.equals(Standbys.NONE.setting()) || origin.restoredByHand()) {
      return ForeignPrimary.HARMLESS;
    }
    return hadKoiSettings ? ForeignPrimary.DIVERGED : ForeignPrimary.INDEPENDENT;
  }

  /**
   * A standby's own writes must not outrank the master's, so its position stays just after the
   * fork. Without a new timeline, nothing tells where that is.
   */
  public static Position divergedPosition(TimelineHistory.Origin origin) {
    Position fork = origin.foreignFork();
    return fork == null ? new Position(1, 1) : new Position(fork.timeline(), fork.lsn() + 1);
  }
}
