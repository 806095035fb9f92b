package dev.koi.core.delay;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One measured delay.
 *
 * @param about the other node or the group; empty if it is about this node alone
 * @param limit of {@link Kind#LEASE}, the {@code lease_soft} of that lease; otherwise zero
 * @param wallMillis when it ended
 */
public record Delay(Kind kind, String about, Duration took, Duration limit, long wallMillis) {

  /** What was delayed. The words are part of the JSON and of the file. */
  public enum Kind {
    /** The daemon did not run, or was busy with one event. */
    PAUSE("pause"),
    /** A guard ran late (SAFETY G6). Unlike a pause of the daemon, that is the machine's. */
    GUARDS("guards"),
    /** Of the store's journal, or of the state file. */
    FLUSH("flush"),
    ROUND_TRIP("round-trip"),
    /** A node was not heard, and came back. A paused machine may not notice its own pause. */
    SILENCE("silence"),
    /** How much later than its interval a lease was renewed, under one leader. */
    RENEWAL("renewal"),
    /** The age of a lease when it was renewed or lost. */
    LEASE("lease");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }

    /** Null if there is none of this word. */
    public static @Nullable Kind named(String word) {
      for (Kind kind : values()) {
        if (kind.word.equals(word)) {
          return kind;
        }
      }
      return null;
    }
  }

  /**
   * Delays are compared within a series: one for each kind, but one for each group and its lease.
   */
  public String series() {
    return kind == Kind.LEASE ? kind.word + " " + about + " " + limit.toNanos() : kind.word;
  }
}
