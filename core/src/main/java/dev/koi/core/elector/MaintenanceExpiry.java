package dev.koi.core.elector;

import dev.koi.core.agreed.ClusterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * When timed maintenance ends. It goes by the leader's wall clock, because the end must outlive
 * leaders. A wrong clock ends it early or late, which is as safe as {@code koi maintenance off}.
 */
public final class MaintenanceExpiry {

  private MaintenanceExpiry() {}

  /** The groups or nodes whose maintenance is over. */
  public static <K> List<K> expired(SortedMap<K, Long> maintenance, long wallMillis) {
    List<K> expired = new ArrayList<>();
    for (var entry : maintenance.entrySet()) {
      if (isOver(entry.getValue(), wallMillis)) {
        expired.add(entry.getKey());
      }
    }
    return expired;
  }

  static boolean isOver(@Nullable Long until, long wallMillis) {
    return until != null && until != ClusterSpec.NO_END && until <= wallMillis;
  }
}
