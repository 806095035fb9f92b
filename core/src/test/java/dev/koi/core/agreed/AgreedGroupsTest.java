package dev.koi.core.agreed;

import static dev.koi.core.agreed.Specs.agreed;
import static dev.koi.core.agreed.Specs.declared;
import static dev.koi.core.agreed.Specs.granted;
import static dev.koi.core.agreed.Specs.holder;
import static dev.koi.core.agreed.Specs.replicas;
import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.core.lease.Arming;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What is agreed from level 2 on: settings, orders for single groups, packages and replicas. */
class AgreedGroupsTest {

  private static final NodeId A = Cast.node("a");
  private static final NodeId B = Cast.node("b");
  private static final Epoch ONE = new Epoch(1);
  private static final Epoch TWO = new Epoch(2);
  private static final GroupName DEFAULT = GroupName.DEFAULT;

  private final Agreed held = agreed(new Change.Granted(DB, ONE, holder("a"), replicas(1, 1)));
  private final Agreed vacant = held.replay(new Change.Lapsed(DB, ONE, false));

  @Test
  void aChangeThatWasDecidedOnAnotherStateIsRefused() {
    refused(Agreed.EMPTY, declared(Specs.ANY_RUNNER), "needs level 2");
    refused(held, new Change.LevelRaised(FeatureLevel.GROUPS), "the level only rises");
    refused(
        vacant,
        new Change.Granted(DB, TWO, holder("b"), replicas(1, 2)),
        "replicas of another epoch");
    refused(held, new Change.ReplicasChanged(DB, TWO, null), "by another epoch");
    refused(vacant, new Change.ReplicasChanged(DB, ONE, null), "nobody holds it");
    refused(held, new Change.ReplicasChanged(DB, ONE, replicas(1, 3)), "from another set");
    refused(held, new Change.ReplicasChanged(DB, ONE, replicas(2, 2)), "from another set");
    refused(held, new Change.LostOwnersCleared(DB, TWO), "by another epoch");
    refused(vacant, new Change.LostOwnersCleared(DB, ONE), "nobody holds it");
    refused(held, new Change.Armed(DB, TWO, Arming.ARMED), "another epoch");
    refused(vacant, new Change.Armed(DB, ONE, Arming.ARMED), "nobody holds it");
  }

  @Test
  void everyKindOfChangeRaisesTheRevisionByOne() {
    for (Change change :
        List.of(
            new Change.Drained(A, true),
            new Change.Spared(A),
            new Change.ReplicasChanged(DB, ONE, replicas(1, 2)),
            new Change.Armed(DB, ONE, Arming.of(1, true)))) {
      assertThat(held.replay(change).revision()).isEqualTo(held.revision() + 1);
    }
  }

  @Test
  void holdersAndVacanciesAreFoundAmongAllGroups() {
    Agreed shared = held.replay(granted(DEFAULT, "b"));
    assertThat(held.isOnlyHolder(A)).isTrue();
    assertThat(shared.isOnlyHolder(A)).isFalse();
    assertThat(vacant.isOnlyHolder(B)).isTrue();
    assertThat(Stream.of(Agreed.EMPTY, vacant, held, shared).filter(Agreed::isVacant))
        .containsExactly(Agreed.EMPTY, vacant);
  }

  @Test
  void aGroupIsInMaintenanceWithItsHoldersNodeButNotWithAStandby() {
    Agreed standby = held.replay(new Change.NodeMaintained(B, true, 0));
    assertThat(standby.maintenance(DB)).isFalse();
    assertThat(standby.maintenance(DB, A)).isFalse();
    assertThat(standby.maintenance(DB, B)).isTrue();
    assertThat(held.replay(new Change.NodeMaintained(A, true, 0)).maintenance(DB, B)).isTrue();
    assertThat(Agreed.remembered(true).maintenance(DB)).isTrue();
  }

  @Test
  void ordersForTheNodeAndForTheGroupCountTogether() {
    Agreed both =
        agreed(
            new Change.Wished(A, new Wish(false, 2)),
            new Change.GroupWished(DB, A, new Wish(true, 1)));
    assertThat(both.wish(DB, A)).isEqualTo(new Wish(true, 3));
    assertThat(both.wish(DEFAULT, A)).isEqualTo(new Wish(false, 2));
  }

  @Test
  void anAdoptedPackageMustFenceTheOwnerWhoseStopIsNotKnown() {
    Change adopted = new Change.Adopted(DB, TWO, holder("b"));
    GroupState group = agreed(declared(Specs.PACKAGE), granted(DB, "a"), adopted).group(DB);
    assertThat(group.needsFenceBy(B)).isTrue();
    assertThat(group.needsFenceBy(A)).isFalse();
    assertThat(agreed(declared(Specs.ANY_RUNNER), granted(DB, "a"), adopted).group(DB).lostOwners())
        .isEmpty();
    assertThat(agreed(declared(Specs.PACKAGE), adopted).group(DB).lostOwners()).isEmpty();
  }

  @Test
  void aSpecificationIsRebuiltByItsChanges() {
    ClusterSpec spec =
        agreed(
                declared(Specs.PACKAGE),
                new Change.GroupWished(DB, A, Wish.NONE),
                new Change.Drained(B, true),
                new Change.GroupMaintained(DB, true, 5),
                new Change.NodeMaintained(A, true, 7))
            .spec();
    assertThat(agreed().replay(spec.asChanges()).spec()).isEqualTo(spec);
  }

  @Test
  void moreThanFortyGroupsAreMany() {
    Agreed state = agreed();
    for (int count = 1; count <= 41; count++) {
      state = state.replay(new Change.GroupDeclared(new GroupName("g" + count), Specs.ANY_RUNNER));
      assertThat(state.spec().hasManyGroups()).isEqualTo(count == 41);
    }
  }

  @Test
  void anExcerptHasDefaultAsALevelOneNodeUnderstandsIt() {
    Wish stopped = new Wish(true, 0);
    Agreed state =
        held.replay(
            List.of(
                new Change.Granted(DEFAULT, ONE, holder("a"), replicas(1, 1)),
                new Change.GroupWished(DEFAULT, B, stopped),
                new Change.GroupMaintained(DEFAULT, true, 0)));
    Agreed excerpt = Excerpt.of(state, true);
    assertThat(excerpt.groups()).isEqualTo(agreed(granted(DEFAULT, "a")).groups());
    assertThat(excerpt.wishes()).isEqualTo(Map.of(B, stopped));
    assertThat(excerpt.spec()).isEqualTo(agreed().spec());
    assertThat(excerpt.revision()).isEqualTo(state.revision());
    assertThat(excerpt.maintenance()).isTrue();
    assertThat(Excerpt.of(state, false).maintenance()).as("only the leader says so").isFalse();
    Agreed old = Excerpt.atLevelOne(state);
    assertThat(old.level()).isEqualTo(FeatureLevel.INITIAL);
    assertThat(Excerpt.of(old, true)).isSameAs(old);
  }

  @Test
  void theTargetOfAMoveLearnsOfTheRecallAtOnce() {
    Change steered = new Change.Steered(DB, false, B);
    Change recalled = new Change.Recalled(DB, ONE, Recall.MOVE);
    assertThat(Audience.of(held.replay(steered), List.of(recalled)).nodes()).contains(A, B);
    assertThat(Audience.of(held, List.of(steered, recalled)).nodes()).contains(A, B);
  }

  @Test
  void theNodeThatAChangeConcernsLearnsOfItAtOnce() {
    Map.<Change, List<NodeId>>of(
            granted(DEFAULT, "b"),
            List.of(B),
            new Change.Adopted(DB, TWO, holder("b")),
            List.of(B),
            new Change.Recalled(DB, ONE, Recall.MOVE),
            List.of(A),
            declared(Specs.ANY_RUNNER),
            List.of(A),
            new Change.Steered(DEFAULT, true, null),
            List.of(),
            new Change.Wished(B, Wish.NONE),
            List.of(B),
            new Change.GroupWished(DB, B, Wish.NONE),
            List.of(B),
            new Change.Drained(B, true),
            List.of(B),
            new Change.Spared(B),
            List.of(B))
        .forEach((change, nodes) ->
            assertThat(Audience.of(held, List.of(change)))
                .isEqualTo(new Audience(false, new TreeSet<>(nodes))));
    for (Change change :
        List.of(
            new Change.Maintained(false),
            new Change.GroupMaintained(DB, false, 0),
            new Change.NodeMaintained(B, false, 0),
            new Change.LevelRaised(3))) {
      assertThat(Audience.of(held, List.of(change))).isEqualTo(Audience.EVERYONE);
    }
  }

  @Test
  void aHighWaterMarkRisesInEachOfItsParts() {
    Duration wait = Specs.LEASE.electorWait();
    HighWater mark = HighWater.of(held);
    assertThat(mark).isEqualTo(new HighWater(ONE, wait, FeatureLevel.GROUPS));
    assertThat(mark.isWithin(mark)).isTrue();
    assertThat(mark.max(new HighWater(TWO, Duration.ZERO))).isEqualTo(new HighWater(TWO, wait, 2));
    assertThat(mark.max(HighWater.ofLevel(3))).isEqualTo(new HighWater(ONE, wait, 3));
    assertThat(mark.max(new HighWater(ONE, wait.plus(wait))).electorWait())
        .isEqualTo(wait.plus(wait));
  }

  @Test
  void theStateFileHasTheRunAndTheMaintenanceOfEachGroup() {
    GroupRun ofDb = new GroupRun(Cast.run("a", 2), Traces.NONE);
    Traces traces = new Traces(Set.of("/srv"), Set.of(new ServiceName("pg")));
    DurableState state =
        new DurableState(
            A.uuid(),
            false,
            Cast.run("a"),
            traces,
            HighWater.NONE,
            false,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(Map.of(DB, ofDb)),
            new TreeSet<>(Set.of(DB)),
            ClusterSpec.INITIAL);
    assertThat(state.run(DEFAULT)).isEqualTo(new GroupRun(Cast.run("a"), traces));
    assertThat(state.run(DB)).isEqualTo(ofDb);
    assertThat(state.maintenance(DB)).isTrue();
    assertThat(state.maintenance(DEFAULT)).isFalse();
    assertThat(traces.withoutServices()).isEqualTo(new Traces(Set.of("/srv"), Set.of()));
  }

  private static void refused(Agreed state, Change change, String rule) {
    assertThatThrownBy(() -> state.replay(change))
        .isInstanceOf(Agreed.Misfit.class)
        .hasMessageContaining(rule);
  }
}
