package dev.koi.wire.config;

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
              "30s",
              "How long the agent may take; then it is killed, which is a failure. After a failure it is"
                  + " called again 5 s later, until it succeeds.")
          .inPlace();

  static final List<Setting<?>> ALL = List.of(COMMAND, TIMEOUT);

  private FenceSettings() {}

  /** The words of {@code fence.command}; none if it is not written. */
  static List<String> command(Values values) {
    String command = values.find(COMMAND);
    return command == null || command.isBlank() ? List.of() : List.of(command.strip().split("\\s+", -1));
  }
}
