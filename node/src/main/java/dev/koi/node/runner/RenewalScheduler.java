package dev.koi.node.runner;

import dev.koi.core.lease.RunnerLease;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.core.time.RoundTrip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when leases are renewed. When the regular renewal of one group is due, all groups with
 * the same interval renew with it: they share a datagram and a quorum round, and none is later than
 * its interval.
 */
final class RenewalScheduler {

  private static final Duration RETRY_PER_LEASE = Duration.ofNanos(250_000);

  /** A repetition goes to every elector, and the followers pass it on. */
  private static final Duration RETRY_PER_GROUP = Duration.ofMillis(1);

  private final Set<GroupWorker> holders = new LinkedHashSet<>();
  private RoundTrip roundTrip = RoundTrip.UNKNOWN;
  private int clusterGroups;
  private @Nullable NodeId leader;

  /** Whether {@link #next} and {@link #shortestInterval} must be computed again. */
  private boolean stale;

  private @Nullable Moment next;
  private @Nullable Duration shortestInterval;

  /** The worker's lease may have changed. */
  void update(GroupWorker worker) {
    if (worker.lease() == null) {
      stale |= holders.remove(worker);
    } else {
      holders.add(worker);
      stale = true;
    }
  }

  /**
   * The cluster has so many groups. When a leader is lost, all their holders repeat their renewals.
   */
  void groupsInCluster(int count) {
    stale |= count != clusterGroups;
    clusterGroups = count;
  }

  /** An answer took this long. */
  void measured(Duration sample) {
    roundTrip = roundTrip.measured(sample);
  }

  /** The workers that hold a lease. */
  Collection<GroupWorker> holders() {
    return holders;
  }

  /** Whether the daemon missed a renewal interval of any lease by not running for so long. */
  boolean exceedsAnInterval(Duration gap) {
    refresh();
    return shortestInterval != null && gap.compareTo(shortestInterval) > 0;
  }

  Moment nextWake(Moment atLatest) {
    refresh();
    return next == null ? atLatest : atLatest.min(next);
  }

  /**
   * The workers that must renew now.
   *
   * @param horizon regular renewals that are due by then are sent now
   * @param followed the leader; a new one is asked at once for what the last has not answered
   */
  List<GroupWorker> due(Moment now, Moment horizon, @Nullable NodeId followed) {
    refresh();
    boolean newLeader = followed != null && !followed.equals(leader);
    leader = followed;
    if (next == null || (horizon.isBefore(next) && !newLeader)) {
      return List.of();
    }
    Duration retry = retry();
    Set<Duration> intervals = new LinkedHashSet<>();
    for (GroupWorker worker : holders) {
      Moment at = worker.renewAt(retry);
      if (at != null && !horizon.isBefore(at) && worker.isAnswered()) {
        intervals.add(interval(worker));
      }
    }
    List<GroupWorker> due = new ArrayList<>();
    for (GroupWorker worker : holders) {
      Moment at = worker.renewAt(retry);
      boolean early = worker.isAnswered() ? intervals.contains(interval(worker)) : newLeader;
      if (at != null && (!now.isBefore(at) || early)) {
        due.add(worker);
      }
    }
    return List.copyOf(due);
  }

  /**
   * When an unanswered renewal is repeated (SAFETY R2). Beyond 10 groups in the cluster the
   * repetitions are spaced out: otherwise a slow leader gets so many that neither side catches up
   * again.
   */
  private Duration retry() {
    Duration spaced = RETRY_PER_LEASE.multipliedBy(holders.size());
    if (shortestInterval != null) {
      // The leases of other nodes never cost a short lease its three attempts in an interval.
      Duration shared = RETRY_PER_GROUP.multipliedBy(clusterGroups);
      Duration longest = shortestInterval.dividedBy(3);
      shared = shared.compareTo(longest) < 0 ? shared : longest;
      spaced = shared.compareTo(spaced) > 0 ? shared : spaced;
    }
    Duration measured = roundTrip.retry();
    return spaced.compareTo(measured) > 0 ? spaced : measured;
  }

  private void refresh() {
    if (!stale) {
      return;
    }
    stale = false;
    next = null;
    shortestInterval = null;
    for (GroupWorker worker : holders) {
      Duration interval = interval(worker);
      if (shortestInterval == null || interval.compareTo(shortestInterval) < 0) {
        shortestInterval = interval;
      }
    }
    Duration retry = retry();
    for (GroupWorker worker : holders) {
      Moment at = worker.renewAt(retry);
      if (at != null && (next == null || at.isBefore(next))) {
        next = at;
      }
    }
  }

  private static Duration interval(GroupWorker holder) {
    RunnerLease lease = holder.lease();
    if (lease == null) {
      throw new IllegalStateException("no lease is held of " + holder.group());
    }
    return lease.timing().renew();
  }
}
