package dev.koi.core.drill;

import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One drill in the history.
 *
 * @param id that of its roll-out
 * @param by null if it was scheduled
 * @param reason the {@code --reason} that was given; null if none was
 * @param message why it has failed or stopped; null if it has passed
 */
public record DrillRecord(
    long id,
    GroupName group,
    long startedMillis,
    long endedMillis,
    @Nullable String by,
    @Nullable String reason,
    boolean scheduled,
    Outcome outcome,
    @Nullable String message,
    List<DrillResult> results) {

  /** How it ended. */
  public enum Outcome {
    PASSED,
    FAILED,
    /** It was cancelled or interrupted, and no node is to blame. */
    STOPPED;

    /** As the API says it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public DrillRecord {
    results = List.copyOf(results);
  }
}
