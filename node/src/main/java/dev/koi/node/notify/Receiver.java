package dev.koi.node.notify;

import dev.koi.wire.api.EventView;
import java.io.IOException;
import java.time.Duration;

/** A hook or a webhook. Equal receivers share a queue. */
interface Receiver {

  /** The receiver does not want this event, and another attempt would not change that. */
  final class Rejected extends IOException {
    private static final long serialVersionUID = 1;

    Rejected(String message) {
      super(message);
    }
  }

  /** For the log; without secrets. */
  String name();

  /** Makes one attempt, and returns if it succeeded. */
  void deliver(EventView event, Duration timeout) throws IOException, InterruptedException;
}
