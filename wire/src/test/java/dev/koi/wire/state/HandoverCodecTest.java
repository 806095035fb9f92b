package dev.koi.wire.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.handover.HandoverState;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.Replica;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.ReplicaSnapshot;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSnapshot;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.Session;
import dev.koi.core.time.Moment;
import dev.koi.wire.proto.HandoverProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The format that the next release must read. */
class HandoverCodecTest {

  private static final Path GOLDEN = Path.of("src/test/resources/handover-1.bin");
  private static final NodeId NODE = new NodeId(new UUID(1, 2));
  private static final ServiceSpec SPEC =
      new ServiceSpec(new ServiceName("db"), null, false, "/s/db", Map.of(), false);

  private static HandoverState state() {
    return state(false);
  }

  private static HandoverState state(boolean laterFields) {
    var folder = new GroupSnapshot.Folder(GroupSpec.Type.SCRIPT, "/s", "/");
    var lease =
        new GroupSnapshot.HeldLease(
            new Epoch(7), Timing.of(ms(150), ms(800), ms(1600), ms(400)), new Moment(1, 2, 3), 2);
    var promoted =
        new ServiceSnapshot(
            SPEC.name(),
            ServiceSnapshot.settingsOf(SPEC),
            ServiceSnapshot.State.PROMOTED,
            Map.of(
                Action.DEMOTE, new Script("/s/db/demote", 4, 5, "ab", false, "it has no mode x")),
            List.of(new Session(100, "db promote")),
            List.of(new Session(101, "db start")),
            laterFields);
    var standby =
        new ServiceSnapshot(
            SPEC.name(),
            "cd",
            ServiceSnapshot.State.NOT_READY,
            Map.of(),
            List.of(),
            List.of(),
            false);
    var follows = new ReplicaSnapshot.Standby(new Epoch(9), new Replica(NODE, new NodeName("b")));
    return new HandoverState(
        new Incarnation(NODE, new UUID(3, 4), -5),
        new Moment(10, 20, 30),
        ms(9000),
        new HandoverState.Counters(11, 12, 13, 14, 15),
        Agreed.EMPTY,
        List.of(
            new GroupSnapshot(
                GroupName.DEFAULT,
                folder,
                lease,
                List.of(promoted),
                List.of("vip:192.0.2.1"),
                new ReplicaSnapshot.Master(0),
                List.of()),
            new GroupSnapshot(
                new GroupName("g"), folder, null, List.of(standby), List.of(), follows, List.of())),
        List.of(new Session(102, "db follow")),
        laterFields);
  }

  private static Duration ms(long millis) {
    return Duration.ofMillis(millis);
  }

  @Test
  void readsWhatItWrites() throws DamagedState {
    assertThat(HandoverCodec.decode(HandoverCodec.encode(state()))).isEqualTo(state());
    assertThat(HandoverCodec.decode(HandoverCodec.encode(state(true)))).isEqualTo(state(true));
  }

  /** The file is never rewritten. It also pins the digest of a service's settings. */
  @Test
  void readsVersion1() throws IOException, DamagedState {
    assertThat(HandoverCodec.decode(Files.readAllBytes(GOLDEN))).isEqualTo(state());
  }

  @Test
  void refusesALaterVersionAndPromotedServicesWithoutALease() throws IOException {
    HandoverProto.State whole = HandoverProto.State.parseFrom(HandoverCodec.encode(state()));
    byte[] later = whole.toBuilder().setVersion(HandoverCodec.VERSION + 1).build().toByteArray();
    assertThatThrownBy(() -> HandoverCodec.decode(later))
        .isInstanceOf(DamagedState.class)
        .hasMessageContaining("this koi reads version");
    byte[] leaseless =
        whole.toBuilder()
            .setGroups(0, whole.getGroups(0).toBuilder().clearLease())
            .build()
            .toByteArray();
    assertThatThrownBy(() -> HandoverCodec.decode(leaseless)).isInstanceOf(DamagedState.class);
  }
}
