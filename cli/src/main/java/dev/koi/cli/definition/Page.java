package dev.koi.cli.definition;

import java.util.ArrayList;
import java.util.List;

/**
 * The help text of a command.
 *
 * @param about its first sentence is the command's line in a list of commands
 */
public record Page(Purpose purpose, String about, List<Example> examples) {

  private static final String COMMENT = "  # ";

  /** What to type, and what for; the latter may be empty. */
  public record Example(String command, String why) {}

  /** Each example is a command, optionally followed by two spaces and a shell comment. */
  public Page(Purpose purpose, String about, String... examples) {
    this(purpose, about, parse(examples));
  }

  private static List<Example> parse(String... lines) {
    List<Example> examples = new ArrayList<>();
    for (String line : lines) {
      int mark = line.indexOf(COMMENT);
      examples.add(
          mark < 0
              ? new Example(line, "")
              : new Example(
                  line.substring(0, mark).strip(), line.substring(mark + COMMENT.length())));
    }
    return List.copyOf(examples);
  }

  public String summary() {
    int end = about.indexOf(". ") + 1;
    return end == 0 ? about : about.substring(0, end);
  }

  /** What follows the summary. */
  public String more() {
    return about.substring(summary().length()).strip();
  }
}
