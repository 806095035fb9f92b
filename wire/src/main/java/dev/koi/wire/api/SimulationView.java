package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a failure or an order would do: {@code koi simulate -o json}.
 *
 * @param version of this format: {@value #VERSION}
 * @param moves the groups that are affected
 */
@Json
public record SimulationView(int version, String summary, List<Move> moves, List<String> warnings) {

  public static final int VERSION = 1;

  public SimulationView {
    Checks.version(version, VERSION);
    Checks.present(summary, "summary");
    moves = Checks.list(moves, "moves");
    warnings = Checks.list(warnings, "warnings");
  }

  /**
   * What becomes of one group.
   *
   * @param to null if it would have no master, or stay
   * @param stays whether it would keep its master
   */
  @Json
  public record Move(
      String group, @Nullable String from, @Nullable String to, boolean stays, String why) {

    public Move {
      Checks.present(group, "group");
      Checks.present(why, "why");
    }
  }
}
