package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a failure or an order would do: {@code koi simulate -o json}.
 *
 * @param version of this format: {@value #VERSION}
 * @param moves the groups that are affected
 * @param losses with the action all, each single loss; with kill, that of the node or zone; else
 *     none
 * @param reboot whether the node can be rebooted now; null unless the action is kill with a node
 * @param impacts what the services would lose or interrupt; they are asked only if the request has
 *     timeoutMillis
 */
@Json
public record SimulationView(
    int version,
    String summary,
    List<Move> moves,
    List<String> warnings,
    List<LossView> losses,
    @Nullable Reboot reboot,
    List<ImpactView> impacts) {

  public static final int VERSION = 1;

  public SimulationView {
    Checks.version(version, VERSION);
    Checks.present(summary, "summary");
    moves = Checks.list(moves, "moves");
    warnings = Checks.list(warnings, "warnings");
    losses = Checks.laterList(losses, "losses");
    impacts = Checks.laterList(impacts, "impacts");
  }

  /**
   * The answer of {@code koi simulate --kill NODE --check}.
   *
   * @param safe whether there is no obstacle
   * @param obstacles one sentence each
   */
  @Json
  public record Reboot(boolean safe, List<String> obstacles) {

    public Reboot {
      obstacles = Checks.list(obstacles, "reboot.obstacles");
    }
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
