package dev.koi.cli.definition;

import java.util.List;
import java.util.function.BiConsumer;

/**
 * An option, for both parsers and the help.
 *
 * @param names the last one identifies it
 * @param labels of its values; empty for a flag
 * @param reader checks the first value and stores it. It throws an {@link IllegalArgumentException}
 *     with a message for the user
 */
public record OptionDefinition(
    List<String> names,
    List<String> labels,
    String description,
    BiConsumer<Options, String> reader) {

  /** An option whose command reads it with {@link Options#has} or {@link Options#values}. */
  public static OptionDefinition of(String name, List<String> labels, String description) {
    return new OptionDefinition(List.of(name), labels, description, (_, _) -> {});
  }

  public String name() {
    return names.getLast();
  }

  /** The same option with what it means for one command. */
  public OptionDefinition describedAs(String text) {
    return new OptionDefinition(names, labels, text, reader);
  }

  public OptionDefinition named(String... others) {
    return new OptionDefinition(List.of(others), labels, description, reader);
  }
}
