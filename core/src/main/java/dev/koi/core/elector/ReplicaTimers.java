package dev.koi.core.elector;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.replication.Replica;
import dev.koi.core.time.Moment;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The leader's timers for one replicated group. They begin again with each grant and each leader.
 *
 * @param decidable while it has no holder: since when {@link Succession#isDecidable}
 * @param unusable while it has one: since when each of these standbys has not been following
 * @param recorded when the position of an asynchronous master was last committed; null if it was
 *     not
 * @param masterSilent since when the master has not been heard; null while it is
 * @param outages of the standbys that are not usable, or were not a moment ago
 */
public record ReplicaTimers(
    @Nullable Moment decidable,
    SortedMap<Replica, Moment> unusable,
    @Nullable Moment recorded,
    @Nullable Moment masterSilent,
    SortedMap<Replica, StandbyOutage> outages) {

  static final ReplicaTimers NONE = ofVacancy(null);

  public ReplicaTimers {
    unusable = Collections.unmodifiableSortedMap(new TreeMap<>(unusable));
    outages = Collections.unmodifiableSortedMap(new TreeMap<>(outages));
  }

  static ReplicaTimers ofVacancy(@Nullable Moment decidable) {
    return new ReplicaTimers(decidable, PersistentMap.empty(), null, null, PersistentMap.empty());
  }
}
