package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Questions of people on this node that it works on itself. The store tells what became of a write when it
 * knows, and with the disks of a majority hung that may be in an hour: whoever asked is told in time that
 * nobody knows.
 */
final class Deadlines {

  private final List<Waiting> waiting = new ArrayList<>();

  /** Someone who is told once: what became of it, or that it is too late. */
  private final class Waiting implements Reply {

    private final long connection;
    private final Request request;
    private final Moment until;
    private final Reply then;

    private Waiting(long connection, Request request, Moment until, Reply then) {
      this.connection = connection;
      this.request = request;
      this.until = until;
      this.then = then;
    }

    @Override
    public void with(Response response) {
      if (waiting.remove(this)) {
        then.with(response);
      }
    }

    @Override
    public void again() {
      if (waiting.remove(this)) {
        then.again();
      }
    }
  }

  /** The same reply, but told at that moment at the latest. */
  Reply add(long connection, Request request, Moment until, Reply then) {
    Waiting one = new Waiting(connection, request, until, then);
    waiting.add(one);
    return one;
  }

  /** Whose time is over is told so. */
  void step(Moment now, Function<Request, Response> late) {
    for (Waiting one : List.copyOf(waiting)) {
      if (!now.isBefore(one.until)) {
        one.with(late.apply(one.request));
      }
    }
  }

  Moment nextWake(Moment atLatest) {
    Moment next = atLatest;
    for (Waiting one : waiting) {
      next = next.min(one.until);
    }
    return next;
  }

  void hungUp(long connection) {
    waiting.removeIf(one -> one.connection == connection);
  }

  /** Nobody works on them any more. */
  void close(Response why) {
    List.copyOf(waiting).forEach(one -> one.with(why));
  }
}
