package dev.koi.core.replication;

import dev.koi.core.name.NodeName;
import java.util.List;

/** Why no replica is granted a group. */
public sealed interface Blocker {

  /** These nodes are expected to answer, or to become ready, in a moment. */
  record Collecting(List<NodeName> nodes) implements Blocker {}

  /**
   * Fewer than {@code needed} members have given a usable answer, and the last master has not
   * either.
   */
  record TooFewAnswers(int answers, int needed, List<Survey.Entry> missing) implements Blocker {}

  /** The first grant needs the position of every node that may have data. */
  record FirstGrant(List<Survey.Entry> missing) implements Blocker {}

  /** The agreed state does not know the latest master, so no answer proves anything. */
  record Outdated(List<Survey.Entry> replicas) implements Blocker {}

  /** A restore of the data has begun, so no replica is known to hold what is wanted (SAFETY D8). */
  record Restoring() implements Blocker {}

  /**
   * Replication is asynchronous, and no replica that is ready is known to be within the limit.
   *
   * @param replicas all that have answered, and the members that have not
   */
  record LagExceeded(LagLimit limit, List<Survey.Entry> replicas) implements Blocker {}

  /** etcd may have been restored, and these nodes may hold writes that the set does not show. */
  record Unverified(List<Survey.Entry> missing) implements Blocker {}

  /** These nodes hold every acknowledged write, but none of them can be master now. */
  record NoneReady(List<NodeName> nodes) implements Blocker {}
}
