package dev.koi.node.http;

import dev.koi.node.api.InProcessRequests;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Asks the daemon for the HTTP thread. Equal reads share one question, and questions are paced, so
 * that no load on HTTP becomes load on the event loop. Nothing is cached: each answer was made
 * after its call came.
 */
final class DaemonClient {

  private static final long MIN_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  /** The pause after an answer grows with its size, as its cost does. */
  private static final int CHARS_PER_PAUSE_MILLI = 500;

  private final InProcessRequests requests;
  private final ScheduledExecutorService thread;

  /**
   * By read that is under way or pausing: the result of its next round, which has waiters or not.
   */
  private final Map<Request, CompletableFuture<DaemonAnswer>> nextRounds = new HashMap<>();

  DaemonClient(InProcessRequests requests, ScheduledExecutorService thread) {
    this.requests = requests;
    this.thread = thread;
  }

  /** A daemon that does not answer within the limit is a refusal like any other. */
  CompletableFuture<DaemonAnswer> ask(Request request, Duration limit) {
    CompletableFuture<String> asked = requests.ask(request, limit, thread);
    CompletableFuture<DaemonAnswer> answer =
        asked.handle((line, failure) -> new DaemonAnswer(failure == null ? line : silence(limit)));
    var _ = answer.whenComplete((_, _) -> asked.cancel(false));
    return answer;
  }

  CompletableFuture<DaemonAnswer> read(Request request, Duration limit) {
    CompletableFuture<DaemonAnswer> next = nextRounds.get(request);
    if (next != null) {
      return next.copy();
    }
    CompletableFuture<DaemonAnswer> first = new CompletableFuture<>();
    startRound(request, limit, first);
    return first;
  }

  private void startRound(Request request, Duration limit, CompletableFuture<DaemonAnswer> result) {
    CompletableFuture<DaemonAnswer> next = new CompletableFuture<>();
    nextRounds.put(request, next);
    var _ =
        ask(request, limit)
            .thenAccept(
                answer -> {
                  long pause = MIN_PAUSE_MILLIS + answer.line().length() / CHARS_PER_PAUSE_MILLI;
                  Runnable again =
                      () -> {
                        if (next.getNumberOfDependents() > 0) {
                          startRound(request, limit, next);
                        } else {
                          nextRounds.remove(request);
                        }
                      };
                  var _ =
                      thread.schedule(
                          again, Math.min(pause, MAX_PAUSE_MILLIS), TimeUnit.MILLISECONDS);
                  result.complete(answer);
                });
  }

  private static String silence(Duration limit) {
    return ApiJson.write(
        Response.refused(
            Refusal.UNREACHABLE, "The daemon did not answer within " + limit.toMillis() + " ms."));
  }
}
