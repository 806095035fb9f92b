package dev.koi.etcd;

import dev.koi.core.etcd.EtcdFailure;
import dev.koi.node.port.Etcd.Reply;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A request with one answer. It is sent a second time only if etcd rejected its token, which etcd
 * does before it carries out anything.
 */
final class UnaryCall<Q, A> {

  /** A method with its request, and how its answer is read. */
  record Rpc<Q, A>(MethodDescriptor<Q, A> method, Q request, Function<A, Reply> reply) {}

  private final Rpc<Q, A> rpc;
  private final Deadline deadline;
  private final Consumer<Reply> replies;
  private final Endpoints endpoints;
  private final Authenticator authenticator;
  private boolean answered;
  private boolean renewedToken;

  UnaryCall(
      Rpc<Q, A> rpc,
      Deadline deadline,
      Consumer<Reply> replies,
      Endpoints endpoints,
      Authenticator authenticator) {
    this.rpc = rpc;
    this.deadline = deadline;
    this.replies = replies;
    this.endpoints = endpoints;
    this.authenticator = authenticator;
  }

  void start() {
    authenticator.withToken(deadline, this::send, failure -> answer(new Reply.Failed(failure)));
  }

  private void send(String token) {
    Endpoint endpoint = endpoints.pick();
    if (deadline.isExpired()) { // here, so the member is not to blame
      answer(
          new Reply.Failed(
              new EtcdFailure(EtcdFailure.Cause.TIMEOUT, "this node was too busy to ask")));
      return;
    }
    long answersBefore = endpoint.answers();
    endpoint.call(
        rpc.method(),
        rpc.request(),
        token,
        deadline,
        message -> answer(rpc.reply().apply(message)),
        status -> ended(endpoint, answersBefore, token, status));
  }

  private void ended(Endpoint endpoint, long answersBefore, String token, Status status) {
    if (answered) {
      return;
    }
    if (Failures.rejectsToken(status) && authenticator.rejected(token) && !renewedToken) {
      renewedToken = true;
      start();
      return;
    }
    EtcdFailure failure =
        endpoint.failure(
            status.isOk()
                ? Status.UNAVAILABLE.withDescription("closed without an answer")
                : status);
    endpoints.failed(endpoint, answersBefore, failure);
    if (failure.cause() == EtcdFailure.Cause.TIMEOUT) {
      authenticator.timedOut(token);
    }
    answer(new Reply.Failed(failure));
  }

  private void answer(Reply reply) {
    if (!answered) {
      answered = true;
      replies.accept(reply);
    }
  }
}
