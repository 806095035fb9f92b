package dev.koi.core.elector;

import dev.koi.core.lease.Timing;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides when a leader gives the holders a moment to renew (SAFETY S6). */
public final class RenewalGrace {

  private static final int MAX_IN_A_ROW = 3;
  private static final Duration LONGEST = Duration.ofSeconds(3);

  private int given;
  private long term;
  private boolean led;
  private @Nullable Moment stepped;
  private @Nullable Moment steadySince;

  /** How long it lasts for this lease. */
  static Duration of(Timing lease) {
    Duration half = lease.electorWait().dividedBy(2);
    return half.compareTo(LONGEST) < 0 ? half : LONGEST;
  }

  /**
   * Returns whether a grace begins now. A leader calls it with each heartbeat at least.
   *
   * @param hasLeader whether this node is or follows a leader with a quorum
   */
  public boolean step(
      long currentTerm, boolean leads, boolean hasLeader, Timing lease, Moment now) {
    boolean paused =
        leads && stepped != null && now.since(stepped).compareTo(of(lease).dividedBy(2)) > 0;
    boolean disturbed = paused || currentTerm != term || leads != led;
    stepped = now;
    term = currentTerm;
    led = leads;
    if (disturbed || !hasLeader || steadySince == null) {
      steadySince = now;
    } else if (now.since(steadySince).compareTo(lease.electorWait()) > 0) {
      given = 0;
    }
    boolean begins = leads && disturbed && given < MAX_IN_A_ROW;
    given += begins ? 1 : 0;
    return begins;
  }
}
