package dev.koi.core.replica;

import dev.koi.core.service.StandbyOf;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node's replica can serve reads.
 *
 * @param lag of what its clients read; null if it is not known
 */
public record StandbyState(Kind kind, @Nullable Long lag) {
  public static final StandbyState ABSENT = new StandbyState(Kind.ABSENT, null);

  /** What the replica is. */
  public enum Kind {
    /** It is missing or down, or has not followed a master for some time. */
    ABSENT,
    MASTER,
    /** It was a standby a moment ago, or when its master was lost. The lag is of that time. */
    INTERRUPTED,
    FOLLOWING,
  }

  /**
   * Why a service with this rule must not run on this node; null if it may.
   *
   * @param runsHere a service that runs stays through a failover of the replicas, and no other
   *     starts
   */
  public @Nullable String objection(StandbyOf rule, boolean runsHere) {
    String absent = "it has no following standby of " + rule.group();
    return switch (kind) {
      case ABSENT -> absent;
      case MASTER -> "it is the master of " + rule.group() + ", and no standby";
      case INTERRUPTED -> runsHere ? lagObjection(rule) : absent;
      case FOLLOWING -> lagObjection(rule);
    };
  }

  private @Nullable String lagObjection(StandbyOf rule) {
    Long max = rule.maxLag();
    return max == null || (lag != null && lag <= max)
        ? null
        : "its standby of %s is not known to be within max_lag".formatted(rule.group());
  }
}
