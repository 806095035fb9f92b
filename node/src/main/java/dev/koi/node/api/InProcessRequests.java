package dev.koi.node.api;

import dev.koi.node.port.Event;
import dev.koi.node.port.Replies;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Lets other threads of this process ask the daemon, through the handlers that serve the local
 * socket.
 */
public final class InProcessRequests {

  /** Above every connection number of the socket. */
  private static final long FIRST_ID = 1L << 62;

  private final Consumer<Event> daemon;
  private final AtomicLong ids = new AtomicLong(FIRST_ID);
  private final Map<Long, Consumer<String>> waiting = new ConcurrentHashMap<>();

  public InProcessRequests(Consumer<Event> daemon) {
    this.daemon = daemon;
  }

  /**
   * The line that the daemon answers, or a {@link TimeoutException}. Cancelling the result tells
   * the daemon that nobody waits any more; an order goes on.
   *
   * @param thread completes the result, so that nothing of the caller runs on the daemon's thread
   */
  public CompletableFuture<String> ask(
      Request request, Duration limit, ScheduledExecutorService thread) {
    long id = ids.getAndIncrement();
    CompletableFuture<String> answer = new CompletableFuture<>();
    Future<?> timer =
        thread.schedule(
            () -> answer.completeExceptionally(new TimeoutException()),
            limit.toMillis(),
            TimeUnit.MILLISECONDS);
    var _ =
        answer.whenComplete((_, _) -> {
          timer.cancel(false);
          if (waiting.remove(id) != null) {
            daemon.accept(new Event.HungUp(id));
          }
        });
    waiting.put(
        id,
        line -> {
          try {
            thread.execute(() -> answer.complete(line));
          } catch (RejectedExecutionException e) {
            answer.completeExceptionally(e); // the caller's thread has ended
          }
        });
    daemon.accept(new Event.Asked(id, request));
    return answer;
  }

  /** Takes the answers to these requests, and passes all others on. */
  public Replies before(Replies socket) {
    return (connection, line) -> {
      Consumer<String> caller = waiting.remove(connection);
      if (caller != null) {
        caller.accept(line);
      } else if (connection < FIRST_ID) {
        socket.reply(connection, line);
      }
    };
  }
}
