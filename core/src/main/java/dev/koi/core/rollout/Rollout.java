package dev.koi.core.rollout;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The latest roll-out that a user began.
 *
 * @param id random and positive
 * @param revision the one that it rolls out
 * @param former the one that is restored if it fails; {@link #NO_FORMER} if none is
 * @param operation null if it rolls out a revision
 * @param failure why it stopped; null if it did not
 * @param faults those of the nodes when it began; null if they are not stored, or no longer needed
 * @param reason the {@code --reason} of a drill, for its report; else null
 */
public record Rollout(
    long id,
    Phase phase,
    long revision,
    long former,
    @Nullable Operation operation,
    RolloutOptions options,
    long startedMillis,
    @Nullable String by,
    @Nullable String failure,
    @Nullable List<PriorFault> faults,
    @Nullable String reason) {

  public static final long NO_FORMER = -1;

  /** How far it is. */
  public enum Phase {
    RUNNING,
    TAKING_BACK,
    DONE,
    TAKEN_BACK,
    FAILED;

    /** As the API says it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Who begins an operation, when and how. */
  public record Start(
      long id,
      RolloutOptions options,
      long timeMillis,
      @Nullable String by,
      @Nullable List<PriorFault> faults,
      @Nullable String reason) {}

  public boolean isUnderWay() {
    return phase == Phase.RUNNING || phase == Phase.TAKING_BACK;
  }

  /** Such as {@code the roll-out of revision 4}. */
  public String words() {
    return operation == null
        ? "the roll-out of revision " + revision
        : "the " + operation.verb().word() + " of " + operation.subject();
  }

  Rollout with(Operation next) {
    return new Rollout(
        id, phase, revision, former, next, options, startedMillis, by, failure, faults, reason);
  }

  Rollout with(RolloutOptions next) {
    return new Rollout(
        id, phase, revision, former, operation, next, startedMillis, by, failure, faults, reason);
  }

  Rollout in(Phase next, @Nullable String why) {
    return new Rollout(
        id, next, revision, former, operation, options, startedMillis, by, why, null, reason);
  }
}
