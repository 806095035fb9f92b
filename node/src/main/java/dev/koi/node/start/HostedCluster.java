package dev.koi.node.start;

import dev.koi.config.DefinedSettings;
import dev.koi.node.install.FileTransaction;
import dev.koi.node.log.Words;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Journal.Level;
import dev.koi.node.port.Reread;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One cluster of a witness: starts its elector, and again after a failure. Only the host's thread
 * calls it, except for {@link #configuration}.
 */
final class HostedCluster {

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(60);

  private final String name;
  private final Path file;
  private final Options options;
  private final Logging.Open log;
  private final ClusterJournal journal;
  private final BiFunction<HostedCluster, Reread.Fresh, @Nullable String> conflict;

  /** What the files said before the latest start; null if they could not be used. */
  private volatile Reread.@Nullable Fresh prepared;

  /** Null unless the elector runs. */
  private volatile @Nullable Rereading files;

  private @Nullable ElectorRun run;
  private @Nullable String failure;
  private boolean stopping;
  private Duration pause = FIRST_PAUSE;
  private long startedAt;
  private long retryAt = System.nanoTime();

  /**
   * A cluster whose elector is due to start.
   *
   * @param conflict why it must not run with a configuration, given the other clusters; or null
   */
  HostedCluster(
      String name,
      Path file,
      Options process,
      Logging.Open log,
      Journal shared,
      BiFunction<HostedCluster, Reread.Fresh, @Nullable String> conflict) {
    this.name = name;
    this.file = file;
    this.options = new Options(List.of(file), null, process.log(), null, true, false, false);
    this.log = log;
    this.journal = new ClusterJournal(shared, name, process.debug());
    this.conflict = conflict;
  }

  String name() {
    return name;
  }

  /** The one in use, or else the one that was read last. From any thread. */
  Reread.@Nullable Fresh configuration() {
    Rereading running = files;
    return running == null ? prepared : running.current();
  }

  boolean isServing() {
    return run != null && !stopping && run.isServing();
  }

  /** Why its elector has stopped or does not start; null if nothing has gone wrong. */
  @Nullable String failure() {
    return failure;
  }

  boolean hasEnded() {
    return run == null || run.hasEnded();
  }

  boolean isOver() {
    return run == null;
  }

  /** Takes note of what has become of the run. */
  void observe() {
    if (run == null) {
      return;
    }
    String why = run.failure();
    if (why != null) {
      report(why);
    } else if (run.isServing() && failure != null) {
      failure = null;
      journal.say(Level.INFO, "The elector runs again");
    }
    if (run.isOver()) {
      run = null;
      if (System.nanoTime() - startedAt > LONGEST_PAUSE.toNanos()) {
        pause = FIRST_PAUSE;
      }
      if (stopping) {
        retryNow();
      } else {
        retryLater();
      }
      stopping = false;
    }
  }

  boolean isDue() {
    return run == null && System.nanoTime() - retryAt >= 0;
  }

  /** Reads the files, so that the other clusters can compare theirs before any of them starts. */
  void prepare() {
    prepared = null;
    try {
      FileTransaction.recover(DefinedSettings.folder(List.of(file)));
    } catch (IOException e) {
      journal.say(Level.WARN, "Cannot finish installing the cluster definition: " + Words.of(e));
    }
    try {
      switch (new Reader(options, fresh -> WitnessRules.apply(file, fresh)).readAtStart()) {
        case Reread.Fresh fresh -> prepared = fresh;
        case Reread.Mistakes mistakes -> refuse(String.join("\n", mistakes.lines()));
      }
    } catch (RuntimeException | StackOverflowError e) {
      refuse("internal error while reading " + file + ", please report it: " + e);
    }
  }

  /** Starts the elector, unless {@link #prepare} or a conflict has refused it. */
  void start() {
    Reread.Fresh plan = prepared;
    if (plan == null) {
      return;
    }
    String why = conflict.apply(this, plan);
    if (why != null) {
      refuse(why);
      return;
    }
    if (failure == null) {
      plan.warnings().forEach(warning -> journal.say(Level.WARN, warning));
    }
    startedAt = System.nanoTime();
    run = ElectorRun.start(name, journal, (mailbox, ready) -> serve(plan, mailbox, ready));
  }

  private void serve(Reread.Fresh plan, Mailbox mailbox, Runnable ready)
      throws CannotStart, IOException, InterruptedException {
    Reader reader = new Reader(options, this::checkReload);
    try (Rereading rereading = new Rereading(reader, plan, mailbox, journal, log)) {
      files = rereading;
      rereading.observe(fresh -> journal.setLevel(fresh.configuration().node().logLevel()));
      Residence.hosted(mailbox, rereading, journal).live(ready);
    } finally {
      files = null;
    }
  }

  private Reread checkReload(Reread.Fresh fresh) {
    String why = conflict.apply(this, fresh);
    return why == null ? WitnessRules.apply(file, fresh) : new Reread.Mistakes(List.of(why));
  }

  /** The elector is not started this time. */
  void refuse(String why) {
    report(why);
    retryLater();
  }

  private void report(String why) {
    if (!why.equals(failure)) {
      failure = why;
      journal.say(Level.ERROR, "The elector is stopped: " + why);
    }
  }

  private void retryLater() {
    retryAt = System.nanoTime() + pause.toNanos();
    Duration doubled = pause.multipliedBy(2);
    pause = doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE;
  }

  void retryNow() {
    retryAt = System.nanoTime();
  }

  void reload(String why) {
    if (run != null) {
      run.post(new Event.Reload(why));
    }
    retryNow();
  }

  void stop(String why) {
    if (run != null && !stopping) {
      stopping = true;
      run.post(new Event.Stop(why));
    }
  }
}
