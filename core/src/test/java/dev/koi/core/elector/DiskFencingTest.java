package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.elector.Fencing.Failure;
import dev.koi.core.elector.Fencing.Output;
import dev.koi.core.message.Card;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** With an agent that only takes the disk away. */
class DiskFencingTest extends FencingCase {

  DiskFencingTest() {
    super(true);
  }

  private List<Output.Launch> launches() {
    return all(Output.Launch.class);
  }

  private void succeed() {
    fencing.ended(launches().getLast().id(), null, cluster.now());
    pass(100);
  }

  @Test
  void aSuccessCountsOnlyForTheEpochsThatWereBeingFencedWhenItBegan() {
    cluster.run("b silent");
    pass(2300);
    assertThat(state(MAIL).fencing()).isTrue();
    succeed();
    assertThat(wasFreedByFence(DB)).isTrue();
    assertThat(wasFreedByFence(MAIL)).isFalse();
    assertThat(launches()).extracting(Output.Launch::group).containsExactly(DB, MAIL);

    succeed();
    assertThat(wasFreedByFence(MAIL)).isTrue();
    assertThat(wasFreedByFence(WEB)).isFalse();
    assertThat(cluster.agreed.fenceTargets()).isEmpty();
  }

  @Test
  void aSuccessWaitsForTheLease() {
    cluster.commit(new Change.Fencing(MAIL, state(MAIL).epoch(), Cast.run("b")));
    cluster.run("b silent");
    pass(900);
    succeed();
    assertThat(wasFreedByFence(DB)).isTrue();
    pass(900);
    assertThat(wasFreedByFence(MAIL)).isFalse();
    pass(300);
    assertThat(wasFreedByFence(MAIL)).isTrue();
    assertThat(launches()).hasSize(1);
  }

  @Test
  void aNewLeaderWaitsForTheLeaseAgain() {
    cluster.run("b silent");
    pass(900);
    cluster.run("elected");
    fencing = new Fencing(200);
    outputs.clear();
    pass(700);
    assertThat(launches()).isEmpty();
    pass(100);
    succeed();
    assertThat(wasFreedByFence(DB)).isTrue();
  }

  @Test
  void noUnconfirmedEpochIsEnded() {
    cluster.commit(new Change.Unconfirmed(DB, state(DB).epoch(), Cast.run("b")));
    cluster.commit(new Change.Unconfirmed(WEB, state(WEB).epoch(), Cast.run("b")));
    cluster.run("b silent");
    pass(2000);
    assertThat(state(DB).fencing()).isTrue();
    assertThat(launches()).isEmpty();

    pass(300);
    succeed();
    assertThat(wasFreedByFence(MAIL)).isTrue();
    pass(6000);
    assertThat(state(DB).isHeldBy(Cast.node("b"))).isTrue();
    assertThat(state(WEB).isHeldBy(Cast.node("b"))).isTrue();
    assertThat(launches()).hasSize(1);
  }

  @Test
  void aLeaderDoesNotFenceItsOwnKernelAndPassesTheLeadOn() {
    GroupName own = new GroupName("own");
    cluster.run("group own class=fence prefer=a", "+2200", "a own deaf");
    cluster.commit(new Change.Fencing(own, state(own).epoch(), Cast.run("a")));
    pass(1600);
    assertThat(launches()).isEmpty();
    assertThat(fencing.failure(own)).isEqualTo(new Failure.OwnMachine());
    assertThat(outputs).anyMatch(Output.HandOver.class::isInstance);
  }

  @Test
  void onlyARebootedTargetWithADiskFenceIsAskedToFenceItself() {
    cluster.run("b silent");
    pass(900);
    Incarnation rebooted = new Incarnation(Cast.node("b"), new UUID(0, 2), 1);
    assertThat(canFenceItself(rebooted, true)).isTrue();
    assertThat(canFenceItself(rebooted, false)).isFalse();
    assertThat(canFenceItself(Cast.run("b", 2), true)).isFalse();
  }

  private boolean canFenceItself(Incarnation run, boolean diskFence) {
    NodeName name = new NodeName("b");
    Card card =
        new Card(
            run,
            name,
            true,
            true,
            0,
            "1",
            Duration.ZERO,
            null,
            HighWater.NONE,
            3,
            diskFence,
            null,
            false);
    return DiskFence.canFenceEarlierBoot(cluster.agreed, card);
  }
}
