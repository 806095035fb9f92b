package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import dev.koi.core.service.VipRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServiceTypesTest {

  private static final Goal MASTER = new Goal.Master(new Epoch(7), true);
  private static final ServiceName NAME = new ServiceName("s");
  private static final ServiceType SCRIPTS = new ServiceType.Scripts();

  private final Stage stage = new Stage();

  @Test
  void daemonAndGuardsUseTheServicesUserEnvironmentAndTimeouts() {
    Map<String, Duration> timeouts = Map.of("demote", Duration.ofSeconds(7));
    var options =
        new ServiceOptions(
            SCRIPTS, "pg", Map.of("A", "b"), null, timeouts, null, 1, 1, null, List.of());
    find(spec(options, Action.START, Action.DEMOTE));
    assertThat(launch().environment()).containsEntry("KOI_ENV_A", "b").doesNotContainKey("A");
    assertThat(end(0)).isEqualTo("as pg /services/s/start");
    Duty duty = stage.runner.duties(stage.state, new Epoch(7)).getFirst();
    assertThat(duty.command()).containsExactly("/proc/self/exe", "as", "pg", "/services/s/demote");
    assertThat(duty.environment()).containsEntry("KOI_ENV_A", "b");
    assertThat(duty.timeout()).isEqualTo(Duration.ofSeconds(7));
  }

  @Test
  void onlyFallFailuresInARowFailTheService() {
    find(spec(checked(2, 1), Action.STATUS));
    end(0);
    for (int code : List.of(1, 0, 1)) {
      check(code);
      assertThat(stage.state.ready()).isTrue();
      assertThat(isUnconfirmed()).isEqualTo(code == 1);
    }
    check(1);
    assertThat(stage.state.failed()).isTrue();
  }

  @Test
  void aServiceIsReadyOnlyAfterRisePassesInARow() {
    find(spec(checked(2, 2), Action.STATUS));
    end(0);
    check(1);
    check(91);
    assertThat(stage.state.ready()).isFalse();
    check(0);
    assertThat(stage.state.ready()).isTrue();
    check(93);
    check(0);
    assertThat(stage.state.ready()).isFalse();
  }

  @Test
  void withRoleMasterThePromotionStartsItAndTheDemotionStopsIt() {
    find(spec(options(SCRIPTS, ServiceRole.MASTER), Action.START, Action.STOP, Action.PROMOTE));
    assertThat(stage.running).isEmpty();
    go(MASTER);
    assertThat(end(0))
        .isEqualTo("service start 360000 - - script /services/s/start /services/s/promote");
    go(new Goal.Up());
    assertThat(end(0)).isEqualTo("service stop 30000 - - script /services/s/stop");
    assertThat(stage.state.releasable()).isTrue();
  }

  @Test
  void withRoleStandbyThePromotionStopsItAndItStartsAgainAfterTheDemotion() {
    find(spec(options(new ServiceType.Systemd("a.service"), ServiceRole.STANDBY)));
    assertThat(end(0)).startsWith("service start");
    assertThat(end(91)).startsWith("service monitor");
    assertThat(stage.state.leftovers()).isEmpty();
    go(MASTER);
    assertThat(end(0)).startsWith("service stop");
    end(90);
    go(new Goal.Up());
    assertThat(end(0)).isEqualTo("service exit 0");
    assertThat(end(92)).isEqualTo("service exit 92");
    assertThat(end(0)).startsWith("service start");
  }

  @Test
  void aUnitIsConfirmedByItsSecondCheckOnTheMaster() {
    find(spec(options(new ServiceType.Systemd("a.service"), null)));
    end(91);
    check(91);
    assertThat(isUnconfirmed()).as("it does not run on a standby").isFalse();
    go(MASTER);
    end(0);
    end(90);
    assertThat(isUnconfirmed()).isTrue();
    check(90);
    assertThat(isUnconfirmed()).isFalse();
  }

  private boolean isUnconfirmed() {
    return stage.state.report().getFirst().unconfirmed();
  }

  @Test
  void aServiceThatWasStoppedInMaintenanceIsProbedAndStartedAgain() {
    promote(spec(options(new ServiceType.Systemd("a.service"), null)));
    assertThat(stage.state.leftovers()).containsExactly(Leftover.named("a.service"));
    assertThat(check(90)).contains("monitor", "92=1");
    go(new Goal.Rest("maintenance"));
    go(MASTER);
    assertThat(end(91)).contains("probe", "92=91");
    assertThat(end(0)).startsWith("service start");
  }

  @Test
  void theEndOfAWatcherMakesTheStatusDueAtOnce() {
    promote(vip("192.0.2.1"));
    assertThat(ServiceWatches.of(stage.state).values())
        .containsExactly(
            new ServiceWatches.Watch(List.of("/proc/self/exe", "vip", "watch", "192.0.2.1"), true));
    stage.step(new RunnerInput.WatcherEnded(NAME));
    assertThat(ServiceWatches.of(stage.state).values()).noneMatch(ServiceWatches.Watch::mayStart);
    assertThat(end(1)).isEqualTo("vip status 192.0.2.1");
    assertThat(ServiceWatches.of(stage.state)).isEmpty();
    assertThat(stage.state.failed()).isTrue();
  }

  @Test
  void aPromotedServiceIsDemotedWithTheSettingsThatPromotedIt() {
    promote(vip("192.0.2.1"));
    stage.step(new RunnerInput.Found(List.of(vip("192.0.2.2"))));
    assertThat(stage.running).isEmpty();
    assertThat(stage.state.leftovers()).containsExactly(Leftover.vip("192.0.2.1"));
    go(new Goal.Up());
    assertThat(List.of(end(0), end(91), end(0), end(91)))
        .containsExactly(
            "vip demote 192.0.2.1",
            "vip status 192.0.2.1",
            "vip stop 192.0.2.1",
            "vip status 192.0.2.2");
  }

  @Test
  void aBrokenFileKeepsTheMasterAndMakesItsNodeNoCandidate() {
    promote(vip("192.0.2.1"));
    stage.step(new RunnerInput.Found(List.of(spec(ServiceOptions.DEFAULT).unusable())));
    assertThat(check(90)).isEqualTo("vip status 192.0.2.1");
    assertThat(stage.state.isMaster()).isTrue();
    assertThat(stage.state.ready()).isFalse();
    stage.step(new RunnerInput.Found(List.of(vip("192.0.2.1"))));
    assertThat(stage.state.ready()).isTrue();
  }

  @Test
  void aServiceWithoutGoodSettingsIsNotStarted() {
    find(spec(ServiceOptions.DEFAULT, Action.START).unusable());
    assertThat(stage.running).isEmpty();
    assertThat(stage.state.ready()).isFalse();
    find(spec(ServiceOptions.DEFAULT, Action.START));
    assertThat(launch().action()).isEqualTo(Action.START);
  }

  @Test
  void anAgentThatCanBePromotedRunsOnEveryNode() {
    var options = options(new ServiceType.Ocf("p", "a", Map.of("x", "1")), null);
    find(Stage.spec("s", null, Map.of(), false).with(options).adapted(true, "/ocf/resource.d/p/a"));
    assertThat(launch().environment())
        .containsEntry("OCF_ROOT", "/ocf")
        .containsEntry("OCF_RESKEY_x", "1");
    assertThat(end(0)).startsWith("service start");
    end(91);
    go(MASTER);
    assertThat(end(0)).isEqualTo("service promote 30000 - - ocf /ocf/resource.d/p/a");
  }

  @Test
  void whatAnAgentAdvisesExtendsTheTimeoutsUnlessServiceConfSetsThem() {
    var advised = Map.of(Action.STOP, Duration.ofHours(2), Action.STATUS, Duration.ofMillis(1));
    var type = new ServiceType.Ocf("p", "a", Map.of());
    var own =
        new ServiceOptions(
            type,
            null,
            Map.of(),
            null,
            Map.of("stop", Duration.ofSeconds(7)),
            null,
            1,
            1,
            null,
            List.of());
    find(
        Stage.spec("s", null, Map.of(), false)
            .with(options(type, null))
            .adapted(false, "", advised));
    List<Duty> duties = stage.runner.duties(stage.state, new Epoch(7));
    assertThat(duties.subList(0, 2)).extracting(Duty::timeout).containsOnly(Duration.ofHours(2));
    assertThat(duties.getLast().timeout()).isGreaterThan(Duration.ofSeconds(1));
    find(Stage.spec("s", null, Map.of(), false).with(own).adapted(false, "", advised));
    assertThat(stage.runner.duties(stage.state, new Epoch(7)).getFirst().timeout()).hasSeconds(7);
  }

  @Test
  void theAddressOrMountOfAKnownAgentIsALeftoverAndNoClaim() {
    assertThat(leftovers("IPaddr2", null, Map.of("ip", "10.0.0.9"))).containsExactly("10.0.0.9");
    assertThat(leftovers("IPaddr2", ServiceRole.ANY, Map.of("ip", "10.0.0.9"))).isEmpty();
    assertThat(leftovers("IPaddr2", null, Map.of("ip", "ssh.service"))).isEmpty();
    assertThat(leftovers("IPaddr2", null, Map.of("ip", "10.0.0.9", "lvs_support", "true")))
        .isEmpty();
    assertThat(leftovers("Filesystem", null, Map.of("directory", "/srv/d/", "device", "-U ab")))
        .containsExactly("/srv/d", "/dev/disk/by-uuid/ab");
    assertThat(
            leftovers(
                "Filesystem",
                null,
                Map.of("directory", "/d", "device", "/dev/vg/a", "options", "subvol=x")))
        .containsExactly("/d");
  }

  @Test
  void aDeviceWhoseNameCanChangeIsNoLeftover() {
    for (String device : List.of("/dev/sdb1", "/dev/nvme0n1p2", "/dev/dm-3", "/dev/block/8:1")) {
      assertThat(leftovers("Filesystem", null, Map.of("directory", "/d", "device", device)))
          .containsExactly("/d");
    }
    for (String device : List.of("/dev/drbd0", "/dev/mapper/vg-a", "/dev/disk/by-id/wwn-1")) {
      assertThat(leftovers("Filesystem", null, Map.of("directory", "/d", "device", device)))
          .containsExactly("/d", device);
    }
  }

  @Test
  void theDiskOfTheFileSystemTemplateIsRemovedAfterItsMountPoint() {
    var variables = Map.of("FS_DEVICE", "/dev/vg/sdb", "FS_DIRECTORY", "/d");
    var options =
        new ServiceOptions(
            SCRIPTS,
            null,
            variables,
            null,
            Map.of(),
            null,
            1,
            1,
            null,
            List.of(Leftover.named("/d")));
    assertThat(spec(options).leftovers())
        .extracting(each -> each.rank() + each.name())
        .containsExactly("2/d", "3/dev/vg/sdb");
  }

  private static List<String> leftovers(
      String agent, @Nullable ServiceRole role, Map<String, String> params) {
    ServiceSpec spec = spec(options(new ServiceType.Ocf("heartbeat", agent, params), role));
    assertThat(spec.resources()).isEmpty();
    return spec.leftovers().stream().map(Leftover::name).toList();
  }

  @Test
  void aVirtualIpIsReadyASecondAfterItsLinkHasReturned() {
    promote(vip("192.0.2.1"));
    check(1);
    go(new Goal.Up());
    while (!stage.running.isEmpty()) {
      end(launch().command().contains("status") ? 93 : 0);
    }
    assertThat(stage.state.failed()).isTrue();
    for (int code : List.of(93, 93, 93, 93, 91)) {
      stage.millis += 1_000;
      stage.step(new RunnerInput.Tick());
      assertThat(end(code)).isEqualTo("vip status 192.0.2.1");
    }
    assertThat(stage.state.ready()).isTrue();
  }

  @Test
  void aVirtualIpGetsItsProbeTime() {
    find(spec(options(new ServiceType.Vip("192.0.2.1", null, null, Duration.ofMillis(6)), null)));
    end(91);
    go(MASTER);
    assertThat(launch().environment()).containsEntry("KOI_VIP_PROBE_MS", "6");
    assertThat(end(0)).isEqualTo("vip promote 192.0.2.1");
  }

  @Test
  void theMasterNeedsAllAddressesAndADemotionMustLeaveNone() {
    var type =
        new ServiceType.Vip(
            List.of(
                new VipAddress("192.0.2.1", 24, "a", "a:1"),
                new VipAddress("::2", null, null, null)),
            List.of(new VipRoute("0.0.0.0", 0, "192.0.2.9", "a", "192.0.2.1", 5, 254)),
            null);
    ServiceSpec spec = spec(options(type, null));
    assertThat(spec.resources()).map(Leftover::name).containsExactly("vip:192.0.2.1", "vip:::2");
    assertThat(spec.leftovers())
        .map(Leftover::name)
        .containsExactly("vip:192.0.2.1", "vip:::2", "route:0.0.0.0/0 via 192.0.2.9 metric 5");
    promote(spec);
    assertThat(check(91))
        .isEqualTo(
            "vip monitor address 192.0.2.1/24 dev a label a:1 address ::2"
                + " route 0.0.0.0/0 via 192.0.2.9 dev a src 192.0.2.1 metric 5");
    assertThat(end(0)).startsWith("vip promote ");
    go(new Goal.Up());
    assertThat(end(0)).startsWith("vip demote ");
    assertThat(end(91)).startsWith("vip status ");
  }

  @Test
  void aLinkIsOnlyCheckedAndWatchedOnEveryNode() {
    ServiceSpec spec = spec(options(new ServiceType.Link(List.of("a"), "192.0.2.1"), null));
    assertThat(spec.scripts()).containsOnlyKeys(Action.STATUS);
    find(spec);
    assertThat(end(0)).isEqualTo("link status interface a gateway 192.0.2.1");
    assertThat(ServiceWatches.of(stage.state).get(NAME).command()).contains("link", "watch");
    go(MASTER);
    assertThat(stage.state.isMaster()).isTrue();
  }

  @Test
  void checksThatKeepFailingAreAProblemBeforeFallIsReached() {
    find(spec(checked(5, 1), Action.STATUS));
    end(0);
    List<Integer> problems = new ArrayList<>();
    for (int code : new int[] {1, 1, 0}) {
      stage.millis += Stage.SETTINGS.statusInterval().toMillis();
      stage.step(new RunnerInput.Tick());
      end(code);
      problems.add(RunnerProblems.of(stage.state, Stage.SETTINGS, "a", stage.now()).list().size());
    }

    assertThat(problems).containsExactly(0, 1, 0);
  }

  private static ServiceOptions options(ServiceType type, @Nullable ServiceRole role) {
    return new ServiceOptions(type, null, Map.of(), role, Map.of(), null, 1, 1, null, List.of());
  }

  private static ServiceOptions checked(int fall, int rise) {
    return new ServiceOptions(
        SCRIPTS, null, Map.of(), null, Map.of(), null, fall, rise, null, List.of());
  }

  private static ServiceSpec vip(String address) {
    return spec(options(new ServiceType.Vip(address, null, null), null));
  }

  private static ServiceSpec spec(ServiceOptions options, Action... scripts) {
    Map<Action, String> versions = new EnumMap<>(Action.class);
    List.of(scripts).forEach(action -> versions.put(action, "1"));
    return Stage.spec("s", null, versions, false).with(options).adapted(false, "");
  }

  private void find(ServiceSpec spec) {
    stage.goal = new Goal.Up();
    stage.step(new RunnerInput.Found(List.of(spec)));
  }

  private void promote(ServiceSpec spec) {
    find(spec);
    end(91);
    go(MASTER);
    end(0);
    assertThat(stage.state.isMaster()).isTrue();
  }

  private void go(Goal goal) {
    stage.goal = goal;
    stage.step(new RunnerInput.Tick());
  }

  private String check(int code) {
    stage.millis += Stage.SETTINGS.statusInterval().toMillis();
    stage.step(new RunnerInput.Tick());
    return end(code);
  }

  private RunnerAction.Launch launch() {
    assertThat(stage.running).hasSize(1);
    return stage.running.values().iterator().next();
  }

  /** Ends the one action that runs, and returns its command without koi-guard. */
  private String end(int code) {
    RunnerAction.Launch launch = launch();
    answerSurveys();
    stage.step(
        new RunnerInput.Ended(launch.id(), new Ending.Report(new Ending.Exited(code), List.of())));
    answerSurveys();
    return String.join(" ", launch.command()).replace("/proc/self/exe ", "");
  }

  private void answerSurveys() {
    while (!stage.surveys.isEmpty()) {
      stage.step(new RunnerInput.Surveyed(stage.surveys.getFirst().ticket(), Set.of()));
    }
  }
}
