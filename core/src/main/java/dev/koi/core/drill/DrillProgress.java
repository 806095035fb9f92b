package dev.koi.core.drill;

import org.jspecify.annotations.Nullable;

/**
 * How far one node is with its part in the present stage of a drill.
 *
 * @param watching it probes, or waits to cause the fault, and must go on hearing of the drill
 * @param measure what an observer or a restore has measured
 * @param failure while it is {@code WORKING}, the work on its node that it waits for
 */
public record DrillProgress(
    State state,
    boolean watching,
    DrillResult.@Nullable Measure measure,
    DrillResult.@Nullable Failure failure) {

  /** Of a node without a part. */
  public static final DrillProgress NONE = new DrillProgress(State.DONE, false, null, null);

  /** How it stands. */
  public enum State {
    WORKING,
    DONE,
    FAILED,
    /** Its probe does not allow the failover, for the reason in the failure. Nobody is to blame. */
    REFUSED,
    /** Its daemon has restarted, and has lost what it had observed. */
    FORGOTTEN,
  }

  public boolean isBusy() {
    return state == State.WORKING || watching;
  }
}
