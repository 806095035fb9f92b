package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import org.jspecify.annotations.Nullable;

/**
 * What a runner reports about the replicated service of a group.
 *
 * @param lineage the last epoch in which it was promoted or finished {@code follow}; {@link
 *     Epoch#NONE} if there is none
 * @param position from the last monitoring call; null if that failed, or none began since the state
 *     changed
 * @param wiped whether it has lost data: its position is below its own high-water mark
 * @param applied on the master, the latest sync assignment in force; otherwise null
 * @param answer the final position for the latest vacancy; null while the first call is running
 * @param lag of a standby behind its master, as it has measured that; null if it is not known
 * @param lagSeconds the age of the oldest change that a standby has not applied; null if it is not
 *     known
 */
public record ReplicaReport(
    ReplicationPolicy policy,
    State state,
    Epoch lineage,
    @Nullable Position position,
    boolean wiped,
    @Nullable Applied applied,
    @Nullable FinalAnswer answer,
    @Nullable Long lag,
    @Nullable Long lagSeconds,
    ReplicaFacts facts) {

  /** A report without lag and facts. */
  public ReplicaReport(
      ReplicationPolicy policy,
      State state,
      Epoch lineage,
      @Nullable Position position,
      boolean wiped,
      @Nullable Applied applied,
      @Nullable FinalAnswer answer) {
    this(policy, state, lineage, position, wiped, applied, answer, null, null, ReplicaFacts.NONE);
  }

  /** What the replica does. */
  public enum State {
    /** It follows nobody: there is no master, or the service is not started. */
    IDLE,
    /** {@code follow} is running. */
    JOINING,
    /** {@code follow} failed and will be tried again. */
    FOLLOW_FAILED,
    /** It replicates from the master of its lineage. */
    FOLLOWING,
    /** It is promoted in the epoch of its lineage. */
    MASTER,
  }

  /**
   * A sync assignment is in force.
   *
   * @param position read afterwards, so it covers all writes acknowledged under earlier assignments
   */
  public record Applied(long number, Position position) {

    /**
     * The service says that it has acknowledged writes outside its assignment, which the standbys
     * may lack. No assignment has this number, so an older leader takes it for one that is not
     * applied.
     */
    public static final Applied UNPROTECTED = new Applied(0, Position.ZERO);
  }

  /**
   * The result of a final {@code position} call.
   *
   * @param vacancy the epoch whose end the runner had seen committed before the call began
   * @param position null if the call failed
   * @param reached if it failed: the highest position that the replica is known to have had; null
   *     if it has lost data since. It proves nothing, and only guides {@code --accept-data-loss}
   * @param backlog how much of its data it must still apply before it can serve. It only orders the
   *     replicas that have every acknowledged write
   * @param version of a service whose replicas cannot follow a newer master, as 1000 × major +
   *     minor; 0 if it does not say
   */
  public record FinalAnswer(
      Epoch vacancy,
      @Nullable Position position,
      @Nullable Position reached,
      long backlog,
      int version) {

    public FinalAnswer(
        Epoch vacancy, @Nullable Position position, @Nullable Position reached, long backlog) {
      this(vacancy, position, reached, backlog, 0);
    }

    public FinalAnswer(Epoch vacancy, @Nullable Position position, @Nullable Position reached) {
      this(vacancy, position, reached, 0);
    }

    public FinalAnswer(Epoch vacancy, @Nullable Position position) {
      this(vacancy, position, null);
    }
  }

  public boolean follows(Epoch epoch) {
    return state == State.FOLLOWING && lineage.equals(epoch);
  }

  public boolean isMasterOf(Epoch epoch) {
    return state == State.MASTER && lineage.equals(epoch);
  }

  /** Whether it has lost all its data. Every standby reaches its position then (SAFETY D3). */
  public boolean isEmptied() {
    return isEmptied(wiped, position);
  }

  /** The same for a replica whose report is not made yet. */
  public static boolean isEmptied(boolean wiped, @Nullable Position position) {
    return wiped && position != null && position.isZero();
  }

  /**
   * Says only whether there is a monitored position: its value changes all the time. No election
   * reads lag or facts.
   */
  public ReplicaReport withoutPosition() {
    Position known = position == null ? null : Position.ZERO;
    return new ReplicaReport(policy, state, lineage, known, wiped, applied, answer);
  }
}
