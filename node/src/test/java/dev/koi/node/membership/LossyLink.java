package dev.koi.node.membership;

import dev.koi.core.message.Message;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.datagram.MessageCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Carries encoded messages one way, and loses, duplicates and reorders them while it is faulty. */
final class LossyLink implements MessageSender {

  private final Random random;
  private final List<byte[]> inFlight = new ArrayList<>();

  boolean faulty;
  int largest;
  int bytes;

  LossyLink(long seed) {
    random = new Random(seed);
  }

  @Override
  public void send(NodeId to, Message message, Moment now) {
    byte[] encoded = MessageCodec.encode(message);
    largest = Math.max(largest, encoded.length);
    bytes += encoded.length;
    int copies = faulty ? new int[] {0, 1, 1, 2}[random.nextInt(4)] : 1;
    for (int i = 0; i < copies; i++) {
      inFlight.add(faulty ? random.nextInt(inFlight.size() + 1) : inFlight.size(), encoded);
    }
  }

  /** What arrives now; a faulty link holds some back. */
  List<Message> take() throws MalformedMessage {
    List<Message> arrived = new ArrayList<>();
    while (!inFlight.isEmpty() && !(faulty && random.nextInt(4) == 0)) {
      arrived.add(MessageCodec.decode(inFlight.removeFirst()));
    }
    return arrived;
  }
}
