package dev.koi.core.elector;

import static dev.koi.core.name.Cast.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** When the next owner of a package must call {@code fence}. */
class LostOwnersTest {

  private static final GroupName PKG = new GroupName("pkg");
  private static final Epoch FIRST = heldByA("").agreed.group(PKG).epoch();
  private static final Epoch SECOND = FIRST.next();

  private static GroupCluster heldByA(String keys) {
    GroupCluster cluster = new GroupCluster().run("nodes a b", "group pkg prefer=a" + keys, "+900");
    assertThat(cluster.agreed.group(PKG).isHeldBy(node("a"))).isTrue();
    cluster.turns.clear();
    return cluster;
  }

  private static List<Change> changes(GroupCluster cluster) {
    return cluster.turns.stream().flatMap(List::stream).toList();
  }

  @Test
  void aSilentOwnerIsLostUntilItsSuccessorHasStarted() {
    GroupCluster cluster = heldByA(" type=package").run("a silent", "+1000");

    assertThat(changes(cluster))
        .startsWith(new Change.Lapsed(PKG, FIRST, true))
        .endsWith(new Change.LostOwnersCleared(PKG, SECOND));
    assertThat(cluster.agreed.group(PKG).lostOwners()).isEmpty();
  }

  @Test
  void aGroupOfServicesHasNoLostOwners() {
    GroupCluster cluster = heldByA("").run("a silent", "+1000");

    assertThat(changes(cluster)).hasSize(2).startsWith(new Change.Lapsed(PKG, FIRST, false));
  }

  @Test
  void aNodeThatNeverTookItsGrantIsNotLost() {
    GroupCluster cluster = heldByA(" type=package").run("b pkg deaf", "move pkg b", "+1000");

    assertThat(changes(cluster)).contains(new Change.Lapsed(PKG, SECOND, false));
  }

  @Test
  void aLostOwnerOutlastsAFailedSuccessorAndDoesNotFenceForItself() {
    GroupCluster cluster = heldByA(" type=package");
    Agreed held = cluster.agreed;
    Holder b = Objects.requireNonNull(cluster.run("move pkg b", "+200").agreed.group(PKG).holder());

    GroupState state =
        held.replay(new Change.Lapsed(PKG, FIRST, true))
            .replay(new Change.Granted(PKG, SECOND, b, null))
            .replay(new Change.Released(PKG, SECOND, b.incarnation(), new Proof.Demoted(), 0))
            .group(PKG);

    assertThat(state.needsFenceBy(node("b"))).isTrue();
    assertThat(state.needsFenceBy(node("a"))).isFalse();
    assertThat(held.replay(new Change.Adopted(PKG, SECOND, b)).group(PKG).lostOwners())
        .containsExactly(node("a"));
  }
}
