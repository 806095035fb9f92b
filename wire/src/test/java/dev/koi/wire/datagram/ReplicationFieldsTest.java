package dev.koi.wire.datagram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.wire.proto.ReplicationProto;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicationFieldsTest {

  @Test
  void reportsComeBackAsTheyWere() {
    for (ReplicaReport.State state : ReplicaReport.State.values()) {
      ReplicaReport full =
          new ReplicaReport(
              new ReplicationPolicy(2, true, false, true, null),
              state,
              new Epoch(7),
              Position.of(3, Long.MAX_VALUE),
              true,
              new ReplicaReport.Applied(4, Position.ZERO),
              new ReplicaReport.FinalAnswer(Epoch.NONE, Position.ZERO, null, 7, 11_008));
      assertThat(ReplicationFields.report(ReplicationFields.report(full))).isEqualTo(full);
    }
  }

  @Test
  void theChoiceAboutZonesComesBack() {
    for (OtherZone choice : OtherZone.values()) {
      var policy = new ReplicationPolicy(1, true, true, true, null, choice);
      var report =
          new ReplicaReport(policy, ReplicaReport.State.IDLE, Epoch.NONE, null, false, null, null);
      assertThat(ReplicationFields.report(ReplicationFields.report(report))).isEqualTo(report);
    }
  }

  @Test
  void whatLevel3AddsComesBackAndZeroDiffersFromNothing() {
    for (ReplicaFacts facts :
        List.of(
            new ReplicaFacts(null, false, new TreeMap<>(), 0L, false, List.of(), List.of(), false),
            new ReplicaFacts(
                "x",
                true,
                new TreeMap<>(Map.of("a", -1)),
                5L,
                true,
                List.of("/b"),
                List.of("/b"),
                true))) {
      var policy = new ReplicationPolicy(0, false, true, false, 0L);
      var report =
          new ReplicaReport(
              policy, ReplicaReport.State.IDLE, Epoch.NONE, null, false, null, null, 0L, 7L, facts);
      assertThat(ReplicationFields.report(ReplicationFields.report(report))).isEqualTo(report);
    }
    Replica a = new Replica(new NodeId(new UUID(0, 1)), new NodeName("a"));
    var alone = new SyncAssignment(1, new TreeSet<>(), 0);
    var set =
        new ReplicaSet(
            1,
            new Epoch(1),
            a,
            Position.ZERO,
            true,
            new TreeSet<>(List.of(a)),
            0,
            alone,
            List.of());
    for (ReplicaSet other :
        List.of(
            set.with(new LagLimit(0, null)),
            set.with(new LagLimit(9, Position.ZERO)),
            set.beforeRestore())) {
      assertThat(ReplicationFields.set(ReplicationFields.set(other))).isEqualTo(other);
    }
  }

  @Test
  void aFailedAnswerDiffersFromNoAnswer() {
    for (var answer : Arrays.asList(null, new ReplicaReport.FinalAnswer(Epoch.NONE, null))) {
      ReplicaReport report =
          new ReplicaReport(
              new ReplicationPolicy(1, false, true, true, null),
              ReplicaReport.State.IDLE,
              Epoch.NONE,
              null,
              false,
              null,
              answer);
      assertThat(ReplicationFields.report(ReplicationFields.report(report))).isEqualTo(report);
    }
  }

  @Test
  void refusesWhatIsNoSetOrPosition() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ReplicationFields.set(ReplicationProto.ReplicaSet.getDefaultInstance()))
        .withMessage("a replica set has one master");
    var huge = ReplicationProto.DataPosition.newBuilder().addNumbers(-1).build();
    assertThatIllegalArgumentException().isThrownBy(() -> ReplicationFields.position(huge));
  }
}
