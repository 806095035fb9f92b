package dev.koi.node.base;

import org.jspecify.annotations.Nullable;

/**
 * What came of a {@link PeerRequest}.
 *
 * @param value null unless it was answered
 * @param why the cause of any other outcome, as a clause
 */
public record PeerAnswer<A>(Outcome outcome, @Nullable A value, String why) {

  /** How a call can end. */
  public enum Outcome {
    ANSWERED,
    REFUSED,
    UNREADABLE,
    TIMED_OUT,
  }
}
