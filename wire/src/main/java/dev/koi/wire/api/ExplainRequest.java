package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of {@link Command#FAILOVERS} and {@link Command#SIMULATE}.
 *
 * @param last how many failovers, the latest; null: {@value #USUAL}
 * @param action what to simulate: kill, drain, move, maintenance, or all for each single loss
 */
@Json
public record ExplainRequest(@Nullable Integer last, @Nullable String action) {

  public static final int USUAL = 20;
  public static final int MOST = 1_000;

  public static final String KILL = "kill";
  public static final String DRAIN = "drain";
  public static final String MOVE = "move";
  public static final String MAINTENANCE = "maintenance";
  public static final String ALL = "all";

  public ExplainRequest {
    if (last != null) {
      Checks.range(last, 1, MOST, "last");
    }
  }

  /** Checks that the parameters fit the rest of the request. */
  static void check(
      Command command,
      @Nullable ExplainRequest explain,
      boolean hasNode,
      boolean hasGroup,
      boolean hasZone) {
    String action = explain == null ? null : explain.action();
    if (command != Command.SIMULATE) {
      require(
          explain == null || command == Command.FAILOVERS, command.word() + " takes no explain");
      require(action == null, command.word() + " takes no action");
      return;
    }
    require(
        !hasZone || KILL.equals(action) || DRAIN.equals(action),
        "only the actions kill and drain take a zone");
    switch (action) {
      case KILL, DRAIN ->
          require((hasNode || hasZone) && !hasGroup, action + " needs a node, and takes no group");
      case ALL -> require(!hasNode && !hasGroup, "all takes no node and no group");
      case MOVE -> require(hasNode && hasGroup, "move needs a group and a node");
      case MAINTENANCE ->
          require(!hasNode || !hasGroup, "maintenance takes a group or a node, not both");
      case null, default ->
          throw new IllegalArgumentException(
              "simulate needs an action: kill, drain, move, maintenance or all");
    }
  }

  private static void require(boolean holds, String complaint) {
    if (!holds) {
      throw new IllegalArgumentException(complaint);
    }
  }
}
