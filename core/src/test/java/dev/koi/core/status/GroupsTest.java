package dev.koi.core.status;

import static dev.koi.core.agreed.Specs.agreed;
import static dev.koi.core.agreed.Specs.declared;
import static dev.koi.core.agreed.Specs.granted;
import static dev.koi.core.heard.NodeBuilder.NOW;
import static dev.koi.core.heard.NodeBuilder.heard;
import static dev.koi.core.heard.NodeBuilder.node;
import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Specs;
import dev.koi.core.agreed.Wish;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.NodeBuilder;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.FailureNote;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ReportBuilder;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupsTest {

  private static final GroupName DEFAULT = GroupName.DEFAULT;
  private static final Change DB_DECLARED = declared(Specs.ANY_RUNNER);

  @Test
  void aRemovedGroupIsInUseWhileItIsHeld() {
    Agreed removed = agreed(granted(DB, "a"), declared(Specs.ANY_RUNNER.asRemoved()));
    assertThat(Groups.inUse(removed, Heard.NOBODY)).containsExactly(DB);
    assertThat(Groups.needsMaster(removed, DB)).isFalse();
    Change released = new Change.Released(DB, new Epoch(1), Cast.run("a"), new Proof.Demoted(), 0);
    assertThat(Groups.inUse(removed.replay(released), Heard.NOBODY)).isEmpty();
  }

  @Test
  void aRemovedGroupIsInUseWhileARunnerHasItInMaintenance() {
    Agreed removed = agreed(declared(Specs.ANY_RUNNER.asRemoved()));
    Agreed maintained = removed.replay(new Change.GroupMaintained(DB, true, 0));
    NodeBuilder a = node("a", n -> n.group(DB));
    assertThat(Groups.inUse(maintained, heard(a))).containsExactly(DB);
    assertThat(Groups.inUse(maintained, Heard.NOBODY)).isEmpty();
    assertThat(Groups.inUse(removed, heard(a))).isEmpty();
  }

  @Test
  void besideOtherGroupsDefaultCountsOnlyIfItIsHeldOrARunnerReportsIt() {
    Agreed vacant = agreed(new Change.Steered(DEFAULT, false, null));
    assertThat(Groups.inUse(vacant, Heard.NOBODY)).containsExactly(DEFAULT);
    Agreed beside = vacant.replay(DB_DECLARED);
    NodeBuilder a = node("a", n -> n.group(DEFAULT));
    assertThat(Groups.inUse(beside, heard(a))).containsExactly(DB, DEFAULT);
    a.runner = false;
    assertThat(Groups.inUse(beside, heard(a))).containsExactly(DB);
    assertThat(Groups.inUse(beside.replay(granted(DEFAULT, "b")), heard(a)))
        .containsExactly(DB, DEFAULT);
  }

  @Test
  void aVacantDatabaseInDefaultIsKnownBeforeARunnerReportsIt() {
    Agreed held = agreed(DB_DECLARED, granted(DEFAULT, "a"));
    Change released =
        new Change.Released(DEFAULT, new Epoch(1), Cast.run("a"), new Proof.Demoted(), 0);
    assertThat(Groups.isKnown(held.replay(released), Heard.NOBODY, DEFAULT)).isFalse();
    Change replicated =
        new Change.Granted(DEFAULT, new Epoch(1), Specs.holder("a"), Specs.replicas(1, 1));
    Agreed vacant = agreed(DB_DECLARED, replicated, released);
    assertThat(Groups.inUse(vacant, Heard.NOBODY)).containsExactly(DB);
    assertThat(Groups.isKnown(vacant, Heard.NOBODY, DEFAULT)).isTrue();
  }

  @Test
  void aPackageNeedsAMasterOnlyWhileItIsRunSomewhere() {
    Agreed run =
        agreed(declared(Specs.PACKAGE), new Change.GroupWished(DB, Cast.node("a"), Wish.NONE));
    Change stop = new Change.GroupWished(DB, Cast.node("a"), new Wish(true, 0));
    assertThat(Groups.needsMaster(run, DB)).isTrue();
    assertThat(Groups.needsMaster(run.replay(stop), DB)).isFalse();
  }

  @Test
  void aGroupConcernsTheRunnersThatHaveItHoldItOrAreListedForIt() {
    Heard heard =
        heard(
            node("a", n -> n.group(DB)),
            new NodeBuilder("b"),
            new NodeBuilder("c"),
            new NodeBuilder("d"),
            node("e", n -> n.runner = false));
    assertConcerned(
        agreed(declared(Specs.runners("c", "e")), granted(DB, "b")), DB, heard, "a", "b", "c");
    assertConcerned(agreed(), DEFAULT, heard, "a", "b", "c", "d");
    assertConcerned(Agreed.EMPTY, DEFAULT, heard, "a", "b", "c", "d");
  }

  @Test
  void aRunnerWithoutGroupsIsStartingForThreeSecondsIfGroupsAreDeclared() {
    Peer peer = node("a", n -> n.uptime = Duration.ofSeconds(3)).peer();
    Moment later = NOW.plus(Duration.ofMillis(1));
    assertThat(Groups.isStarting(agreed(DB_DECLARED), peer, NOW)).isTrue();
    assertThat(Groups.isStarting(agreed(DB_DECLARED), peer, later)).isFalse();
    assertThat(Groups.isStarting(agreed(), peer, later)).as("it must report default").isTrue();
  }

  @Test
  void aNodeIsInTheMostImportantStateOfItsGroups() {
    List<NodeState> leastFirst =
        List.of(
            NodeState.STOPPED, NodeState.LIVE, NodeState.SLAVE, NodeState.FAILED, NodeState.MASTER);
    for (int i = 0; i < leastFirst.size(); i++) {
      assertThat(Groups.nodeState(leastFirst.subList(0, i + 1))).isEqualTo(leastFirst.get(i));
    }
    assertThat(Groups.nodeState(List.of())).isEqualTo(NodeState.OTHER);
  }

  @Test
  void failuresAreCountedThoughOnlyTheLastOnesAreReported() {
    List<FailureNote> last = List.of(new FailureNote(6, 0, "x"), new FailureNote(7, 0, "y"));
    assertThat(Groups.failures(ReportBuilder.report(r -> r.failures = last))).isEqualTo(7);
    assertThat(Groups.failures(ReportBuilder.report(_ -> {}))).isZero();
  }

  private static void assertConcerned(
      Agreed agreed, GroupName group, Heard heard, String... letters) {
    List<Peer> expected = Stream.of(letters).map(Cast::node).map(heard::peer).toList();
    assertThat(Groups.concerned(agreed, group, heard)).isEqualTo(expected);
    assertThat(heard.peers().values().stream().filter(peer -> Groups.concerns(agreed, group, peer)))
        .isEqualTo(expected);
  }
}
