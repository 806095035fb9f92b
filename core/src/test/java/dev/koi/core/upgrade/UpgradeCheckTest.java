package dev.koi.core.upgrade;

import static dev.koi.core.upgrade.Peers.NOW;
import static dev.koi.core.upgrade.Peers.heard;
import static dev.koi.core.upgrade.Peers.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Card;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.raft.Members;
import dev.koi.core.upgrade.UpgradeCheck.Blocker;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class UpgradeCheckTest {

  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final Members MEMBERS =
      new Members(
          new TreeSet<>(List.of(member('a'), member('b'))), new TreeSet<>(List.of(member('c'))));

  @Test
  void anOlderRunnerBlocksOnlyWhileItHoldsAGroup() {
    Heard heard = heard(elector('a', 2), elector('b', 2), elector('c', 2), runner('d', 1));
    assertThat(blockers(Agreed.EMPTY, heard)).isEmpty();
    assertThat(blockers(heldBy('d'), heard)).containsExactly("d HOLDER too old");
  }

  @Test
  void everyOlderOrUnheardMemberAndHolderIsNamed() {
    assertThat(blockers(heldBy('d'), heard(elector('a', 2), elector('c', 1))))
        .containsExactly("b VOTER not heard", "c LEARNER too old", "d HOLDER not heard");
  }

  @Test
  void supportThatASilentMemberOnceAdvertisedDoesNotCount() {
    Heard heard =
        heard(elector('a', 2), elector('c', 2))
            .heartbeat(elector('b', 2), NOW.minus(Duration.ofMinutes(1)));
    assertThat(blockers(Agreed.EMPTY, heard)).containsExactly("b VOTER not heard");
  }

  @Test
  void aNodeWithAMembersNameAndAnotherJournalIsNotThatMember() {
    Heartbeat other =
        Peers.node('b', true, 2, HighWater.NONE, new Seat(new UUID(7, 7), Peers.CLUSTER, true));
    assertThat(blockers(Agreed.EMPTY, heard(elector('a', 2), other, elector('c', 2))))
        .containsExactly("b VOTER not heard");
  }

  @Test
  void aMachineThatWasReplacedIsNotListedBesideItsSuccessor() {
    Heartbeat now = elector('b', 2);
    Card card = now.card();
    Card former =
        new Card(
            Peers.run('x'),
            card.name(),
            true,
            true,
            0,
            "v1",
            Duration.ZERO,
            null,
            HighWater.NONE,
            1);
    Heard heard =
        heard(elector('a', 2), now, elector('c', 2))
            .heartbeat(
                new Heartbeat(
                    former, now.claim(), null, List.of(), Duration.ZERO, List.of(), 1, 0, null),
                NOW.minus(Duration.ofMinutes(1)))
            .heartbeat(runner('d', 1), NOW.minus(Duration.ofMinutes(1)));
    assertThat(UpgradeCheck.withStore(MEMBERS, Agreed.EMPTY, heard, PATIENCE, NOW).nodes())
        .map(node -> node.name() + " " + node.heard())
        .containsExactly("a true", "b true", "c true", "d false");
  }

  @Test
  void withoutAStoreEveryElectorAndEverySilentAddressCounts() {
    Heard heard = heard(elector('a', 2), elector('b', 1), runner('d', 1));
    assertThat(
            words(
                UpgradeCheck.withoutStore(List.of("10.0.0.3"), Agreed.EMPTY, heard, PATIENCE, NOW)))
        .containsExactly("10.0.0.3 UNKNOWN not heard", "b ELECTOR too old");
  }

  private static List<String> blockers(Agreed agreed, Heard heard) {
    return words(UpgradeCheck.withStore(MEMBERS, agreed, heard, PATIENCE, NOW));
  }

  private static List<String> words(UpgradeCheck check) {
    return check.blockers(2).stream()
        .map(blocker ->
            switch (blocker) {
              case Blocker.NotHeard(var node) -> node.name() + " " + node.role() + " not heard";
              case Blocker.TooOld(var node, _) -> node.name() + " " + node.role() + " too old";
            })
        .toList();
  }

  private static Agreed heldBy(char name) {
    Holder holder = new Holder(Peers.run(name), Profile.NORMAL.lease(), null, member(name).name());
    return Agreed.EMPTY.replay(new Change.Granted(GroupName.DEFAULT, new Epoch(1), holder, null));
  }

  private static Heartbeat elector(char name, int supported) {
    return Peers.node(name, true, supported, HighWater.NONE, Peers.seat(name, true));
  }

  private static Heartbeat runner(char name, int supported) {
    return Peers.node(name, false, supported, HighWater.NONE, null);
  }
}
