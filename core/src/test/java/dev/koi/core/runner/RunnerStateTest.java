package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the guards and the replication ask of a group's runner, and what they may tell it. */
class RunnerStateTest {

  private static final Goal UP = new Goal.Up();
  private static final Goal MASTER = new Goal.Master(new Epoch(7), true);
  private static final Goal HANDS_OFF = new Goal.HandsOff("the lease is over");
  private static final ServiceSpec DB = spec("db", null, "start stop status promote demote");

  private final Stage stage = new Stage();

  @Test
  void aHeldServiceIsNotStartedPromotedOrStoppedButTheOthersAre() {
    stage.held = DB.name();
    find(DB, spec("web", null, "start"));
    assertThat(running()).containsExactly("web start");
    end("web start");
    hold(null);
    end("db start", "db status");

    hold(DB.name());
    go(MASTER);
    assertThat(running()).isEmpty();
    go(new Goal.Down("the daemon stops"));
    assertThat(running()).isEmpty();

    hold(null);
    assertThat(running()).containsExactly("db stop");
  }

  @Test
  void aHeldServiceThatIsPromotedIsCheckedAndDemoted() {
    promote();
    hold(DB.name());
    awaitWake();
    end("db status");

    go(UP);
    end("db demote", "db status");

    assertThat(stage.state.releasable()).isTrue();
  }

  @Test
  void aHeldServiceThatStoppedAsMasterIsDemotedButNotStartedAgain() {
    promote();
    hold(DB.name());
    awaitWake();
    end("db status", 92);
    assertThat(running()).isEmpty();

    go(UP);

    assertThat(running()).containsExactly("db demote");
  }

  @Test
  void aRecheckMakesAStandbyWaitForItsStatusAndLeavesAMasterAlone() {
    find(DB);
    end("db start", "db status");

    stage.step(new RunnerInput.Recheck(DB.name()));
    assertThat(stage.state.ready()).isFalse();
    end("db status");
    go(MASTER);
    end("db promote");
    stage.step(new RunnerInput.Recheck(DB.name()));

    assertThat(running()).isEmpty();
    assertThat(stage.state.ready()).isTrue();
  }

  /** SAFETY R5. */
  @Test
  void aDemotionIsBeingConfirmedFromTheEndOfDemoteUntilItsStatusAndSurveyAgree() {
    promote();
    go(UP);
    assertThat(stage.state.isConfirming()).isFalse();
    end("db demote");
    assertThat(stage.state.isConfirming()).isTrue();
    end("db status");
    assertThat(stage.state.isConfirming()).isFalse();
  }

  /** SAFETY R7. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUncleanRunLeavesAPromotionThatStopAndStatusMustEnd(boolean folderWasRead) {
    if (folderWasRead) {
      stage.step(new RunnerInput.Found(List.of(DB)));
    }
    stage.step(new RunnerInput.Clean());
    find(DB);
    assertThat(stage.state.inheritsPromotion()).isTrue();
    end("db demote", "db stop");
    assertThat(stage.state.isConfirming()).isTrue();

    end("db status", 92);

    assertThat(stage.state.inheritsPromotion()).isFalse();
  }

  @Test
  void itsOwnPromotionIsNotInherited() {
    promote();

    assertThat(stage.state.inheritsPromotion()).isFalse();
  }

  /** SAFETY G3. */
  @Test
  void whileTheGuardsActNoScriptBeginsAndNoResultCounts() {
    promote();
    go(UP);

    assertThat(go(HANDS_OFF).reasons())
        .containsExactly(new RunnerReason.HandsOff("the lease is over"));
    assertThat(go(HANDS_OFF).reasons()).isEmpty();
    end("db demote");
    assertThat(running()).isEmpty();
    assertThat(stage.state.isConfirming()).isFalse();

    stage.step(new RunnerInput.TakenDown(false));
    assertThat(stage.state.unconfirmed()).isTrue();
    assertThat(stage.state.releasable()).isFalse();

    stage.step(new RunnerInput.TakenDown(true));
    assertThat(stage.state.releasable()).isTrue();
    go(UP);
    end("db stop");
    assertThat(running()).containsExactly("db start");
  }

  @Test
  void aServiceThatWasDownNeedsNoStopAfterTheGuardsHaveActed() {
    stage.step(new RunnerInput.Found(List.of(DB)));
    go(HANDS_OFF);
    stage.step(new RunnerInput.TakenDown(true));

    go(UP);

    assertThat(running()).containsExactly("db start");
  }

  /** SAFETY R4. */
  @Test
  void aPlannedDemoteHasOnlyTheTimeUntilLhardOnceTheLeaseIsLost() {
    promote();
    go(UP);

    go(new Goal.Up(Duration.ofMillis(800)));

    assertThat(awaitWake()).isLessThanOrEqualTo(Duration.ofMillis(800));
  }

  /** SAFETY R5. */
  @Test
  void anEditedServiceIsDemotedWithItsOldSettingsByItsNewScript() {
    promote();
    Script replaced = new Script("/new/demote", 1, 99, "2");
    Map<Action, Script> scripts = new EnumMap<>(DB.scripts());
    scripts.put(Action.DEMOTE, replaced);
    stage.step(new RunnerInput.Found(List.of(edited(DB.withScripts(scripts)))));

    go(UP);

    RunnerAction.Launch demote = stage.running("db", Action.DEMOTE);
    assertThat(demote.command()).containsExactly("/new/demote");
    assertThat(demote.environment()).doesNotContainKey("DATA");
  }

  @Test
  void aStandbyRestartsForAnEditAndSaysSo() {
    find(DB);
    end("db start", "db status");

    RunnerStep step = stage.step(new RunnerInput.Found(List.of(edited(DB))));

    assertThat(step.reasons()).contains(new RunnerReason.SettingsChanged(DB.name()));
    assertThat(stage.running("db", Action.STOP).environment()).doesNotContainKey("DATA");
    end("db stop");
    assertThat(stage.running("db", Action.START).environment()).containsKey("DATA");
  }

  @Test
  void aVariableThatIsReloadedAppliesWithoutARestart() {
    promote();
    ServiceSpec changed = edited(DB).withReloadedVariables(List.of("DATA"));
    stage.step(new RunnerInput.Found(List.of(changed)));

    go(UP);

    assertThat(stage.running("db", Action.DEMOTE).environment()).containsKey("DATA");
  }

  @Test
  void anEditAfterAFailedStopAppliesToTheNextAttempt() {
    find(DB);
    end("db start", "db status");
    go(new Goal.Down("stopped"));
    end("db stop", 1);

    stage.step(new RunnerInput.Found(List.of(edited(DB))));
    go(UP);
    stage.step(new RunnerInput.Recover());

    assertThat(stage.running("db", Action.STOP).environment()).containsKey("DATA");
  }

  @Test
  void theGuardsLearnWhatThereIsToTakeDownAndHowLongThatMayTake() {
    assertThat(stage.state.ranks()).isEqualTo(1);
    Leftover mount = Leftover.named("/srv");
    var timeouts = Map.of("demote", Duration.ofHours(1), "stop", Duration.ofHours(2));
    var slow =
        new ServiceOptions(
            new ServiceType.Scripts(),
            null,
            Map.of(),
            null,
            timeouts,
            null,
            1,
            1,
            null,
            List.of(mount));

    find(spec("a", 0, "promote").with(slow), spec("b", 0, "demote"), spec("c", 20, "start"), DB);

    assertThat(stage.state.ranks()).isEqualTo(3);
    assertThat(stage.state.promotable())
        .extracting(ServiceName::text)
        .containsExactly("a", "b", "db");
    assertThat(stage.state.resources()).containsExactly(mount);
    assertThat(stage.state.longestTakeDown(Stage.SETTINGS)).hasHours(3);
  }

  private static ServiceSpec spec(String name, Integer priority, String scripts) {
    Map<Action, String> versions =
        Stream.of(Action.values())
            .filter(action -> scripts.contains(action.word()))
            .collect(Collectors.toMap(action -> action, _ -> "1"));
    return Stage.spec(name, priority, versions, false);
  }

  private static ServiceSpec edited(ServiceSpec spec) {
    var variables = Map.of("DATA", "/other");
    return spec.with(
        new ServiceOptions(
            new ServiceType.Scripts(),
            null,
            variables,
            null,
            Map.of(),
            null,
            1,
            1,
            null,
            List.of()));
  }

  private void find(ServiceSpec... services) {
    stage.goal = UP;
    stage.step(new RunnerInput.Found(List.of(services)));
  }

  private void promote() {
    find(DB);
    end("db start", "db status");
    go(MASTER);
    end("db promote");
    assertThat(stage.state.isMaster()).isTrue();
  }

  private RunnerStep go(Goal goal) {
    stage.goal = goal;
    return stage.step(new RunnerInput.Tick());
  }

  private void hold(ServiceName service) {
    stage.held = service;
    go(stage.goal);
  }

  private Duration awaitWake() {
    Duration wait = stage.state.nextWake(stage.now()).since(stage.now());
    stage.millis += wait.toMillis();
    go(stage.goal);
    return wait;
  }

  private List<String> running() {
    return stage.running.values().stream().map(l -> l.service() + " " + l.action().word()).toList();
  }

  private void end(String... scripts) {
    List.of(scripts).forEach(script -> end(script, 0));
  }

  /** Ends the one script that runs; it leaves no process. */
  private void end(String script, int code) {
    assertThat(running()).containsExactly(script);
    long id = stage.running.keySet().iterator().next();
    stage.step(new RunnerInput.Ended(id, new Ending.Report(new Ending.Exited(code), List.of())));
    while (!stage.surveys.isEmpty()) {
      stage.step(new RunnerInput.Surveyed(stage.surveys.getFirst().ticket(), Set.of()));
    }
  }
}
