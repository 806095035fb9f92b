package dev.koi.wire.datagram;

import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.wire.proto.ReplicationProto;

/** A standby's request for the master's position, and the reply. */
final class PositionMessages {

  private PositionMessages() {}

  static ReplicationProto.PositionRequest write(Message.PositionRequest m) {
    return ReplicationProto.PositionRequest.newBuilder()
        .setGroup(m.group().text())
        .setEpoch(m.epoch().number())
        .setNonce(m.nonce())
        .build();
  }

  static Message.PositionRequest read(ReplicationProto.PositionRequest p) {
    return new Message.PositionRequest(
        new GroupName(p.getGroup()), new Epoch(p.getEpoch()), p.getNonce());
  }

  static ReplicationProto.PositionReply write(Message.PositionReply m) {
    return ReplicationProto.PositionReply.newBuilder()
        .setGroup(m.group().text())
        .setNonce(m.nonce())
        .setPosition(ReplicationFields.position(m.position()))
        .build();
  }

  static Message.PositionReply read(ReplicationProto.PositionReply p) {
    return new Message.PositionReply(
        new GroupName(p.getGroup()), p.getNonce(), ReplicationFields.position(p.getPosition()));
  }
}
