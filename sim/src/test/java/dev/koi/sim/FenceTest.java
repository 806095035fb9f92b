package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.message.Claim;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group of class fence, and real daemons: only the agent's success ends what a silent node held. */
class FenceTest {

  @Test
  void aSilentHolderIsFencedAndThenAnotherIsMaster() {
    Agent agent = new Agent();
    Distance far = new Distance(21, agent);
    GroupState before = agreed(far);
    SimNode holder = holder(far, before);
    agent.works = false;
    holder.killDaemon(); // without guards here: its services live on
    far.pass(Duration.ofSeconds(12));
    assertThat(agent.asked).hasSizeGreaterThan(1).containsOnly(holder.name());
    assertThat(agreed(far).epoch()).as("time ends nothing").isEqualTo(before.epoch());
    assertThat(agreed(far).fencing()).isTrue();
    assertThat(far.said).anyMatch(line -> line.contains("the fence agent failed, and is called again"));
    agent.works = true;
    far.pass(Duration.ofSeconds(8));
    GroupState after = agreed(far);
    assertThat(after.epoch().isAfter(before.epoch())).isTrue();
    assertThat(after.fencing()).isFalse();
    assertThat(after.holder()).isNotNull();
    assertThat(far.said).anyMatch(line -> line.contains(" now: it was fenced"));
  }

  @Test
  void theSideWithoutAQuorumFencesNobody() {
    Agent agent = new Agent();
    Distance far = new Distance(22, agent);
    SimNode holder = holder(far, agreed(far));
    far.nodes.stream().filter(node -> node != holder).forEach(SimNode::killDaemon);
    far.pass(Duration.ofSeconds(10));
    assertThat(agent.asked).isEmpty();
  }

  /** M1: who works on a machine, or on its fence device, does not want it turned off meanwhile. */
  @Test
  void inMaintenanceNobodyIsFenced() {
    Agent agent = new Agent();
    Distance far = new Distance(23, agent);
    SimNode holder = holder(far, agreed(far));
    agent.works = false;
    holder.killDaemon();
    far.pass(Duration.ofSeconds(3));
    assertThat(agent.asked).isNotEmpty();
    far.ask(Request.maintenance(true), far.addresses());
    agent.asked.clear();
    far.pass(Duration.ofSeconds(20));
    assertThat(agent.asked).isEmpty();
    far.ask(Request.maintenance(false), far.addresses());
    far.pass(Duration.ofSeconds(7));
    assertThat(agent.asked).isNotEmpty();
  }

  @Test
  void anAgentThatHangsIsEndedAlsoWhenNobodyWaitsForItAnyMore() {
    Agent agent = new Agent();
    Distance far = new Distance(24, agent);
    SimNode holder = holder(far, agreed(far));
    agent.hangs = true;
    holder.killDaemon();
    far.pass(Duration.ofSeconds(3));
    assertThat(agent.asked).hasSize(1);
    holder.startDaemon(); // it cleans up, and says so
    far.pass(Duration.ofSeconds(20));
    assertThat(agreed(far).fencing()).isFalse();
    assertThat(agent.killed).isZero();
    far.pass(Duration.ofSeconds(20));
    assertThat(agent.killed).isEqualTo(1);
  }

  /** As one does that waits for storage that is gone, which is what made the holder silent. */
  @Test
  void anAgentThatOutlivesItsKillIsKilledOnceAndAnotherIsBegun() {
    Agent agent = new Agent();
    Distance far = new Distance(25, agent);
    SimNode holder = holder(far, agreed(far));
    agent.hangs = true;
    holder.killDaemon();
    far.pass(Duration.ofSeconds(35));
    assertThat(agent.asked).hasSize(1);
    assertThat(agent.killings).isEqualTo(1);
    agent.hangs = false;
    far.pass(Duration.ofSeconds(10));
    assertThat(agent.asked).hasSize(2);
    assertThat(agreed(far).fencing()).isFalse();
  }

  /** The way to a service processor may be cut from one machine alone. */
  @Test
  @Tag("long")
  void anAgentThatFailsOnTheLeadersMachineIsTriedFromEachOther() {
    Agent agent = new Agent();
    Distance far = new Distance(26, 5, agent);
    SimNode holder = holder(far, agreed(far));
    agent.failsOn = 3;
    far.cut(holder, true);
    far.pass(Duration.ofSeconds(75));
    assertThat(agent.asked).hasSize(3 * 3 + 1);
    assertThat(far.nodes).anyMatch(node -> node.scripts().isMaster());
  }

  /** Each takes a place of the launcher's, which a status or a demote may need. */
  @Test
  @Tag("slow")
  void ofThoseThatHangThereAreNeverMoreThanEight() {
    Agent agent = new Agent();
    Distance far = new Distance(25, agent);
    agent.hangs = true;
    holder(far, agreed(far)).killDaemon();
    far.pass(Duration.ofMinutes(15));
    assertThat(agent.asked).hasSize(8);
  }

  /** It was cut off for a moment, and is the one that has been up the longest. */
  @Test
  void whoComesBackWhileTheAgentIsAtWorkIsNotMasterWhenItIsTurnedOff() {
    for (long seed : SeedRange.of(30, 36)) {
      Agent agent = new Agent();
      Distance far = new Distance(seed, agent);
      SimNode holder = cutOffWithAnAgentAtWork(far, agent);
      far.cut(holder, false);
      far.pass(Duration.ofSeconds(4));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
      far.pass(Duration.ofSeconds(4));
      assertThat(agent.masters).as("seed " + seed).isEmpty();
      assertThat(far.said).anyMatch(line -> line.contains(holder.name() + " was fenced, although"));
    }
  }

  private static SimNode cutOffWithAnAgentAtWork(Distance far, Agent agent) {
    SimNode holder = holder(far, agreed(far));
    agent.takes = Duration.ofSeconds(8);
    far.cut(holder, true);
    far.pass(Duration.ofSeconds(3));
    assertThat(agent.asked).containsExactly(holder.name());
    return holder;
  }

  /** The agent lives on when its leader does not, and the next one did not begin it. */
  @Test
  void whoComesBackIsNotMasterEitherWhenAnAgentOfTheLeaderBeforeGetsToIt() {
    for (long seed : SeedRange.of(30, 36)) {
      Agent agent = new Agent();
      Distance far = new Distance(seed, agent);
      SimNode holder = cutOffWithAnAgentAtWork(far, agent);
      SimNode leader = leader(far, holder);
      leader.killDaemon();
      far.cut(holder, false);
      far.pass(Duration.ofSeconds(2));
      far.ask(Request.about(Command.PROMOTE, holder.name()), far.addresses());
      far.pass(Duration.ofSeconds(7));
      assertThat(agent.masters).as("seed " + seed).isEmpty();
      leader.startDaemon();
      far.pass(Duration.ofSeconds(45));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
      assertThat(requireNonNull(leader(far, holder).inspect()).agreed().fenceTargets()).isEmpty();
    }
  }

  /** It was granted the group by a leader that left at once, and all disks are slow to write that down. */
  @Test
  void whoIsWellIsNotTurnedOffForWhatItNeverHeld() {
    for (long seed : SeedRange.of(40, 48)) {
      Agent agent = new Agent();
      Distance far = new Distance(seed, agent);
      SimNode holder = holder(far, agreed(far));
      far.nodes.forEach(node -> node.slowDisks(true));
      holder.tell(new Event.Stop("SIGTERM"));
      far.pass(Duration.ofSeconds(5));
      far.nodes.forEach(node -> node.slowDisks(false));
      far.pass(Duration.ofSeconds(5));
      assertThat(agent.asked).as("seed " + seed).isEmpty();
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
    }
  }

  private static SimNode leader(Distance far, SimNode butNot) {
    for (SimNode node : far.nodes) {
      Inspection seen = node.inspect();
      if (node != butNot && seen != null && seen.claim() instanceof Claim.Leading) {
        return node;
      }
    }
    throw new AssertionError("nobody leads");
  }

  private static GroupState agreed(Distance far) {
    for (SimNode node : far.nodes) {
      Inspection seen = node.inspect();
      if (seen != null && seen.claim() instanceof Claim.Leading) {
        return seen.agreed().group(GroupName.DEFAULT);
      }
    }
    throw new AssertionError("nobody leads");
  }

  private static SimNode holder(Distance far, GroupState state) {
    NodeId id = requireNonNull(state.holder()).node();
    for (SimNode node : far.nodes) {
      Inspection seen = node.inspect();
      if (seen != null && seen.card().id().equals(id)) {
        return node;
      }
    }
    throw new AssertionError("nobody holds it");
  }
}
