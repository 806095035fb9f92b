package dev.koi.node.install;

import dev.koi.config.text.ControlCharacters;
import dev.koi.core.drill.ProbeCall;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads what the scripts {@code probe} and {@code copy} print. */
final class ProbeOutput {

  private static final String FOUND = "KOI_FOUND ";
  private static final String NEWEST_COMMIT = "KOI_NEWEST_COMMIT ";
  private static final int MAX_TIME_CHARACTERS = 40;

  private boolean written;
  private @Nullable Long found;
  private @Nullable String newestCommit;
  private @Nullable String last;

  synchronized void add(String raw) {
    String line = ControlCharacters.replaced(raw.strip());
    if (line.equals("KOI_WRITTEN")) {
      written = true;
    } else if (line.matches(FOUND + "\\d{1,18}")) {
      found = Long.valueOf(line.substring(FOUND.length()));
    } else if (line.startsWith(NEWEST_COMMIT)) {
      int end = Math.min(line.length(), NEWEST_COMMIT.length() + MAX_TIME_CHARACTERS);
      newestCommit = line.substring(NEWEST_COMMIT.length(), end);
    } else if (!line.isEmpty() && !line.startsWith("KOI_")) {
      last = line;
    }
  }

  /** With {@code ending} null it has succeeded. Its last line says more than its exit code. */
  synchronized ProbeCall.Result result(@Nullable String ending, UnaryOperator<String> secrets) {
    String failure = ending;
    if (ending != null && last != null) {
      failure = (ending.contains(" exited with ") ? "" : ending + ": ") + secrets.apply(last);
    }
    return new ProbeCall.Result(failure, true, written, found, newestCommit);
  }
}
