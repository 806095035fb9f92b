package dev.koi.core.message;

import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;

/** What a runner does with the epoch that it holds. */
public record Held(Epoch epoch, Timing timing, Phase phase, Continuity continuity) {

  /** Whether it is promoted and does not serve, but may still resume. */
  public boolean isSuspended() {
    return phase == Phase.PROMOTED && continuity == Continuity.SUSPENDED;
  }

  /** Whether a suspension or a silence has interrupted the master (SAFETY S7). */
  public enum Continuity {
    STEADY,
    /** It has not served since its lease lapsed. */
    SUSPENDED,
    /** It serves again, and its standbys may not have reconnected yet. */
    RESUMED,
  }

  /** How far it is. */
  public enum Phase {
    /** It renews, and nothing has been promoted yet. */
    GRANTED,
    PROMOTING,
    PROMOTED,
    DEMOTING,
    /** The lease was lost and the demotion is not confirmed. */
    UNCONFIRMED,
  }
}
