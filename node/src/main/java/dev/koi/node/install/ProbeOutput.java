package dev.koi.node.install;

import dev.koi.config.text.ControlCharacters;
import dev.koi.core.drill.ProbeCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads what the scripts {@code probe}, {@code prepare} and {@code copy} print. */
final class ProbeOutput {

  private static final String FOUND = "KOI_FOUND ";
  private static final String NEWEST_COMMIT = "KOI_NEWEST_COMMIT ";
  private static final String BUSY = "KOI_BUSY ";
  private static final String UNPROBED = "KOI_UNPROBED ";
  private static final String QUOTE = "KOI_QUOTE ";
  private static final int MAX_TIME_CHARACTERS = 40;
  private static final int MAX_BUSY = 5;

  private final List<String> busy = new ArrayList<>();
  private boolean written;
  private @Nullable Long found;
  private @Nullable String newestCommit;
  private @Nullable String unprobed;
  private @Nullable String quoted;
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
    } else if (line.startsWith(UNPROBED)) {
      unprobed = line.substring(UNPROBED.length());
    } else if (line.startsWith(QUOTE)) {
      quoted = line.substring(QUOTE.length());
    } else if (line.startsWith(BUSY) && busy.size() < MAX_BUSY) {
      busy.add(line.substring(BUSY.length()));
    } else if (!line.isEmpty() && !line.startsWith("KOI_")) {
      last = line;
    }
  }

  /** With {@code ending} null it has succeeded. Its last line says more than its exit code. */
  synchronized ProbeCall.Result result(
      String script, ProbeProcess.@Nullable Failure ending, UnaryOperator<String> secrets) {
    String failure = ending == null ? null : "its script " + script + " " + ending.words();
    if (ending != null && last != null) {
      failure = (ending.code() != null ? "" : failure + ": ") + secrets.apply(last);
    }
    String why = (ending == null && unprobed != null) ? secrets.apply(unprobed) : null;
    return new ProbeCall.Result(
            failure, why == null, written, found, newestCommit, busy.stream().map(secrets).toList())
        .withUnprobed(why);
  }

  /** What a server has answered, which only those may see who may read the logs. */
  synchronized Optional<String> quoted() {
    return Optional.ofNullable(quoted);
  }

  synchronized boolean hasText() {
    return !busy.isEmpty() || unprobed != null;
  }
}
