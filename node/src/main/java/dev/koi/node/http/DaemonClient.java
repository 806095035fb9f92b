package dev.koi.node.http;

import dev.koi.node.api.InProcessRequests;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Asks the daemon for the HTTP thread. Equal reads share one question, and questions are paced, so
 * that no load on HTTP becomes load on the event loop. Nothing is cached: each answer was made
 * after its call came.
 */
final class DaemonClient {

  private final InProcessRequests requests;
  private final ScheduledExecutorService thread;
  private final SharedRounds<Request, DaemonAnswer> reads;

  DaemonClient(InProcessRequests requests, ScheduledExecutorService thread) {
    this.requests = requests;
    this.thread = thread;
    this.reads = new SharedRounds<>(thread, answer -> answer.line().length());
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
    return reads.get(request, () -> ask(request, limit));
  }

  private static String silence(Duration limit) {
    return ApiJson.write(
        Response.refused(
            Refusal.UNREACHABLE, "The daemon did not answer within " + limit.toMillis() + " ms."));
  }
}
