package dev.koi.cli.change;

import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.core.rollout.RolloutOptions;
import java.util.List;

/** The options of the commands that roll something out. */
public final class RolloutFlags {
  public static final OptionDefinition DRY_RUN =
      OptionDefinition.of(
          "--dry-run",
          List.of(),
          "Let every node check it, and print what would be reloaded, restarted or moved. Change"
              + " nothing.");

  public static final OptionDefinition LESS_SAFE =
      OptionDefinition.of(
          "--accept-less-safety",
          List.of(),
          "Let it give up a protection, such as backups. With 'defaults 2', --yes does not allow"
              + " that.");

  private static final OptionDefinition IN_PLACE =
      OptionDefinition.of(
          "--in-place",
          List.of(),
          "Restart a master's services where they are, instead of moving it. They are down"
              + " meanwhile.");

  private static final OptionDefinition SETTLE =
      time(
          "--settle",
          "How long each node must stay healthy before the next is changed (default: 2s, and 30s"
              + " for the first master with a new image or another unit).");

  private static final OptionDefinition READY =
      time(
          "--ready",
          "How long a changed node may take to be healthy after its scripts have ended (default:"
              + " 2m).");

  /** Those that no other command has. */
  public static final List<OptionDefinition> OWN =
      List.of(DRY_RUN, IN_PLACE, SETTLE, READY, LESS_SAFE);

  public static final List<OptionDefinition> ALL =
      List.of(
          DRY_RUN,
          IN_PLACE,
          SETTLE,
          READY,
          SharedOptions.NO_WAIT.describedAs(
              "Return when the roll-out has begun; 'koi config history' shows it."),
          SharedOptions.REASON);

  private static final long WATCH_MILLIS = 30_000;

  private RolloutFlags() {}

  public static OptionDefinition[] all() {
    return ALL.toArray(OptionDefinition[]::new);
  }

  /** For an operation that restarts no master; {@code checks}: it waits until nodes are healthy. */
  public static OptionDefinition[] ofOperation(boolean checks) {
    return ALL.stream()
        .filter(option ->
            !option.equals(IN_PLACE) && !option.equals(SETTLE) && (checks || !option.equals(READY)))
        .toArray(OptionDefinition[]::new);
  }

  /** For a drill. */
  public static OptionDefinition[] ofDrill() {
    return ALL.stream()
        .filter(option -> !option.equals(IN_PLACE))
        .map(option ->
            option.equals(SETTLE)
                ? option.describedAs(
                    "How long all nodes must be healthy between two failovers (default: 2s).")
                : option)
        .map(option ->
            option.equals(READY)
                ? option.describedAs(
                    "How long a failover, or the return of a node, may take (default: 2m, and"
                        + " 15m with --fault fence).")
                : option)
        .toArray(OptionDefinition[]::new);
  }

  /** With the time that a node has to be healthy, unless {@code --ready} gives one. */
  static RolloutOptions of(Options options, long readyMillis) {
    return RolloutOptions.of(
        options.has(IN_PLACE),
        false,
        millis(options, SETTLE, RolloutOptions.DEFAULT.settleMillis()),
        millis(options, READY, readyMillis));
  }

  public static RolloutOptions of(Options options) {
    return of(options, RolloutOptions.DEFAULT.readyMillis());
  }

  /** How long a new image or another unit is watched on its master. */
  static long watchMillis(Options options) {
    return millis(options, SETTLE, WATCH_MILLIS);
  }

  private static OptionDefinition time(String name, String description) {
    return new OptionDefinition(
        List.of(name), List.of("TIME"), description, (_, value) -> parse(name, value));
  }

  private static long parse(String name, String value) {
    return name.equals("--settle") && value.equals("0")
        ? 0
        : SharedOptions.time(name, value).toMillis();
  }

  private static long millis(Options options, OptionDefinition option, long otherwise) {
    return options.has(option) ? parse(option.name(), options.values(option).getLast()) : otherwise;
  }
}
