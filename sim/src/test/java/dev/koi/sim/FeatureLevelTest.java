package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters whose nodes support different levels. {@link Distance#pass} fails on two masters. */
class FeatureLevelTest {

  private static final Duration SETTLE = Duration.ofSeconds(4);

  /** The nodes whose next daemon supports level 1 only. */
  private final Set<String> older = new HashSet<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewClusterStartsAtLevel2AndStaysThereAfterAPowerLoss(boolean store) {
    Distance far = cluster(store);
    assertLevel(far, 2);
    far.nodes.forEach(SimNode::crash);
    far.nodes.forEach(SimNode::powerOn);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(SETTLE);
    assertLevel(far, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneOlderFounderKeepsLevel1EvenAfterItIsUpgraded(boolean store) {
    Distance far = cluster(store, "b");
    assertLevel(far, 1);
    upgrade(far, 1);
    assertLevel(far, 1);
    far.nodes.forEach(SimNode::killDaemon);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(SETTLE);
    assertLevel(far, 1);
  }

  private Distance cluster(boolean store, String... olderNodes) {
    return cluster(3, 3, store, olderNodes);
  }

  private Distance cluster(int machines, int electors, boolean store, String... olderNodes) {
    older.addAll(List.of(olderNodes));
    var services = List.of(Distance.service("s", null, Distance.ALL));
    return new Distance(
        1,
        new Site(machines, electors, services, store, false, true, false, 0),
        null,
        settings -> older.contains(settings.name().text()) ? settings.supporting(1) : settings);
  }

  private void upgrade(Distance far, int index) {
    SimNode node = far.nodes.get(index);
    older.remove(node.name());
    node.killDaemon();
    node.startDaemon();
    far.pass(SETTLE);
  }

  private static void assertLevel(Distance far, int level) {
    assertThat(far.nodes).allSatisfy(node -> assertThat(agreed(node).level()).isEqualTo(level));
    assertThat(far.nodes).filteredOn(node -> node.scripts().isMaster()).hasSize(1);
  }

  private static Agreed agreed(SimNode node) {
    return requireNonNull(node.inspect()).agreed();
  }
}
