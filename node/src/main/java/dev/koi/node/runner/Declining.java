package dev.koi.node.runner;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.name.Epoch;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import java.time.Duration;

/**
 * Refuses a grant that this node cannot take. A leader that granted it itself sees that it is never renewed;
 * one that came after cannot tell that from a holder that has fallen silent, and would wait for it, or have a
 * machine turned off that never held anything (SAFETY E7).
 */
final class Declining {

  /** As many RENEWs may be missing before a leader takes its own grant back (SAFETY E4). */
  private static final int RENEWS = 3;

  private Epoch granted = Epoch.NONE;
  private Moment since;

  Declining(Moment began) {
    this.since = began;
  }

  /**
   * The leader has spoken.
   *
   * @param told what the runner makes of it
   * @param clear nothing is promoted here, nor left by an earlier run
   */
  Tenure step(Tenure told, GroupState state, boolean clear, Moment now) {
    if (!state.epoch().equals(granted)) {
      granted = state.epoch();
      since = now;
    }
    Holder holder = state.holder();
    if (holder == null || !clear) {
      return told;
    }
    Duration patience = holder.timing().renew().multipliedBy(RENEWS);
    boolean late = state.fencing() || now.since(since).compareTo(patience) > 0;
    return late ? told.decline(state) : told;
  }
}
