package dev.koi.wire.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.handover.HandoverState;
import dev.koi.core.handover.HandoverState.Counters;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.Replica;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.GroupSnapshot.Folder;
import dev.koi.core.runner.GroupSnapshot.HeldLease;
import dev.koi.core.runner.ReplicaSnapshot;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSnapshot;
import dev.koi.core.runner.Session;
import dev.koi.core.time.Moment;
import dev.koi.wire.datagram.Fields;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.datagram.SyncFields;
import dev.koi.wire.proto.HandoverProto;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bytes of a {@link HandoverState}; see handover.proto. */
public final class HandoverCodec {

  static final int VERSION = 1;

  private HandoverCodec() {}

  public static byte[] encode(HandoverState state) {
    Counters counters = state.counters();
    return HandoverProto.State.newBuilder()
        .setVersion(VERSION)
        .setIncarnation(Fields.incarnation(state.incarnation()))
        .setAt(clocks(state.at()))
        .setUptimeNanos(Fields.nanos(state.uptime()))
        .setPulse(counters.pulse())
        .setReport(counters.report())
        .setTransfer(counters.transfer())
        .setEvent(counters.event())
        .setKnownEvents(counters.knownEvents())
        .setAgreed(ByteString.copyFrom(SyncFields.encodeState(state.agreed())))
        .addAllGroups(state.groups().stream().map(HandoverCodec::group).toList())
        .addAllOtherSessions(encodeSessions(state.otherSessions()))
        .setPeerAnswered(state.peerAnswered())
        .build()
        .toByteArray();
  }

  /**
   * The state again.
   *
   * @throws DamagedState if it is none, or of a version that this release does not read
   */
  public static HandoverState decode(byte[] bytes) throws DamagedState {
    try {
      HandoverProto.State p = HandoverProto.State.parseFrom(bytes);
      if (p.getVersion() != VERSION) {
        throw new DamagedState(
            "it has version " + p.getVersion() + "; this koi reads version " + VERSION);
      }
      return new HandoverState(
          Fields.incarnation(p.getIncarnation()),
          moment(p.getAt()),
          Duration.ofNanos(p.getUptimeNanos()),
          new Counters(
              p.getPulse(), p.getReport(), p.getTransfer(), p.getEvent(), p.getKnownEvents()),
          SyncFields.decodeState(p.getAgreed().toByteArray()),
          p.getGroupsList().stream().map(HandoverCodec::group).toList(),
          decodeSessions(p.getOtherSessionsList()),
          p.getPeerAnswered());
    } catch (InvalidProtocolBufferException | MalformedMessage | IllegalArgumentException e) {
      throw new DamagedState(String.valueOf(e.getMessage()));
    }
  }

  private static HandoverProto.Group group(GroupSnapshot group) {
    HandoverProto.Group.Builder p =
        HandoverProto.Group.newBuilder()
            .setName(group.group().text())
            .setIsPackage(group.folder().type() == GroupSpec.Type.PACKAGE)
            .setFolder(group.folder().path())
            .setWorkingDir(group.folder().workingDir())
            .addAllServices(group.services().stream().map(HandoverCodec::service).toList())
            .addAllLeftovers(group.leftovers());
    group.outsideBaseTree().forEach(service -> p.addOutsideBaseTree(service.text()));
    HeldLease lease = group.lease();
    if (lease != null) {
      p.setLease(
          HandoverProto.HeldEpoch.newBuilder()
              .setEpoch(lease.epoch().number())
              .setTiming(Fields.timing(lease.timing()))
              .setAnswered(clocks(lease.answered()))
              .setArming(lease.arming()));
    }
    switch (group.replica()) {
      case null -> {}
      case ReplicaSnapshot.Master(long assignment) -> p.setSyncAssignment(assignment);
      case ReplicaSnapshot.Standby(Epoch epoch, Replica master) ->
          p.setFollowed(
              HandoverProto.Followed.newBuilder()
                  .setEpoch(epoch.number())
                  .setId(Fields.node(master.id()))
                  .setName(master.name().text()));
    }
    return p.build();
  }

  private static GroupSnapshot group(HandoverProto.Group p) {
    HandoverProto.HeldEpoch held = p.getLease();
    HeldLease lease =
        p.hasLease()
            ? new HeldLease(
                new Epoch(held.getEpoch()),
                Fields.timing(held.getTiming()),
                moment(held.getAnswered()),
                held.getArming())
            : null;
    List<ServiceSnapshot> services =
        p.getServicesList().stream().map(HandoverCodec::service).toList();
    Fields.require(
        services.stream()
            .allMatch(s -> (s.state() == ServiceSnapshot.State.PROMOTED) == p.hasLease()),
        "promoted services exactly where a lease is held");
    GroupSpec.Type type = p.getIsPackage() ? GroupSpec.Type.PACKAGE : GroupSpec.Type.SCRIPT;
    return new GroupSnapshot(
        new GroupName(p.getName()),
        new Folder(type, p.getFolder(), p.getWorkingDir()),
        lease,
        services,
        p.getLeftoversList(),
        replica(p),
        p.getOutsideBaseTreeList().stream().map(ServiceName::new).toList());
  }

  private static @Nullable ReplicaSnapshot replica(HandoverProto.Group p) {
    if (p.hasFollowed()) {
      HandoverProto.Followed followed = p.getFollowed();
      Replica master = new Replica(Fields.node(followed.getId()), new NodeName(followed.getName()));
      return new ReplicaSnapshot.Standby(new Epoch(followed.getEpoch()), master);
    }
    return p.hasSyncAssignment() ? new ReplicaSnapshot.Master(p.getSyncAssignment()) : null;
  }

  private static HandoverProto.GroupService service(ServiceSnapshot service) {
    HandoverProto.GroupService.Builder p =
        HandoverProto.GroupService.newBuilder()
            .setName(service.name().text())
            .setSettings(service.settings())
            .setState(word(service.state()))
            .addAllPromoteSessions(encodeSessions(service.promoteSessions()))
            .addAllSessions(encodeSessions(service.sessions()))
            .setFreezable(service.freezable());
    service
        .promotedWith()
        .forEach((action, script) ->
            p.addPromotedWith(
                HandoverProto.PromotedScript.newBuilder()
                    .setAction(action.word())
                    .setPath(script.path())
                    .setDevice(script.device())
                    .setInode(script.inode())
                    .setHash(script.hash())
                    .setExecutable(script.executable())
                    .setDefect(Objects.toString(script.defect(), ""))));
    return p.build();
  }

  private static ServiceSnapshot service(HandoverProto.GroupService p) {
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    for (HandoverProto.PromotedScript s : p.getPromotedWithList()) {
      String defect = s.getDefect().isEmpty() ? null : s.getDefect();
      scripts.put(
          named(s.getAction(), Action.values(), Action::word),
          new Script(
              s.getPath(), s.getDevice(), s.getInode(), s.getHash(), s.getExecutable(), defect));
    }
    return new ServiceSnapshot(
        new ServiceName(p.getName()),
        p.getSettings(),
        named(p.getState(), ServiceSnapshot.State.values(), HandoverCodec::word),
        scripts,
        decodeSessions(p.getPromoteSessionsList()),
        decodeSessions(p.getSessionsList()),
        p.getFreezable());
  }

  private static String word(ServiceSnapshot.State state) {
    return switch (state) {
      case STOPPED -> "stopped";
      case READY -> "ready";
      case NOT_READY -> "not-ready";
      case PROMOTED -> "promoted";
    };
  }

  private static <T> T named(String word, T[] values, Function<T, String> wordOf) {
    return Stream.of(values)
        .filter(value -> wordOf.apply(value).equals(word))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown value '" + word + "'"));
  }

  private static List<HandoverProto.ScriptSession> encodeSessions(List<Session> sessions) {
    return sessions.stream()
        .map(s ->
            HandoverProto.ScriptSession.newBuilder()
                .setNumber(s.number())
                .setLabel(s.label())
                .build())
        .toList();
  }

  private static List<Session> decodeSessions(List<HandoverProto.ScriptSession> sessions) {
    return sessions.stream().map(s -> new Session(s.getNumber(), s.getLabel())).toList();
  }

  private static HandoverProto.Clocks clocks(Moment at) {
    return HandoverProto.Clocks.newBuilder()
        .setMonotonic(at.monotonic())
        .setRaw(at.raw())
        .setBoot(at.boot())
        .build();
  }

  private static Moment moment(HandoverProto.Clocks p) {
    return new Moment(p.getMonotonic(), p.getRaw(), p.getBoot());
  }
}
