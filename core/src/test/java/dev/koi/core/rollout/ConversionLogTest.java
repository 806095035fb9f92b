package dev.koi.core.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a failure means in each stage of a conversion (SAFETY D12). */
class ConversionLogTest {

  private static final GroupName DB = new GroupName("db");

  private static DefinitionLog in(Upgrade.Stage stage) {
    return DefinitionLog.EMPTY
        .begin(revision(1), start(1), true)
        .finished()
        .begin(
            revision(2),
            Operation.ofUpgrade(DB, new NodeName("a"), Upgrade.asked("18", null).in(stage)),
            start(2));
  }

  private static Revision revision(long number) {
    return new Revision(number, number, "b" + number, 1, number, null, null, "", null);
  }

  private static Rollout.Start start(long number) {
    return new Rollout.Start(number, RolloutOptions.DEFAULT, number, null, null, null);
  }

  @Test
  void beforeTheConsentTheFormerRevisionReturns() {
    for (var stage : List.of(Upgrade.Stage.PREPARE, Upgrade.Stage.STOP, Upgrade.Stage.CONVERT)) {
      assertThat(Procedure.of(in(stage).target())).isInstanceOf(ConversionProcedure.class);
      Target back = in(stage).failed("cancelled").target();

      assertThat(List.of(back.mode(), back.bundle(), Procedure.of(back).getClass()))
          .containsExactly(Target.Mode.TAKE_BACK, "b1", ApplyProcedure.class);
    }
  }

  @Test
  void whileTheGrantIsOpenOnlyTheSchedulerTakesItBack() {
    DefinitionLog withdrawing = in(Upgrade.Stage.GRANT).failed("cancelled");

    assertThat(withdrawing.target().operation().upgrade().stage())
        .isEqualTo(Upgrade.Stage.WITHDRAW);
    assertThat(withdrawing.failed("cancelled again")).isEqualTo(withdrawing);
    DefinitionLog back = withdrawing.failed(new RolloutFailure.UpgradeReturned(DB));
    assertThat(back.current()).isEqualTo(1);
    assertThat(back.rollout().failure()).isEqualTo("cancelled");
    assertThat(withdrawing.finished().rollout().failure()).isNull();
  }

  @Test
  void afterTheGrantTheNodesCatchUpWithTheNewRevision() {
    for (var stage : List.of(Upgrade.Stage.FOLLOW, Upgrade.Stage.FINISH)) {
      Target target = in(stage).failed("cancelled").target();

      assertThat(List.of(target.mode(), target.bundle()))
          .containsExactly(Target.Mode.CATCH_UP, "b2");
    }
  }
}
