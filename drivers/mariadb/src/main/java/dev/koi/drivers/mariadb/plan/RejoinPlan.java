package dev.koi.drivers.mariadb.plan;

/** What {@code follow} does with a node's data, and why. */
public enum RejoinPlan {
  WITHIN_HISTORY(Step.STREAM, "the master has all its transactions"),
  EXISTING_REPLICA(Step.STREAM, "it has replicated with the master, and has the same transactions"),
  UNACKNOWLEDGED(Step.RECOVER, "it has commits that nobody acknowledged"),
  NO_DATA(Step.REPLACE, "it has no data"),
  AHEAD(Step.REPLACE, "it has applied commits that nobody acknowledged"),
  LOG_PURGED(Step.REPLACE, "the master no longer has the binary log that it needs"),
  GAP(Step.REPLACE, "the master has commits that are in no binary log"),
  INCOMPLETE(Step.REPLACE, "it may lack commits that the master cannot send again"),
  OLD_LOG(Step.REPLACE, "it lacks commits that an older major version may have logged"),
  HIDDEN_WRITES(Step.PRESERVE, "its GTIDs no longer say what was written to it"),
  ORDERED(Step.REPLACE, "a new copy was ordered"),
  ORDERED_WITH_WRITES(Step.PRESERVE, "a new copy was ordered"),
  GIVEN_UP(Step.PRESERVE, "it has commits that the master lacks"),
  UNRELATED(Step.PRESERVE, "its data is not known to be the master's"),
  HANDED_BACK(Step.PRESERVE, "its data is from before the service returned to koi"),
  INTERRUPTED_DDL(Step.PRESERVE, "a crash has interrupted DDL on it"),
  ERRANT(Step.REFUSE, "it has transactions of its own");

  /** What happens to the data. */
  public enum Step {
    /** It is kept, and replicates from where it is. */
    STREAM,
    /** Crash recovery removes what was only prepared. Then a new plan is made. */
    RECOVER,
    /** The master is copied, and the old data is set aside until {@code keep_aside} removes it. */
    REPLACE,
    /** The master is copied, and the old data is set aside until an order deletes it. */
    PRESERVE,
    /** Nothing happens until the administrator decides. */
    REFUSE
  }

  private final Step step;
  private final String reason;

  RejoinPlan(Step step, String reason) {
    this.step = step;
    this.reason = reason;
  }

  public Step step() {
    return step;
  }

  public String reason() {
    return reason;
  }
}
