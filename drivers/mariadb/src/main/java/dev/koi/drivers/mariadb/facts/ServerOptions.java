package dev.koi.drivers.mariadb.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The options of the administrator's files, as {@code mariadbd --print-defaults} lists them. */
public record ServerOptions(Map<String, String> values) {

  public static ServerOptions parse(String output) {
    if (!output.contains("would have been started with the following arguments:")) {
      throw Failure.unparsable("the options of the server", output);
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (String option : (" " + Text.after(output, "arguments:").strip()).split(" --", -1)) {
      if (!option.isBlank()) {
        String name = name(Text.before(option, "=")).replaceFirst("^loose_", "");
        values.put(name, option.contains("=") ? Text.after(option, "=").strip() : "ON");
      }
    }
    return new ServerOptions(values);
  }

  /** Reads the table at the end of {@code mariadbd --help --verbose}. */
  public static ServerOptions parseHelp(String output) {
    String table = Text.after(Text.after(output, "\n--------------------"), "\n");
    if (table.isEmpty()) {
      throw Failure.unparsable("the server's table of variables", output);
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (String line : Text.lines(Text.before(table, "\n\n"))) {
      values.put(name(Text.before(line, " ")), Text.after(line, " ").strip());
    }
    return new ServerOptions(values);
  }

  /** The server takes a hyphen for an underscore, and ignores case. */
  public static String name(String spelling) {
    return spelling.strip().toLowerCase(Locale.ROOT).replace('-', '_');
  }

  public String get(String name) {
    return values.getOrDefault(name, "");
  }

  public boolean isOn(String name) {
    return List.of("ON", "1", "TRUE").contains(get(name).toUpperCase(Locale.ROOT));
  }
}
