package dev.koi.wire.datagram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.koi.core.name.Epoch;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.wire.proto.ReplicationProto;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ReplicationFieldsTest {

  @Test
  void reportsComeBackAsTheyWere() {
    for (ReplicaReport.State state : ReplicaReport.State.values()) {
      ReplicaReport full =
          new ReplicaReport(
              new ReplicationPolicy(2, true, false),
              state,
              new Epoch(7),
              Position.of(3, Long.MAX_VALUE),
              true,
              new ReplicaReport.Applied(4, Position.ZERO),
              new ReplicaReport.FinalAnswer(Epoch.NONE, Position.ZERO));
      assertThat(ReplicationFields.report(ReplicationFields.report(full))).isEqualTo(full);
    }
  }

  @Test
  void aFailedAnswerDiffersFromNoAnswer() {
    for (var answer : Arrays.asList(null, new ReplicaReport.FinalAnswer(Epoch.NONE, null))) {
      ReplicaReport report =
          new ReplicaReport(
              new ReplicationPolicy(1, false, true),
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
