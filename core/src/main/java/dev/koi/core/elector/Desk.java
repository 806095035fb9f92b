package dev.koi.core.elector;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * What the leader remembers about the epoch of one group while it leads. Soft state: a new leader
 * begins a new one, and counts from its election (SAFETY E5).
 *
 * @param holder the node that holds it
 * @param applied when this leader granted the epoch, or began to lead with it
 * @param own this leader granted it itself, so nobody can have got a lease from someone else
 * @param renewed when the last RENEW arrived; null if none did
 * @param confirmed whether a quorum ever confirmed it to this leader
 * @param allowed since when its LEASEs let the holder promote; null: not yet, or something is promoted
 *     elsewhere
 * @param idle whether it was recalled because the holder did not begin to promote
 * @param graceFrom when this leader gave the holder a moment to renew (SAFETY S6); null if it has since
 * @param ordered whether an order has left the group with this holder
 */
public record Desk(
    Epoch epoch,
    NodeId holder,
    Moment applied,
    boolean own,
    @Nullable Moment renewed,
    boolean confirmed,
    @Nullable Moment allowed,
    boolean idle,
    @Nullable Moment graceFrom,
    boolean ordered) {

  static Desk granted(Epoch epoch, NodeId holder, Moment now) {
    return new Desk(epoch, holder, now, true, null, false, null, false, null, false);
  }

  static Desk inherited(Epoch epoch, NodeId holder, Moment now) {
    return new Desk(epoch, holder, now, false, null, false, null, false, null, false);
  }

  /** Nobody ever asked to keep what this leader granted: nothing can have begun. */
  boolean isUntaken() {
    return own && renewed == null;
  }

  /** The latest moment at which the holder can have been alive, as far as this leader saw. */
  Moment lastSign() {
    return renewed == null ? applied : renewed;
  }

  Desk heardRenew(Moment now) {
    return new Desk(epoch, holder, applied, own, now, confirmed, allowed, idle, null, ordered);
  }

  Desk heardQuorum(boolean contested, Moment now) {
    Moment since = contested ? null : allowed == null ? now : allowed;
    return new Desk(epoch, holder, applied, own, renewed, true, since, idle, graceFrom, ordered);
  }

  Desk recalledIdle() {
    return new Desk(epoch, holder, applied, own, renewed, confirmed, allowed, true, graceFrom, ordered);
  }

  Desk withGrace(Moment now) {
    return new Desk(epoch, holder, applied, own, renewed, confirmed, allowed, idle, now, ordered);
  }

  Desk afterOrder() {
    return new Desk(epoch, holder, applied, own, renewed, confirmed, allowed, idle, graceFrom, true);
  }
}
