package dev.koi.node.base;

import dev.koi.core.problem.Finding;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Event;
import java.util.List;

/**
 * A feature of the daemon beside its store, controller and runner. The event loop calls all
 * components in the order of their registration, and no method may block.
 */
public interface Component {

  /** A group's folder was scanned. Returns true if it passes the scan to the runner itself. */
  default boolean scanned(Event.Look scan, Moment now) {
    return false;
  }

  /** Called after the controller has decided, and before the runner acts on that. */
  default void beforeRunner(Moment now) {}

  /** Called after each event that may have changed the cluster's state, and with each heartbeat. */
  default void step(Moment now) {}

  /** When {@link #step} is due even without an event. */
  default Moment nextWake(Moment now, Moment atLatest) {
    return atLatest;
  }

  /** What this node reports in {@code koi status}. It must change nothing. */
  default List<Finding> findings() {
    return List.of();
  }

  /** Whether a change of the leader would now fail a request that it works on. */
  default boolean needsLeadership() {
    return false;
  }

  /** Whether a runner must get each change of the agreed state at once, instead of polling. */
  default boolean needsCurrentState() {
    return false;
  }

  /** Whether it does something that the successor of this daemon could not continue. */
  default boolean blocksHandover() {
    return false;
  }

  /** The daemon stops: replies to everyone who still waits. */
  default void close() {}
}
