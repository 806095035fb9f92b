package dev.koi.etcd;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.koi.core.etcd.EtcdFailure;
import dev.koi.core.etcd.EtcdFailure.Cause;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.grpc.Deadline;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets a token for the user, and a new one when etcd rejects it or leaves requests unanswered.
 * Checking a password takes etcd longer than many requests may wait, so a login has its own
 * deadline, and outlives the request that began it.
 */
final class Authenticator {

  private static final int LOGIN_SECONDS = 5;

  /** After this long the next member is asked too. */
  private static final int PATIENCE_SECONDS = 1;

  /** A refused password is not sent again sooner: each check costs etcd much CPU time. */
  private static final int REFUSAL_SECONDS = 2;

  /** Time-outs cause at most one login in this time. */
  private static final int RELOGIN_SECONDS = 2;

  private record Waiter(Consumer<String> then, Consumer<EtcdFailure> otherwise) {}

  private record Refusal(EtcdFailure failure, Deadline until) {}

  private final @Nullable AuthenticateRequest login;
  private final Endpoints endpoints;
  private final ScheduledExecutorService thread;
  private final List<Waiter> waiters = new ArrayList<>();
  private final Set<Endpoint> asked = new HashSet<>();

  /** Empty if none is needed, null if there is none yet. */
  private @Nullable String token;

  private @Nullable Refusal refusal;
  private Deadline nextRelogin = Deadline.after(0, SECONDS);

  /** Null as the login: no user is configured. */
  Authenticator(
      @Nullable AuthenticateRequest login, Endpoints endpoints, ScheduledExecutorService thread) {
    this.login = login;
    this.endpoints = endpoints;
    this.thread = thread;
    this.token = login == null ? "" : null;
  }

  /** Calls exactly one of the two, by the deadline. */
  void withToken(Deadline deadline, Consumer<String> then, Consumer<EtcdFailure> otherwise) {
    if (token != null) {
      then.accept(token);
    } else if (refusal != null && !refusal.until().isExpired()) {
      otherwise.accept(refusal.failure());
    } else if (login != null) {
      Waiter waiter = new Waiter(then, otherwise);
      waiters.add(waiter);
      Endpoint endpoint = endpoints.pick();
      Runnable expire =
          () -> {
            if (waiters.remove(waiter)) {
              otherwise.accept(endpoint.failure(Status.DEADLINE_EXCEEDED));
            }
          };
      Future<?> _ = thread.schedule(expire, deadline.timeRemaining(NANOSECONDS), NANOSECONDS);
      if (asked.add(endpoint)) {
        logIn(login, endpoint);
      }
    }
  }

  /** Returns whether a new token may help. */
  boolean rejected(String used) {
    if (login != null && used.equals(token)) {
      token = null;
    }
    return login != null;
  }

  /**
   * A request with this token got no answer. A simple token names a Raft index, and etcd holds each
   * request until it has applied that index, which a restored etcd may never do. The token stays in
   * use until the login succeeds, so that an election in etcd costs no extra time.
   */
  void timedOut(String used) {
    if (login != null && !used.isEmpty() && used.equals(token) && nextRelogin.isExpired()) {
      nextRelogin = Deadline.after(RELOGIN_SECONDS, SECONDS);
      Endpoint endpoint = endpoints.pick();
      if (asked.add(endpoint)) {
        logIn(login, endpoint);
      }
    }
  }

  private void logIn(AuthenticateRequest request, Endpoint endpoint) {
    long answers = endpoint.answers();
    Future<?> slow =
        thread.schedule(
            () -> endpoints.failed(endpoint, answers, endpoint.failure(Status.DEADLINE_EXCEEDED)),
            PATIENCE_SECONDS,
            SECONDS);
    endpoint.call(
        AuthGrpc.getAuthenticateMethod(),
        request,
        "",
        Deadline.after(LOGIN_SECONDS, SECONDS),
        answer -> granted(answer.getToken()),
        status -> {
          slow.cancel(false);
          asked.remove(endpoint);
          if (Failures.description(status).contains("authentication is not enabled")) {
            granted(""); // as etcdctl does: a site can hand out passwords before it turns them on
          } else if (!status.isOk()) {
            failed(endpoint, answers, endpoint.failure(status));
          }
        });
  }

  private void granted(String fresh) {
    token = fresh;
    refusal = null;
    takeWaiters().forEach(waiter -> waiter.then().accept(fresh));
  }

  private void failed(Endpoint endpoint, long answersBefore, EtcdFailure failure) {
    endpoints.failed(endpoint, answersBefore, failure);
    if (failure.cause() == Cause.AUTHENTICATION) {
      token = null; // a restore may have brought back another password
      refusal = new Refusal(failure, Deadline.after(REFUSAL_SECONDS, SECONDS));
    }
    if (asked.isEmpty()) {
      takeWaiters().forEach(waiter -> waiter.otherwise().accept(failure));
    }
  }

  private List<Waiter> takeWaiters() {
    List<Waiter> all = List.copyOf(waiters);
    waiters.clear();
    return all;
  }
}
