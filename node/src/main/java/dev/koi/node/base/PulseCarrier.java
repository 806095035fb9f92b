package dev.koi.node.base;

import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Letter;
import dev.koi.core.message.Message.Pulse;
import dev.koi.core.name.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts the small Raft letters of one event into the datagram of that event's pulse. Nothing waits
 * beyond the event, so a lease round is still sent after the RENEW that asked for it (SAFETY E3),
 * and no later.
 */
final class PulseCarrier {

  /** A letter without entries fits; one with entries leaves at once. */
  private static final int MAX_LETTER_BYTES = 160;

  /** With the pulse, so many fit into one datagram. */
  private static final int MAX_LETTERS = 6;

  /**
   * A message and its receiver.
   *
   * @param to null: a broadcast
   */
  record Outgoing(@Nullable NodeId to, Message message) {}

  private record Held(NodeId to, Letter letter) {}

  private final List<Held> letters = new ArrayList<>();
  private boolean open;
  private @Nullable Pulse pulse;
  private @Nullable NodeId pulseTo;

  /** Collects from now on, until {@link #drain}. */
  void open() {
    open = true;
  }

  boolean isOpen() {
    return open;
  }

  /** Returns whether it has taken the message; {@code to} is null for a broadcast. */
  boolean add(@Nullable NodeId to, Message message) {
    if (!open) {
      return false;
    }
    if (message instanceof Pulse next && pulse == null && next.interval().isZero()) {
      pulse = next;
      pulseTo = to;
      return true;
    }
    if (to != null
        && message instanceof Letter letter
        && letter.envelope().size() <= MAX_LETTER_BYTES
        && letters.size() < MAX_LETTERS) {
      letters.add(new Held(to, letter));
      return true;
    }
    return false;
  }

  /** Whether a message that was not taken must not overtake what was. */
  boolean precedes(Message message) {
    return message instanceof Letter ? !letters.isEmpty() : message instanceof Message.Heartbeat;
  }

  /** Ends the collecting, and returns what is to be sent. */
  List<Outgoing> drain() {
    List<Outgoing> out = new ArrayList<>();
    List<Letter> carried = new ArrayList<>();
    for (Held held : letters) {
      if (pulse != null && (pulseTo == null || pulseTo.equals(held.to()))) {
        carried.add(held.letter());
      } else {
        out.add(new Outgoing(held.to(), held.letter()));
      }
    }
    if (pulse != null) {
      out.add(new Outgoing(pulseTo, pulse.carrying(carried)));
    }
    letters.clear();
    pulse = null;
    open = false;
    return out;
  }
}
