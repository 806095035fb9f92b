package dev.koi.cli.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code koi events}, handed on to {@link Options}. */
final class EventsOptions {

  private final Options options;
  private final CommandSpec command;

  /** For this command. */
  EventsOptions(Options options, CommandSpec command) {
    this.options = options;
    this.command = command;
  }

  /** Here -f follows, as with tail: for the configuration its long name is left. */
  static void takeOver(CommandSpec common) {
    OptionSpec file = common.findOption("--file");
    common.remove(file);
    common.addOption(OptionSpec.builder(file).names("--file").build());
  }

  @Option(
      names = {"-f", "--follow"},
      description = "Keep printing new events until Ctrl-C.")
  void follow(boolean on) {
    if (on) {
      options.flag("--follow");
    }
  }

  @Option(names = "-n", paramLabel = "N", description = "Show the last N, 1000 at most (default: 50).")
  void last(@Nullable String number) {
    value("-n", number);
  }

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Show nothing older than this: seconds, or such as 10m or 2h.")
  void since(@Nullable String time) {
    value("--since", time);
  }

  private void value(String name, @Nullable String value) {
    String complaint = value == null ? null : options.value(name, value);
    if (complaint != null) {
      throw new ParameterException(command.commandLine(), complaint);
    }
  }
}
