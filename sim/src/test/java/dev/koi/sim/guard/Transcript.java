package dev.koi.sim.guard;

import java.util.ArrayList;
import java.util.List;

/**
 * One case of a transcript file: its lines up to the input {@code end}, and the outputs after that.
 */
record Transcript(List<String> lines) {

  private static final List<String> NATIVE_ONLY = List.of("watchdog", "last-resort");

  static List<Transcript> split(List<String> lines) {
    List<Transcript> cases = new ArrayList<>();
    List<String> current = new ArrayList<>();
    boolean ended = false;
    for (String line : lines) {
      if (ended && !isOutput(line)) {
        cases.add(new Transcript(current));
        current = new ArrayList<>();
        ended = false;
      }
      current.add(line);
      ended |= line.matches("\\d+ end");
    }
    cases.add(new Transcript(current));
    return cases;
  }

  String name() {
    return lines.stream().filter(line -> line.startsWith("case ")).findFirst().orElseThrow();
  }

  List<String> inputs() {
    return lines.stream().filter(line -> !isOutput(line)).toList();
  }

  /** The simulation has no watchdog device, and no guard reboots there. */
  boolean isSimulated() {
    return lines.stream().noneMatch(NATIVE_ONLY::contains);
  }

  String text() {
    return String.join("\n", lines) + "\n";
  }

  private static boolean isOutput(String line) {
    return line.startsWith(">");
  }
}
