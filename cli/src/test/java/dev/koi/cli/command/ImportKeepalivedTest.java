package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportKeepalivedTest {

  @TempDir Path folder;

  private Run importing(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("a.conf"), text);
    return Run.koi("import", "keepalived", file.toString(), "--folder", folder + "/out");
  }

  private static String instance(String lines) {
    return "vrrp_instance web {\ninterface eth0\nvirtual_router_id 5\n" + lines + "\n}\n";
  }

  @ParameterizedTest
  @ValueSource(strings = {"notify /bin/true", "virtual_ipaddress { 2001:db8::10 }"})
  void aGroupWithoutAnIpv4AddressIsNotSentToAGateway(String line) throws IOException {
    assertThat(importing(instance(line)).out())
        .contains("no IPv4 address in group web", "witness")
        .doesNotContain("koi init --tiebreak gateway");
  }

  @Test
  void aGroupWithAnIpv4AddressIs() throws IOException {
    assertThat(importing(instance("virtual_ipaddress { 198.51.100.7 label eth0:a }")).out())
        .contains("koi init --tiebreak gateway");
  }

  @Test
  void applyingAGroupWithoutAnAddressToAGatewayPairWarns() throws IOException {
    importing(instance("notify /bin/true"));
    Path conf =
        Files.writeString(
            folder.resolve("koi.conf"),
            """
            node { name a runner true }
            cluster {
              password long-enough-secret
              transport 127.0.0.1
              tiebreak gateway 198.51.100.254
            }
            service { folder "%s/services" }
            """
                .formatted(folder));
    Run run =
        Run.koi(
            "-f", conf.toString(), "apply", folder + "/out/cluster.conf", "--local", "--dry-run");
    assertThat(run.out())
        .as(run.err())
        .contains("group web needs an IPv4 address")
        .doesNotContain("group default");
  }

  @Test
  void theDelayOfEachStartIsPrinted() throws IOException {
    String checks =
        """
        vrrp_script up {
          script /bin/true
          interval 5
          rise 4
        }
        vrrp_track_process app {
          process app
          fork_delay 7
        }
        """;
    assertThat(importing(checks + instance("track_script { up }\ntrack_process { app }")).out())
        .contains("only 15s after each start", "only 7s after each start");
  }

  @Test
  void aPreemptDelayThatBecomesNoFailbackIsListed() throws IOException {
    assertThat(importing(instance("preempt_delay 30")).out()).contains("a.conf:4: preempt_delay");
    assertThat(Files.readAllLines(folder.resolve("out/report.txt")))
        .doesNotContain("      failback");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "interface ${interface}",
        "priority ${p}",
        "virtual_ipaddress { ${net}.1 }",
        "interface %{name}"
      })
  void aPlaceholderIsRecognised(String line) throws IOException {
    assertThat(importing(instance(line)).err()).contains("a.conf:4", "fill it in first");
  }
}
