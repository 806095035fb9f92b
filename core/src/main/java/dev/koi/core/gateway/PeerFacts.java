package dev.koi.core.gateway;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What one of two nodes hears of the other.
 *
 * @param peer null unless both hear each other
 * @param peerHeard whether another elector is not silent
 * @param crowded there are more than two electors, so two others could grant what this node still
 *     holds
 */
public record PeerFacts(@Nullable Peer peer, boolean peerHeard, boolean crowded) {

  /** Two missing heartbeats are enough, because a failover waits W from the first probe. */
  public static PeerFacts of(Heard heard, NodeId self, Duration heartbeat, Moment now) {
    Peer peer = null;
    boolean peerHeard = false;
    Set<NodeName> names = new TreeSet<>();
    for (Peer each : heard.electors()) {
      names.add(each.card().name());
      if (!each.id().equals(self) && each.isFresh(now, Heard.patience(heartbeat))) {
        peerHeard = true;
        if (each.isFresh(now, heartbeat.multipliedBy(2))
            && each.heartbeat().hears().contains(self)) {
          peer = each;
        }
      }
    }
    return new PeerFacts(peer, peerHeard, names.size() > 2);
  }

  /**
   * A node that would not take the group sends no probes, because they could hold its peer back.
   */
  public AddressWatch.Role role(GroupReport own, boolean addressUp, Agreed agreed, NodeId self) {
    GroupName group = own.group();
    if (crowded || (own.held() == null && agreed.maintenance(group, self))) {
      return AddressWatch.Role.IDLE;
    }
    if (addressUp && own.held() != null) {
      return peer == null ? AddressWatch.Role.MASTER_ALONE : AddressWatch.Role.MASTER;
    }
    Held theirs = peer == null ? null : kept(peer.group(group));
    if (theirs != null) {
      return theirs.phase() == Held.Phase.PROMOTED
          ? AddressWatch.Role.STANDBY
          : AddressWatch.Role.IDLE;
    }
    return kept(own) != null || couldTake(own, agreed, self)
        ? AddressWatch.Role.CANDIDATE
        : AddressWatch.Role.IDLE;
  }

  /**
   * Whether the peer is about to become master of a group, which takes W longer without this node.
   */
  public boolean isPeerTakingOver(Agreed agreed) {
    Message.Report report = peer == null ? null : peer.report();
    if (peer == null || report == null) {
      return false;
    }
    for (GroupReport group : report.groups()) {
      Held held = kept(group);
      if (held == null
          ? couldTake(group, agreed, peer.id())
          : held.phase() != Held.Phase.PROMOTED) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the peer is a standby that probes for the same address, and does not complain of the
   * answers.
   */
  public boolean peerProbes(GroupReport own) {
    Message.Report report = peer == null ? null : peer.report();
    GroupReport theirs = peer == null ? null : peer.group(own.group());
    return report != null
        && !report.health().endangersFailover()
        && theirs != null
        && theirs.ready()
        && !theirs.resting()
        && theirs.resources().equals(own.resources());
  }

  /** Whether the peer runs the group without this address. */
  public boolean peerLacks(GroupName group, String address) {
    GroupReport theirs = peer == null ? null : peer.group(group);
    return theirs != null && !theirs.resources().contains(address);
  }

  /** The epoch that a node holds and is not giving up; null if there is none. */
  public static @Nullable Held kept(@Nullable GroupReport report) {
    Held held = report == null ? null : report.held();
    return held == null
            || held.phase() == Held.Phase.DEMOTING
            || held.phase() == Held.Phase.UNCONFIRMED
        ? null
        : held;
  }

  private static boolean couldTake(GroupReport report, Agreed agreed, NodeId node) {
    return report.ready()
        && report.exclusion() == null
        && !agreed.group(report.group()).manual()
        && !agreed.spec().drained().contains(node);
  }
}
