package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a virtual IP is promoted and demoted, in a group with the templates' priorities. */
class AddressOrderTest {

  private static final ServiceOptions REPLICATED =
      ServiceOptions.DEFAULT.withReplication(new ServiceOptions.Replicated(1, false, List.of()));

  private static final ServiceOptions DATABASE =
      ServiceOptions.DEFAULT.withReplication(
          new ServiceOptions.Replicated(1, false, List.of()).asDatabase());
  private static final Map<Action, String> SCRIPTS =
      Map.of(Action.PROMOTE, "1", Action.DEMOTE, "1");

  private final Stage stage = new Stage();

  @Test
  void aPlannedDemotionKeepsTheAddressUntilTheReplicatedServiceIsDemoted() {
    assertThat(demotions(REPLICATED, new Goal.Up())).containsExactly("web", "db", "vip", "disk");
  }

  @Test
  void afterALostLeaseTheAddressGoesFirst() {
    assertThat(demotions(REPLICATED, new Goal.Up(Duration.ofSeconds(1))))
        .containsExactly("vip", "web", "db", "disk");
  }

  @Test
  void withoutAReplicatedServiceOnlyPrioritiesCount() {
    assertThat(demotions(ServiceOptions.DEFAULT, new Goal.Up()))
        .containsExactly("vip", "web", "db", "disk");
  }

  @ParameterizedTest
  @ValueSource(ints = {70, 80, 85})
  void addressesAreAddedAfterTheDatabaseIsPromoted(int priority) {
    assertThat(
            promotions(
                service("web", 60),
                address("a1", 80),
                address("a2", 81),
                Stage.spec("check", 82, Map.of(), false),
                service("db", priority).with(DATABASE),
                service("cron", 90)))
        .containsExactly("web", "db", "a1", "a2", "cron");
  }

  @Test
  void aServiceBetweenAnAddressAndTheDatabaseStillFindsThatAddress() {
    assertThat(
            promotions(
                address("a1", 10),
                service("web", 60),
                address("a2", 80),
                service("db", 85).with(DATABASE)))
        .containsExactly("a1", "web", "db", "a2");
  }

  @Test
  void aUsersOwnReplicatedServiceIsPromotedByItsPriority() {
    assertThat(promotions(address("vip", 80), service("db", 85).with(REPLICATED)))
        .containsExactly("vip", "db");
  }

  @Test
  void aDatabaseMayServeUntilItsDemoteHasEnded() {
    promotions(address("vip", 80), service("db", 85).with(DATABASE), service("cron", 90));
    stage.goal = new Goal.Up();
    stage.step(new RunnerInput.Tick());
    for (String name : List.of("cron", "db")) {
      assertThat(stage.state.mayDatabaseServe()).isTrue();
      assertThat(finishNext().service().text()).isEqualTo(name);
    }
    assertThat(stage.state.mayDatabaseServe()).isFalse();
  }

  private static ServiceSpec service(String name, int priority) {
    return Stage.spec(name, priority, SCRIPTS, false);
  }

  private static ServiceSpec address(String name, int priority) {
    var address = new ServiceType.Vip("192.0.2." + priority, null, null);
    var vip =
        new ServiceOptions(address, null, Map.of(), null, Map.of(), null, 1, 1, null, List.of());
    return Stage.spec(name, priority, Map.of(), false).with(vip).adapted(false, "");
  }

  private List<String> promotions(ServiceSpec... services) {
    stage.goal = new Goal.Up();
    stage.step(new RunnerInput.Found(List.of(services)));
    reach(new Goal.Up(), Action.START);
    List<String> promoted = reach(new Goal.Master(new Epoch(7), true), Action.PROMOTE);
    assertThat(stage.state.isMaster()).isTrue();
    return promoted;
  }

  private List<String> demotions(ServiceOptions database, Goal goal) {
    promotions(
        service("disk", 20),
        service("db", 50).with(database),
        service("web", 60),
        address("vip", 80));
    return reach(goal, Action.DEMOTE);
  }

  /** Lets every script succeed. Returns the services that ran this action, in order. */
  private List<String> reach(Goal goal, Action action) {
    List<String> names = new ArrayList<>();
    stage.goal = goal;
    stage.step(new RunnerInput.Tick());
    while (!stage.running.isEmpty()) {
      RunnerAction.Launch launch = finishNext();
      if (launch.action() == action) {
        names.add(launch.service().text());
      }
    }
    return names;
  }

  private RunnerAction.Launch finishNext() {
    RunnerAction.Launch launch = stage.running.values().iterator().next();
    stage.step(
        new RunnerInput.Ended(launch.id(), new Ending.Report(new Ending.Exited(0), List.of())));
    return launch;
  }
}
