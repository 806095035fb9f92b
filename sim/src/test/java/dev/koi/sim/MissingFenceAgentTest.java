package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.FenceAgent;
import dev.koi.config.Loader;
import dev.koi.core.name.NodeName;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MissingFenceAgentTest {

  @Test
  void aRunnerWithoutAnAgentIsReportedAndNeverTakenForFenced() throws MalformedResponse {
    Agent agent = new Agent();
    FenceAgent another = new FenceAgent("/usr/sbin/fence", "off", Map.of());
    agent.fence =
        new Configuration.Fence(
            List.of(), Duration.ofSeconds(30), Map.of(new NodeName("other"), another));
    Distance far = new Distance(0, agent);
    SimNode master = far.master();
    StatusView before = status(far);
    assertThat(before.verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(before.problems())
        .anyMatch(p -> p.text().matches("Cannot fence .*\\b" + master.name() + "\\b.*"));

    master.crash();
    far.pass(Duration.ofSeconds(5));
    assertThat(far.nodes).noneMatch(node -> node.scripts().isMaster());
    assertThat(status(far).problems())
        .anyMatch(p -> p.text().contains("no fence agent for " + master.name()));
  }

  @Test
  void theSuccessOfAStorageAgentFreesNothing() throws MalformedResponse {
    String conf =
        """
        cluster { password long-enough-secret transport 192.0.2.1 }
        fence { command "/usr/sbin/fence_scsi --plug" }
        """;
    Agent agent = new Agent();
    agent.fence = requireNonNull(requireNonNull(Loader.parse("c", conf).configuration()).fence());
    Distance far = new Distance(0, agent);
    SimNode master = far.master();
    assertThat(status(far).problems())
        .anyMatch(p -> p.text().matches("Cannot fence .*needs unfencing.*"));

    master.crash();
    far.pass(Duration.ofSeconds(5));
    assertThat(far.nodes).noneMatch(node -> node.scripts().isMaster());
    assertThat(status(far).problems())
        .anyMatch(
            p -> !p.text().startsWith("Cannot fence") && p.text().contains("needs unfencing"));
  }

  private static StatusView status(Distance far) throws MalformedResponse {
    String line = Distance.line(far.ask(Request.of(Command.STATUS), far.addresses()));
    return requireNonNull(ApiJson.response(line).status());
  }
}
