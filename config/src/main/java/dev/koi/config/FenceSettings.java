package dev.koi.config;

import dev.koi.core.elector.Fencing;
import java.time.Duration;
import java.util.List;

/** Section {@code fence}. */
final class FenceSettings {

  static final Setting<String> COMMAND =
      Setting.optional(
              "fence.command",
              new Kind.Text("command"),
              "none",
              "A program of your own that fences the nodes without a section `node NAME` (see Fence agents):"
                  + " its path and arguments, separated by blanks, without a shell. The node's name is"
                  + " appended. It must exit with 0 only when that machine is off or was reset. Not for"
                  + " `fence_*` agents, which ignore the appended name.")
          .inPlace();

  static final Setting<Duration> TIMEOUT =
      Setting.of(
              "fence.timeout",
              new Kind.Span(Duration.ofSeconds(1), Fencing.MAX_TIMEOUT),
              "60s",
              "How long the agent may take; then it is killed, which is a failure. After a failure it is"
                  + " called again 5 s later, or with a tiebreak in this node's next turn, until it"
                  + " succeeds.")
          .inPlace();

  /** The default covers a login and the 20 s that the ClusterLabs agents allow a device. */
  static final Setting<Duration> DELAY =
      Setting.of(
              "fence.delay",
              new Kind.Span(Duration.ZERO, Fencing.MAX_TIMEOUT),
              "22s",
              "With `tiebreak fence`: how long each node leaves to the agent of the other, so that they do"
                  + " not switch each other off. It must cover the time until the power is off, and be the"
                  + " same on both. It delays the takeover from a lost master. At least one lease wait"
                  + " counts.")
          .inPlace();

  static final Setting<Duration> MONITOR_INTERVAL =
      Setting.of(
              "fence.monitor_interval",
              new Kind.Span(Duration.ZERO, Duration.ofHours(24)),
              "60s",
              "How often a node tests each device that it may have to use, with the agent's action"
                  + " `monitor`. `0s` turns the tests off.")
          .inPlace();

  static final List<Setting<?>> ALL = List.of(COMMAND, TIMEOUT, DELAY, MONITOR_INTERVAL);

  private FenceSettings() {}

  /** The words of {@code fence.command}; none if it is not written. */
  static List<String> command(Values values) {
    String command = values.find(COMMAND);
    return command == null || command.isBlank() ? List.of() : List.of(command.strip().split("\\s+", -1));
  }
}
