package dev.koi.core.replica;

import dev.koi.core.replication.Position;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How far a standby is behind its master. It compares each position with one that the master read
 * before, so writes that are under way do not count as lag.
 */
final class LagMeter {
  /** Asks for the master's last monitored position, and for no new call. */
  static final long NONCE = 0;

  private static final Duration MIN_VALID = Duration.ofSeconds(5);
  private static final int VALID_INTERVALS = 3;

  private @Nullable Position master;
  private @Nullable Long received;
  private @Nullable Long readable;
  private @Nullable Moment validUntil;

  /** It follows another master, or the same one anew. */
  void reset() {
    master = null;
  }

  void masterIsAt(Position position) {
    master = position;
  }

  /**
   * A monitoring call has answered. Each answer of the master is used once.
   *
   * @param seen what the standby's clients can read
   */
  void monitored(Position position, Position seen, Duration interval, Moment now) {
    Long lag = master == null ? null : position.lagBehind(master);
    if (master != null && lag != null) {
      Duration valid = interval.multipliedBy(VALID_INTERVALS);
      received = lag;
      readable = seen.lagBehind(master);
      validUntil = now.plus(valid.compareTo(MIN_VALID) > 0 ? valid : MIN_VALID);
    }
    master = null;
  }

  /** When the last result becomes too old; null if there is none. */
  @Nullable Moment validUntil() {
    return validUntil;
  }

  boolean isValid(Moment now) {
    return validUntil != null && now.isBefore(validUntil);
  }

  /** By what it holds; null if that was never measured. */
  @Nullable Long received() {
    return received;
  }

  /** By what its clients can read; null if that is not known. */
  @Nullable Long readable() {
    return readable;
  }
}
