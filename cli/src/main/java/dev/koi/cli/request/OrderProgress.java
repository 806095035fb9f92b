package dev.koi.cli.request;

import dev.koi.cli.render.ProgressText;
import dev.koi.cli.render.Words;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prints what an order waits for while its answer is outstanding. It asks for the status on a
 * second connection, so the order's own answer stays one line, and it works with every version of
 * the daemon.
 */
final class OrderProgress implements AutoCloseable {

  /** An order that is done sooner prints nothing. */
  private static final Duration DELAY = Duration.ofSeconds(2);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A line that was absent for so long is new again. */
  private static final Duration REPEAT = Duration.ofSeconds(15);

  private final String verb;
  private final @Nullable String node;
  private final PrintStream err;
  private final Map<String, Duration> seen = new HashMap<>();
  private @Nullable Thread thread;
  private boolean closed;

  /**
   * One that is not started yet.
   *
   * @param node the only node that the order is about; null if it may involve any
   */
  OrderProgress(String verb, @Nullable String node, PrintStream err) {
    this.verb = verb;
    this.node = node;
    this.err = err;
  }

  void start(Supplier<Response> status) {
    thread = Thread.ofPlatform().daemon().name("koi-progress").start(() -> poll(status));
  }

  private void poll(Supplier<Response> status) {
    long begin = System.nanoTime();
    try {
      Thread.sleep(DELAY);
      while (show(status.get(), Duration.ofNanos(System.nanoTime() - begin))) {
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the order is answered
    }
  }

  /** Prints what is new in this answer to a status. Returns false once the order is answered. */
  synchronized boolean show(Response status, Duration elapsed) {
    if (closed) {
      return false;
    }
    StatusView view = status.status();
    List<String> lines =
        view == null
            ? List.of(
                "still waiting; no status: " + Words.oneLine(String.valueOf(status.message())))
            : ProgressText.lines(view, node, elapsed);
    seen.values().removeIf(at -> elapsed.minus(at).compareTo(REPEAT) >= 0);
    for (String line : lines) {
      // A problem that only counts up its seconds or attempts is not new.
      if (seen.put(line.replaceAll("(?<= )\\d+", "#"), elapsed) == null) {
        print(line, elapsed);
      }
    }
    err.flush();
    return true;
  }

  private void print(String line, Duration elapsed) {
    err.println("koi " + verb + " (" + elapsed.toSeconds() + " s): " + line);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (thread != null) {
      thread.interrupt();
    }
  }
}
