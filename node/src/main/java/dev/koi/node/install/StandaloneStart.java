package dev.koi.node.install;

import dev.koi.services.template.TemplateException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How a service runs without koi, as its type or its script {@code hand-back} says.
 *
 * @param unit an existing one; null if none runs it
 * @param enables whether that unit has to be enabled to start at boot
 * @param command for a new unit; empty if it needs none
 */
record StandaloneStart(
    @Nullable String unit, boolean enables, List<String> command, String stopSignal) {
  static final StandaloneStart NONE = ofCommand(List.of());

  static StandaloneStart ofUnit(String unit) {
    return new StandaloneStart(unit, true, List.of(), "TERM");
  }

  static StandaloneStart ofCommand(List<String> command) {
    return new StandaloneStart(null, true, command, "TERM");
  }

  /**
   * Reads a script's output. The other lines go into the report.
   *
   * @param allowed the name that the unit must have, before a version, {@code @} or {@code
   *     .service}; null: any. Root starts the unit, so a script of another user has no free choice
   */
  static StandaloneStart read(List<String> lines, @Nullable String allowed, HandBackReport report)
      throws TemplateException {
    String unit = null;
    boolean enables = true;
    String signal = "TERM";
    List<String> command = new ArrayList<>();
    for (String line : lines) {
      String[] words = line.split(" ", 2);
      String value = words.length == 2 ? words[1] : "";
      switch (words[0]) {
        case "KOI_ENABLE", "KOI_START" -> {
          unit = value;
          enables = words[0].equals("KOI_ENABLE");
        }
        case "KOI_RUN" -> command.add(value);
        case "KOI_STOP_SIGNAL" -> signal = value;
        case "KOI_TODO" -> report.left.add(value);
        default -> report.steps.add(line);
      }
    }
    String form =
        allowed == null
            ? "\\w[\\w@:.\\\\-]*"
            : Pattern.quote(allowed) + "(@[\\w.-]+|-[0-9]+)?\\.service";
    if (unit != null && !unit.matches(form)) {
      throw new TemplateException(
          "hand-back: expected %s, found '%s'"
              .formatted(
                  allowed == null ? "the name of a unit" : "the unit " + allowed + ".service",
                  unit));
    }
    if (!signal.matches("TERM|INT|QUIT|HUP|USR1|USR2")) {
      throw new TemplateException(
          "hand-back: expected a signal such as INT, found '" + signal + "'");
    }
    if (unit != null && !command.isEmpty()) {
      throw new TemplateException("hand-back: it names both a unit and a command");
    }
    return new StandaloneStart(unit, enables, command, signal);
  }
}
