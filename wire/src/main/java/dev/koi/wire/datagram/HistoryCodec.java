package dev.koi.wire.datagram;

import dev.koi.core.message.Failover;
import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.wire.proto.HistoryProto;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The history of failovers as a file and in messages. */
public final class HistoryCodec {

  private static final int FILE_VERSION = 1;

  /** One entry more may follow, and the largest has about 50 KB. */
  private static final int REPLY_BYTES = 8_000;

  private HistoryCodec() {}

  public static byte[] file(List<Failover> entries) {
    var file = HistoryProto.HistoryFile.newBuilder().setVersion(FILE_VERSION);
    entries.forEach(entry -> file.addEntries(write(entry)));
    return file.build().toByteArray();
  }

  /**
   * The entries of a file; null if a later version of koi has changed the format.
   *
   * @throws IOException if it is damaged
   */
  public static @Nullable List<Failover> entries(byte[] content) throws IOException {
    var file = HistoryProto.HistoryFile.parseFrom(content);
    if (file.getVersion() > FILE_VERSION) {
      return null;
    }
    if (file.getVersion() != FILE_VERSION) {
      throw new IOException("it has no version");
    }
    try {
      return file.getEntriesList().stream().map(HistoryCodec::read).toList();
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** The first of these entries: as many as fit into one message, and at least one. */
  public static List<Failover> oneReply(List<Failover> entries) {
    int count = 0;
    for (int bytes = 0; count < entries.size() && bytes < REPLY_BYTES; count++) {
      bytes += write(entries.get(count)).getSerializedSize();
    }
    return entries.subList(0, count);
  }

  static HistoryProto.HistoryRequest write(Message.HistoryRequest m) {
    return HistoryProto.HistoryRequest.newBuilder()
        .setAfter(m.after())
        .addAllKnown(m.known())
        .build();
  }

  static Message.HistoryRequest read(HistoryProto.HistoryRequest p) {
    return new Message.HistoryRequest(p.getAfter(), p.getKnownList());
  }

  static HistoryProto.HistoryReply write(Message.HistoryReply m) {
    var reply = HistoryProto.HistoryReply.newBuilder().setAfter(m.after());
    m.entries().forEach(entry -> reply.addEntries(write(entry)));
    return reply.build();
  }

  static Message.HistoryReply read(HistoryProto.HistoryReply p) {
    return new Message.HistoryReply(
        p.getAfter(), p.getEntriesList().stream().map(HistoryCodec::read).toList());
  }

  private static HistoryProto.Failover write(Failover f) {
    var b =
        HistoryProto.Failover.newBuilder()
            .setGroup(f.group().text())
            .setEnded(f.ended().number())
            .setFrom(f.from())
            .setBeganMillis(f.began().toEpochMilli())
            .setCause(f.cause())
            .setPlanned(f.planned())
            .setWhy(f.why())
            .setBy(orEmpty(f.by()))
            .setReason(orEmpty(f.reason()))
            .setEvidence(f.evidence())
            .setSuspension(f.suspension())
            .setStartUnobserved(f.startUnobserved());
    Failover.End end = f.end();
    if (end != null) {
      b.setTo(end.to()).setEpoch(end.epoch().number()).setOutageNanos(Fields.nanos(end.outage()));
    }
    for (Failover.Step step : f.steps()) {
      b.addSteps(
          HistoryProto.FailoverStep.newBuilder()
              .setName(step.name())
              .setNode(orEmpty(step.node()))
              .setService(orEmpty(step.service()))
              .setStartNanos(Fields.nanos(step.start()))
              .setTookNanos(Fields.nanos(step.took()))
              .setFailed(step.failed())
              .setOutput(orEmpty(step.output())));
    }
    return b.build();
  }

  private static Failover read(HistoryProto.Failover p) {
    return new Failover(
        new GroupName(p.getGroup()),
        new Epoch(p.getEnded()),
        p.getFrom(),
        Instant.ofEpochMilli(p.getBeganMillis()),
        p.getCause(),
        p.getPlanned(),
        p.getWhy(),
        orNull(p.getBy()),
        orNull(p.getReason()),
        p.getTo().isEmpty()
            ? null
            : new Failover.End(
                p.getTo(), new Epoch(p.getEpoch()), Fields.duration(p.getOutageNanos())),
        p.getStepsList().stream().map(HistoryCodec::read).toList(),
        p.getEvidence(),
        p.getStartUnobserved(),
        p.getSuspension());
  }

  private static Failover.Step read(HistoryProto.FailoverStep p) {
    return new Failover.Step(
        p.getName(),
        orNull(p.getNode()),
        orNull(p.getService()),
        Fields.duration(p.getStartNanos()),
        Fields.duration(p.getTookNanos()),
        p.getFailed(),
        orNull(p.getOutput()));
  }

  static String orEmpty(@Nullable String text) {
    return Objects.requireNonNullElse(text, "");
  }

  static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
