package dev.koi.node.membership;

import dev.koi.core.message.Message;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;

/** Sends a message to one node. It may be lost, duplicated or reordered on the way. */
@FunctionalInterface
public interface MessageSender {

  void send(NodeId to, Message message, Moment now);
}
