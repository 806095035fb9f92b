package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Loader;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseGapsTest {

  @TempDir Path folder;

  @Test
  void thePartsOfAUnitAreCheckedToo() throws IOException {
    Map<String, String> units =
        Map.of(
            "app.target", "ConsistsOf=web.service db.service",
            "web.service", "ExecStart={ argv[]=/bin/web ; }\nConsistsOf=app.target db.service",
            "db.service", "ExecStart={ argv[]=/usr/bin/docker run db ; }");
    assertThat(gaps(units)).singleElement().asString().contains("db.service runs a container");
  }

  @Test
  void aWrapperScriptIsFoundByItsStopCommand() throws IOException {
    Map<String, String> units =
        Map.of(
            "app.target", "ConsistsOf=db.service",
            "db.service", "ExecStart={ argv[]=/bin/db ; }\nExecStop={ argv[]=podman stop db ; }");
    assertThat(gaps(units)).singleElement().asString().contains("db.service runs a container");
  }

  @Test
  void aDiskFenceCoversAMountButNoStopCommand() throws IOException {
    Map<String, String> units =
        Map.of(
            "app.target", "ConsistsOf=db.service srv.mount",
            "db.service", "Type=oneshot\nExecStop={ argv[]=/usr/bin/undo ; }");
    String fenced =
        """
        cluster { electors a }
        group default { class fence }
        fence { node a { agent fence_scsi
          devices /dev/shared } }
        """;
    assertThat(gaps(units, fenced))
        .singleElement()
        .asString()
        .contains("what db.service has set up", "switches the machine off");
  }

  @Test
  void aSharedDiskThatFenceScsiDoesNotListIsNamed() throws IOException {
    String text =
        """
        node { name a runner true }
        cluster { password long-enough-secret electors a }
        group default { class fence }
        fence { node a { agent fence_scsi
          devices /dev/null } }
        """;
    Path file = Files.writeString(folder.resolve("koi.conf"), text);
    var gaps = new LeaseGaps(Loader.load(List.of(file), null).configuration(), GroupName.DEFAULT);
    assertThat(gaps.ofService("data", ServiceOptions.DEFAULT, false, "/dev/null")).isEmpty();
    assertThat(gaps.ofService("data", ServiceOptions.DEFAULT, false, "/dev/zero"))
        .singleElement()
        .asString()
        .contains("can still write to /dev/zero");
  }

  @Test
  void aQuadletHasNoGapUnlessPodmanRestartsIt() throws IOException {
    String quadlet =
        "ExecStart={ argv[]=/usr/bin/podman run --rm %s -d app ; }\n"
            + "ExecStop={ argv[]=podman rm app ; }";
    assertThat(ofUnit("master", quadlet.formatted("--cgroups=split"))).isEmpty();
    assertThat(ofUnit("master", quadlet.formatted("--cgroups split --restart=no"))).isEmpty();
    assertThat(ofUnit("master", quadlet.formatted("--cgroups=split --restart always")))
        .singleElement()
        .asString()
        .contains("without koi");
    assertThat(ofUnit("master", quadlet.formatted("--cgroups=split --cgroups=no-conmon")))
        .singleElement()
        .asString()
        .contains("cannot kill", "default cgroups");
  }

  @Test
  void noClassEndsAContainerThatOutlivesItsUnit() throws IOException {
    Map<String, String> units =
        Map.of(
            "app.target", "ConsistsOf=db.service", "db.service", "ExecStart=docker compose up -d");

    assertThat(gaps(units, "group default { class watchdog }"))
        .singleElement()
        .asString()
        .contains("docker/NAME");
  }

  @Test
  void aNamedContainerOfDockerLeavesOnlyTheLateStart() throws IOException {
    String compose = "Type=oneshot\nExecStop={ argv[]=/usr/bin/docker compose down ; }";
    assertThat(ofUnit("master", compose)).singleElement().asString().contains("docker/NAME");
    assertThat(ofUnit("master leftover docker/shop", compose))
        .singleElement()
        .asString()
        .contains("docker/shop", "hangs during a start", "class watchdog");
  }

  private List<String> ofUnit(String role, String shown) throws IOException {
    String text = "node { name a runner true }\ncluster { password long-enough-secret }\n";
    Path file = Files.writeString(folder.resolve("koi.conf"), text);
    ServiceOptions options = ServiceConf.parse("f", "type systemd unit web role " + role).options();
    return new LeaseGaps(
            Loader.load(List.of(file), null).configuration(),
            GroupName.DEFAULT,
            _ -> new CommandOutput(0, shown, ""))
        .ofService("web", options, false, null);
  }

  private List<String> gaps(Map<String, String> units) throws IOException {
    return gaps(units, "");
  }

  private List<String> gaps(Map<String, String> units, String more) throws IOException {
    String text =
        """
        node { name a runner true }
        cluster { password long-enough-secret }
        group default { leftovers app.target }
        """;
    Path file = Files.writeString(folder.resolve("koi.conf"), text + more);
    LeaseGaps.Systemctl show = command -> new CommandOutput(0, units.get(command.getLast()), "");
    return new LeaseGaps(Loader.load(List.of(file), null).configuration(), GroupName.DEFAULT, show)
        .ofGroup();
  }
}
