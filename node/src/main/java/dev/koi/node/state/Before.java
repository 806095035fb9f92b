package dev.koi.node.state;

import dev.koi.core.agreed.Traces;
import dev.koi.core.message.Message.Released;
import dev.koi.core.name.Epoch;
import org.jspecify.annotations.Nullable;

/**
 * How the run before ended.
 *
 * @param unclean whether it did not end in good order
 * @param held what it held then, null if nothing
 * @param lives whether that may still be promoted
 * @param traces what it may have left, whatever the files say now
 */
public record Before(boolean unclean, @Nullable Released held, boolean lives, Traces traces) {

  /** It left nothing. */
  public static final Before CLEAN = new Before(false, null, false, Traces.NONE);

  /** What it held then, {@link Epoch#NONE} if nothing. */
  public Epoch epoch() {
    return held == null ? Epoch.NONE : held.epoch();
  }
}
