package dev.koi.core.agreed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import org.junit.jupiter.api.Test;

class PendingChangesTest {

  private static final GroupName WEB = new GroupName("web");

  private final PendingChanges pending = new PendingChanges();

  @Test
  void aGroupWaitsForAllItsOwnChangesAndForNoOtherGroup() {
    Change first = new Change.Steered(Cast.DB, true, null);
    Change second = new Change.GroupMaintained(Cast.DB, true, ClusterSpec.NO_END);
    pending.add(first);
    pending.add(second);
    assertThat(pending.blocks(WEB)).isFalse();
    assertThat(pending.blocks(new Change.Maintained(true))).isFalse();

    pending.remove(first);
    assertThat(pending.blocks(Cast.DB)).isTrue();
    pending.remove(second);
    assertThat(pending.isEmpty()).isTrue();
  }

  /** A grant proposed now would be committed after the maintenance has begun (SAFETY M1). */
  @Test
  void everyGroupWaitsForAnOrderThatConcernsANode() {
    pending.add(new Change.Spared(Cast.node("b")));
    assertThat(pending.blocks(WEB)).isFalse();

    pending.add(new Change.NodeMaintained(Cast.node("a"), true, ClusterSpec.NO_END));
    assertThat(pending.blocks(WEB)).isTrue();
  }
}
