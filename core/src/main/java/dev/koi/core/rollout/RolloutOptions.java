package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a roll-out proceeds.
 *
 * @param inPlace a master is restarted where it is, and not moved
 * @param mayInterrupt the user has agreed to restarting a master that has no standby
 * @param settleMillis how long a node must stay healthy before the next one is changed
 * @param readyMillis how long a node may stay unhealthy while none of its scripts works on that
 * @param keepsLocal {@code GROUP/SERVICE} of a service that the revision lacks, and that goes on as
 *     a local one; usually null
 * @param attended true if a person answers the questions, and else null. Only a person can agree to
 *     restarting a master whose standbys do not work: scripts with {@code --yes} rely on a refusal
 * @param watch null unless the revision has a new image or another unit
 * @param takeover set by the leader; null unless the change takes over running units
 */
public record RolloutOptions(
    boolean inPlace,
    boolean mayInterrupt,
    long settleMillis,
    long readyMillis,
    @Nullable String keepsLocal,
    @Nullable Boolean attended,
    @Nullable Watch watch,
    @Nullable UnitTakeover takeover) {

  /** The groups whose first changed master must work for so long. Standbys run no image. */
  public record Watch(List<GroupName> groups, long millis) {
    public Watch {
      groups = List.copyOf(groups);
    }
  }

  public static final RolloutOptions DEFAULT = of(false, false, 2_000, 120_000);

  private static final long RECOVERY_MILLIS = 10_000;

  /** This is no constructor, because the generator of the JSON adapter might choose it. */
  public static RolloutOptions of(
      boolean inPlace, boolean mayInterrupt, long settleMillis, long readyMillis) {
    return new RolloutOptions(
        inPlace, mayInterrupt, settleMillis, readyMillis, null, null, null, null);
  }

  public RolloutOptions keepingLocal(@Nullable String place) {
    return new RolloutOptions(
        inPlace, mayInterrupt, settleMillis, readyMillis, place, attended, watch, takeover);
  }

  public RolloutOptions interrupting() {
    return new RolloutOptions(
        inPlace, true, settleMillis, readyMillis, keepsLocal, attended, watch, takeover);
  }

  public RolloutOptions withPerson(boolean present) {
    return new RolloutOptions(
        inPlace,
        mayInterrupt,
        settleMillis,
        readyMillis,
        keepsLocal,
        present ? true : null,
        watch,
        takeover);
  }

  public RolloutOptions watching(@Nullable Watch next) {
    return new RolloutOptions(
        inPlace, mayInterrupt, settleMillis, readyMillis, keepsLocal, attended, next, takeover);
  }

  public RolloutOptions takingOver(@Nullable UnitTakeover units) {
    return new RolloutOptions(
        inPlace, mayInterrupt, settleMillis, readyMillis, keepsLocal, attended, watch, units);
  }

  boolean hasPerson() {
    return Boolean.TRUE.equals(attended);
  }

  /** A long wait between the nodes tries a new revision; the former one needs no trial. */
  RolloutOptions forTakingBack() {
    long settle = Math.min(settleMillis, DEFAULT.settleMillis);
    return of(inPlace, true, settle, readyMillis).takingOver(takeover);
  }

  Duration settle() {
    return Duration.ofMillis(settleMillis);
  }

  Duration ready() {
    return Duration.ofMillis(readyMillis);
  }

  /** How long a node that was down before the change gets to show that it is repaired. */
  Duration recovery() {
    return Duration.ofMillis(Math.min(readyMillis / 2, RECOVERY_MILLIS));
  }
}
