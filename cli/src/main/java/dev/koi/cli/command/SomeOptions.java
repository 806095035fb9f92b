package dev.koi.cli.command;

import dev.koi.wire.api.Command;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** The options that only some commands take, each where it does something. */
final class SomeOptions {

  private final Options options;
  private final CommandSpec spec;

  private SomeOptions(Options options, CommandSpec spec) {
    this.options = options;
    this.spec = spec;
  }

  /**
   * Gives a command those that it takes.
   *
   * @param command what a daemon is asked for; null: none is, or the options stand before the command
   */
  static void add(String path, @Nullable Command command, Options options, CommandSpec spec) {
    SomeOptions some = new SomeOptions(options, spec);
    boolean before = path.equals("koi");
    if (before || (command != null && Manual.isDoneLater(command))) {
      some.flag("Return as soon as the order is accepted.", "--no-wait");
    }
    if (before || (command != null && Manual.keepsTheReason(command))) {
      some.text("The reason, which the log and 'koi events' show.", "--reason", "TEXT");
    }
    String ofGroup = command == null ? null : Manual.groupOption(command);
    if (ofGroup != null) {
      some.text(ofGroup, "--group", "GROUP");
    } else if (before) {
      some.text("The group, for the commands that take one.", "--group", "GROUP");
    }
    if (command == Command.MAINTENANCE) {
      some.text("Only this node, with the groups that it holds.", "--node", "NODE");
      some.text("With --group or --node: end it after this time, such as 30m or 2h.", "--for", "TIME");
    }
    if (Manual.isWatchable(path)) {
      some.flag(
          "Refresh every second until Ctrl-C. On a terminal it is redrawn; elsewhere each change is"
              + " printed.",
          "-w", "--watch");
    }
    if (command != null && Manual.canBeStale(command)) {
      some.flag(
          "Read the node's local copy, which may be outdated; works without a quorum. Its age goes to"
              + " standard error.",
          "--stale");
    }
    if (command != null && command.choosesMaster()) {
      some.flag(
          "For a replicated service: promote even if acknowledged writes may be lost. Counts for this one"
              + " change of master.",
          "--accept-data-loss");
    }
    if (command == Command.KV_CAS) {
      some.flag("Remove the key, instead of NEW.", "--unset");
    }
  }

  private void flag(String meaning, String... names) {
    add(OptionSpec.builder(names).type(boolean.class).arity("0").description(meaning), names[0]);
  }

  private void text(String meaning, String name, String label) {
    add(OptionSpec.builder(name).type(String.class).paramLabel(label).description(meaning), name);
  }

  /** The library also sets what was not given: to false, or to null. */
  private void add(OptionSpec.Builder option, String name) {
    ISetter setter =
        new ISetter() {
          @Override
          public <T> @Nullable T set(@Nullable T value) {
            if (value instanceof String text) {
              String complaint = options.value(name, text);
              if (complaint != null) {
                throw new ParameterException(spec.commandLine(), complaint);
              }
            } else if (Boolean.TRUE.equals(value)) {
              options.flag(name);
            }
            return null;
          }
        };
    spec.addOption(option.setter(setter).build());
  }
}
