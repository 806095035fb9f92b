package dev.koi.node.real;

import dev.koi.config.text.ControlCharacters;
import dev.koi.core.runner.FactLines;
import dev.koi.core.runner.ScriptLines;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Turns a script's output into lines. What is no UTF-8, and control characters (which could move a
 * reader's cursor or reverse the text), become U+FFFD. Colour codes are dropped.
 */
final class OutputLines {

  static final int REPORTED_LINES = 5;
  private static final int REPORTED_CHARACTERS = 200;
  private static final int FINDING_CHARACTERS = 380;

  /** A longer line is broken: a script that never says a line's end must not fill the heap. */
  private static final int MOST_BYTES = 4096;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final Consumer<String> to;

  OutputLines(Consumer<String> to) {
    this.to = to;
  }

  void add(byte[] bytes) {
    for (byte b : bytes) {
      boolean inCharacter = (b & 0xC0) == 0x80;
      if (b == '\n') {
        say();
      } else {
        if ((line.size() >= MOST_BYTES && !inCharacter) || line.size() >= MOST_BYTES + 4) {
          say();
        }
        line.write(b);
      }
    }
  }

  /** Says the line that has no end yet. */
  void finish() {
    if (line.size() > 0) {
      say();
    }
  }

  private void say() {
    to.accept(clean(line.toString(StandardCharsets.UTF_8)));
    line.reset();
  }

  /**
   * The last lines for people, each cut to 200 characters. Problems and their advice do not count among
   * them and are all kept; progress is left out, since it says nothing about how a script ended.
   *
   * @param begun the first line may lack its beginning
   */
  static List<String> lastOf(byte[] tail, boolean begun) {
    int start = 0;
    while (begun && start < tail.length && (tail[start] & 0xC0) == 0x80) {
      start++; // the rest of a character that was cut
    }
    String text = new String(tail, start, tail.length - start, StandardCharsets.UTF_8);
    List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
    if (begun) {
      lines.set(0, "…" + lines.getFirst());
    }
    if (lines.getLast().isEmpty()) {
      lines.removeLast();
    }
    List<String> kept = new ArrayList<>();
    int ordinary = 0;
    for (String line : lines.reversed()) {
      if (ScriptLines.isFinding(line)) {
        kept.add(cut(clean(line), line.startsWith(FactLines.COMPARE) ? MOST_BYTES : FINDING_CHARACTERS));
      } else if (ScriptLines.text(ScriptLines.PROGRESS, line) == null && ordinary++ < REPORTED_LINES) {
        kept.add(cut(clean(line)));
      }
    }
    return List.copyOf(kept.reversed());
  }

  /** The same for a status. If its beginning is lost, it may have named its server there. */
  static List<String> lastOfStatus(byte[] tail, boolean begun) {
    List<String> lines = new ArrayList<>(lastOf(tail, begun));
    if (begun) {
      lines.addFirst(ScriptLines.SERVER + " 0");
    }
    return lines;
  }

  static String cut(String line) {
    return cut(line, REPORTED_CHARACTERS);
  }

  private static String cut(String line, int characters) {
    if (line.length() <= characters) {
      return line;
    }
    int end = characters - 1;
    return line.substring(0, Character.isHighSurrogate(line.charAt(end - 1)) ? end - 1 : end) + "…";
  }

  static String clean(String line) {
    String content = line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
    return ControlCharacters.replaced(content);
  }
}
