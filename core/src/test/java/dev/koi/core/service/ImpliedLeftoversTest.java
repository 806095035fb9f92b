package dev.koi.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * "What outlives a kill" in docs/reference/fencing.md. The guards remove these, so none may be too
 * many.
 */
class ImpliedLeftoversTest {

  @Test
  void theAddressOfAWellKnownAgentIsALeftover() {
    assertThat(agent("IPaddr", "ip", "10.0.0.9")).containsExactly("10.0.0.9");
    assertThat(agent("IPaddr2", "ip", "10.0.0.9", "lvs_support", "No")).containsExactly("10.0.0.9");
    assertThat(agent("IPv6addr", "ipv6addr", "fd00::9")).containsExactly("fd00::9");
    assertThat(agent("IPaddr2", "ip", "10.0.0.9", "lvs_support", "true")).isEmpty();
    assertThat(agent("IPaddr2", "ip", "db.example.org")).isEmpty();
    assertThat(agent("Dummy", "ip", "10.0.0.9")).isEmpty();
  }

  @Test
  void onlyWhatRunsOnTheMasterAloneHasLeftovers() {
    Map<String, String> params = Map.of("ip", "10.0.0.9");
    ServiceType address = new ServiceType.Ocf("heartbeat", "IPaddr2", params);
    assertThat(implied(address, ServiceRole.MASTER, Map.of())).containsExactly("10.0.0.9");
    assertThat(implied(address, ServiceRole.ANY, Map.of())).isEmpty();
    assertThat(implied(new ServiceType.Ocf("acme", "IPaddr2", params), null, Map.of())).isEmpty();
  }

  @Test
  void aDiskIsALeftoverOnlyUnderANameThatSurvivesAReboot() {
    Map.of(
            "/dev/drbd0", "/dev/drbd0",
            "/dev/vg/data", "/dev/vg/data",
            "UUID=1f", "/dev/disk/by-uuid/1f",
            "-L data", "/dev/disk/by-label/data",
            "PARTLABEL=data", "/dev/disk/by-partlabel/data")
        .forEach(
            (device, path) -> assertThat(mount(device, "noatime")).containsExactly("/srv", path));
    for (String device :
        List.of("/dev/sdb1", "/dev/block/8:17", "/dev/disk/by-diskseq/3", "nfs:/data")) {
      assertThat(mount(device, "")).as(device).containsExactly("/srv");
    }
  }

  @Test
  void aDiskOfWhichOnlyAPartIsMountedIsLeftAlone() {
    for (String options :
        List.of("bind", "ro,rbind", "subvol=db", "subvolid=5", "X-mount.subdir=db")) {
      assertThat(mount("/dev/drbd0", options)).as(options).containsExactly("/srv");
    }
    assertThat(agent("Filesystem", "directory", "/", "device", "/dev/drbd0")).isEmpty();
  }

  @Test
  void theTemplateAddsTheDiskOfTheMountThatItNames() {
    Map<String, String> variables = Map.of("FS_DIRECTORY", "/srv", "FS_DEVICE", "/dev/drbd0");
    ServiceType scripts = new ServiceType.Scripts();
    assertThat(implied(scripts, null, variables, Leftover.named("/srv")))
        .containsExactly("/dev/drbd0");
    assertThat(implied(scripts, null, variables, Leftover.named("/other"))).isEmpty();
  }

  @Test
  void theDeviceOfAReplicatedDrbdServiceIsALeftover() {
    Map<String, String> variables = Map.of("DRBD_MINOR", "7");
    var options =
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
            List.of());
    assertThat(ImpliedLeftovers.of(options)).isEmpty();
    assertThat(
            ImpliedLeftovers.of(
                options.withReplication(new ServiceOptions.Replicated(1, false, List.of()))))
        .containsExactly(Leftover.named("/dev/drbd7"));
  }

  private static List<String> mount(String device, String options) {
    return agent("Filesystem", "directory", "/srv/", "device", device, "options", options);
  }

  private static List<String> agent(String agent, String... keysAndValues) {
    Map<String, String> params = new HashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      params.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    return implied(new ServiceType.Ocf("heartbeat", agent, params), null, Map.of());
  }

  private static List<String> implied(
      ServiceType type,
      @Nullable ServiceRole role,
      Map<String, String> variables,
      Leftover... named) {
    var options =
        new ServiceOptions(type, null, variables, role, Map.of(), null, 1, 1, null, List.of(named));
    return ImpliedLeftovers.of(options).stream().map(Leftover::name).toList();
  }
}
