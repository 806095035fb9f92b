package dev.koi.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.koi.config.doctor.SharedSettings;
import dev.koi.core.name.NodeName;
import dev.koi.wire.api.NodeFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceConfigurationTest {

  private static final String CLUSTER =
      """
      cluster {
        password "long enough to be good"
        electors "a, b, c"
        transport "10.0.0.1, 10.0.0.2, 10.0.0.3"
      }
      group default { class fence }
      """;

  private static final String AGENTS =
      """
      fence {
        defaults {
          agent fence_ipmilan
          password hunter2
        }
        node a { ip 10.0.1.1 }
        node b {
          ip 10.0.1.2
          password "two words"
          action reboot
        }
        node c {
          agent /nowhere/fence_mine
        }
      }
      """;

  @TempDir private Path folder;

  @Test
  void eachNodeOverlaysTheDefaults() {
    Loaded loaded = Loader.parse("c", CLUSTER + AGENTS);
    assertThat(loaded.problems()).isEmpty();
    var agents = requireNonNull(requireNonNull(loaded.configuration()).fence()).agents();
    FenceAgent a = requireNonNull(agents.get(new NodeName("a")));
    assertThat(a.program()).isEqualTo("/usr/sbin/fence_ipmilan");
    assertThat(a.input()).isEqualTo("password=hunter2\nip=10.0.1.1\naction=off\n");
    assertThat(requireNonNull(agents.get(new NodeName("b"))).input())
        .isEqualTo("password=two words\nip=10.0.1.2\naction=reboot\n");
    assertThat(loaded.configuration().toString()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "password \"hunter2\\naction=status\" | contains a line break",
        "password one hunter2 three | one parameter per line",
        "password=hunter2 | expected NAME VALUE",
        "--password hunter2 | expected NAME VALUE",
        "lanplus | has no value",
        "action status | expected off or reboot",
        "version 1 | without fencing",
        "agent \"fence_apc -p hunter2\" | without arguments",
      })
  void aBadParameterIsRefusedWithItsPlaceAndWithoutItsValue(String line, String message) {
    Loaded loaded = Loader.parse("c", CLUSTER + AGENTS + "fence { node a {\n" + line + "\n} }");
    assertThat(loaded.configuration()).isNull();
    assertThat(loaded.problems())
        .singleElement()
        .asString()
        .startsWith("c:23:")
        .contains(message)
        .doesNotContain("hunter2");
  }

  @Test
  void twoNodesCannotShareOneDevice() {
    Loaded loaded = Loader.parse("c", CLUSTER + AGENTS + "fence { node d { ip 10.0.1.1 } }");
    assertThat(loaded.configuration()).isNull();
    assertThat(loaded.problems())
        .singleElement()
        .asString()
        .contains("both would fence one machine");
  }

  @Test
  void aNodeWithoutAnAgentIsNamed() {
    assertThat(problems("fence { node a { agent fence_x }\nnode b { plug 2 } }"))
        .hasSize(2)
        .anyMatch(text -> text.contains("error: fence.node.b has no agent"))
        .anyMatch(text -> text.contains("warning: c has no fence agent"));
    assertThat(problems("fence { node a { agent fence_x }\ncommand /etc/koi/fence }")).isEmpty();
  }

  @Test
  void aClusterLabsAgentAsCommandIsWarnedOf() {
    assertThat(problems("fence { command \"sudo /usr/sbin/fence_ipmilan --ip 10.0.1.1\" }"))
        .singleElement()
        .asString()
        .contains("warning: fence.command runs fence_ipmilan", "ignores the node name");
    assertThat(problems("fence { command \"fence_virsh --ip host --plug\" }")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"fence_mpath", "fence_heuristics_ping", "fence_evacuate", "DIR/own"})
  void anAgentThatCanSucceedWithoutFencingStartsAndCoversNoNode(String agent) throws IOException {
    Files.writeString(folder.resolve("own"), "echo '<action name=\"on\" automatic=\"1\"/>'\n");
    String program = agent.replace("DIR", folder.toString());
    String section = "fence { node a { agent " + program + " }\ncommand /etc/koi/fence }";
    Loaded loaded = Loader.parse("c", CLUSTER + section);
    assertThat(loaded.problems())
        .singleElement()
        .asString()
        .contains("without fencing", "does not run it");
    Configuration.Fence fence = requireNonNull(requireNonNull(loaded.configuration()).fence());
    assertThat(fence.covers(new NodeName("a"))).isFalse();
    assertThat(fence.covers(new NodeName("b"))).isTrue();
  }

  /** The installed agents are only read. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "fence_brocade | plug 1 | 30s | needs unfencing",
        "fence_sbd | action reboot | 90s | `method cycle`, which is its default",
        "fence_sbd | plug 1 | 60s |",
        "fence_azure_arm | plug 1 | 30s | may wait 150s for the machine to go off",
        "fence_azure_arm | plug 1 | 180s |",
        "fence_ibmz | plug 1 | 30s | write fence { timeout 330s }",
        "fence_ipmilan | power_timeout 40 | 30s | may wait 42s",
        "fence_ipmilan | action reboot | 30s | may wait 44s for the machine to go off and on",
        "fence_ipmilan | action reboot | 60s |",
      })
  void theDefaultsOfAnInstalledAgentCount(
      String agent, String line, String timeout, String warning) {
    assumeTrue(Files.exists(Path.of("/usr/sbin", agent)), agent + " is missing");
    List<String> problems =
        problems(
            "fence { node a {\nagent %s\n%s\n}\ntimeout %s\ncommand /x }"
                .formatted(agent, line, timeout));
    if (warning == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(warning);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "action reboot | '' |",
        "lanplus 1 | delay 5s | write fence { delay 22s }",
        "power_timeout 0 | delay 5s | write fence { delay 22s }",
        "power_timeout 3 | delay 5s |",
        "power_timeout 40 | '' | write fence { delay 42s }",
        "delay 10 | '' | write fence { delay 32s }",
      })
  void theDelayOfAPairMustCoverItsAgent(String parameter, String setting, String warning) {
    List<Problem> problems = pair("fence_ipmilan", parameter, setting).problems();
    if (warning == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).hasSize(2).allMatch(problem -> problem.text().contains(warning));
    }
  }

  /** The agents are not run. Azure's takes the option as given, whatever its value. */
  @ParameterizedTest
  @CsvSource({
    "fence_aws_vpc_net, region x",
    "fence_azure_arm, network-fencing 1",
    "fence_azure_arm, network_fencing 0"
  })
  void aPairStartsWithAnAgentThatOnlyCutsTheNetworkAndDoesNotUseIt(String agent, String line) {
    Loaded loaded = pair(agent, line, "");
    assertThat(loaded.problems()).anyMatch(p -> p.text().contains("only cuts the network"));
    Configuration.Fence fence = requireNonNull(requireNonNull(loaded.configuration()).fence());
    assertThat(fence.covers(new NodeName("a"))).isFalse();
  }

  @Test
  void theDoctorComparesTheDelayOfAPair() {
    Configuration pair = requireNonNull(pair("fence_ipmilan", "", "delay 30s").configuration());
    assertThat(SharedSettings.of(pair)).contains(new NodeFacts.Item("", "fence.delay", "30s"));
  }

  private static Loaded pair(String agent, String parameter, String setting) {
    return Loader.parse(
        "c",
        """
        cluster {
          password "long enough to be good"
          electors "a, b"
          transport "10.0.0.1, 10.0.0.2"
          tiebreak fence
        }
        fence {
          defaults {
            agent %s
            %s
          }
          %s
          node a { plug a }
          node b { plug b }
        }
        """
            .formatted(agent, parameter, setting));
  }

  @Test
  void aMissingProgramIsWarnedOf() throws IOException {
    assertThat(Loader.load(List.of(file(AGENTS))).problems())
        .anyMatch(p -> p.line() == 19 && p.text().contains("/nowhere/fence_mine is missing"));
  }

  @Test
  void passwordsAreSecretRows() throws Exception {
    KeyBook book = KeyBook.read(List.of(file(AGENTS)));
    assertThat(book.rows())
        .filteredOn(KeyRow::secret)
        .extracting(KeyRow::name)
        .containsExactly(
            "cluster.password",
            "notify.alertmanager",
            "notify.slack",
            "fence.defaults.password",
            "fence.node.b.password");
    assertThat(book.row("fence.node.a.ip").value()).isEqualTo("10.0.1.1");
  }

  @Test
  void aReloadTakesChangedParametersInPlace() {
    Stated before = requireNonNull(Loader.parse("c", CLUSTER + AGENTS).stated());
    Stated after =
        requireNonNull(Loader.parse("c", CLUSTER + AGENTS.replace("hunter2", "x")).stated());
    assertThat(before.changesTo(after))
        .containsExactly(new Changed("fence.node", OnReload.IN_PLACE));
  }

  private Path file(String fence) throws IOException {
    return Files.writeString(folder.resolve("koi.conf"), CLUSTER + fence);
  }

  private static List<String> problems(String fence) {
    return Loader.parse("c", CLUSTER + fence).problems().stream().map(Problem::toString).toList();
  }
}
