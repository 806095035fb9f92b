package dev.koi.node.port;

import java.time.Duration;

/** Takes what the metrics count. Any thread may call it, and it never waits. */
public interface Measurements {

  Measurements NONE = _ -> {};

  void record(Measurement measurement);

  /** One thing that has happened on this node. */
  sealed interface Measurement {}

  record ScriptRun(String group, String service, String action, Duration took)
      implements Measurement {}

  /** From a proposal of this leader until it was committed. */
  record Commit(Duration took) implements Measurement {}

  /** One flush of the store's journal. */
  record Fsync(Duration took) implements Measurement {}

  /** This node has become the leader. */
  record Election() implements Measurement {}
}
