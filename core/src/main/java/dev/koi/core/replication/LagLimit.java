package dev.koi.core.replication;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a failover of an asynchronous group may lose (SAFETY D7).
 *
 * @param max in the unit of a position's last number
 * @param master a recent position of the master; null while none is known
 */
public record LagLimit(long max, @Nullable Position master) {
  /** How often the master's position is committed. */
  public static final Duration RECORD_INTERVAL = Duration.ofSeconds(1);

  /** The same with a further position that the master is known to have reached. */
  public LagLimit atLeast(@Nullable Position reached) {
    return reached == null
        ? this
        : new LagLimit(max, master == null ? reached : master.max(reached));
  }

  /** How far the position is behind the master; null if that is unknown, or more than the limit. */
  public @Nullable Long tolerated(Position position) {
    Long lag = master == null ? null : position.lagBehind(master);
    return lag != null && lag <= max ? lag : null;
  }
}
