package dev.koi.node.real;

import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import dev.koi.node.port.Doze;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handler;
import dev.koi.node.port.Journal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The one thread that decides. Anyone may post; whoever calls {@link #run} is the thread. Between
 * events it sleeps until the moment that the handler named: nothing is polled.
 *
 * <p>It sleeps at the socket itself, for nearly all that happens to it is a datagram. A thread that
 * receives and hands over would wake two threads for each: measured, a seventh of the CPU time at rest.
 */
public final class Loop implements Consumer<Event> {

  private static final int REMEMBERED = 50;
  private static final int SHOWN_CHARACTERS = 300;

  /** What is put off for the next event waits for so many of them at most, and so does the network. */
  private static final int MOST_TOGETHER = 64;

  /** When events are slow, so many take longer than a lease. The network then waits for this time. */
  static final Duration LONGEST_UNREAD = Duration.ofMillis(5);

  private record Remembered(long nanos, Event event) {}

  /** Where the loop waits for what is not posted, and how it is woken from there. */
  interface Sleep {

    /** Until something came (which is posted by then), {@link #end} was called, or so long. */
    void await(long nanos);

    /** Ends the sleep at hand, or the next one at once. From any thread. */
    void end();
  }

  private final Clock clock;
  private final Journal journal;
  private final Queue<Event> queue = new ConcurrentLinkedQueue<>();

  /** Where it sleeps just now, or is about to; null while it is awake. */
  private volatile @Nullable Sleep asleep;

  private volatile Doze doze = Doze.LIGHT;

  /** Questions since it fell asleep. */
  private final AtomicInteger asked = new AtomicInteger();

  private volatile @Nullable Thread thread;
  private boolean ticked;
  private int together;

  /** Events since it last looked at what is not posted. */
  private int unheard;

  /** When it last looked there. */
  private Moment looked;

  /** Datagrams in the queue. */
  private final AtomicInteger datagrams = new AtomicInteger();

  private boolean followed;
  private final ArrayDeque<Remembered> last = new ArrayDeque<>(REMEMBERED);

  public Loop(Clock clock, Journal journal) {
    this.clock = clock;
    this.journal = journal;
    this.looked = clock.now();
  }

  /** Posts an event; from any thread, never blocks. */
  @Override
  public void accept(Event event) {
    if (event instanceof Event.Arrived) {
      datagrams.incrementAndGet();
    }
    queue.add(event);
    Sleep sleep = asleep; // to end a sleep is a system call, and who is awake looks by itself
    if (sleep != null && wakes(event) && !Thread.currentThread().equals(thread)) {
      sleep.end();
    }
  }

  private boolean wakes(Event event) {
    return doze.endsWith(event, event instanceof Event.Asked ? asked.incrementAndGet() : 0);
  }

  /**
   * Drives the handler until it has ended, or this thread is interrupted.
   *
   * @param sleep where it waits meanwhile
   * @throws InterruptedException if interrupted while it waits
   */
  public void run(Handler handler, Sleep sleep) throws InterruptedException {
    thread = Thread.currentThread();
    Moment wake = handler.nextWake();
    while (!handler.hasEnded()) {
      Event event = next(wake, sleep);
      if (last.size() == REMEMBERED) {
        last.removeFirst();
      }
      last.addLast(new Remembered(System.nanoTime(), event));
      followed = false;
      try {
        handler.handle(event, () -> isFollowed(event));
      } catch (RuntimeException | Error broken) {
        // A decider that no longer is what it was thought to be must decide nothing more: its lease ends
        // by itself, and the guard acts.
        writeDown(broken);
        throw broken;
      }
      together = followed ? together + 1 : 0;
      // Not between events that are handled together: what one of them puts off is soon enough after all.
      if (!followed) {
        wake = handler.nextWake();
        doze = handler.doze();
      }
    }
  }

  /** A tick is for what is due, which waits for nothing. */
  private boolean isFollowed(Event event) {
    followed = !(event instanceof Event.Tick) && together < MOST_TOGETHER && !queue.isEmpty();
    return followed;
  }

  private Event next(Moment wake, Sleep sleep) throws InterruptedException {
    // A deadline goes before the queue, so that a stream of events cannot hold it up; but only every
    // other time, so that a deadline that never passes cannot hold up the events either. Nor does it part
    // events that are handled together: an overloaded loop would then take only one for each deadline.
    Moment now = clock.now();
    long nanos = wake.since(now).toNanos();
    boolean due = nanos <= 0;
    @Nullable Event event = due && !ticked && !followed ? null : waiting(Math.max(nanos, 0), sleep, now);
    ticked = event == null;
    if (event instanceof Event.Arrived) {
      datagrams.decrementAndGet();
    }
    return event == null ? new Event.Tick() : event;
  }

  private @Nullable Event waiting(long nanos, Sleep sleep, Moment now) throws InterruptedException {
    // The queue may never be empty: local questions are answered that fast, or the loop is that slow.
    // While datagrams wait in it, reading more would only move a flood from the kernel to the heap.
    boolean overdue =
        !queue.isEmpty() && datagrams.get() == 0 && now.since(looked).compareTo(LONGEST_UNREAD) >= 0;
    if (unheard >= MOST_TOGETHER || overdue) {
      unheard = 0;
      looked = now;
      sleep.await(0);
    }
    Event event = queue.poll();
    if (event != null) {
      unheard++;
      return event;
    }
    unheard = 0;
    asked.set(0);
    asleep = sleep;
    if (queue.isEmpty()) { // else it was posted by one who took us for awake
      sleep.await(nanos);
      looked = clock.now();
    }
    asleep = null;
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return queue.poll();
  }

  private void writeDown(Throwable broken) {
    long now = System.nanoTime();
    StringBuilder text = new StringBuilder("stopped by " + broken + "; the last events, oldest first:");
    for (Remembered remembered : last) {
      long micros = (now - remembered.nanos) / 1000;
      text.append("\n  ").append(micros).append(" us ago ").append(show(remembered.event));
    }
    journal.say(Journal.Level.ERROR, text.toString());
  }

  private static String show(Event event) {
    String text =
        event instanceof Event.Arrived(var from, var datagram)
            ? "Arrived[from=" + from + ", " + datagram.length + " bytes]"
            : event.toString();
    return text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "…";
  }
}
