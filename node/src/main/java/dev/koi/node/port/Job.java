package dev.koi.node.port;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Work that a port does outside the event loop. The port ends it by posting one of its events.
 *
 * @param <R> the type of its result
 */
public record Job<R>(long ticket) {

  /** The event for this result. */
  public Event.JobEnded ended(R result) {
    return new Event.JobEnded(ticket, Objects.requireNonNull(result), null);
  }

  /**
   * Does the work in the calling thread, and returns the event for its result.
   *
   * @param failure makes the result after an unexpected exception, which the loop then logs
   */
  public Event.JobEnded run(Callable<R> work, Function<String, R> failure) {
    try {
      return ended(work.call());
    } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
      return new Event.JobEnded(ticket, Objects.requireNonNull(failure.apply(words(e))), e);
    }
  }

  /** The exception's message is left to the log, since it may quote a secret. */
  public static String words(Throwable fault) {
    return "internal error, please report it: " + fault.getClass().getName();
  }
}
