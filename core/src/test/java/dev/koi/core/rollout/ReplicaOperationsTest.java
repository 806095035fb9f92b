package dev.koi.core.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.ReplicaFacts;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaOperationsTest {
  private static String stopped(Operation.Stage stage, Epoch began) {
    Operation.Restore restore = new Operation.Restore("latest", began, stage, null, null);
    return Procedure.of(
            new Operation(
                Operation.Verb.RESTORE,
                null,
                new GroupName("db"),
                new NodeName("a"),
                restore,
                null,
                null,
                null))
        .resultOfStopping(Agreed.EMPTY);
  }

  @Test
  void onlyAServiceThatSaysItHasNoBackupsIsPassedOver() {
    var cache =
        List.of(
            ReplicaFacts.NONE,
            new ReplicaFacts(null, false, null, null, null, List.of(), List.of(), true));
    assertThat(ReplicaOperations.mayDo(true, cache)).isFalse();
    assertThat(ReplicaOperations.mayDo(false, cache)).isTrue();
    assertThat(ReplicaOperations.mayDo(true, List.of(ReplicaFacts.NONE))).isTrue();
  }

  @Test
  void aCancelledHandBackSaysThatStandbysMayBeGone() {
    Operation operation =
        Operation.of(
            Operation.Verb.HAND_BACK,
            new ServiceName("pg"),
            new GroupName("db"),
            new NodeName("a"));
    assertThat(Procedure.of(operation).resultOfStopping(Agreed.EMPTY))
        .contains("writes may wait", "`koi service hand-back pg --group db`");
  }

  @Test
  void pruneSaysWhichCopyMayBeTheOnlyOne() {
    var facts =
        new ReplicaFacts(null, false, null, null, null, List.of("/x", "/y"), List.of("/y"), false);
    assertThat(PruneProcedure.deletions(facts, new NodeName("a")))
        .containsExactly(
            "/x on a is deleted",
            "/y on a is deleted; it may hold acknowledged writes that the master lacks");
  }

  @Test
  void theChosenTimelineAndBackupReachEveryStage() {
    var restore = new Operation.Restore("latest", Epoch.NONE, Operation.Stage.PREPARE, 17L, "F");
    var operation =
        new Operation(Operation.Verb.RESTORE, null, null, null, restore, null, null, null);
    assertThat(operation.in(Operation.Stage.INSTALL).variables(1))
        .containsEntry("KOI_RESTORE_TIMELINE", "17")
        .containsEntry("KOI_RESTORE_BACKUP", "F");
  }

  @Test
  void aStoppedRestoreSaysWhatBecameOfTheData() {
    assertThat(stopped(Operation.Stage.PREPARE, Epoch.NONE)).contains("no data is changed");
    assertThat(stopped(Operation.Stage.INSTALL, Epoch.NONE)).contains("a may have the restored");
    assertThat(stopped(Operation.Stage.PROMOTE, Epoch.NONE)).contains("a may have the restored");
    assertThat(stopped(Operation.Stage.PROMOTE, new Epoch(7))).contains("too late");
    assertThat(new ApplyProcedure().resultOfStopping(Agreed.EMPTY)).isEmpty();
  }
}
