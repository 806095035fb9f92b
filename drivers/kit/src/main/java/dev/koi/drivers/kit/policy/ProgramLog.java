package dev.koi.drivers.kit.policy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A program's output within a bounded size, and its first error. Of a long output it keeps the
 * beginning, and the lines around that error or else the last ones.
 */
public final class ProgramLog {
  /** For each of the three parts. A character takes at most three bytes in UTF-8. */
  private static final int PART_CHARS = 100_000;

  private static final int LINE_CHARS = 2000;

  private final Pattern error;
  private final StringBuilder beginning = new StringBuilder();
  private final Deque<String> before = new ArrayDeque<>();
  private final StringBuilder after = new StringBuilder();
  private int beforeChars;
  private long omittedBefore;
  private long omittedAfter;
  private Optional<String> firstError = Optional.empty();
  private String lastLine = "";

  /** The pattern finds an error in a line, and has its text as the first group. */
  public ProgramLog(Pattern error) {
    this.error = error;
  }

  public void add(String whole) {
    String line = whole.length() > LINE_CHARS ? whole.substring(0, LINE_CHARS) + "..." : whole;
    if (firstError.isEmpty()) {
      firstError = error.matcher(line).results().findFirst().map(found -> found.group(1));
      lastLine = line.isBlank() ? lastLine : line.strip();
      addBeforeError(line + "\n");
    } else if (after.length() < PART_CHARS) {
      after.append(line).append('\n');
    } else {
      omittedAfter++;
    }
  }

  private void addBeforeError(String line) {
    if (beginning.length() < PART_CHARS) {
      beginning.append(line);
      return;
    }
    before.addLast(line);
    beforeChars += line.length();
    while (beforeChars > PART_CHARS) {
      beforeChars -= before.removeFirst().length();
      omittedBefore++;
    }
  }

  public ProgramLog addAll(String text) {
    text.lines().forEach(this::add);
    return this;
  }

  public Optional<String> firstError() {
    return firstError;
  }

  /** Later errors are usually consequences of the first. */
  public String cause() {
    return firstError.orElse(
        lastLine.isEmpty() ? "it gave no cause" : "its last line was: " + lastLine);
  }

  public String text() {
    return beginning
        + omission(omittedBefore)
        + String.join("", before)
        + after
        + omission(omittedAfter);
  }

  private static String omission(long lines) {
    return lines == 0 ? "" : "[koi has left out " + lines + " lines]\n";
  }
}
