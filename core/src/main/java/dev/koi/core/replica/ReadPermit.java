package dev.koi.core.replica;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Whether a standby may serve reads. */
final class ReadPermit {

  /** How much longer than its lag is known a standby may serve reads while it follows anew. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private @Nullable Moment until;

  boolean isHeld() {
    return until != null;
  }

  void withdraw() {
    until = null;
  }

  /**
   * While the group has no master, no standby can fall behind.
   *
   * @param lagKnownUntil null unless it follows the master with a known lag
   */
  void update(
      @Nullable Moment lagKnownUntil, @Nullable GroupState group, WakeTime wake, Moment now) {
    ReplicaSet set = group == null ? null : group.replicas();
    boolean vacant = group != null && set != null && (group.holder() == null || !set.promoted());
    if (lagKnownUntil != null) {
      until = lagKnownUntil.plus(GRACE);
      wake.at(lagKnownUntil);
    } else if (until != null && (vacant || now.isBefore(until))) {
      until = vacant ? now.plus(GRACE.multipliedBy(2)) : until;
      wake.at(vacant ? now.plus(GRACE) : until);
    } else {
      until = null;
    }
  }
}
