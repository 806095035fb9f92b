package dev.koi.core.gateway;

import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the gateway has answered. ARP has no nonce, so the caller reads all waiting packets just
 * before each request. A reply that it reads afterwards has then arrived after that request.
 */
public final class GatewayReplies {
  private static final Duration SILENT_AFTER = Duration.ofSeconds(1);

  private final String gateway;
  private @Nullable Moment asked;
  private @Nullable Moment answered;
  private @Nullable Moment unansweredSince;
  private int unanswered;

  public GatewayReplies(String gateway) {
    this.gateway = gateway;
  }

  /** A request is about to leave, or could not be sent. */
  public void asking(Moment now) {
    asked = now;
    if (unansweredSince == null) {
      unansweredSince = now;
    }
    unanswered = Math.min(unanswered + 1, 2);
  }

  public void received(List<ArpPacket> packets) {
    for (ArpPacket packet : packets) {
      // An announcement has its own address as the target, and does not show that the gateway hears
      // this node.
      if (packet.reply() && packet.sender().equals(gateway) && !packet.target().equals(gateway)) {
        answered = asked;
        unansweredSince = null;
        unanswered = 0;
      }
    }
  }

  /** The moment before the latest answered request; null if there is none. */
  @Nullable Moment answered() {
    return answered;
  }

  /** Whether both requests of a round are unanswered. */
  public boolean missedRound() {
    return unanswered >= 2;
  }

  /** For status and the election; no lease depends on it. */
  public boolean isSilent(Moment now) {
    return missedRound()
        && unansweredSince != null
        && now.since(unansweredSince).compareTo(SILENT_AFTER) >= 0;
  }
}
