package dev.koi.node.port;

import dev.koi.core.drill.ProbeCall;

/** Runs probes and restore drills off the event loop, side by side. */
public interface Prober {

  /** One {@link Event.Probed} of this ticket follows, unless it is cancelled. */
  void run(long ticket, ProbeCall call);

  /** One {@link Event.Assessed} of this ticket follows. */
  void assess(long ticket, ImpactCall call);

  /** Ends the call's processes, and removes a copy that it has begun to restore. */
  void cancel(long ticket);

  /** Ends this daemon as a crash does: without a word to its guards or its peers. */
  void crash();
}
