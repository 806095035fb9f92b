package dev.koi.wire.datagram;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.LeaseBatch;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.RenewalBatch;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.wire.proto.Proto;
import dev.koi.wire.proto.RenewalsProto;
import java.util.ArrayList;
import java.util.List;

/** Batches of renewals and of their answers, each way. */
final class RenewalFields {

  private RenewalFields() {}

  static RenewalsProto.RenewalBatch write(RenewalBatch batch) {
    var out = RenewalsProto.RenewalBatch.newBuilder();
    out.setHolder(Fields.incarnation(batch.holder()).toByteString());
    for (Renew renew : batch.entries()) {
      out.addEntries(
          RenewalsProto.RenewalEntry.newBuilder()
              .setGroup(renew.group().text())
              .setEpoch(renew.epoch().number())
              .setNonce(renew.nonce())
              .setArming(renew.arming()));
    }
    return out.build();
  }

  static RenewalBatch read(RenewalsProto.RenewalBatch batch) {
    Incarnation holder = incarnation(batch.getHolder());
    List<Renew> entries = new ArrayList<>();
    for (RenewalsProto.RenewalEntry entry : batch.getEntriesList()) {
      GroupName group = new GroupName(entry.getGroup());
      Fields.require(entry.getArming() >= 0, "an arming is less than 2^31");
      entries.add(
          new Renew(
              group, new Epoch(entry.getEpoch()), holder, entry.getNonce(), entry.getArming()));
    }
    return new RenewalBatch(entries);
  }

  static RenewalsProto.LeaseBatch write(LeaseBatch batch) {
    var out = RenewalsProto.LeaseBatch.newBuilder();
    out.setHolder(Fields.incarnation(batch.holder()).toByteString());
    Timing previous = null;
    for (Lease lease : batch.entries()) {
      var entry =
          RenewalsProto.LeaseEntry.newBuilder()
              .setGroup(lease.group().text())
              .setEpoch(lease.epoch().number())
              .setNonce(lease.nonce())
              .setPinned(lease.pinned())
              .setContested(lease.contested());
      if (!lease.timing().equals(previous)) {
        entry.setTiming(Fields.timing(lease.timing()).toByteString());
      }
      previous = lease.timing();
      out.addEntries(entry);
    }
    return out.build();
  }

  static LeaseBatch read(RenewalsProto.LeaseBatch batch) {
    Incarnation holder = incarnation(batch.getHolder());
    List<Lease> entries = new ArrayList<>();
    for (RenewalsProto.LeaseEntry entry : batch.getEntriesList()) {
      boolean repeated = entry.getTiming().isEmpty() && !entries.isEmpty();
      entries.add(
          new Lease(
              new GroupName(entry.getGroup()),
              new Epoch(entry.getEpoch()),
              holder,
              entry.getNonce(),
              repeated ? entries.getLast().timing() : timing(entry.getTiming()),
              entry.getPinned(),
              entry.getContested()));
    }
    return new LeaseBatch(entries);
  }

  private static Incarnation incarnation(ByteString bytes) {
    try {
      return Fields.incarnation(Proto.Incarnation.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "the holder of a batch is not protobuf: " + e.getMessage(), e);
    }
  }

  private static Timing timing(ByteString bytes) {
    try {
      return Fields.timing(Proto.Timing.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "a timing of a batch is not protobuf: " + e.getMessage(), e);
    }
  }
}
