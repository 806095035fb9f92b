package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.Suspension;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SuspensionRulesTest {

  private static final Epoch EPOCH = new Epoch(7);
  private static final Map<Action, String> SCRIPTS =
      Map.of(Action.PROMOTE, "1", Action.DEMOTE, "1", Action.STATUS, "1");
  private static final ServiceSpec DATABASE =
      Stage.spec("db", null, SCRIPTS, false)
          .with(
              ServiceOptions.DEFAULT.withReplication(
                  new ServiceOptions.Replicated(1, false, List.of()).asDatabase()));
  private static final ServiceSpec PROXY =
      Stage.spec("proxy", null, Map.of(Action.STATUS, "1", Action.STOP, "1"), false);
  private static final ServiceSpec ADDRESS =
      Stage.spec("vip", null, Map.of(), false)
          .with(
              new ServiceOptions(
                  new ServiceType.Vip("192.0.2.10", null, null),
                  null,
                  Map.of(),
                  null,
                  Map.of(),
                  null,
                  1,
                  1,
                  null,
                  List.of()))
          .adapted(false, "");

  private final Stage stage = new Stage();

  private void end(RunnerAction.Launch launch, int code, String... lines) {
    stage.step(
        new RunnerInput.Ended(
            launch.id(), new Ending.Report(new Ending.Exited(code), List.of(lines))));
  }

  private void promote(ServiceSpec... services) {
    stage.goal = new Goal.Master(EPOCH, true);
    stage.step(new RunnerInput.Found(List.of(services)));
    while (!stage.running.isEmpty()) {
      end(stage.running.values().iterator().next(), 0, "KOI_FREEZABLE");
    }
    assertThat(stage.state.isMaster()).isTrue();
  }

  private RunnerStep pass(long millis) {
    stage.millis += millis;
    return stage.step(new RunnerInput.Tick());
  }

  /** Suspends the group for this long, and returns the step in which it resumes. */
  private RunnerStep suspend(long millis) {
    stage.goal = new Goal.Master(EPOCH, false, true);
    pass(0);
    stage.goal = new Goal.Master(EPOCH, true);
    return pass(millis);
  }

  @Test
  void aDatabaseMayBeFrozenOnlyWhileItsStatusSaysSo() {
    promote(DATABASE, PROXY);
    assertThat(SuspensionRules.scope(stage.state)).isEqualTo(Suspension.Scope.BASE_TREE);
    pass(10_000);
    end(stage.running("db", Action.STATUS), 90);
    assertThat(SuspensionRules.scope(stage.state)).isNull();
  }

  @Test
  void aDatabaseIsAwaitedUnlessItsLatestStatusSaysThatItWritesLocally() {
    promote(DATABASE);
    reportLocalWrites();
    assertThat(SuspensionRules.scope(stage.state)).isEqualTo(Suspension.Scope.LOCAL_DATABASES);
    pass(10_000);
    end(stage.running("db", Action.STATUS), 90, "KOI_FREEZABLE");
    assertThat(SuspensionRules.scope(stage.state)).isEqualTo(Suspension.Scope.BASE_TREE);
  }

  @Test
  void newSettingsMayAddAnArchive() {
    promote(DATABASE);
    reportLocalWrites();
    Map<Action, Script> scripts = new HashMap<>(DATABASE.scripts());
    scripts.put(Action.FAILED, DATABASE.scripts().get(Action.STATUS));
    stage.step(new RunnerInput.Found(List.of(DATABASE.withScripts(scripts))));
    assertThat(SuspensionRules.scope(stage.state)).isEqualTo(Suspension.Scope.BASE_TREE);
  }

  private void reportLocalWrites() {
    pass(10_000);
    end(stage.running("db", Action.STATUS), 90, "KOI_FREEZABLE", "KOI_LOCAL_WRITES");
  }

  @Test
  void aProxyInTheBaseTreeWouldBeFrozenOnlyWithADatabase() {
    ServiceSpec proxy =
        Stage.spec("proxy", null, Map.of(Action.START, "1", Action.STATUS, "1"), false);
    Set<ServiceName> both = Set.of(proxy.name(), DATABASE.name());
    promote(proxy);
    assertThat(SuspensionRules.frozenAlong(stage.state, both)).isEmpty();
    promote(DATABASE, proxy);
    assertThat(SuspensionRules.frozenAlong(stage.state, both)).containsExactly(proxy.name());
    assertThat(SuspensionRules.frozenAlong(stage.state, Set.of(DATABASE.name()))).isEmpty();
  }

  @Test
  void aUnitIsFrozenOnlyWithTheKeyAndWhileItsStatusSaysSo() {
    ServiceSpec unit = unit(true);
    promote(unit);
    pass(10_000);
    end(stage.running("shop", Action.STATUS), 90, "KOI_FREEZABLE");
    assertThat(SuspensionRules.scope(stage.state)).isEqualTo(Suspension.Scope.DECLARED_TREES);
    assertThat(SuspensionRules.covers(stage.state, Leftover.named("shop.service"))).isTrue();
    assertThat(SuspensionRules.covers(stage.state, Leftover.named("other.service"))).isFalse();
    pass(10_000);
    end(stage.running("shop", Action.STATUS), 90);
    assertThat(SuspensionRules.scope(stage.state)).isNull();

    assertThat(SuspensionRole.of(unit(null))).isEqualTo(SuspensionRole.HAS_LEFTOVER);
    assertThat(SuspensionRole.of(unit(true, Leftover.named("other.service"))))
        .isEqualTo(SuspensionRole.HAS_LEFTOVER);
  }

  @Test
  void aUnitIsCheckedAtOnceAfterItsStart() {
    stage.goal = new Goal.Master(EPOCH, true);
    stage.step(new RunnerInput.Found(List.of(unit(true))));
    end(stage.running("shop", Action.STATUS), 91);
    end(stage.running("shop", Action.PROMOTE), 0);
    end(stage.running("shop", Action.STATUS), 90, "KOI_FREEZABLE");
    assertThat(SuspensionRules.scope(stage.state)).isEqualTo(Suspension.Scope.DECLARED_TREES);
  }

  @Test
  void aMountForbidsItDespiteTheKey() {
    ServiceSpec unit = unit(true, Leftover.named("/srv/shop"));
    promote(unit);
    pass(10_000);
    end(stage.running("shop", Action.STATUS), 90, "KOI_FREEZABLE");

    assertThat(SuspensionRules.scope(stage.state)).isNull();
    assertThat(SuspensionRules.covers(stage.state, Leftover.named("/srv/shop"))).isFalse();
  }

  private static ServiceSpec unit(@Nullable Boolean suspend, Leftover... leftovers) {
    var options =
        new ServiceOptions(
            new ServiceType.Systemd("shop.service"),
            null,
            Map.of(),
            null,
            Map.of(),
            null,
            1,
            1,
            null,
            List.of(leftovers),
            Map.of(),
            null,
            false,
            ServiceOptions.DEFAULT.probing(),
            suspend,
            ServiceOptions.DEFAULT.dependencies());
    return Stage.spec("shop", null, Map.of(), false).with(options).adapted(false, "");
  }

  @Test
  void anyOtherServiceWithADemoteForbidsIt() {
    promote(DATABASE, Stage.spec("dns", null, SCRIPTS, false));
    assertThat(SuspensionRules.scope(stage.state)).isNull();
  }

  @Test
  void aCheckThatWasFrozenNeitherTimesOutNorCounts() {
    promote(DATABASE);
    pass(10_000);
    stage.goal = new Goal.Master(EPOCH, false, true);
    assertThat(pass(600_000).actions()).isEmpty();
    stage.goal = new Goal.Master(EPOCH, true);
    assertThat(pass(600_000).actions()).isEmpty();
    end(stage.running("db", Action.STATUS), 1);
    assertThat(stage.state.isMaster()).isTrue();
    assertThat(stage.running("db", Action.STATUS)).isNotNull();
  }

  @Test
  void aServiceOnEveryNodeDoesNotFailMeanwhileAndIsNotStoppedAfterwards() {
    promote(DATABASE, PROXY);
    pass(10_000);
    stage.goal = new Goal.Master(EPOCH, false, true);
    end(stage.running("proxy", Action.STATUS), 1);
    assertThat(stage.running("proxy", Action.STATUS)).isNull();
    assertThat(stage.state.wake()).isNull();
    assertThat(stage.state.failed()).isFalse();
    stage.goal = new Goal.Up();
    stage.step(new RunnerInput.SuspensionEnded());
    assertThat(stage.state.releasable()).isTrue();
    assertThat(stage.running("proxy", Action.STOP)).isNull();
  }

  @Test
  void aCheckThatStoodStillWithItsMachineIsRepeated() {
    promote(DATABASE);
    pass(10_000);
    stage.millis += 600_000;
    assertThat(stage.step(new RunnerInput.Paused()).actions()).isEmpty();
    end(stage.running("db", Action.STATUS), 1);
    assertThat(stage.state.isMaster()).isTrue();
    end(stage.running("db", Action.STATUS), 1);
    assertThat(stage.state.failed()).isTrue();
  }

  @Test
  void aGroupWithNothingButAProxyIsSuspendedBecauseACutWouldKillIt() {
    promote(PROXY);
    assertThat(SuspensionRules.scope(stage.state)).isEqualTo(Suspension.Scope.EPOCH_TREE);
  }

  @Test
  void suspensionsDoNotMoveTheNextCheck() {
    promote(DATABASE, PROXY);
    pass(7_000);
    suspend(1_000);
    assertThat(stage.running).isEmpty();
    pass(2_000);
    assertThat(stage.running("db", Action.STATUS)).isNotNull();
    end(stage.running("proxy", Action.STATUS), 1);
    assertThat(stage.state.failed()).isTrue();
  }

  @Test
  void anOverdueCheckRunsAsSoonAsTheAddressesAreBack() {
    promote(PROXY, ADDRESS);
    suspend(10_000);
    assertThat(stage.running("proxy", Action.STATUS)).isNull();
    assertThat(stage.now().isBefore(stage.state.wake())).as("it does not spin").isTrue();
    end(stage.running("vip", Action.PROMOTE), 0);
    assertThat(stage.running("proxy", Action.STATUS)).isNotNull();
  }

  @Test
  void aCheckDoesNotWaitForEverForAnAddressThatEachSuspensionRemovesAgain() {
    promote(PROXY, ADDRESS);
    suspend(10_000);
    for (int i = 0; i < 4; i++) {
      assertThat(stage.running("proxy", Action.STATUS)).isNull();
      suspend(1_000);
      end(stage.running("vip", Action.PROMOTE), 0);
    }
    assertThat(stage.running("proxy", Action.STATUS)).isNotNull();
  }

  @Test
  void theFourthCheckInARowThatIsDisturbedCounts() {
    promote(PROXY);
    pass(10_000);
    for (int i = 0; i < 4; i++) {
      assertThat(stage.state.failed()).isFalse();
      suspend(1_000);
      end(stage.running("proxy", Action.STATUS), 1);
    }
    assertThat(stage.state.failed()).isTrue();
  }

  @Test
  void pausesOfTheMachineHaveTheSameLimit() {
    promote(PROXY);
    pass(10_000);
    for (int i = 0; i < 4; i++) {
      assertThat(stage.state.failed()).isFalse();
      stage.step(new RunnerInput.Paused());
      end(stage.running("proxy", Action.STATUS), 1);
    }
    assertThat(stage.state.failed()).isTrue();
  }

  @Test
  void anExcusedCheckIsRepeatedWithoutALimitAndDropsNoOther() {
    promote(DATABASE, PROXY);
    pass(10_000);
    for (int i = 0; i < 10; i++) {
      RunnerAction.Launch check = stage.running("proxy", Action.STATUS);
      stage.step(new RunnerInput.Excused(check.id()));
      end(check, 1);
    }
    assertThat(stage.state.failed()).isFalse();
    end(stage.running("db", Action.STATUS), 1);
    assertThat(stage.state.failed()).isTrue();
  }

  @Test
  void aCheckThatCountsRenewsTheLimit() {
    promote(PROXY);
    for (int i = 0; i < 10; i++) {
      pass(10_000);
      suspend(1_000);
      end(stage.running("proxy", Action.STATUS), 1);
      end(stage.running("proxy", Action.STATUS), 0);
    }
    assertThat(stage.state.isMaster()).isTrue();
  }

  @Test
  void aDatabaseThatHangsFailsAfterFourTimeOutsOfRunningTime() {
    promote(DATABASE);
    pass(10_000);
    long ran = 0;
    while (!stage.state.failed() && ran < 3_600_000) {
      suspend(20_000);
      ran += 5_000;
      for (RunnerAction action : pass(5_000).actions()) {
        if (action instanceof RunnerAction.Kill || action instanceof RunnerAction.Terminate) {
          end(stage.running("db", Action.STATUS), 1);
        }
      }
    }
    assertThat(ran).isEqualTo(4 * 120_000);
  }
}
