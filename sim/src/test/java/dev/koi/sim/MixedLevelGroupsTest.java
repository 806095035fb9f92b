package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Claim;
import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A named group runs only at level 2. {@link Distance#pass} fails on two masters of a group. */
class MixedLevelGroupsTest {

  private static final Duration SETTLE = Duration.ofSeconds(5);
  private static final GroupName NAMED = GroupLayout.NAMES.getFirst();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aConfiguredGroupWaitsForFinalize(boolean store) throws Exception {
    Distance far = cluster(store, true);
    for (SimNode node : far.nodes) {
      install(far, node, 2);
      assertMasters(far, 0);
    }
    var outcome = far.ask(Request.of(Command.UPGRADE_FINALIZE), far.addresses());
    assertThat(ApiJson.response(Distance.line(outcome)).code()).isZero();
    far.pass(SETTLE);
    assertMasters(far, 1);
  }

  @Test
  void withoutAStoreANamedGroupPausesWhileAnOlderElectorLeads() {
    Distance far = cluster(false, false);
    assertMasters(far, 1);
    SimNode leader =
        far.nodes.stream().filter(MixedLevelGroupsTest::leads).findFirst().orElseThrow();
    install(far, leader, 1);
    // It ranks first, so it leads again when its successor stops.
    install(
        far, far.nodes.stream().filter(MixedLevelGroupsTest::leads).findFirst().orElseThrow(), 2);
    assertThat(leads(leader)).isTrue();
    assertMasters(far, 0);
    install(far, leader, 2);
    assertMasters(far, 1);
  }

  @Test
  void withoutAStoreANamedGroupRunsBesideAnOlderFollower() {
    Distance far = cluster(false, false);
    SimNode follower = far.nodes.stream().filter(node -> !leads(node)).findFirst().orElseThrow();
    install(far, follower, 1);
    assertThat(leads(follower)).isFalse();
    assertMasters(far, 1);
    assertThat(follower.scripts().isPromoted(NAMED)).isFalse();
  }

  private static Distance cluster(boolean store, boolean older) {
    var section = new GroupLayout.Section("fast", false, List.of(), List.of(), 0);
    var layout = new GroupLayout(new TreeMap<>(Map.of(NAMED, section)), GroupName.DEFAULT);
    var services = List.of(Distance.service("s", null, Distance.ALL));
    return new Distance(
        1,
        new Site(3, 3, services, store, true, true, false, 0, new Shape.Groups(layout, older)),
        null);
  }

  /** The node restarts with a program that supports this level. */
  private static void install(Distance far, SimNode node, int level) {
    node.installation().install(level);
    node.tell(new Event.Stop("another program is installed"));
    far.pass(Duration.ofSeconds(1));
    assertThat(node.inspect()).as("it has stopped").isNull();
    node.startDaemon();
    far.pass(SETTLE);
  }

  private static boolean leads(SimNode node) {
    return requireNonNull(node.inspect()).claim() instanceof Claim.Leading;
  }

  /** The group default has its master whatever the level. */
  private static void assertMasters(Distance far, int ofNamed) {
    assertThat(far.nodes).filteredOn(node -> node.scripts().isMaster(GroupName.DEFAULT)).hasSize(1);
    assertThat(far.nodes).filteredOn(node -> node.scripts().isPromoted(NAMED)).hasSize(ofNamed);
  }
}
