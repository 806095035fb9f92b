package dev.koi.core.agreed;

/**
 * How it is known that a holder is not promoted any more and never will be under its epoch, so that nobody
 * need wait for time to end it (SAFETY E6).
 */
public sealed interface Proof {

  /** It demoted, and said so itself (E6a). */
  record Demoted() implements Proof {}

  /** The same, and its daemon ends: a clean stop (E6a). */
  record Stopped() implements Proof {}

  /** Its daemon is gone or stands still, and its guards demoted it (E6a). */
  record TakenDown() implements Proof {}

  /** Its machine has booted since (E6b). */
  record Rebooted() implements Proof {}

  /** Its daemon has begun anew since, and has cleaned up what the run before left behind (E6b). */
  record Restarted() implements Proof {}

  /** Its machine was fenced: the agent succeeded (E6c). */
  record Fenced() implements Proof {}

  /**
   * A person has seen that it is down for good (E6d).
   *
   * @param by who says so
   * @param reason how that is known, or what became of it; empty if nothing was said
   */
  record ConfirmedDead(String by, String reason) implements Proof {}
}
