package dev.koi.etcd;

import dev.koi.core.etcd.EtcdFailure;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Keeps a connection to every member, and sends all requests to one of them until that one fails.
 */
final class Endpoints {

  private final List<Endpoint> all;
  private final BiConsumer<Endpoint, EtcdFailure> onLeave;
  private int current;

  Endpoints(List<Endpoint> all, BiConsumer<Endpoint, EtcdFailure> onLeave) {
    this.all = all;
    this.onLeave = onLeave;
  }

  /** Without any connection the endpoints take turns, so that the failure of each is seen. */
  Endpoint pick() {
    for (int step = 0; step < all.size(); step++) {
      int index = (current + step) % all.size();
      if (all.get(index).isConnected()) {
        current = index;
        break;
      }
    }
    return all.get(current);
  }

  /**
   * Moves on if the failure is the member's, and not the request's.
   *
   * @param answersBefore its {@link Endpoint#answers} when the request was sent
   */
  void failed(Endpoint endpoint, long answersBefore, EtcdFailure failure) {
    boolean silent = endpoint.answers() == answersBefore;
    boolean leave =
        switch (failure.cause()) {
          case UNREACHABLE, NO_LEADER, TLS -> true;
          case TIMEOUT, OTHER -> silent;
          case QUOTA,
              TOO_LARGE,
              TOO_MANY_OPERATIONS,
              COMPACTED,
              LEASE_NOT_FOUND,
              AUTHENTICATION,
              PERMISSION ->
              false;
        };
    if (silent && failure.cause() == EtcdFailure.Cause.TIMEOUT) {
      endpoint.timedOut();
    }
    if (leave && endpoint.equals(all.get(current))) {
      current = (current + 1) % all.size();
      if (!pick().equals(endpoint)) {
        onLeave.accept(endpoint, failure);
      }
    }
  }

  void connect() {
    all.forEach(Endpoint::connect);
  }

  /** Runs the task, perhaps several times, once a member is connected or all have failed. */
  void whenSettled(Runnable task) {
    for (Endpoint endpoint : all) {
      endpoint.afterAttempt(() -> {
        if (endpoint.isConnected() || all.stream().allMatch(Endpoint::hasFailedToConnect)) {
          task.run();
        }
      });
    }
  }

  void close() {
    all.forEach(Endpoint::close);
  }
}
