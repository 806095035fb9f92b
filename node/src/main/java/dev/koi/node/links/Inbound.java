package dev.koi.node.links;

import dev.koi.wire.frame.Packet;
import dev.koi.wire.seal.RelayMark;
import java.util.List;

/**
 * What came of a datagram.
 *
 * @param deliveries what nodes said
 * @param tickets what daemons sealed in advance, for their guards to send: by whom, perhaps long ago
 * @param questions what callers from afar ask
 */
public record Inbound(
    List<Delivery> deliveries,
    List<Delivery> tickets,
    List<Question> questions,
    List<Packet> replies) {

  static final Inbound NOTHING = new Inbound(List.of(), List.of());

  public Inbound {
    deliveries = List.copyOf(deliveries);
    tickets = List.copyOf(tickets);
    questions = List.copyOf(questions);
    replies = List.copyOf(replies);
  }

  Inbound(List<Delivery> deliveries, List<Packet> replies) {
    this(deliveries, List.of(), List.of(), replies);
  }

  /** The same for a datagram that came through a relay, to which the replies go. */
  Inbound answeredThroughRelay() {
    List<Packet> marked =
        replies.stream()
            .map(reply -> new Packet(reply.to(), RelayMark.TO_RELAY.on(reply.datagram()), reply.priority()))
            .toList();
    return marked.isEmpty() ? this : new Inbound(deliveries, tickets, questions, marked);
  }

  /** Whether it was dropped, or one of our own: then nothing has changed, and nothing is due sooner. */
  @SuppressWarnings("ReferenceEquality") // an empty one may be of a peer that has just proven itself
  public boolean isNothing() {
    return this == NOTHING;
  }
}
