package dev.koi.node.port;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.impact.Impact;
import java.util.List;

/** Runs probes and restore drills off the event loop, side by side. */
public interface Prober {

  /** The job ends once, unless it is cancelled. */
  void run(Job<ProbeCall.Result> job, ProbeCall call);

  void assess(Job<List<Impact>> job, ImpactCall call);

  /** Ends the call's processes, and removes a copy that it has begun to restore. */
  void cancel(long ticket);

  /** Ends this daemon as a crash does: without a word to its guards or its peers. */
  void crash();
}
