package dev.koi.wire.api;

import dev.koi.core.drill.DrillProofs;
import dev.koi.core.drill.DrillRecord;
import io.avaje.jsonb.Json;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history of drills: {@code koi drill report -o json}.
 *
 * @param version of this format: {@value #VERSION}
 * @param drills newest first
 */
@Json
public record DrillsView(int version, List<Entry> drills) {

  public static final int VERSION = 1;

  /**
   * One drill.
   *
   * @param by who began it; null if it was scheduled
   * @param reason the {@code --reason} that was given; null if none was
   * @param outcome passed, failed, or stopped if it was cancelled or interrupted
   * @param message why it has failed or stopped; null if it has passed
   */
  @Json
  public record Entry(
      long id,
      String group,
      Instant started,
      Instant ended,
      @Nullable String by,
      @Nullable String reason,
      boolean scheduled,
      String outcome,
      @Nullable String message,
      List<ProofView> results) {

    public static Entry of(DrillRecord drill) {
      return new Entry(
          drill.id(),
          drill.group().text(),
          Instant.ofEpochMilli(drill.startedMillis()),
          Instant.ofEpochMilli(drill.endedMillis()),
          drill.by(),
          drill.reason(),
          drill.scheduled(),
          drill.outcome().word(),
          drill.message(),
          drill.results().stream()
              .map(result ->
                  ProofView.of(
                      result,
                      result.failure() == null
                          ? DrillProofs.State.PROVEN
                          : DrillProofs.State.FAILED))
              .toList());
    }
  }
}
