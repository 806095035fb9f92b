package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Fencing.Failure;
import dev.koi.core.elector.Fencing.Output;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Node b holds db and mail, of class fence, and web, which is graceful. The leases end after 720
 * ms, 2,046 ms and 2,046 ms. The agent only takes the disk away.
 */
class DiskFencingTest {

  private static final GroupName DB = new GroupName("db");
  private static final GroupName MAIL = new GroupName("mail");
  private static final GroupName WEB = new GroupName("web");
  private static final Fencing.Means MEANS =
      new Fencing.Means(Duration.ofSeconds(10), _ -> true, _ -> true, 2, _ -> true);

  private final GroupCluster cluster =
      new GroupCluster()
          .run(
              "nodes a b c",
              "group db class=fence prefer=b",
              "group mail class=fence prefer=b profile=normal",
              "group web prefer=b profile=normal",
              "+2200");
  private final List<Output> outputs = new ArrayList<>();
  private Fencing fencing = new Fencing(100);

  private void pass(long millis) {
    for (long passed = 0; passed < millis; passed += 20) {
      cluster.run("+20");
      for (Output output : fencing.lead(cluster.situation(), 1, cluster.pending, MEANS)) {
        outputs.add(output);
        if (output instanceof Output.Propose(Change change)) {
          cluster.propose(change);
        }
      }
    }
  }

  private List<Output.Launch> launches() {
    return outputs.stream()
        .filter(Output.Launch.class::isInstance)
        .map(Output.Launch.class::cast)
        .toList();
  }

  private void succeed() {
    fencing.ended(launches().getLast().id(), null, cluster.now());
    pass(100);
  }

  private GroupState state(GroupName group) {
    return cluster.agreed.group(group);
  }

  private boolean wasFreedByFence(GroupName group) {
    return state(group).freed().stream().anyMatch(freed -> freed.proof() instanceof Proof.Fenced);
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
}
