package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Who has something of a group promoted that no epoch allows: a person promoted it in maintenance, or its
 * epoch is over and its demotion is not confirmed. No lease ends that, so everybody else waits until it is
 * demoted (SAFETY E10, M4).
 */
public final class Strays {

  private Strays() {}

  /** Whether the holder who asks to go on must not promote anything because of the answer. */
  public static boolean contest(Situation at, Renew renew) {
    return elsewhere(at, renew.group(), renew.holder().node()) != null;
  }

  /** One such node that is heard beside the holder, null if there is none. */
  static @Nullable NodeId elsewhere(Situation at, GroupName name, @Nullable NodeId holder) {
    for (Peer peer : at.heard().freshReporting(name, at.now(), at.settings().patience())) {
      GroupReport report = peer.group(name);
      if (report != null
          && peer.card().runner()
          && !peer.id().equals(holder)
          && (report.stray() || isYetToLook(at, peer, report))) {
        return peer.id();
      }
    }
    return null;
  }

  /**
   * Maintenance is over, and it has not heard so. Who does not hear this leader will not for a while, and is
   * not waited for.
   */
  private static boolean isYetToLook(Situation at, Peer peer, GroupReport report) {
    return report.resting()
        && report.held() == null
        && !at.agreed().maintenance(report.group(), peer.id())
        && at.leadership()
            .isRecent(peer.heartbeat().echo(), at.timing(report.group()).electorWait(), at.now());
  }
}
