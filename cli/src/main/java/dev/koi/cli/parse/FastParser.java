package dev.koi.cli.parse;

import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.SharedOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads valid lines of the commands that ask a daemon. It leaves all others to {@link
 * PicocliModel}, which explains errors, but whose model takes longer to build than the daemon takes
 * to answer.
 */
public final class FastParser {

  private final CommandCatalog catalog;
  private final Options options = new Options();

  /** The command's name, and then its arguments. */
  private final List<String> words = new ArrayList<>();

  private CommandCatalog.@Nullable Entry command;
  private int nameLength;
  private boolean ambiguous;

  private FastParser(CommandCatalog catalog) {
    this.catalog = catalog;
  }

  /** What the line says; null if picocli must read it. */
  public static @Nullable Invocation parse(CommandCatalog catalog, String... arguments) {
    try {
      return new FastParser(catalog).parse(List.of(arguments));
    } catch (IllegalArgumentException _) {
      return null; // picocli finds the same error, and reports it
    }
  }

  private @Nullable Invocation parse(List<String> arguments) {
    boolean afterDashes = false;
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (afterDashes || Dashes.isWord(argument, words)) {
        if (!addWord(argument)) {
          return null;
        }
      } else if (argument.equals("--")) {
        afterDashes = true;
      } else {
        OptionDefinition option = option(argument);
        if (option == null || i + option.labels().size() >= arguments.size()) {
          return null;
        }
        List<String> values = arguments.subList(i + 1, i + 1 + option.labels().size());
        ambiguous |= isAmbiguous(option, values);
        options.read(option, values);
        i += option.labels().size();
      }
    }
    return command instanceof CommandDefinition definition
            && (!ambiguous || definition.command().existsAtLevel1())
        ? Invocation.of(definition, words.subList(nameLength, words.size()), options)
        : null;
  }

  /**
   * Whether picocli reads this differently: it expands {@code @FILE}, takes no option for a value,
   * and lets a later -f replace an earlier one. Each release's commands keep the reading that they
   * had: those of the first take such values as they are.
   */
  private boolean isAmbiguous(OptionDefinition option, List<String> values) {
    for (String value : values) {
      if (value.startsWith("@") || value.startsWith("-")) {
        return true;
      }
    }
    return option.name().equals("--file") && options.has(option);
  }

  /** Returns false if the word is no command, or is a file of arguments, which picocli expands. */
  private boolean addWord(String word) {
    words.add(word);
    if (command == null) {
      command = catalog.find(word);
      nameLength = 1;
      return command != null;
    }
    CommandCatalog.Entry below = words.size() == 2 ? catalog.find(command, word) : null;
    if (below != null) {
      command = below;
      nameLength = 2;
      return true;
    }
    return command instanceof CommandDefinition definition
        && (definition.takesArbitraryText() || !word.startsWith("@"));
  }

  /** Behind the command's name its own options come first: -f of {@code koi events} is --follow. */
  private @Nullable OptionDefinition option(String name) {
    OptionDefinition own =
        command instanceof CommandDefinition definition ? definition.option(name) : null;
    return own == null ? SharedOptions.named(name) : own;
  }
}
