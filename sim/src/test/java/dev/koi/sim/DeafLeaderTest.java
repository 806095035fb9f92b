package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Claim;
import dev.koi.node.daemon.Inspection;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader alone does not hear the one node that could be master. */
@Tag("long")
class DeafLeaderTest {

  @Test
  void whoHearsItLeadsInstead() {
    for (long seed : SeedRange.of(0, 4)) {
      Distance far = new Distance(seed, true);
      SimNode leader = far.nodes.stream().filter(DeafLeaderTest::leads).findFirst().orElseThrow();
      List<SimNode> others = far.nodes.stream().filter(node -> node != leader).toList();
      List<InetSocketAddress> there = List.of(far.address(leader.index()));
      SimNode well = others.getFirst();
      far.ask(Request.about(Command.STOP, leader.name()), there);
      far.ask(Request.about(Command.PROMOTE, others.getLast().name()), there);
      far.pass(Duration.ofSeconds(2));
      far.cut(leader, well, true);
      far.pass(Duration.ofSeconds(2));
      far.ask(Request.about(Command.STOP, others.getLast().name()), there);
      far.pass(Duration.ofSeconds(10));
      assertThat(well.scripts().isMaster()).as("seed " + seed).isTrue();
    }
  }

  /** Others hear it just as well, and say so though it has no vote. */
  @Test
  void whoHearsOneThatIsNoElectorLeadsInstead() {
    for (long seed : SeedRange.of(0, 4)) {
      Distance far = Distance.withStore(seed, 4, 3, true);
      SimNode well = far.nodes.getLast();
      SimNode leader = far.nodes.stream().filter(DeafLeaderTest::leads).findFirst().orElseThrow();
      SimNode last = far.nodes.get(leader.index() == 0 ? 1 : 0);
      List<InetSocketAddress> there = List.of(far.address(leader.index()));
      far.ask(Request.about(Command.PROMOTE, last.name()), there);
      for (SimNode node : far.nodes) {
        if (node != well && node != last) {
          far.ask(Request.about(Command.STOP, node.name()), there);
        }
      }
      far.pass(Duration.ofSeconds(2));
      far.cut(leader, well, true);
      far.pass(Duration.ofSeconds(2));
      far.ask(Request.about(Command.STOP, last.name()), there);
      far.pass(Duration.ofSeconds(10));
      assertThat(well.scripts().isMaster()).as("seed " + seed).isTrue();
    }
  }

  /** No node takes a lease of a weaker class than its file asks for, and this leader's file names none. */
  @Test
  void whoOffersTheClassThatTheOthersAskForLeadsInstead() {
    for (long seed : SeedRange.of(0, 4)) {
      Distance far = new Distance(seed, true);
      SimNode leader = far.nodes.stream().filter(DeafLeaderTest::leads).findFirst().orElseThrow();
      far.configures = new Agent()::settings;
      for (SimNode node : far.nodes) {
        if (node != leader) {
          node.killDaemon();
          node.startDaemon();
          far.pass(Duration.ofSeconds(3));
        }
      }
      assertThat(leads(leader)).isTrue();
      far.ask(Request.about(Command.STOP, leader.name()), far.addresses());
      far.pass(Duration.ofSeconds(10));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
    }
  }

  private static boolean leads(SimNode node) {
    Inspection seen = node.inspect();
    return seen != null && seen.claim() instanceof Claim.Leading;
  }
}
