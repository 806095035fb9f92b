package dev.koi.node.real;

import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ScriptLines;
import dev.koi.node.port.Scripts;
import dev.koi.services.definition.Redaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Writes script output to the log at a bounded rate. Each label (service and action) has a token
 * bucket that all of its runs share, so neither one loud run nor many short ones fill the log, and
 * other scripts are still heard.
 */
final class ScriptLog {

  static final int BURST_BYTES = 128 * 1024;
  static final int BYTES_PER_SECOND = 2 * 1024;
  static final Duration PAUSE = Duration.ofSeconds(10);
  static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);
  static final Duration FORGOTTEN_AFTER = Duration.ofHours(1);

  /** What time, level and label add to a line. */
  private static final int LINE_OVERHEAD = 64;

  private static final long NANOS_PER_BYTE = Duration.ofSeconds(1).toNanos() / BYTES_PER_SECOND;

  private static final class Bucket {
    /** When it is full again. */
    long fullAt;

    long usedAt;
    long progressDueAt;
    boolean paused;
    long resumeAt;
    long skippedBytes;
    String lastReport = "";

    Bucket(long now) {
      fullAt = now;
      progressDueAt = now;
    }
  }

  private final BiConsumer<String, String> log;
  private final LongSupplier nanoTime;
  private final Map<String, Bucket> buckets = new HashMap<>();
  private final Map<GroupName, Redaction> secrets = new ConcurrentHashMap<>();

  /** Lines go to {@code log} with their label. */
  ScriptLog(BiConsumer<String, String> log, LongSupplier nanoTime) {
    this.log = log;
    this.nanoTime = nanoTime;
  }

  /** It takes no lock, because the event loop calls it. */
  void conceal(GroupName group, Redaction next) {
    secrets.put(group, next);
  }

  private String hidden(String line) {
    String text = line;
    for (Redaction redaction : secrets.values()) {
      text = redaction.apply(text);
    }
    return text;
  }

  /** For one run of a script. */
  Output open(String label) {
    return new Output(label);
  }

  /** The output of one run and of its background children. For one thread at a time. */
  final class Output {
    private final String label;
    private final OutputLines lines;

    private Output(String label) {
      this.label = label;
      this.lines = new OutputLines(line -> write(label, line));
    }

    /** While the label is paused the bytes are only counted, which costs nothing per line. */
    void add(byte[] bytes) {
      if (skips(label, bytes.length)) {
        lines.finish();
      } else {
        lines.add(bytes);
      }
    }

    /** The launcher has dropped so much at this place. */
    void dropped(long bytes) {
      lines.finish();
      if (!skips(label, bytes)) {
        write(label, "(" + bytes + " bytes of output were dropped)");
      }
    }

    /** Writes the line that has no end yet. */
    void finish() {
      lines.finish();
    }
  }

  private synchronized void write(String label, String line) {
    if (skips(label, line.length() + 1L)) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (!buckets.containsKey(label)) { // the labels of removed groups and services never come again
      buckets.values().removeIf(other -> now - other.usedAt > FORGOTTEN_AFTER.toNanos());
    }
    Bucket bucket = buckets.computeIfAbsent(label, _ -> new Bucket(now));
    bucket.usedAt = now;
    // A check prints its report every time, so only a change is logged.
    if (label.endsWith(" status") && line.startsWith("KOI_REPORT")) {
      if (line.equals(bucket.lastReport)) {
        return;
      }
      bucket.lastReport = line;
    }
    if (label.endsWith(" status") && ScriptLines.isFinding(line)) {
      return; // logged once, when it enters the node's report
    }
    if (ScriptLines.text(ScriptLines.PROGRESS, line) != null) {
      if (now - bucket.progressDueAt < 0) {
        return;
      }
      bucket.progressDueAt = now + PROGRESS_INTERVAL.toNanos();
    }
    long debt = Math.max(0, bucket.fullAt - now) + (line.length() + LINE_OVERHEAD) * NANOS_PER_BYTE;
    if (debt <= BURST_BYTES * NANOS_PER_BYTE) {
      bucket.fullAt = now + debt;
      log.accept(label, hidden(line));
      return;
    }
    bucket.paused = true;
    bucket.resumeAt = now + PAUSE.toNanos();
    bucket.skippedBytes = line.length() + 1L;
    log.accept(
        label,
        "(too much output: it is not logged for "
            + PAUSE.toSeconds()
            + " s; redirect it to a file to keep it)");
  }

  /** Whether these bytes fall into a pause. The first that come after it end it. */
  private synchronized boolean skips(String label, long bytes) {
    if (label.equals(Scripts.UNLOGGED)) {
      return true;
    }
    Bucket bucket = buckets.get(label);
    if (bucket == null || !bucket.paused) {
      return false;
    }
    if (nanoTime.getAsLong() - bucket.resumeAt < 0) {
      bucket.skippedBytes += bytes;
      return true;
    }
    bucket.paused = false;
    log.accept(label, "(" + bucket.skippedBytes + " bytes of output were dropped)");
    return false;
  }
}
