package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.message.Claim;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.UpgradeView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters whose nodes support different levels. {@link Distance#pass} fails on two masters. */
class FeatureLevelTest {

  private static final Duration SETTLE = Duration.ofSeconds(4);

  /** The nodes whose next daemon supports only {@link #olderLevel}. */
  private final Set<String> older = new HashSet<>();

  private int olderLevel = 1;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewClusterStartsAtTheHighestLevelAndStaysThereAfterAPowerLoss(boolean store) {
    Distance far = cluster(store);
    assertLevel(far, 7);
    far.nodes.forEach(SimNode::crash);
    far.nodes.forEach(SimNode::powerOn);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(SETTLE);
    assertLevel(far, 7);
  }

  @ParameterizedTest
  @CsvSource({"false,1", "true,1", "false,2", "true,2"})
  void oneOlderFounderKeepsItsLevelEvenAfterItIsUpgraded(boolean store, int level) {
    olderLevel = level;
    Distance far = cluster(store, "b");
    assertLevel(far, level);
    upgrade(far, 1);
    assertLevel(far, level);
    far.nodes.forEach(SimNode::killDaemon);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(SETTLE);
    assertLevel(far, level);
  }

  @ParameterizedTest
  @CsvSource({"false,1", "true,1", "false,2", "true,2", "true,3", "true,4", "true,6"})
  void finalizeNeedsEveryElectorUpgradedAndHeard(boolean store, int level) throws Exception {
    olderLevel = level;
    Distance far = cluster(store, "b");
    assertThat(finalizeUpgrade(far).message())
        .contains("stays at feature level " + level, "Node b", "only level " + level);
    UpgradeView view = requireNonNull(ask(far, Request.of(Command.UPGRADE_STATUS)).upgrade());
    assertThat(view.nodes()).extracting(UpgradeView.Node::supported).containsExactly(7, level, 7);
    assertThat(view.blockers()).hasSize(1);

    upgrade(far, 1);
    far.nodes.get(2).crash();
    far.pass(SETTLE);
    assertThat(finalizeUpgrade(far).message()).contains("Node c", "is not heard");
    far.nodes.get(2).powerOn();
    far.nodes.get(2).startDaemon();
    far.pass(SETTLE);
    assertLevel(far, level);

    SimNode master = far.master();
    Epoch epoch = agreed(master).group(GroupName.DEFAULT).epoch();
    assertThat(finalizeUpgrade(far).message()).isEqualTo("The cluster is now at feature level 7.");
    far.pass(SETTLE);
    assertLevel(far, 7);
    assertThat(agreed(master).group(GroupName.DEFAULT).epoch())
        .as("the master stays")
        .isEqualTo(epoch);
    assertThat(finalizeUpgrade(far).code()).isZero();
    assertThat(far.taken("upgrade finalize")).isOne();
    far.nodes.forEach(SimNode::killDaemon);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(SETTLE);
    assertLevel(far, 7);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOlderRunnerStillTakesAndKeepsDefault(boolean store) throws Exception {
    Distance far = cluster(4, 3, store, "d");
    assertThat(agreed(far.nodes.getFirst()).level()).isEqualTo(7);
    assertThat(ask(far, Request.about(Command.PROMOTE, "d")).code()).isZero();
    Epoch epoch = agreed(far.master()).group(GroupName.DEFAULT).epoch();
    far.pass(SETTLE);
    assertThat(far.master().name()).isEqualTo("d");
    assertThat(agreed(far.master()).group(GroupName.DEFAULT).epoch()).isEqualTo(epoch);
  }

  @Test
  void withoutAStoreADrainOutlastsARestartOfAllElectorsAndAnOlderLeader() throws Exception {
    Distance far = cluster(false);
    assertThat(ask(far, Request.about(Command.DRAIN, "b")).code()).isZero();
    far.pass(Duration.ofSeconds(1));
    ClusterSpec spec = agreed(far.master()).spec();
    assertThat(spec.drained()).hasSize(1);
    far.nodes.forEach(SimNode::killDaemon);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(SETTLE);
    assertThat(agreed(far.master()).spec()).isEqualTo(spec);

    SimNode leader = leader(far);
    older.add(leader.name());
    leader.killDaemon();
    leader.startDaemon();
    far.pass(SETTLE);
    assertThat(leader(far)).isSameAs(leader);
    assertLevel(far, olderLevel);
    leader.crash();
    far.pass(SETTLE);
    assertThat(agreed(far.master()).spec()).isEqualTo(spec);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void anOlderElectorIsNotAdmittedToAStore(int level) throws Exception {
    olderLevel = level;
    Distance far = cluster(true);
    assertThat(ask(far, Request.about(Command.MEMBER_REMOVE, "c")).code()).isZero();
    SimNode removed = far.nodes.get(2);
    older.add("c");
    removed.killDaemon();
    removed.startDaemon();
    far.pass(SETTLE);
    assertThat(ask(far, Request.about(Command.MEMBER_ADD, "c")).message())
        .contains("does not support", "level 7");
    upgrade(far, 2);
    assertThat(ask(far, Request.about(Command.MEMBER_ADD, "c")).code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void aStoreThatIsFoundedAgainKeepsItsLevel(int level) {
    olderLevel = level;
    Distance far = cluster(true, "b");
    older.clear();
    far.nodes.forEach(SimNode::killDaemon);
    far.nodes.forEach(SimNode::loseJournal);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(SETTLE);
    assertLevel(far, level);
  }

  @Test
  void withoutAStoreFinalizeFromLevel2DoesNotRepeatEarlierOrders() throws Exception {
    olderLevel = 2;
    Distance far = cluster(false, "b");
    upgrade(far, 1);
    assertThat(ask(far, Request.about(Command.DRAIN, "b")).code()).isZero();
    far.pass(SETTLE);
    long revision = agreed(leader(far)).revision();
    assertThat(finalizeUpgrade(far).code()).isZero();
    assertThat(agreed(leader(far)).revision()).isEqualTo(revision + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anOlderElectorDoesNotReplaceAMemberThatLostItsJournal(int level) throws Exception {
    olderLevel = level;
    Distance far = cluster(true);
    List<String> members = memberIds(far);
    SimNode lost = far.nodes.get(2);
    older.add("c");
    lost.killDaemon();
    lost.loseJournal();
    lost.startDaemon();
    far.pass(SETTLE);
    assertThat(memberIds(far)).isEqualTo(members);
    assertThat(far.said).anyMatch(line -> line.contains("Elector c cannot rejoin the store"));
    upgrade(far, 2);
    assertThat(memberIds(far)).hasSize(3).doesNotContain(members.getLast());
  }

  private static List<String> memberIds(Distance far) throws MalformedResponse {
    MembersView view = requireNonNull(ask(far, Request.of(Command.MEMBER_LIST)).members());
    return view.members().stream().map(MembersView.Member::id).toList();
  }

  private static SimNode leader(Distance far) {
    return far.nodes.stream()
        .filter(node -> requireNonNull(node.inspect()).claim() instanceof Claim.Leading)
        .findFirst()
        .orElseThrow();
  }

  private static Response finalizeUpgrade(Distance far) throws MalformedResponse {
    return ask(far, Request.of(Command.UPGRADE_FINALIZE));
  }

  private static Response ask(Distance far, Request request) throws MalformedResponse {
    return ApiJson.response(Distance.line(far.ask(request, List.of(far.address(0)))));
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
        settings ->
            older.contains(settings.name().text()) ? settings.supporting(olderLevel) : settings);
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
