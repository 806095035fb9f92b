package dev.koi.node.membership;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.ReportSeen;
import dev.koi.core.message.ReportSync;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends this node's report to the electors: at once when something changed that they decide by,
 * soon when only details changed, and again until each has acknowledged it.
 *
 * <p>With named groups, an elector gets the difference to what it acknowledged last. A difference
 * of several parts is sent one part at a time and is finished before the next begins. So little is
 * in flight, and a report that keeps changing still arrives over a lossy link.
 */
public final class ReportPublisher {

  /** Details wait this long for each service: 500 services can change their report all the time. */
  private static final Duration DETAIL_PAUSE = Duration.ofMillis(1);

  /** But at least this long, so that details do not keep the electors busy during a failover. */
  private static final Duration MIN_DETAIL_PAUSE = Duration.ofMillis(20);

  private final Incarnation self;
  private final ReportLog log;
  private final MessageSender sender;
  private final Map<NodeId, Receiver> receivers = new HashMap<>();
  private long transfers;

  /** What one run of an elector was sent, and has acknowledged. */
  private static final class Receiver {
    private final Incarnation run;
    private long sent;
    private Moment sentAt;
    private long acknowledged;

    /** The transfer of several parts that is under way, and the part that it waits for. */
    private List<ReportSync.Delta> parts = List.of();

    private int next;

    private Receiver(Incarnation run, Moment now) {
      this.run = run;
      this.sentAt = now;
    }
  }

  public ReportPublisher(Incarnation self, ReportLog log, MessageSender sender) {
    this.self = self;
    this.log = log;
    this.sender = sender;
  }

  /** Before anything is sent: continues behind a predecessor's last transfer. */
  public void resume(long transfer) {
    transfers = transfer;
  }

  /** The number of the latest transfer. */
  public long transfers() {
    return transfers;
  }

  /** Sends what is due. Whatever is not acknowledged is repeated after {@code retry}. */
  public void send(List<Peer> electors, Duration retry, Moment now) {
    for (Peer peer : electors) {
      if (peer.id().equals(self.node())) {
        continue;
      }
      Receiver receiver = receivers.get(peer.id());
      if (receiver == null || !receiver.run.equals(peer.card().incarnation())) {
        receiver = new Receiver(peer.card().incarnation(), now);
        receivers.put(peer.id(), receiver);
      }
      if (!receiver.parts.isEmpty()) {
        if (!now.isBefore(receiver.sentAt.plus(retry))) {
          sendPart(receiver, now);
        }
      } else if (isDue(receiver, retry, now)) {
        begin(receiver, peer.card().supports(FeatureLevel.GROUPS), now);
      }
    }
  }

  /** Whether {@link #send} has anything left to send or to repeat to these electors. */
  public boolean isPending(List<Peer> electors) {
    for (Peer peer : electors) {
      Receiver receiver = receivers.get(peer.id());
      if (receiver != null && receiver.acknowledged < log.latest().sequence()) {
        return true;
      }
    }
    return false;
  }

  /**
   * An elector has a whole report, or none.
   *
   * @return whether that ends a transfer behind which changes may have waited
   */
  public boolean acknowledged(NodeId from, ReportSeen word) {
    Receiver receiver = receivers.get(from);
    if (receiver == null || word.sequence() > receiver.sent) {
      return false; // meant for an earlier run of this node
    }
    boolean lost = word.equals(ReportSeen.NONE);
    receiver.acknowledged = lost ? 0 : Math.max(receiver.acknowledged, word.sequence());
    boolean ends =
        !receiver.parts.isEmpty()
            && (lost ? receiver.parts.getFirst().base() != 0 : word.sequence() == receiver.sent);
    if (ends) {
      receiver.parts = List.of();
    }
    return ends;
  }

  /** An elector asks for a part. One that was just sent is repeated only by time. */
  public void requested(NodeId from, ReportSync.Next request, Moment now) {
    Receiver receiver = receivers.get(from);
    if (receiver != null
        && request.index() >= 0
        && request.index() < receiver.parts.size()
        && request.index() != receiver.next
        && request.transfer() == receiver.parts.getFirst().transfer()) {
      receiver.next = request.index();
      sendPart(receiver, now);
    }
  }

  private void begin(Receiver receiver, boolean supportsGroups, Moment now) {
    receiver.sent = log.latest().sequence();
    receiver.sentAt = now;
    if (!supportsGroups || !log.hasNamedGroups()) {
      sender.send(receiver.run.node(), log.ofDefault(), now);
      return;
    }
    List<ReportSync.Delta> parts = log.delta(self.start(), ++transfers, receiver.acknowledged);
    receiver.parts = parts.size() > 1 ? parts : List.of();
    receiver.next = 0;
    sender.send(receiver.run.node(), parts.getFirst(), now);
  }

  private void sendPart(Receiver receiver, Moment now) {
    receiver.sentAt = now;
    sender.send(receiver.run.node(), receiver.parts.get(receiver.next), now);
  }

  private boolean isDue(Receiver receiver, Duration retry, Moment now) {
    long sequence = log.latest().sequence();
    if (receiver.sent == 0 || receiver.sent < log.decisive()) {
      return true;
    }
    if (receiver.sent != sequence) {
      return !now.isBefore(receiver.sentAt.plus(detailPause()));
    }
    return receiver.acknowledged < sequence && !now.isBefore(receiver.sentAt.plus(retry));
  }

  private Duration detailPause() {
    int services = 0;
    for (GroupReport group : log.latest().groups()) {
      services += group.services().size();
    }
    Duration pause = DETAIL_PAUSE.multipliedBy(services);
    return pause.compareTo(MIN_DETAIL_PAUSE) < 0 ? MIN_DETAIL_PAUSE : pause;
  }
}
