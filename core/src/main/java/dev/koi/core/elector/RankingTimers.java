package dev.koi.core.elector;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What the leader remembers for the {@link RankingMove} of one group. A new leader starts without.
 *
 * @param betterSince since when each of these candidates has been better than the holder
 * @param calmSince since when none has been; null while one is, and while there is nothing to
 *     forget
 * @param ordered when an order made a worse node the holder; null if none did
 * @param recalled whether the holder is asked to give the group up because of its checks
 * @param moves how often the checks have moved the group since that was last forgotten
 * @param moved when they did so last; null if {@code moves} is 0
 */
public record RankingTimers(
    SortedMap<NodeId, Moment> betterSince,
    @Nullable Moment calmSince,
    @Nullable Moment ordered,
    boolean recalled,
    int moves,
    @Nullable Moment moved) {

  static final RankingTimers NONE =
      new RankingTimers(PersistentMap.empty(), null, null, false, 0, null);

  RankingTimers watching(SortedMap<NodeId, Moment> better, @Nullable Moment calm) {
    return new RankingTimers(better, calm, ordered, false, moves, moved);
  }

  RankingTimers orderedAt(Moment now) {
    return new RankingTimers(betterSince, null, now, false, moves, moved);
  }

  RankingTimers withoutOrder() {
    return new RankingTimers(betterSince, calmSince, null, recalled, moves, moved);
  }

  RankingTimers recalling() {
    return new RankingTimers(betterSince, calmSince, ordered, true, moves, moved);
  }

  /** The epoch has ended. A move counts only now, because its proposal may be repeated. */
  RankingTimers closed(Moment now) {
    return recalled
        ? new RankingTimers(PersistentMap.empty(), null, null, false, moves + 1, now)
        : new RankingTimers(PersistentMap.empty(), calmSince, null, false, moves, moved);
  }
}
