package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.core.message.RankingCheck;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which services can be handed over, and what their successor knows. */
class RunnerHandoverTest {

  private static final Moment NOW = Moment.ofMillis(1);
  private static final Epoch EPOCH = new Epoch(3);
  private static final Script DEMOTE = new Script("/s/demote", 1, 2, "ab");
  private static final ServiceSpec SPEC =
      new ServiceSpec(
          new ServiceName("s"), null, false, "/s", Map.of(Action.DEMOTE, DEMOTE), false);

  private static final ServiceRun PROMOTED =
      ServiceRun.found(SPEC)
          .with(new Phase.Promoted())
          .with(new ServiceRun.Health(Phase.Answer.READY, NOW))
          .withPromotion(Promotion.begun(EPOCH, SPEC).withSessions(Set.of(7L)))
          .withSessions(Set.of(6L, 7L, 8L), null);

  private static RunnerState state(ServiceRun service) {
    return new RunnerState(
        new TreeMap<>(Map.of(service.name(), service)),
        true,
        false,
        false,
        new Goal.Master(EPOCH, true),
        null,
        null,
        EPOCH,
        Failures.NONE,
        9,
        null);
  }

  private static HandoverObstacle obstacle(ServiceRun service) {
    return RunnerHandover.obstacle(GroupName.DEFAULT, state(service), EPOCH);
  }

  private static ServiceRun running(Action action) {
    return PROMOTED.withRunning(Running.begun(8, action, DEMOTE, NOW, Duration.ofSeconds(1)));
  }

  private static GroupSnapshot snapshot() {
    Map<Long, Session> living =
        new TreeMap<>(Map.of(6L, new Session(60, "start"), 7L, new Session(70, "promote")));
    return new GroupSnapshot(
        GroupName.DEFAULT,
        new GroupSnapshot.Folder(GroupSpec.Type.SCRIPT, "/", "/"),
        new GroupSnapshot.HeldLease(EPOCH, Profile.NORMAL.lease(), NOW, 0),
        RunnerHandover.snapshot(state(PROMOTED), living::remove),
        List.of(),
        null,
        List.of());
  }

  @Test
  void aScriptIsWaitedForButNoStatusAndNoFailure() {
    assertThat(obstacle(running(Action.STATUS))).isNull();
    assertThat(obstacle(running(Action.PROMOTE)))
        .isEqualTo(HandoverObstacle.busy("`promote` of service s of default is running"));
    assertThat(obstacle(PROMOTED.with(new Phase.Started())).passing()).isTrue();
    assertThat(obstacle(PROMOTED.with(ServiceRun.Health.RESTED)).passing()).isTrue();
    assertThat(obstacle(PROMOTED.withFailure(new ServiceRun.Failure(true))))
        .isEqualTo(
            HandoverObstacle.lasting(
                "service s of default has failed", "fix it and run `koi recover`"));
  }

  @Test
  void aFailingRankingCheckIsNoObstacleAndTheSuccessorFindsItsOwnResult() {
    ServiceSpec spec = SPEC.withScripts(Map.of(Action.STATUS, DEMOTE)).with(Stage.ranking(1, 1));
    ServiceRun failing =
        ServiceRun.found(spec)
            .with(new Phase.Promoted())
            .with(new ServiceRun.Health(Phase.Answer.LIVE, NOW, 1, 0))
            .withPromotion(Promotion.begun(EPOCH, spec));
    assertThat(obstacle(failing)).isNull();

    GroupSnapshot group =
        new GroupSnapshot(
            GroupName.DEFAULT,
            snapshot().folder(),
            snapshot().lease(),
            RunnerHandover.snapshot(state(failing), _ -> null),
            List.of(),
            null,
            List.of());
    RunnerState resumed = RunnerHandover.resume(group, List.of(spec)).state();
    assertThat(resumed.isMaster()).isTrue();
    assertThat(resumed.report(Stage.SETTINGS, NOW).getFirst().is(RankingCheck.Result.PENDING))
        .isTrue();
  }

  @Test
  void theSuccessorKnowsTheScriptsAndSessionsOfPromote() {
    RunnerHandover.Resumed resumed =
        RunnerHandover.resume(snapshot(), List.of(SPEC.withScripts(Map.of())));
    ServiceRun service = resumed.state().services().get(SPEC.name());
    assertThat(service.lost(Action.DEMOTE)).isTrue();
    assertThat(
            service.promotion().sessions().stream().map(id -> resumed.adopted().get(id).number()))
        .containsExactly(70);
    assertThat(service.sessions()).hasSize(2).allMatch(id -> id < resumed.state().nextId());
    assertThat(resumed.state().releasable()).isFalse();
  }

  @Test
  void aServiceWithOtherSettingsIsNotTheOneThatRuns() {
    ServiceOptions other =
        new ServiceOptions(
            new ServiceType.Scripts(),
            null,
            Map.of("PGDATA", "/other"),
            null,
            Map.of(),
            null,
            1,
            1,
            null,
            List.of());
    assertThat(snapshot().mismatch(List.of(SPEC))).isNull();
    assertThat(snapshot().mismatch(List.of(SPEC.with(other)))).contains("service s of default");
    assertThat(snapshot().mismatch(List.of())).isNotNull();
  }

  @Test
  void aStandbyIsResumedInTheStateThatItHad() {
    ServiceRun stopped = ServiceRun.found(SPEC);
    for (ServiceRun service :
        List.of(stopped, started(Phase.Answer.READY), started(Phase.Answer.LIVE))) {
      RunnerState before = standby(service, new Goal.Down("stopped"));
      assertThat(RunnerHandover.obstacle(GroupName.DEFAULT, before, null)).isNull();
      GroupSnapshot group =
          new GroupSnapshot(
              GroupName.DEFAULT,
              snapshot().folder(),
              null,
              RunnerHandover.snapshot(before, _ -> null),
              List.of(),
              null,
              List.of());

      RunnerState after = RunnerHandover.resume(group, List.of(service.spec())).state();

      assertThat(after.report()).isEqualTo(before.report());
      assertThat(after.ready()).isEqualTo(service.isReady());
      assertThat(after.goal()).isEqualTo(new Goal.Up());
    }
  }

  @Test
  void aStandbyThatIsAboutToChangeIsWaitedFor() {
    List<ServiceRun> unsettled =
        List.of(
            ServiceRun.found(SPEC),
            ServiceRun.found(SPEC).with(new Phase.Starting()),
            started(Phase.Answer.UNKNOWN),
            edited(started(Phase.Answer.READY), ServiceSetup.Fitness.FIT));
    for (ServiceRun service : unsettled) {
      assertThat(RunnerHandover.obstacle(GroupName.DEFAULT, standby(service, new Goal.Up()), null))
          .isEqualTo(HandoverObstacle.busy("service s of default is changing its state"));
    }
  }

  @Test
  void whatOnlyAnAdministratorCanEndIsNotWaitedFor() {
    Map<String, ServiceRun> causes =
        Map.of(
            "has failed", PROMOTED.withPromotion(PROMOTED.promotion().inDoubt()),
            "cannot be used", edited(PROMOTED, ServiceSetup.Fitness.LAST_GOOD),
            "was promoted with other settings", edited(PROMOTED, ServiceSetup.Fitness.FIT));
    causes.forEach((cause, service) -> {
      assertThat(obstacle(service).cause()).contains(cause);
      assertThat(obstacle(service).passing()).isFalse();
    });
  }

  @Test
  void aFailingCheckAnUnreadFolderAndAChangeOfMasterAreWaitedFor() {
    assertThat(obstacle(PROMOTED.with(new ServiceRun.Health(Phase.Answer.READY, NOW, 1, 0))))
        .isEqualTo(HandoverObstacle.busy("the last status of service s of default has failed"));
    assertThat(RunnerHandover.obstacle(GroupName.DEFAULT, RunnerState.begin(), null))
        .isEqualTo(HandoverObstacle.busy("the folder of default has not been read"));
    Stage empty = new Stage();
    empty.step(new RunnerInput.Found(List.of()));
    assertThat(RunnerHandover.obstacle(GroupName.DEFAULT, empty.state, EPOCH))
        .isEqualTo(HandoverObstacle.busy("default is changing its master"));
  }

  @Test
  void aRunningCheckIsKnown() {
    assertThat(RunnerHandover.isChecking(state(running(Action.STATUS)))).isTrue();
    assertThat(RunnerHandover.isChecking(state(PROMOTED))).isFalse();
  }

  private static ServiceRun started(Phase.Answer answer) {
    return ServiceRun.found(SPEC)
        .with(new Phase.Started())
        .with(new ServiceRun.Health(answer, NOW));
  }

  /** Its service.conf has changed, and the change does not apply yet. */
  private static ServiceRun edited(ServiceRun service, ServiceSetup.Fitness fitness) {
    ServiceSetup setup = new ServiceSetup(null, fitness, SPEC);
    return service.with(
        new ServiceSpec(
            SPEC.name(), null, false, "/s", SPEC.scripts(), false, null, SPEC.options(), setup),
        false);
  }

  private static RunnerState standby(ServiceRun service, Goal goal) {
    var services = new TreeMap<>(Map.of(service.name(), service));
    return new RunnerState(
        services, true, false, false, goal, null, null, null, Failures.NONE, 9, null);
  }
}
