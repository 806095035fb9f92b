package dev.koi.config.doctor;

import dev.koi.wire.api.NodeFacts;

/**
 * One answer of a node.
 *
 * @param sentMicros when it was asked for, by one monotonic clock of the asker
 * @param receivedMicros when it came, by the same clock
 */
public record Sample(long sentMicros, long receivedMicros, NodeFacts facts) {

  /** The node read its clocks within {@link #margin} of this. */
  long middle() {
    return sentMicros + margin();
  }

  long margin() {
    return (receivedMicros - sentMicros) / 2;
  }
}
