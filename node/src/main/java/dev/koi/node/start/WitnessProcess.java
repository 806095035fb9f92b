package dev.koi.node.start;

import dev.koi.config.WitnessLayout;
import dev.koi.node.api.UnixSocketServer;
import dev.koi.node.log.Words;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Journal.Level;
import dev.koi.node.real.RealJournal;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * One run of {@code koinode --witness}: the log, the signals, the socket and the heap of all
 * clusters.
 */
final class WitnessProcess {

  private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
  private static final Duration STOP_POLL = Duration.ofMillis(20);

  /** A smaller growth is not worth a collection, which stops all electors. */
  private static final long SPARE_BYTES = 4L << 20;

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private long heapAfterCollection = Runtime.getRuntime().totalMemory();

  private WitnessProcess() {}

  /** Runs until a signal stops it, and returns the exit code. */
  static int run(Options options, Path folder) {
    WitnessProcess process = new WitnessProcess();
    Signals.onReload(() -> process.events.add(new Event.Reload("received a signal")));
    Runtime.getRuntime().addShutdownHook(new Thread(process::stopAndWait, "koi-stop"));
    int code = ExitCode.FAILED;
    try {
      code = process.serve(options, new WitnessLayout(folder));
    } catch (IOException e) {
      System.err.println("koinode: " + Words.of(e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      process.exitCode.complete(code);
    }
    return code;
  }

  private int serve(Options options, WitnessLayout layout)
      throws IOException, InterruptedException {
    try (Logging.Open log = Logging.openShared(options)) {
      Journal journal = new RealJournal("koi");
      try (UnixSocketServer socket =
          listen(layout, new ClusterJournal(journal, "witness", options.debug()))) {
        journal.say(Level.INFO, "The witness serves the clusters in " + layout.root());
        WitnessHost host = new WitnessHost(layout, options, log, journal);
        Event event = null;
        while (!(event instanceof Event.Stop)) {
          if (event instanceof Event.Reload(String why)) {
            host.reload(why);
          }
          host.reconcile();
          if (event instanceof Event.Asked asked) {
            socket.reply(asked.connection(), ApiJson.write(host.answer(asked.request())));
          }
          trimHeap();
          event = events.poll(SCAN_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
        return stop(host, journal);
      }
    }
  }

  /** The socket's lock also keeps a second witness out of the folder. */
  private UnixSocketServer listen(WitnessLayout layout, Journal journal) throws IOException {
    try {
      return UnixSocketServer.open(layout.runDir(), events::add, journal);
    } catch (IOException e) {
      throw new IOException("cannot be the witness of " + layout.root() + ": " + Words.of(e), e);
    }
  }

  /**
   * The collector frees old objects only when the heap cannot grow, and this heap may grow to hold
   * a full store of every cluster.
   */
  private void trimHeap() {
    Runtime heap = Runtime.getRuntime();
    if (heap.totalMemory() > heapAfterCollection + Math.max(heapAfterCollection / 4, SPARE_BYTES)) {
      System.gc();
      heapAfterCollection = heap.totalMemory();
    }
    heapAfterCollection = Math.min(heapAfterCollection, heap.totalMemory());
  }

  private static int stop(WitnessHost host, Journal journal) throws InterruptedException {
    long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
    while (true) {
      List<String> left = host.stop("received a signal");
      if (left.isEmpty()) {
        return ExitCode.DONE;
      }
      if (System.nanoTime() - deadline > 0) {
        journal.say(
            Level.ERROR,
            "The electors of %s have not stopped within %d s"
                .formatted(String.join(", ", left), STOP_LIMIT.toSeconds()));
        return ExitCode.FAILED;
      }
      Thread.sleep(STOP_POLL);
    }
  }

  /** As in {@link Koinode}: a stop on request ends with 0, and not with 128 + signal. */
  private void stopAndWait() {
    if (!exitCode.isDone()) {
      events.add(new Event.Stop("received a signal"));
      Runtime.getRuntime().halt(exitCode.join());
    }
  }
}
