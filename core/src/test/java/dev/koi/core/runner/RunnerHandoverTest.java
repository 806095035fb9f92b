package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.handover.GroupSnapshot;
import dev.koi.core.handover.HandoverObstacle;
import dev.koi.core.handover.Session;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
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
        null);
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
}
