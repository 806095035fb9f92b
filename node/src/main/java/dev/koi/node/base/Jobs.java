package dev.koi.node.base;

import dev.koi.core.time.Moment;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Begins the {@link Job}s of a daemon, and gives each result to the code that waits for it. */
public final class Jobs {

  private record Open(BiConsumer<Object, Moment> then, boolean repeats) {}

  private final Entropy entropy;
  private final ReadFaults faults;
  private final Map<Long, Open> open = new HashMap<>();

  public Jobs(Entropy entropy, ReadFaults faults) {
    this.entropy = entropy;
    this.faults = faults;
  }

  /**
   * Begins a job, and returns its ticket.
   *
   * @param work hands the job to a port
   * @param then runs in the event loop when the result has arrived
   */
  public <R> long run(Consumer<Job<R>> work, BiConsumer<R, Moment> then) {
    return run(entropy.draw(), work, then);
  }

  /** The same with a ticket that the caller has drawn. */
  public <R> long run(long ticket, Consumer<Job<R>> work, BiConsumer<R, Moment> then) {
    return begin(ticket, work, then, false);
  }

  /** Begins a job that has one result after another, until it is cancelled. */
  public <R> long watch(Consumer<Job<R>> work, BiConsumer<R, Moment> then) {
    return begin(entropy.draw(), work, then, true);
  }

  @SuppressWarnings("unchecked") // only the Job<R> of this ticket makes its events
  private <R> long begin(
      long ticket, Consumer<Job<R>> work, BiConsumer<R, Moment> then, boolean repeats) {
    open.put(ticket, new Open((result, now) -> then.accept((R) result, now), repeats));
    work.accept(new Job<>(ticket));
    return ticket;
  }

  /** Its result is ignored from now on. */
  public void cancel(long ticket) {
    open.remove(ticket);
  }

  /** Ignores a job that was cancelled, or that the daemon before this one began. */
  public void ended(Event.JobEnded event, Moment now) {
    Open job = open.get(event.ticket());
    if (job == null) {
      return;
    }
    if (!job.repeats()) {
      open.remove(event.ticket());
    }
    if (event.fault() != null) {
      faults.report("work in the background", event.fault());
    }
    job.then().accept(event.result(), now);
  }
}
