package dev.koi.node.start;

import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One run of an elector of a witness. Its threads form a group, which stands in for a process: an
 * exception in any of them ends the run, and the run is over only when none of them is left.
 */
final class ElectorRun {

  /** The elector, until it is told to stop. */
  interface Body {
    void run(Mailbox mailbox, Runnable ready) throws CannotStart, IOException, InterruptedException;
  }

  private final Mailbox mailbox = new Mailbox();
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private final Journal journal;
  private final ThreadGroup threads;
  private final Thread loop;
  private volatile boolean ready;

  private ElectorRun(String cluster, Journal journal, Body body) {
    this.journal = journal;
    this.threads =
        new ThreadGroup(cluster) {
          @Override
          public void uncaughtException(Thread thread, Throwable e) {
            crashed(thread, e);
          }
        };
    this.loop =
        Thread.ofPlatform().group(threads).name("koi-elector").daemon().unstarted(() -> run(body));
  }

  static ElectorRun start(String cluster, Journal journal, Body body) {
    ElectorRun run = new ElectorRun(cluster, journal, body);
    run.loop.start();
    return run;
  }

  private void run(Body body) {
    try {
      body.run(mailbox, () -> ready = true);
    } catch (CannotStart | IOException | InterruptedException e) {
      failure.compareAndSet(null, Residence.words(e));
    }
  }

  private void crashed(Thread thread, Throwable e) {
    failure.compareAndSet(null, "internal error, please report it: " + e);
    StringWriter trace = new StringWriter();
    e.printStackTrace(new PrintWriter(trace));
    journal.say(Journal.Level.ERROR, thread.getName() + ": " + trace.toString().strip());
    post(new Event.Stop("an internal error"));
  }

  void post(Event event) {
    mailbox.accept(event);
  }

  /** Whether it has begun to serve its cluster, and has not ended. */
  boolean isServing() {
    return ready && loop.isAlive() && failure() == null;
  }

  /** The first thing that went wrong; null if nothing did. */
  @Nullable String failure() {
    return failure.get();
  }

  /** Whether it decides and sends nothing any more. */
  boolean hasEnded() {
    return !loop.isAlive();
  }

  /**
   * Whether nothing of it can still write: a thread that hangs in a flush must not meet the next
   * run's. Threads that the JVM or a library started on first use are not koi's, and may stay.
   */
  boolean isOver() {
    if (!hasEnded()) {
      return false;
    }
    Thread[] left = new Thread[2 * threads.activeCount() + 8];
    return Arrays.stream(left, 0, threads.enumerate(left))
        .noneMatch(thread -> thread.getName().startsWith("koi-"));
  }
}
