package dev.koi.node.membership;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.links.Duplicate;
import dev.koi.node.links.Links;
import dev.koi.wire.seal.Salt;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which run of each node is speaking, so that a clone's messages are never taken for those
 * of its source (SAFETY E6b).
 */
public final class IdentityTracker {

  /** Guards repeat a ticket this often (SAFETY G4), which may be less often than W. */
  private static final Duration TICKET_INTERVAL = Duration.ofSeconds(1);

  private final Incarnation self;
  private final Links links;
  private final Map<NodeId, Speaker> speakers = new HashMap<>();
  private final Map<NodeId, GuardSign> guards = new HashMap<>();

  /** The run that sent a node's latest heartbeat, and the link session that carried it. */
  private record Speaker(Incarnation run, @Nullable Salt session) {}

  /** The guards of this run count as heard until then. */
  private record GuardSign(Incarnation run, Moment until) {}

  public IdentityTracker(Incarnation self, Links links) {
    this.self = self;
    this.links = links;
  }

  /** A heartbeat of this run has just been delivered. */
  public void introduced(Incarnation run) {
    speakers.put(run.node(), new Speaker(run, links.believed(run.node())));
  }

  /**
   * Whether a message that has just been delivered is to be handled. Reports and words about an
   * epoch are repeated, so those of a process whose heartbeat has not arrived yet can be dropped.
   */
  public boolean admits(NodeId from, Message message) {
    if (message instanceof Message.Report || message instanceof Message.Sync) {
      return current(from) != null;
    }
    if (message instanceof Message.Farewell) {
      return current(from) != null || !speakers.containsKey(from);
    }
    if (message instanceof Message.OfEpoch word && word.holder().node().equals(from)) {
      return maySpeakOf(current(from), word);
    }
    return true;
  }

  /** The same for a message of this node to itself. */
  public boolean admitsOwn(Message.OfEpoch word) {
    return !word.holder().node().equals(self.node()) || maySpeakOf(self, word);
  }

  /** Guards that report an unconfirmed demotion show that their machine has not booted. */
  public void ticket(Message.InAdvance word, Moment now) {
    if (word instanceof Message.Unconfirmed) {
      guards.put(word.holder().node(), new GuardSign(word.holder(), now.plus(TICKET_INTERVAL)));
    }
  }

  /** Adds to what is heard the signs of life of runs other than those in it. */
  public Heard withOtherRuns(Heard heard, Moment now) {
    Heard next = heard;
    for (Duplicate duplicate : links.duplicates(now)) {
      next = next.otherRunHeard(duplicate.node(), duplicate.heard());
    }
    for (GuardSign sign : guards.values()) {
      Peer peer = heard.peer(sign.run().node());
      if (peer != null && !peer.card().incarnation().boot().equals(sign.run().boot())) {
        next = next.otherRunHeard(peer.id(), sign.until());
      }
    }
    return next;
  }

  public void forgetUnknown() {
    speakers.keySet().removeIf(node -> !links.isKnown(node));
  }

  /**
   * A run may not speak of an epoch that was held under another boot id. Either nothing of that is
   * left, or the speaker is a clone, and has the epoch from a copy of the state file.
   */
  private static boolean maySpeakOf(@Nullable Incarnation speaker, Message.OfEpoch word) {
    return speaker != null && speaker.boot().equals(word.holder().boot());
  }

  private @Nullable Incarnation current(NodeId node) {
    Speaker speaker = speakers.get(node);
    return speaker != null && Objects.equals(speaker.session(), links.believed(node))
        ? speaker.run()
        : null;
  }
}
