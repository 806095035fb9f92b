package dev.koi.core.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import org.junit.jupiter.api.Test;

class ReplicaOperationsTest {
  private static String stopped(Operation.Stage stage, Epoch began) {
    Operation.Restore restore = new Operation.Restore("latest", began, stage);
    return ReplicaOperations.resultOfStopping(
        new Operation(
            Operation.Verb.RESTORE, null, new GroupName("db"), new NodeName("a"), restore),
        Agreed.EMPTY);
  }

  @Test
  void aStoppedRestoreSaysWhatBecameOfTheData() {
    assertThat(stopped(Operation.Stage.PREPARE, Epoch.NONE)).contains("no data is changed");
    assertThat(stopped(Operation.Stage.INSTALL, Epoch.NONE)).contains("a may have the restored");
    assertThat(stopped(Operation.Stage.PROMOTE, Epoch.NONE)).contains("a may have the restored");
    assertThat(stopped(Operation.Stage.PROMOTE, new Epoch(7))).contains("too late");
    assertThat(ReplicaOperations.resultOfStopping(null, Agreed.EMPTY)).isEmpty();
  }
}
