package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Whole daemons test the fence devices that they would have to use. */
class FenceDeviceTest {
  @Test
  void withClassFenceADeviceThatKeepsFailingDegradesTheCluster() {
    Agent agent = new Agent();
    agent.fence = PowerControllers.section("");
    agent.controllers.failures = Integer.MAX_VALUE;
    Distance world = new Distance(0, agent);
    assertThat(status(world).verdict()).isEqualTo(Verdict.OK);
    world.pass(Duration.ofSeconds(15));
    assertThat(status(world).verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(status(world).problems().toString()).contains("fence device", "Unable to log in");
    assertThat(agent.controllers.requests).containsOnly("monitor a", "monitor b", "monitor c");
  }

  @Test
  void aTestThatHangsIsKilledBeforeAFence() {
    Agent agent = new Agent();
    agent.fence = PowerControllers.section("");
    agent.controllers.monitorHangs = true;
    PairCluster pair = PairCluster.fenced(agent);
    assertThat(agent.controllers.requests).containsExactlyInAnyOrder("monitor a", "monitor b");
    pair.world.cut(pair.standby(), true);
    pair.world.pass(Duration.ofMillis(2_500));
    assertThat(agent.controllers.orders()).hasSize(1);
    assertThat(agent.controllers.sessions).isEmpty();
  }

  /** RequiredResources reports the program, which is no part of this simulation. */
  @Test
  void aPairDoesNotBlameTheDeviceForAMissingProgram() {
    PairCluster pair = PairCluster.fenced("monitor_interval 1s");
    pair.agent.controllers.failures = Integer.MAX_VALUE;
    pair.agent.controllers.cause = "/simulated/fence is missing or not executable";
    pair.pass(18);
    assertThat(pair.problems(pair.master())).doesNotContain("fence device");
    pair.agent.controllers.cause = "Unable to log in";
    pair.await("the finding", () -> pair.problems(pair.master()).contains("fence device"));
  }

  @Test
  void aCommandIsNeverRunAsATest() {
    Agent agent = new Agent();
    Duration minute = Duration.ofMinutes(1);
    agent.fence =
        new Configuration.Fence(agent.fence.command(), minute, minute, minute, Map.of(), Map.of());
    PairCluster pair = PairCluster.fenced(agent);
    assertThat(pair.problems(pair.master())).contains("cannot be tested", "fence.command");
    assertThat(pair.agent.asked).isEmpty();
  }

  private static StatusView status(Distance world) {
    return Members.answer(world, Request.of(Command.STATUS), world.addresses()).status();
  }
}
