package dev.koi.core.etcd;

import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Whether an elector can rule out that etcd was restored (SAFETY E12). A restore keeps etcd from
 * answering for at least the limit, so none lies between two reads that are closer together than
 * that.
 */
public final class Continuity {

  private final Duration limit;

  /** When the latest answered read was sent. */
  private @Nullable Moment lastRead;

  /** When the first answer after the last gap arrived. */
  private @Nullable Moment since;

  private boolean vouched;

  public Continuity(Duration limit) {
    this.limit = limit;
  }

  /** A linearizable read that was sent at {@code sent} has been answered. */
  public void read(Moment sent, Moment now) {
    if (isBroken(now)) {
      interrupt(now);
    }
    lastRead = sent;
  }

  /** The log was found to have gone back. */
  public void interrupt(Moment now) {
    since = now;
    vouched = false;
  }

  /**
   * A leader of the current term was acting at that moment. If that was after the gap, it was
   * elected after any restore in the gap, and the log has its {@link RestoreGuard}.
   */
  public void leaderActed(Moment at) {
    vouched |= since != null && !at.isBefore(since);
  }

  /** Whether etcd has not answered for so long that it may have been restored. */
  public boolean isBroken(Moment now) {
    return lastRead == null || now.heldSince(lastRead).compareTo(limit) >= 0;
  }

  /** Whether an election now needs no new {@link RestoreGuard}. */
  public boolean isVouched(Moment now) {
    return vouched && !isBroken(now);
  }

  /** When it breaks unless another read is answered; null before the first. */
  public @Nullable Moment deadline() {
    return lastRead == null ? null : lastRead.plus(limit);
  }
}
