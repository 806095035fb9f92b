package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ElectorReason.Obstacle;
import org.jspecify.annotations.Nullable;

/** An elector whose file names another store backend than the leader's (SAFETY E11). */
enum OtherBackend {
  /** It uses the same backend, or keeps no store. */
  NO,
  /** Its store has no leader, and so grants nothing at present. */
  LEADERLESS,
  /** Its store may grant at any moment. */
  LED;

  static OtherBackend of(Situation at, Peer peer) {
    Seat seat = peer.heartbeat().seat();
    Peer self = seat == null ? null : at.heard().peer(at.settings().self());
    Seat own = self == null ? null : self.heartbeat().seat();
    if (seat == null || own == null || own.etcd() == seat.etcd()) {
      return NO;
    }
    return seat.follows() == 0 ? LEADERLESS : LED;
  }

  /** No grant while the other store has a leader, and no first grant while it is heard at all. */
  static @Nullable Obstacle obstacle(Situation at, GroupName group) {
    boolean first = at.agreed().group(group).epoch().equals(Epoch.NONE);
    for (Peer peer : at.heard().freshElectors(at.now(), at.settings().patience())) {
      OtherBackend other = of(at, peer);
      if (other == LED || (other == LEADERLESS && first)) {
        return new Obstacle.OtherBackend(peer.id());
      }
    }
    return null;
  }
}
