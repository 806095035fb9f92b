package dev.koi.cli.definition;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What surrounds the command.
 *
 * @param terminal whether {@code out} is one
 */
public record World(
    PrintStream out, PrintStream err, Map<String, String> environment, boolean terminal, Input in) {

  private static final int DEFAULT_WIDTH = 80;
  private static final int NARROWEST = 40;

  public World {
    environment = Map.copyOf(environment);
  }

  /** The same with another place to print to. */
  public World into(PrintStream other) {
    return new World(other, other, environment, terminal, in);
  }

  /** The same with this many columns. */
  public World broad(int columns) {
    Map<String, String> other = new HashMap<>(environment);
    other.put("COLUMNS", Integer.toString(columns));
    return new World(out, err, other, terminal, in);
  }

  /** Columns, by COLUMNS, which bin/koi sets on a terminal: to ask for it here would be slower. */
  public int width() {
    String columns = environment.getOrDefault("COLUMNS", "");
    boolean number = !columns.isEmpty() && columns.length() < 5;
    for (int i = 0; i < columns.length(); i++) {
      number &= Character.isDigit(columns.charAt(i));
    }
    int width = number ? Integer.parseInt(columns) : 0; // a serial console reports 0
    return width == 0 ? DEFAULT_WIDTH : Math.max(NARROWEST, width);
  }

  /** How to call koi or koinode from here: as bin/koi was called, by the name alone if PATH finds it. */
  public String typed(String program) {
    String called = environment.getOrDefault("KOI_CALLED", "");
    int slash = called.lastIndexOf('/');
    String folder = called.substring(0, Math.max(0, slash));
    boolean found = List.of(environment.getOrDefault("PATH", "").split(":", -1)).contains(folder);
    return slash < 0 || found ? program : folder + "/" + program;
  }

  /** Whether colours are wanted when nobody says so on the command line. */
  public boolean likesColour() {
    return terminal
        && environment.getOrDefault("NO_COLOR", "").isEmpty()
        && !"dumb".equals(environment.get("TERM"));
  }
}
