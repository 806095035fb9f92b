package dev.koi.core.etcd;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.name.NodeId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * When an elector takes the leader key. Taking it is safe at any time, because the previous
 * leader's next round or write fails; these rules only keep a useful leader in place.
 */
public final class Candidacy {

  private Candidacy() {}

  /** Who has the leader key. */
  public enum Holder {
    NOBODY,
    /** This node, in a term that is over. */
    SELF,
    /** A node whose daemon has ended. */
    GONE,
    /** A leader that has resigned in favour of this node. */
    PASSED_HERE,
    /** A leader that has resigned in favour of another node. */
    PASSED_ELSEWHERE,
    /** A leader that most electors cannot work with, though it may reach etcd. */
    ISOLATED,
    OTHER,
  }

  /**
   * How long the key must have been in this state; null: for ever.
   *
   * @param connected whether this elector hears at least half of the electors; others let these go
   *     first
   */
  public static @Nullable Duration delay(Holder holder, boolean connected, Duration ttl) {
    Duration behind = connected ? Duration.ZERO : ttl.dividedBy(4);
    return switch (holder) {
      case SELF, PASSED_HERE -> Duration.ZERO;
      case NOBODY, GONE -> behind;
      case PASSED_ELSEWHERE -> ttl.dividedBy(4).plus(behind);
      // Later than the key of a leader that is cut off from etcd too expires.
      case ISOLATED -> ttl.multipliedBy(3).dividedBy(2);
      case OTHER -> null;
    };
  }

  /**
   * Whether a majority of the electors hear each other, and do not work with the leader.
   *
   * @param electors those that are heard, this one included
   */
  public static boolean isIsolated(NodeId leader, List<Peer> electors, int listed) {
    int others = 0;
    int following = 0;
    Claim.Leading claim = null;
    for (Peer peer : electors) {
      if (!peer.id().equals(leader)) {
        others++;
        following += leader.equals(peer.heartbeat().claim().leader(peer.id())) ? 1 : 0;
      } else if (peer.heartbeat().claim() instanceof Claim.Leading leading) {
        claim = leading;
      }
    }
    boolean deaf = claim != null && claim.followers() == 1;
    return 2 * (deaf ? others : others - following) > listed;
  }
}
