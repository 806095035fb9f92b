package dev.koi.core.tenure;

import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node checks and registers its SCSI reservation key, and what it may do with groups
 * of class fence meanwhile (SAFETY R9). One program runs at a time. The state is updated in place;
 * time comes as an argument, and effects leave as {@link Action}s.
 */
public final class DiskRegistration {

  /** Between two checks, and between two attempts to register. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /**
   * What the decision depends on.
   *
   * @param inUse a group that may have unwritten data for the disk on this node; null if none has
   * @param mayBeFenced a fence may remove the key at any moment, so no check proves anything
   * @param maintained the node is in maintenance, so no program is started
   * @param timeout of a program
   */
  public record Facts(
      @Nullable GroupName inUse, boolean mayBeFenced, boolean maintained, Duration timeout) {}

  /** What the caller must do. It reports the end of each program to {@link #ended}. */
  public enum Action {
    CHECK,
    REGISTER,
    /** Kill the program, which is over its time. */
    KILL,
  }

  /** What a program found. */
  public sealed interface Result {

    /**
     * Every device is reserved, and this node can write to it.
     *
     * @param volatileDevice one that forgets its reservation without power; null if none does
     */
    record Registered(@Nullable String volatileDevice) implements Result {}

    /** A device lacks the key or the reservation. */
    record Missing(String why) implements Result {}

    /** The devices could not be asked or changed. */
    record Failed(String why) implements Result {}

    /** The program did not end in time. */
    record TimedOut(Duration after) implements Result {}
  }

  /**
   * What follows for the node's groups of class fence.
   *
   * @param last null before the first result
   * @param candidate it may take a grant
   * @param mustGiveUp it must not keep one
   * @param blockedBy the group that keeps it from registering; null if none does
   */
  public record Standing(
      @Nullable Result last,
      boolean candidate,
      boolean mustGiveUp,
      @Nullable GroupName blockedBy) {}

  private @Nullable Result last;
  private @Nullable Action running;
  private boolean killed;

  /** When the running program is over its time, or else when the next one is due; null: now. */
  private @Nullable Moment due;

  /** The devices have said so, and nothing has said otherwise since. */
  private boolean missing;

  /** A fence was possible after the latest program began. */
  private boolean outdated;

  /** The running program was begun with other settings. */
  private boolean discarded;

  /** The next program registers as soon as it may, without waiting for {@link #due}. */
  private boolean urgent;

  private @Nullable Facts facts;

  /** What to do now; null: nothing. */
  public @Nullable Action step(Facts next, Moment now) {
    facts = next;
    outdated |= next.mayBeFenced();
    boolean isDue = due == null || !now.isBefore(due);
    if (running != null) {
      if (killed || !isDue) {
        return null;
      }
      killed = true;
      last = discarded ? null : new Result.TimedOut(next.timeout());
      return Action.KILL;
    }
    boolean registers = missing && next.inUse() == null;
    boolean early = (outdated && !next.mayBeFenced()) || (registers && urgent);
    if (next.maintained() || !(isDue || early)) {
      return null;
    }
    running = registers ? Action.REGISTER : Action.CHECK;
    urgent = false;
    outdated = next.mayBeFenced();
    due = now.plus(next.timeout());
    return running;
  }

  /** The running program has ended. */
  public void ended(Result result, Moment now) {
    boolean checked = running == Action.CHECK;
    running = null;
    due = discarded ? null : now.plus(INTERVAL);
    if (!discarded && !killed) {
      last = result;
      missing = result instanceof Result.Missing || (missing && result instanceof Result.Failed);
      urgent = checked && missing;
    }
    discarded = false;
    killed = false;
  }

  /** The devices or the key have changed, so nothing is known. */
  public void forget() {
    last = null;
    missing = false;
    discarded = running != null;
    due = discarded ? due : null;
  }

  public Standing standing() {
    boolean candidate = last instanceof Result.Registered && !outdated && !isRegistering();
    return new Standing(last, candidate, missing, missing && facts != null ? facts.inUse() : null);
  }

  public boolean isRunning() {
    return running != null;
  }

  public boolean isRegistering() {
    return running == Action.REGISTER;
  }

  /** When {@link #step} is due without an event; null: never. */
  public @Nullable Moment nextWake() {
    boolean waits = running == null ? facts != null && facts.maintained() : killed;
    return waits ? null : due;
  }
}
