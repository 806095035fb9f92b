package dev.koi.core.heard;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.name.NodeId;
import java.time.Duration;

/**
 * When a leader leaves out its heartbeats between two renewals. One exchange for each renewal then
 * serves as every node's heartbeat, as Raft's, and as the quorum round.
 */
public final class HeartbeatPause {
  private HeartbeatPause() {}

  /**
   * How much later than a regular heartbeat the next renewal is due. It is limited, so that a long
   * renewal interval neither hides a silent node nor causes an election.
   *
   * @param election the shortest election time-out
   */
  public static Duration length(Duration heartbeat, Duration renew, Duration election) {
    long limit = Math.min(2 * heartbeat.toNanos(), election.toNanos() / 3);
    return Duration.ofNanos(Math.clamp(renew.toNanos() - heartbeat.toNanos(), 0, limit));
  }

  /**
   * Whether the groups allow a pause after a renewal by this node. A lease that is renewed at other
   * moments would have less time left when a lost leader is missed. A shorter one also needs
   * fresher echoes of its candidates (SAFETY E9).
   */
  public static boolean fitsLeases(Agreed agreed, NodeId renewer, Duration renew) {
    for (GroupSpec spec : agreed.spec().groups().values()) {
      if (!spec.removed() && spec.timing().renew().compareTo(renew) < 0) {
        return false;
      }
    }
    for (GroupState group : agreed.groups().values()) {
      Holder holder = group.holder();
      if (holder != null
          && (!holder.node().equals(renewer)
              || holder.timing().renew().compareTo(renew) < 0
              || group.recall() != null)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether every node that gets the broadcasts understands a pause, and has answered the heartbeat
   * of this number or a later one. Otherwise the heartbeats go on, and so make up for a lost one.
   */
  public static boolean isAccepted(Heard heard, NodeId leader, long pulse) {
    for (Peer peer : heard.broadcasters()) {
      if (!peer.card().supports(FeatureLevel.HEARTBEAT_PAUSE)
          || (!peer.id().equals(leader) && !hasAnswered(peer, leader, pulse))) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasAnswered(Peer peer, NodeId leader, long pulse) {
    return leader.equals(peer.heartbeat().claim().leader(peer.id()))
        && peer.heartbeat().echo() >= pulse;
  }
}
