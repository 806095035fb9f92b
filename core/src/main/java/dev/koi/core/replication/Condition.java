package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import org.jspecify.annotations.Nullable;

/** Whether a node's data allows it to become master, and if not, why not. */
public sealed interface Condition {

  /** Its data belongs to the current history, up to this position. */
  record Usable(Position position) implements Condition {}

  /** The node is silent. */
  record NotHeard() implements Condition {}

  /** The node is heard, but its path to the master is broken. */
  record CutOff() implements Condition {}

  /** The node is heard, and has no replicated service in this group. */
  record NotReplicated() implements Condition {}

  /** It has a replicated service, but the cluster has no store or is at feature level 1. */
  record Unsupported() implements Condition {}

  /** It has not reported its position yet. */
  record Pending() implements Condition {}

  /** Its {@code position} script failed. */
  record PositionFailed() implements Condition {}

  /** It holds less than it held before, or nothing while others have data. */
  record Wiped(Position position) implements Condition {}

  /** It holds data beyond {@code limit} that a later master did not have. */
  record Diverged(Position position, Position limit) implements Condition {}

  /** It has not reached the position that the next master needs. */
  record Behind(Position position, Position needed) implements Condition {}

  /** Too few replicas have answered to know whether it holds every acknowledged write. */
  record Unverified(Position position) implements Condition {}

  /** There is a master, and this node does not replicate from it. */
  record NotFollowing(ReplicaReport.State state) implements Condition {}

  /**
   * The condition of a standby while {@code epoch} is held; {@code report} is null if it has none.
   */
  static Condition ofStandby(@Nullable ReplicaReport report, Epoch epoch) {
    if (report == null) {
      return new NotReplicated();
    }
    if (!report.follows(epoch)) {
      return new NotFollowing(report.state());
    }
    Position position = report.position();
    if (position == null) {
      return new Pending();
    }
    return report.wiped() ? new Wiped(position) : new Usable(position);
  }
}
