package dev.koi.core.drill;

import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The probes of a database through each of its poolers, during one failover of a drill. */
public final class PoolerSeries {

  /** Each attempt is a login, and all of them together must not slow the failover down. */
  private static final Duration PERIOD = Duration.ofMillis(200);

  /** Where a pooler listens. */
  public record Place(NodeName node, String address, int port) {}

  private final Map<Place, ProbeSeries> series = new LinkedHashMap<>();

  public PoolerSeries(List<Place> places, Moment now) {
    places.forEach(place -> series.put(place, new ProbeSeries(PERIOD, now)));
  }

  public Map<Place, ProbeSeries> all() {
    return series;
  }

  /** Whether it is known of each pooler if it works. */
  public boolean haveAnswered() {
    return series.values().stream().allMatch(ProbeSeries::hasEnded);
  }

  /**
   * Leaves out the poolers that do not work, which status reports, and those of the node that the
   * fault takes down. Returns their attempts.
   */
  public List<Long> startMeasuring(@Nullable NodeName lost) {
    List<Long> tickets = new ArrayList<>();
    for (Map.Entry<Place, ProbeSeries> each : new LinkedHashMap<>(series).entrySet()) {
      each.getValue().startMeasuring();
      if (!each.getValue().hasSucceeded() || each.getKey().node().equals(lost)) {
        tickets.addAll(each.getValue().abandon());
        series.remove(each.getKey());
      }
    }
    return tickets;
  }

  /** Why a pooler has not led to the master since this moment; empty if all have. */
  public Optional<String> failureSince(Moment moment) {
    return series.entrySet().stream()
        .filter(each -> !each.getValue().hasSucceededSince(moment))
        .map(each ->
            "through the pooler on %s: %s"
                .formatted(each.getKey().node(), each.getValue().lastFailure()))
        .findFirst();
  }

  /** Adds the pooler whose clients have waited longest. */
  public DrillResult.Measure addTo(DrillResult.Measure direct) {
    return series.entrySet().stream()
        .max(Comparator.comparingLong(each -> each.getValue().measure().millis()))
        .map(each -> direct.through(each.getKey().node(), each.getValue().measure().millis()))
        .orElse(direct);
  }
}
