package dev.koi.cli.parse;

import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Purpose;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The short page of {@code koi --help}. {@code koi help} has a line for every command instead. */
final class HelpOverview {

  private static final List<String> DAILY =
      List.of("status", "why", "failovers", "doctor", "apply", "move", "drain", "undrain");

  private static final Set<String> OPTIONS = Set.of("--file", "--output", "--help", "--version");

  private HelpOverview() {}

  static void install(CommandLine koi) {
    koi.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> daily(help) + others(help));
    koi.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpOverview::options);
  }

  private static String daily(Help help) {
    StringBuilder out =
        new StringBuilder("\n" + help.colorScheme().optionText("Daily use") + ":\n");
    for (String name : DAILY) {
      CommandLine line = help.commandSpec().subcommands().get(name);
      if (line != null && line.getCommandSpec().userObject() instanceof Documented command) {
        String usage = name + HelpText.arguments(line.getCommandSpec());
        out.append("  %-17s%s\n".formatted(usage, command.page().summary()));
      }
    }
    return out.append('\n').toString();
  }

  private static String others(Help help) {
    StringBuilder out = new StringBuilder();
    for (Purpose purpose : Purpose.values()) {
      List<String> names =
          help.commandSpec().subcommands().values().stream()
              .map(CommandLine::getCommandSpec)
              .filter(spec ->
                  spec.userObject() instanceof Documented d && d.page().purpose() == purpose)
              .map(CommandSpec::name)
              .filter(name -> !DAILY.contains(name))
              .toList();
      out.append(help.colorScheme().optionText(purpose.heading())).append(":\n");
      out.append(wrapped(names, help.commandSpec().usageMessage().width()));
    }
    return out.toString();
  }

  /** picocli's own wrapping would split a name at its hyphen. */
  private static String wrapped(List<String> names, int width) {
    StringBuilder out = new StringBuilder();
    for (String name : names) {
      int column = out.length() - out.lastIndexOf("\n") - 1;
      out.append(column + 2 + name.length() > width ? "\n  " : "  ").append(name);
    }
    return out.append('\n').toString();
  }

  private static String options(Help help) {
    return "\nOptions:\n"
        + help.optionListExcludingGroups(
            help.commandSpec().options().stream()
                .filter(option -> OPTIONS.contains(option.longestName()))
                .toList());
  }
}
