package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.Stated;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.guard.Leftover;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Reread;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With {@code default} alone, leftovers are each node's own matter, at every feature level. */
class DefaultLeftoversTest {

  @Test
  void leftoversThatAreEditedApplyAfterARestartWithoutReconfigure() {
    Site site =
        new Site(
            3, 3, List.of(Distance.service("s", null, Distance.ALL)), true, true, true, true, 0);
    Distance far = new Distance(1, site, null);
    assertThat(requireNonNull(far.master().inspect()).agreed().level())
        .isEqualTo(FeatureLevel.SUPPORTED);
    far.configures = DefaultLeftoversTest::withAnotherAddress;
    far.nodes.forEach(SimNode::crash);
    far.nodes.forEach(SimNode::powerOn);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(Duration.ofSeconds(8));
    assertThat(far.nodes).filteredOn(node -> node.scripts().isMaster()).hasSize(1);
  }

  private static Settings withAnotherAddress(Settings s) {
    Configuration c = s.configuration();
    Configuration.Node n = c.node();
    List<Leftover> leftovers = List.of(SimLeftover.ADDRESS, Leftover.named("192.0.2.77"));
    Configuration.Node node =
        new Configuration.Node(
            n.name(),
            n.elector(),
            n.runner(),
            n.port(),
            n.maintenance(),
            n.reuseAddress(),
            n.incrementPort(),
            n.logLevel(),
            n.forceRestart(),
            n.priority(),
            n.stateDir(),
            n.runDir(),
            n.logfile(),
            new Configuration.Guards(true, null, false, leftovers),
            null,
            false);
    Configuration edited = new Configuration(node, c.cluster(), c.service(), c.time(), null);
    return s.with(new Reread.Fresh(edited, Stated.NOTHING, s.name(), s.keys(), List.of()));
  }
}
