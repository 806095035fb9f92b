package dev.koi.core.heard;

import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.NodeName;
import java.time.Duration;

/**
 * How often a runner polls the electors.
 *
 * <p>A poll echoes the answer to the one before, so the echo that the leader has is up to two
 * intervals old. With a quarter of W, half of W is left for repetitions before the runner ceases to
 * be a candidate (SAFETY E9).
 *
 * @param leader between two polls of the leader
 * @param heartbeat after which an unanswered poll is repeated
 */
public record PollIntervals(Duration leader, Duration heartbeat) {

  /** Twice this is well within the time after which the links give up a path or a process. */
  private static final Duration LONGEST = Duration.ofMillis(500);

  /** Polls that are sent one heartbeat apart; as many fit into {@link Heard#patience}. */
  private static final int QUICK_ATTEMPTS = 4;

  /**
   * For the shortest W of the groups that this node may hold.
   *
   * @param ownWait W of this node's file
   */
  public static PollIntervals of(
      NodeName node, Duration ownWait, ClusterSpec spec, Duration heartbeat) {
    Duration wait = ownWait;
    for (GroupSpec group : spec.groups().values()) {
      wait = group.allows(node) ? shorter(wait, group.timing().electorWait()) : wait;
    }
    Duration quarter = shorter(wait.dividedBy(4), LONGEST);
    return new PollIntervals(quarter.compareTo(heartbeat) < 0 ? heartbeat : quarter, heartbeat);
  }

  /** Between two polls of an elector that does not lead. */
  public Duration follower() {
    return leader.multipliedBy(2);
  }

  /**
   * How long to wait after so many unanswered polls in a row: a heartbeat at first, then doubling.
   */
  public Duration retry(int unanswered) {
    int doublings = Math.clamp(unanswered - QUICK_ATTEMPTS + 1L, 0, 16);
    return shorter(heartbeat.multipliedBy(1L << doublings), follower());
  }

  private static Duration shorter(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }
}
