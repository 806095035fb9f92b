package dev.koi.core.agreed;

import dev.koi.core.name.Epoch;
import java.time.Duration;

/**
 * What a node has heard to be agreed, of any group, in its own state file: journals may be lost, and what was
 * granted by them lives on elsewhere (SAFETY E11). It only rises.
 *
 * @param epoch the highest
 * @param electorWait the longest W
 * @param level the highest {@link FeatureLevel} that was active
 */
public record HighWater(Epoch epoch, Duration electorWait, int level) {

  /** Of one that has heard of nothing, or does not say. */
  public static final HighWater NONE = new HighWater(Epoch.NONE, Duration.ZERO);

  /** One that says nothing of the level. */
  public HighWater(Epoch epoch, Duration electorWait) {
    this(epoch, electorWait, FeatureLevel.INITIAL);
  }

  /** One that says nothing but the level. */
  public static HighWater ofLevel(int level) {
    return new HighWater(Epoch.NONE, Duration.ZERO, level);
  }

  public HighWater max(HighWater other) {
    return other.isWithin(this)
        ? this
        : new HighWater(
            epoch.max(other.epoch),
            electorWait.compareTo(other.electorWait) >= 0 ? electorWait : other.electorWait,
            Math.max(level, other.level));
  }

  /** Whether nothing of this is news to who has the other. */
  public boolean isWithin(HighWater other) {
    return !epoch.isAfter(other.epoch)
        && electorWait.compareTo(other.electorWait) <= 0
        && level <= other.level;
  }

  /** That of a group. */
  public static HighWater of(GroupState group) {
    Holder holder = group.holder();
    return new HighWater(
        group.epoch(), holder == null ? Duration.ZERO : holder.timing().electorWait());
  }

  /** That of all groups. */
  public static HighWater of(Agreed agreed) {
    HighWater all = ofLevel(agreed.level());
    for (GroupState group : agreed.groups().values()) {
      all = all.max(of(group));
    }
    return all;
  }
}
