package dev.koi.core.heard;

import dev.koi.core.time.Moment;
import dev.koi.core.time.RecentTimes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node keeps losing its leader, so that it would be no steadier a master (SAFETY L5).
 */
public final class LeaderContact {

  /** Fewer than a master's suspensions that count, and more than the loss of one leader causes. */
  private static final int LOSSES = 3;

  /** It outlasts the request for a move that the same disturbance has caused on the master. */
  private static final Duration REPORTED_FOR = Duration.ofSeconds(30);

  private final RecentTimes losses = new RecentTimes(LOSSES, Duration.ofMinutes(1));
  private @Nullable Moment lastContact;
  private @Nullable Moment frequent;

  /**
   * Call it with each decision.
   *
   * @param hasLeader whether this node is or follows a leader with a quorum
   * @param pause a longer time between two calls means that this node stood still
   */
  public void step(boolean hasLeader, Duration pause, Moment now) {
    boolean lost =
        lastContact != null && (!hasLeader || now.since(lastContact).compareTo(pause) > 0);
    if (lost && losses.add(now)) {
      frequent = now;
    }
    lastContact = hasLeader ? now : null;
  }

  public boolean isUnsteady(Moment now) {
    return frequent != null && now.since(frequent).compareTo(REPORTED_FOR) < 0;
  }
}
