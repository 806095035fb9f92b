package dev.koi.core.failover;

import dev.koi.core.message.Failover;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest failovers and suspensions, newest first.
 *
 * @param entries at most {@value #MOST}
 */
public record FailoverHistory(List<Failover> entries) {

  public static final int MOST = 500;

  /** So that an unsteady network does not push the changes of master out. */
  private static final int MAX_SUSPENSIONS = 100;

  public static final FailoverHistory EMPTY = new FailoverHistory(List.of());

  public FailoverHistory {
    entries = List.copyOf(entries);
  }

  /** With these too. Of two versions of one failover the more complete one stays. */
  public FailoverHistory with(Collection<Failover> more) {
    Map<String, Failover> byId = new TreeMap<>();
    entries.forEach(entry -> byId.put(entry.id(), entry));
    for (Failover entry : more) {
      byId.merge(entry.id(), entry, (known, other) -> other.isBetterThan(known) ? other : known);
    }
    List<Failover> all = new ArrayList<>(byId.values());
    all.sort(Comparator.comparing(Failover::began).thenComparing(Failover::ended).reversed());
    all.removeAll(all.stream().filter(Failover::isSuspension).skip(MAX_SUSPENSIONS).toList());
    return new FailoverHistory(all.subList(0, Math.min(MOST, all.size())));
  }

  /** When the holder of an epoch became master; null if no failover on record ended with it. */
  public @Nullable Instant promotion(GroupName group, Epoch epoch) {
    for (Failover entry : entries) {
      Failover.End end = entry.end();
      if (end != null
          && end.epoch().equals(epoch)
          && entry.group().equals(group)
          && !entry.isSuspension()) {
        // The outage of a planned move begins later than the move does.
        Duration took = end.outage();
        for (Failover.Step step : entry.steps()) {
          Duration ended = step.start().plus(step.took());
          took = ended.compareTo(took) > 0 ? ended : took;
        }
        return entry.began().plus(took);
      }
    }
    return null;
  }

  /** The changes of master of one group. */
  public List<Failover> of(GroupName group) {
    return entries.stream()
        .filter(entry -> entry.group().equals(group) && !entry.isSuspension())
        .toList();
  }
}
