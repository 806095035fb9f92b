package dev.koi.core.replication;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What is known about the acknowledged writes on a replica, while its group has no master. */
public enum Completeness {
  COMPLETE("has every acknowledged write"),
  /** It has lost data, or another replica holds more. */
  BEHIND("is known to lack writes"),
  /** The last recorded replica set did not count on it. */
  STALE("is probably stale: the last master went on without it"),
  UNKNOWN("may lack acknowledged writes: koi cannot tell whether a master went on without it");

  private final String words;

  Completeness(String words) {
    this.words = words;
  }

  /**
   * Null for a replica that has given no position.
   *
   * @param recorded the agreed set, also if it is outdated
   */
  public static @Nullable Completeness of(
      Replica node, Survey survey, @Nullable ReplicaSet recorded) {
    Condition condition = survey.asCandidate(node);
    if (condition instanceof Condition.Usable) {
      return COMPLETE;
    }
    if (condition instanceof Condition.Behind || condition instanceof Condition.Wiped) {
      return BEHIND;
    }
    if (!(condition instanceof Condition.Unverified(Position own))) {
      return condition instanceof Condition.Diverged ? STALE : null;
    }
    if (survey.conditions().values().stream()
        .anyMatch(other ->
            other instanceof Condition.Usable(Position position) && position.isAfter(own))) {
      return BEHIND;
    }
    boolean leftOut =
        recorded != null
            && !recorded.members().contains(node)
            && !(survey.conditions().get(recorded.master()) instanceof Condition.Usable);
    return leftOut ? STALE : UNKNOWN;
  }

  /** As the API says it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** What follows the name of the node. */
  public String words() {
    return words;
  }
}
