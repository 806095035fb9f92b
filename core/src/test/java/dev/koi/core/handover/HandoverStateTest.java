package dev.koi.core.handover;

import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Specs;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.HandoverObstacle;
import dev.koi.core.runner.ServiceSetup;
import dev.koi.core.runner.ServiceSnapshot;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** SAFETY G7: a successor takes over only what it can still demote. */
class HandoverStateTest {

  private static final ServiceName PG = new ServiceName("pg");
  private static final Moment ANSWERED = Moment.ofMillis(1_000);
  private static final GroupSnapshot.HeldLease HELD =
      new GroupSnapshot.HeldLease(new Epoch(4), Specs.LEASE, ANSWERED, 2);
  private static final ServiceSpec SCRIPTS = spec(PG, new ServiceType.Scripts(), null, Map.of());
  private static final ServiceSpec UNIT =
      spec(PG, new ServiceType.Systemd("pg.service"), null, Map.of());

  /** The next release must compute the same: SHA-256 of these words, joined by NUL. */
  @Test
  void theDigestOfTheSettingsIsAFormat() throws Exception {
    ServiceType ocf = new ServiceType.Ocf("heartbeat", "pgsql", Map.of("b", "2", "a", "1"));
    assertDigest(SCRIPTS, "script|user ");
    assertDigest(UNIT.adapted(false, "/bin/x"), "systemd|pg.service|user |master|false|/bin/x");
    assertDigest(
        spec(PG, ocf, "pg", Map.of("PORT", "5")), "ocf|heartbeat|pgsql|a=1|b=2|user pg|PORT=5");
    assertDigest(
        spec(PG, new ServiceType.Run(List.of("pg", "-D")), null, Map.of()), "run|pg|-D|user ");
    assertDigest(
        spec(PG, new ServiceType.Vip("10.0.0.9", 24, "eth0"), null, Map.of()),
        "vip|10.0.0.9/24|eth0|user ");
    assertDigest(
        spec(PG, new ServiceType.Vip("10.0.0.9", null, null), null, Map.of()),
        "vip|10.0.0.9||user ");
  }

  @Test
  void aRunningServiceMustBeFoundWithItsSettings() {
    GroupSnapshot group = group(DB, HELD, SCRIPTS);
    ServiceSpec added = spec(new ServiceName("new"), new ServiceType.Scripts(), null, Map.of());
    ServiceSetup broken = new ServiceSetup(null, ServiceSetup.Fitness.UNUSABLE, null);
    ServiceSpec unusable =
        new ServiceSpec(PG, 1, false, "", Map.of(), false, null, SCRIPTS.options(), broken);
    assertThat(group.mismatch(List.of(added, SCRIPTS))).isNull();
    for (ServiceSpec other : List.of(added, UNIT, unusable)) {
      assertThat(group.mismatch(List.of(other)))
          .isEqualTo(
              "service pg of db is missing from /etc/db, or has other settings than it runs with");
    }
  }

  @Test
  void aResumedLeaseKeepsItsDeadlines() {
    Moment soft = ANSWERED.plus(Specs.LEASE.soft());
    Moment resumed = soft.minus(Duration.ofMillis(1));
    RunnerLease lease = HELD.resume(resumed);
    assertThat(lease.stage(resumed)).isEqualTo(RunnerLease.Stage.LIVE);
    assertThat(lease.stage(soft)).isEqualTo(RunnerLease.Stage.LAPSED);
  }

  @Test
  void aStandbyPassesOnNoLease() {
    assertThat(state(group(DB, HELD, UNIT), group(GroupName.DEFAULT, null, UNIT)).leases())
        .isEqualTo(Map.of(DB, HELD));
  }

  @Test
  void foldersAreCheckedAgainOnlyIfTheServicesChanged() {
    HandoverState checked = state(group(DB, HELD, UNIT));
    assertThat(checked.hasSameServices(state(group(DB, null, UNIT)))).isTrue();
    assertThat(checked.hasSameServices(state(group(DB, HELD, SCRIPTS)))).isFalse();
    assertThat(checked.hasSameServices(state())).isFalse();
  }

  @Test
  void onlyWhatIsUnderWayIsWorthWaitingFor() {
    assertThat(HandoverObstacle.busy("db is promoting").passing()).isTrue();
    assertThat(HandoverObstacle.lasting("db has failed", "run `koi recover`").passing()).isFalse();
  }

  private static void assertDigest(ServiceSpec spec, String words) throws Exception {
    byte[] text = words.replace('|', '\0').getBytes(StandardCharsets.UTF_8);
    assertThat(ServiceSnapshot.settingsOf(spec))
        .as(words)
        .isEqualTo(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text)));
  }

  private static ServiceSpec spec(
      ServiceName name, ServiceType type, @Nullable String user, Map<String, String> environment) {
    return new ServiceSpec(name, 1, false, "/etc/db/" + name, Map.of(), false)
        .with(
            new ServiceOptions(
                type, user, environment, null, Map.of(), null, 1, 1, null, List.of()));
  }

  private static GroupSnapshot group(
      GroupName name, GroupSnapshot.@Nullable HeldLease lease, ServiceSpec spec) {
    ServiceSnapshot service =
        new ServiceSnapshot(
            PG,
            ServiceSnapshot.settingsOf(spec),
            ServiceSnapshot.State.READY,
            Map.of(),
            List.of(),
            List.of(),
            false);
    var folder = new GroupSnapshot.Folder(GroupSpec.Type.SCRIPT, "/etc/" + name, "/");
    return new GroupSnapshot(name, folder, lease, List.of(service), List.of(), null, List.of());
  }

  private static HandoverState state(GroupSnapshot... groups) {
    var counters = new HandoverState.Counters(1, 1, 1, 1, 1);
    return new HandoverState(
        Cast.run("a"),
        ANSWERED,
        Duration.ZERO,
        counters,
        Agreed.EMPTY,
        List.of(groups),
        List.of(),
        false);
  }
}
