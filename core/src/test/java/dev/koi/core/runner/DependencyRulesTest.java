package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.Dependencies;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.DependencyObstacle;
import dev.koi.core.service.DependencyObstacle.Cause;
import dev.koi.core.service.DependencyState;
import dev.koi.core.service.Probing;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServicePlace;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The units of one group, of which {@code shop} starts after a database. */
class DependencyRulesTest {

  private static final Goal MASTER = new Goal.Master(new Epoch(7), true);
  private static final ServicePlace DATABASE = ServicePlace.parse("default/postgresql");
  private static final Dependencies NEEDS =
      new Dependencies(List.of(new Dependency(DATABASE, null)), null);

  private final Stage stage = new Stage();
  private final Set<String> active = new TreeSet<>();
  private final List<String> calls = new ArrayList<>();
  private boolean startFails;
  private boolean checkFails;

  @Test
  void itWaitsWithoutATimeOutWhileItsAddressServes() {
    begin(ServiceRole.MASTER, unit("sidecar", 70, Dependencies.NONE, null), address());
    database(Cause.NO_MASTER);
    go(MASTER);
    pass(86_400);
    assertThat(active).containsExactly("vip");
    assertThat(stage.state.isMaster()).isTrue();
    assertThat(problems()).containsExactly("shop waits for postgresql, which has no master");

    database(null);
    assertThat(calls).containsExactly("start vip", "start shop", "start sidecar");
    assertThat(problems()).isEmpty();
    assertThat(stage.state.failureLog()).isEmpty();
  }

  @Test
  void withoutNewsItDoesNotStart() {
    begin(ServiceRole.ANY);
    pass(60);
    assertThat(calls).isEmpty();
    assertThat(problems()).singleElement().asString().contains("no leader has reported");
    database(null);
    assertThat(calls).containsExactly("start shop");
  }

  @Test
  void newsAboutOtherSettingsDoesNotCount() {
    begin(ServiceRole.ANY);
    var other = new Dependencies(List.of(new Dependency(DATABASE, "old")), null);
    stage.step(new RunnerInput.Dependency(shop(), new DependencyState(other, null, stage.now())));
    pass(1);
    assertThat(calls).isEmpty();
  }

  @Test
  void itIsNeverStoppedForTheOtherOnesSake() {
    serve(ServiceRole.MASTER);
    database(Cause.NO_MASTER);
    pass(60);
    assertThat(problems()).isEmpty();
    checkFails = true; // as a health check does that asks the database
    pass(600);
    assertThat(problems()).singleElement().asString().startsWith("shop waits");
    checkFails = false;
    database(null);
    pass(60);
    assertThat(calls).isEmpty();
    assertThat(problems()).isEmpty();
  }

  @Test
  void aCheckOfItsOwnGetsTimeToReconnect() {
    var agent = new ServiceType.Ocf("heartbeat", "shop", Map.of());
    stage.goal = new Goal.Up();
    feed(new RunnerInput.Found(List.of(spec("shop", 60, agent, NEEDS, ServiceRole.MASTER))));
    database(null);
    go(MASTER);
    database(Cause.NO_MASTER);
    checkFails = true;
    pass(60);
    database(null);
    pass(2);
    checkFails = false;
    pass(60);
    assertThat(calls).containsExactly("start shop");
  }

  @Test
  void ifItEndsMeanwhileItStartsAgainAfterwards() {
    for (ServiceRole role : List.of(ServiceRole.MASTER, ServiceRole.ANY)) {
      var test = new DependencyRulesTest();
      test.serve(role);
      test.database(Cause.NO_MASTER);
      test.active.remove("shop");
      test.pass(600);
      assertThat(test.calls).isEmpty();
      test.database(null);
      test.assertStartedAgain();
    }
  }

  @Test
  void itMayEndBeforeTheLeaderKnows() {
    serve(ServiceRole.MASTER);
    crash();
    pass(2);
    database(Cause.NO_MASTER);
    pass(2);
    database(null);
    assertStartedAgain();
  }

  @Test
  void itMayNoticeTheLossAfterTheOtherOneIsBack() {
    serve(ServiceRole.MASTER);
    database(null); // under a new master
    pass(25);
    crash();
    assertStartedAgain();
  }

  @Test
  void oneDisturbanceExcusesOneEnd() {
    serve(ServiceRole.MASTER);
    database(null);
    pass(1);
    crash();
    pass(1);
    crash();
    pass(3);
    assertThat(stage.state.failureLog()).hasSize(1);
  }

  @Test
  void anyOtherEndIsAFailureAfterThreeSeconds() {
    serve(ServiceRole.MASTER);
    database(null);
    pass(60);
    crash();
    pass(2);
    assertThat(stage.state.failed()).isFalse();
    pass(1);
    assertThat(stage.state.failureLog()).hasSize(1);
    assertThat(stage.state.releasable()).isTrue();
  }

  @Test
  void aStartThatFailsCountsUnlessTheOtherOneIsLostMeanwhile() {
    begin(ServiceRole.MASTER);
    database(null);
    startFails = true;
    go(MASTER);
    pass(2);
    assertThat(stage.state.isMaster()).isFalse();
    database(Cause.NO_MASTER);
    pass(60);
    assertThat(stage.state.failureLog()).isEmpty();
    database(null);
    pass(3);
    assertThat(calls).startsWith("start shop", "stop shop", "start shop", "stop shop");
    assertThat(stage.state.failureLog()).hasSize(1);
  }

  @Test
  void aDemotionDoesNotWaitForThatJudgement() {
    begin(ServiceRole.MASTER);
    database(null);
    startFails = true;
    go(MASTER);
    go(new Goal.Up());
    assertThat(stage.state.releasable()).isTrue();
  }

  private void assertStartedAgain() {
    assertThat(calls).containsExactly("stop shop", "start shop");
    assertThat(stage.state.isMaster()).isTrue();
    assertThat(stage.state.failureLog()).isEmpty();
    assertThat(problems()).isEmpty();
  }

  private static ServiceName shop() {
    return new ServiceName("shop");
  }

  private static ServiceSpec unit(
      String name, int priority, Dependencies needs, @Nullable ServiceRole role) {
    return spec(name, priority, new ServiceType.Systemd(name + ".service"), needs, role);
  }

  private static ServiceSpec address() {
    return spec("vip", 80, new ServiceType.Vip("192.0.2.1", null, null), Dependencies.NONE, null);
  }

  private static ServiceSpec spec(
      String name, int priority, ServiceType type, Dependencies needs, @Nullable ServiceRole role) {
    var options =
        new ServiceOptions(
            type,
            null,
            Map.of(),
            role,
            Map.of(),
            null,
            1,
            1,
            null,
            List.of(),
            Map.of(),
            null,
            false,
            Probing.DEFAULT,
            null,
            needs);
    return Stage.spec(name, priority, Map.of(), false).with(options).adapted(false, "");
  }

  private void begin(ServiceRole role, ServiceSpec... others) {
    List<ServiceSpec> all = new ArrayList<>(List.of(others));
    all.add(unit("shop", 60, NEEDS, role));
    stage.goal = new Goal.Up();
    feed(new RunnerInput.Found(all));
  }

  private void serve(ServiceRole role) {
    begin(role);
    database(null);
    go(MASTER);
    pass(100);
    assertThat(calls).containsExactly("start shop");
    calls.clear();
  }

  private void database(@Nullable Cause cause) {
    DependencyObstacle obstacle = cause == null ? null : new DependencyObstacle(DATABASE, cause);
    feed(new RunnerInput.Dependency(shop(), new DependencyState(NEEDS, obstacle, stage.now())));
  }

  private void crash() {
    active.remove("shop");
    feed(new RunnerInput.WatcherEnded(shop()));
  }

  private void go(Goal goal) {
    stage.goal = goal;
    feed(new RunnerInput.Tick());
  }

  /** Ticks only when the runner asks for it. */
  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      stage.millis += 1000;
      if (stage.now().equals(stage.state.nextWake(stage.now()))) {
        feed(new RunnerInput.Tick());
      }
    }
  }

  private void feed(RunnerInput input) {
    stage.step(input);
    while (!stage.running.isEmpty() || !stage.surveys.isEmpty()) {
      if (stage.surveys.isEmpty()) {
        RunnerAction.Launch launch = stage.running.values().iterator().next();
        var report = new Ending.Report(new Ending.Exited(carryOut(launch)), List.of());
        stage.step(new RunnerInput.Ended(launch.id(), report));
      } else {
        stage.step(new RunnerInput.Surveyed(stage.surveys.getFirst().ticket(), Set.of()));
      }
    }
  }

  private int carryOut(RunnerAction.Launch launch) {
    String name = launch.service().text();
    if (launch.action() == Action.STATUS) {
      boolean runs = active.contains(name);
      if (launch.command().contains("monitor")) {
        return runs && !checkFails ? 0 : 1;
      }
      return runs ? 90 : 91;
    }
    if (launch.action() == Action.DEMOTE || launch.action() == Action.STOP) {
      calls.add("stop " + name);
      active.remove(name);
      return 0;
    }
    calls.add("start " + name);
    return startFails ? 1 : active.add(name) ? 0 : 2;
  }

  private List<String> problems() {
    return RunnerProblems.of(stage.state, Stage.SETTINGS, "a", stage.now()).list().stream()
        .map(ServiceProblem::text)
        .toList();
  }
}
