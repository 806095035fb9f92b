package dev.koi.etcd;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.koi.core.etcd.EtcdFailure;
import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.node.port.Etcd.Reply;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Status;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch, on a stream of its own. It ends at its first failure: the caller knows where to resume.
 */
final class WatchCall {

  private static final int CREATE_SECONDS = 5;

  private final WatchRequest request;
  private final Consumer<Reply> replies;
  private final Endpoints endpoints;
  private final Authenticator authenticator;
  private @Nullable Stream stream;
  private boolean created;
  private boolean renewedToken;
  private boolean over;

  WatchCall(
      WatchRequest request,
      Consumer<Reply> replies,
      Endpoints endpoints,
      Authenticator authenticator) {
    this.request = request;
    this.replies = replies;
    this.endpoints = endpoints;
    this.authenticator = authenticator;
  }

  void start(ScheduledExecutorService thread) {
    Future<?> _ =
        thread.schedule(
            () -> {
              if (!created && stream != null) {
                stream.ended(Status.DEADLINE_EXCEEDED);
              }
            },
            CREATE_SECONDS,
            SECONDS);
    open();
  }

  private void open() {
    authenticator.withToken(
        Deadline.after(CREATE_SECONDS, SECONDS),
        token -> {
          if (!over) {
            stream = new Stream(endpoints.pick(), token);
          }
        },
        this::fail);
  }

  boolean isOn(Endpoint endpoint) {
    return stream != null && stream.endpoint.equals(endpoint);
  }

  void fail(EtcdFailure failure) {
    if (!over) {
      cancel();
      replies.accept(new Reply.Failed(failure));
    }
  }

  void cancel() {
    over = true;
    closeStream();
  }

  private void closeStream() {
    if (stream != null) {
      stream.call.cancel("the watch has ended", null);
      stream = null;
    }
  }

  private final class Stream {
    private final Endpoint endpoint;
    private final String token;
    private final long answersBefore;
    private final ClientCall<WatchRequest, WatchResponse> call;

    Stream(Endpoint endpoint, String token) {
      this.endpoint = endpoint;
      this.token = token;
      this.answersBefore = endpoint.answers();
      this.call =
          endpoint.call(
              WatchGrpc.getWatchMethod(), request, token, null, this::received, this::ended);
    }

    private void received(WatchResponse response) {
      if (!equals(stream)) {
        return;
      }
      if (response.getCompactRevision() != 0) {
        String detail =
            endpoint + ": revisions before " + response.getCompactRevision() + " are compacted";
        fail(new EtcdFailure(Cause.COMPACTED, detail));
      } else if (response.getCanceled()) {
        ended(
            Status.UNKNOWN.withDescription(
                "the watch was cancelled: " + response.getCancelReason()));
      } else {
        created = true;
        if (response.getEventsCount() > 0) {
          replies.accept(Messages.changed(response));
        }
      }
    }

    private void ended(Status status) {
      if (!equals(stream)) {
        return;
      }
      EtcdFailure failure =
          endpoint.failure(
              status.isOk() ? Status.UNAVAILABLE.withDescription("the watch was closed") : status);
      // etcd 3.4 refuses a watch with an expired token as "permission denied".
      boolean refused = Failures.rejectsToken(status) || failure.cause() == Cause.PERMISSION;
      if (refused && !created && !renewedToken && authenticator.rejected(token)) {
        renewedToken = true;
        closeStream();
        open();
      } else {
        fail(failure);
        endpoints.failed(endpoint, answersBefore, failure);
      }
    }
  }
}
