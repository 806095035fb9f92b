package dev.koi.core.elector;

import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A holder's node speaks again, as another run than the one that was granted: then the grant is over
 * (SAFETY E6b). Four things must be certain:
 *
 * <ul>
 *   <li>it spoke <em>after</em> the grant: its echo names a pulse that this leader made since. A delayed
 *       heartbeat of a run before the holder would say the same of itself;
 *   <li>it is the holder's machine, not a copy of its disk on another one;
 *   <li>nothing of the run before is left: the new run has cleaned up, or the kernel has booted since;
 *   <li>after a boot, or in a container, the holder has been silent for W: a clone can equal its source in
 *       everything but the boot id, and a container may have been moved while the first one lives on.
 * </ul>
 *
 * <p>A boot ends only what time does not: an unconfirmed epoch, or a hold from maintenance. It never replaces
 * a fence.
 */
final class Homecoming {

  private final Situation at;
  private final GroupName name;
  private final Desk desk;

  Homecoming(Situation at, GroupName name, Desk desk) {
    this.at = at;
    this.name = name;
    this.desk = desk;
  }

  /**
   * The proof, null if there is none.
   *
   * @param lastSign when the holder can have been answered last
   * @param pinned whether the epoch is unconfirmed, or held since maintenance
   */
  @Nullable Proof proof(Holder holder, Moment lastSign, boolean pinned) {
    return evidence(holder, lastSign, pinned && holder.timing().kind() != GroupClass.FENCE);
  }

  /** Whether a boot would be proof with another class than fence. */
  boolean hasRebooted(Holder holder, Moment lastSign) {
    return evidence(holder, lastSign, true) instanceof Proof.Rebooted;
  }

  private @Nullable Proof evidence(Holder holder, Moment lastSign, boolean bootCounts) {
    Peer peer = at.heard().peer(holder.node());
    Incarnation granted = holder.incarnation();
    if (peer == null || peer.card().incarnation().equals(granted) || !spokeSinceTheGrant(peer)) {
      return null;
    }
    Machine machine = peer.card().machine();
    if (machine == null || !machine.isSameAs(holder.machine())) {
      return null;
    }
    Duration wait = holder.timing().electorWait();
    boolean silent = at.now().waitedSince(lastSign).compareTo(wait) > 0 && peer.isSoleFor(wait);
    if (!peer.card().incarnation().boot().equals(granted.boot())) {
      return silent && bootCounts ? new Proof.Rebooted() : null;
    }
    if (machine.contained() && !silent) {
      return null;
    }
    return isClearOf(desk.epoch(), peer.group(name)) ? new Proof.Restarted() : null;
  }

  private boolean spokeSinceTheGrant(Peer peer) {
    Moment made = at.leadership().pulses().get(peer.heartbeat().echo());
    return made != null && desk.applied().isBefore(made);
  }

  /** Given up there, on its disk; or never taken, for what is taken is on its disk before it is used (R1). */
  private static boolean isClearOf(Epoch epoch, @Nullable GroupReport report) {
    return report != null
        && (!epoch.isAfter(report.dead()) || (report.ready() && epoch.isAfter(report.highest())));
  }
}
