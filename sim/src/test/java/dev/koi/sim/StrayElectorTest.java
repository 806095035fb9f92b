package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.message.Claim;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.base.Settings;
import dev.koi.node.daemon.Inspection;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * One line is forgotten in the file of one node, {@code cluster.electors}, and its quorum is 0, the default:
 * it elects itself, beside a store that is at work.
 */
class StrayElectorTest {

  private static final Duration LONG = Duration.ofSeconds(10);

  @Test
  void theMasterOfTheStoreStaysAndNobodyElseIsOne() {
    for (long seed : SeedRange.of(0, 5)) {
      Distance far = Distance.withStore(seed, 5, 5, true);
      SimNode master = far.master();
      Epoch epoch = epoch(master);
      SimNode stray = first(far, node -> !isMaster(node) && !leads(node));
      forgetsTheElectors(far, stray);
      far.pass(LONG); // fails by itself when two are promoted
      assertThat(isMaster(master)).as("seed " + seed).isTrue();
      assertThat(epoch(master)).isEqualTo(epoch);

      far.cut(List.of(master, stray), true);
      far.pass(LONG);
      assertThat(isMaster(master)).as("cut off, with a stray beside it").isFalse();
      assertThat(isMaster(stray)).as("it knows that there is a store").isFalse();
      assertThat(far.nodes).as("seed " + seed).anyMatch(StrayElectorTest::isMaster);
    }
  }

  /** It was alone when it began. Without a quorum there are two masters then, but not for longer. */
  @Test
  void whereTwoMastersMeetThatOfTheStoreStays() {
    for (long seed : SeedRange.of(0, 5)) {
      Distance far = Distance.withStore(seed, 5, 5, false);
      SimNode master = far.master();
      Epoch epoch = epoch(master);
      SimNode stray = first(far, node -> !isMaster(node) && !leads(node));
      far.cut(stray, true);
      forgetsTheElectors(far, stray);
      far.pass(LONG);
      assertThat(isMaster(stray)).as("it is alone").isTrue();
      far.cut(stray, false);
      far.pass(LONG);
      assertThat(isMaster(stray)).as("seed " + seed).isFalse();
      assertThat(isMaster(master)).isTrue();
      assertThat(epoch(master)).isEqualTo(epoch);
    }
  }

  /**
   * It hears no elector but the stray one, which knows of no store and may have granted a later epoch: the
   * answer there would end it at once.
   */
  @Test
  void aMasterAsksOnlyThoseWhoGrantedItsLease() {
    for (long seed : SeedRange.of(0, 5)) {
      Distance far = Distance.withStore(seed, 4, 3, false);
      SimNode master = far.nodes.getLast();
      far.ask(Request.about(Command.PROMOTE, master.name()), far.addresses());
      far.pass(LONG);
      List<SimNode> electors = far.nodes.subList(0, 3);
      SimNode stray = first(far, node -> node != master && !leads(node));
      electors.stream().filter(node -> node != stray).forEach(node -> far.cut(stray, node, true));
      forgetsTheElectors(far, stray);
      far.pass(LONG);
      assertThat(isMaster(master)).as("seed " + seed).isTrue();
      electors.stream().filter(node -> node != stray).forEach(SimNode::killDaemon);
      far.pass(LONG);
      assertThat(far.said).as("seed " + seed).noneMatch(line -> line.contains("revoked"));
    }
  }

  private static void forgetsTheElectors(Distance far, SimNode node) {
    far.configures = StrayElectorTest::withoutElectors;
    far.gives = (_, ports) -> Exchanged.withoutStore(ports);
    node.killDaemon();
    node.startDaemon();
  }

  private static Settings withoutElectors(Settings s) {
    Configuration c = s.configuration();
    Configuration.Cluster cluster =
        new Configuration.Cluster(
            c.cluster().id(), 0, c.cluster().password(), null, List.of(), List.of(), 50, null, Tiebreak.NONE,
                null);
    return new Settings(
        new Configuration(c.node(), cluster, c.service(), c.time(), null),
        s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  private static SimNode first(Distance far, Predicate<SimNode> which) {
    return far.nodes.stream().filter(which).findFirst().orElseThrow();
  }

  private static boolean isMaster(SimNode node) {
    return node.scripts().isMaster();
  }

  private static boolean leads(SimNode node) {
    Inspection inspection = node.inspect();
    return inspection != null && inspection.claim() instanceof Claim.Leading;
  }

  private static Epoch epoch(SimNode node) {
    return requireNonNull(node.inspect()).agreed().group(GroupName.DEFAULT).epoch();
  }
}
