package dev.koi.node.real;

import dev.koi.core.runner.ScriptLines;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the progress that one run of a script reports. It reads the output beside the log, which
 * skips that of loud scripts and of {@code position}.
 */
final class ProgressReader {

  /** A script that reports in a tight loop must not keep the daemon's loop busy. */
  static final Duration MIN_INTERVAL = Duration.ofMillis(100);

  private final Consumer<String> to;
  private final LongSupplier nanoTime;
  private @Nullable String last;
  private long lastAt;

  ProgressReader(Consumer<String> to, LongSupplier nanoTime) {
    this.to = to;
    this.nanoTime = nanoTime;
  }

  /** Takes one read of the output. A line that is split between two reads is passed over. */
  void add(byte[] bytes) {
    String chunk = "\n" + new String(bytes, StandardCharsets.UTF_8);
    int end = chunk.lastIndexOf('\n');
    int start = chunk.lastIndexOf("\n" + ScriptLines.PROGRESS, end - 1);
    if (start < 0) {
      return;
    }
    String line = chunk.substring(start + 1, chunk.indexOf('\n', start + 1));
    String text = ScriptLines.text(ScriptLines.PROGRESS, OutputLines.cut(OutputLines.clean(line)));
    long now = nanoTime.getAsLong();
    boolean due = last == null || now - lastAt >= MIN_INTERVAL.toNanos();
    if (text != null && due && !text.equals(last)) {
      last = text;
      lastAt = now;
      to.accept(text);
    }
  }
}
