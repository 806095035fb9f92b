package dev.koi.node.membership;

import static dev.koi.node.membership.Fixtures.A;
import static dev.koi.node.membership.Fixtures.B;
import static dev.koi.node.membership.Fixtures.STORE;
import static dev.koi.node.membership.Fixtures.group;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.agreed.Excerpt;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.RunnerScope;
import dev.koi.core.agreed.Wish;
import dev.koi.core.collect.Bytes;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Promise;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.frame.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StateSyncTest {

  private static final Holder HOLDER = new Holder(B, Profile.NORMAL.lease(), null, null);
  private static final Holder OTHER =
      new Holder(Fixtures.run('e', 1), Profile.RELAXED.lease(), null, null);

  @Test
  void aRunnerOfOneAmongManyGroupsGetsOnlyItsOwnChangesAndTheHighestEpoch()
      throws MalformedMessage {
    Pair pair = scoped(0);
    for (int i = 0; i < 202; i++) {
      pair.toggle(group(7));
    }
    pair.toggle(group(0));
    Agreed copy = pair.step();
    assertThat(copy.revision()).isEqualTo(pair.state.revision());
    assertThat(copy.groups()).isEqualTo(Map.of(group(0), pair.state.group(group(0))));
    assertThat(pair.out.largest).as("bytes for 203 changes").isLessThan(300);
    assertThat(pair.back.bytes).isZero();
    assertThat(pair.replica.omitted().epoch()).isEqualTo(pair.state.group(group(7)).epoch());
  }

  @Test
  void aPartialCopyIsFetchedAnewForAGroupThatItHasNotFollowedAndWhenAllAreNeeded()
      throws MalformedMessage {
    Pair pair = scoped(0);
    pair.toggle(group(7));
    assertThat(pair.step().groups()).doesNotContainKey(group(7));
    pair.declare(group(7), "b");
    assertThat(pair.settle().group(group(7))).isEqualTo(pair.state.group(group(7)));

    pair.toggle(group(8));
    assertThat(pair.step().groups()).doesNotContainKey(group(8));
    pair.scope = null;
    pair.replica.needs(null);
    assertThat(pair.settle()).isEqualTo(pair.state);
  }

  @Test
  void aHolderLearnsOfTheEndOfAGroupThatNoLongerListsIt() throws MalformedMessage {
    Pair pair = scoped(0);
    pair.toggle(group(0));
    pair.toggle(group(7));
    pair.step();
    pair.declare(group(0), "e");
    assertThat(pair.step().group(group(0)).isHeldBy(B.node())).isTrue();
    pair.toggle(group(0));
    assertThat(pair.settle().group(group(0))).isEqualTo(pair.state.group(group(0)));
  }

  @Test
  void aPartialCopyHasTheCommittedStateOfItsGroupsWhateverIsLostOrRedeclared()
      throws MalformedMessage {
    int seeds = Boolean.getBoolean("koi.quick") ? 2 : 20;
    for (int seed = 0; seed < seeds; seed++) {
      Pair pair = scoped(seed);
      Random random = new Random(seed);
      pair.out.faulty = true;
      pair.back.faulty = true;
      int partial = 0;
      for (int step = 0; step < 400; step++) {
        for (int i = random.nextInt(4); i > 0; i--) {
          pair.toggle(group(random.nextInt(6)));
        }
        if (random.nextInt(25) == 0) {
          pair.declare(group(random.nextInt(6)), random.nextBoolean() ? "b" : "e");
        }
        Agreed copy = pair.step(); // compares the groups that the runner needs
        partial += copy != null && copy.groups().size() < 45 ? 1 : 0;
      }
      assertThat(partial).as("steps with a partial copy").isGreaterThan(20);
      pair.out.faulty = false;
      pair.back.faulty = false;
      assertThat(pair.needed(pair.settle())).isEqualTo(pair.needed(pair.state));
    }
  }

  /** Runner b may hold only group 0 of 45, which is vacant. Another runner holds the rest. */
  private static Pair scoped(long seed) throws MalformedMessage {
    Pair pair = new Pair(seed, 0);
    pair.commit(new Change.LevelRaised(3));
    pair.scope = new RunnerScope(B.node(), new NodeName("b"));
    pair.replica.needs(pair.scope);
    pair.declare(group(0), "b");
    for (int i = 1; i < 45; i++) {
      pair.declare(group(i), "e");
      pair.toggle(group(i));
    }
    assertThat(pair.settle()).isEqualTo(pair.state);
    pair.back.bytes = 0;
    pair.out.largest = 0;
    return pair;
  }

  @Test
  void aFollowerSeesOnlyCommittedStatesWhateverIsLostDuplicatedOrReordered()
      throws MalformedMessage {
    int seeds = Boolean.getBoolean("koi.quick") ? 1 : 5;
    for (int seed = 0; seed < seeds; seed++) {
      Pair pair = new Pair(seed, 200);
      Random random = new Random(seed);
      pair.out.faulty = true;
      pair.back.faulty = true;
      for (int step = 0; step < 300; step++) {
        for (int i = random.nextInt(30) == 0 ? 67 : random.nextInt(2); i > 0; i--) {
          pair.toggle(group(random.nextInt(200)));
        }
        pair.step(); // compares whatever the follower takes for agreed
      }
      assertThat(pair.current).as("steps in which it was current").isGreaterThan(30);
      pair.out.faulty = false;
      pair.back.faulty = false;
      assertThat(pair.settle()).isEqualTo(pair.state);
      assertThat(pair.out.largest).isLessThan(StatePublisher.PAGE_BYTES + 50);
    }
  }

  @Test
  void changesArriveWithTheirHeartbeatInSingleDatagramsAndNeedNoRequest() throws MalformedMessage {
    Pair pair = settled(200);
    for (int i = 0; i < 200; i++) {
      pair.toggle(group(i));
    }
    assertThat(pair.step()).isEqualTo(pair.state);
    assertThat(pair.back.bytes).isZero();
    assertThat(pair.out.largest).isLessThanOrEqualTo(Frame.MAX_WHOLE);
  }

  @Test
  void aShortGapIsFilledWithChangesAndALongOneWithASnapshot() throws MalformedMessage {
    Pair pair = settled(200);
    pair.miss(3);
    assertThat(pair.settle()).isEqualTo(pair.state);
    assertThat(pair.pages).isZero();
    pair.miss(ChangeHistory.CAPACITY + 1);
    assertThat(pair.settle()).isEqualTo(pair.state);
    assertThat(pair.pages).isGreaterThan(1);
  }

  @Test
  void level3ArrivesInASnapshotThatHasItBecauseOlderRunnersRefuseTheChange()
      throws MalformedMessage {
    Pair pair = settled(2);
    pair.commit(new Change.LevelRaised(3));
    pair.toggle(group(0));
    assertThat(pair.publisher.announce(pair.state, pair.history)).isEmpty();
    assertThat(
            pair.publisher.answer(new StateSync.Request(0, 0, 0), null, pair.state, pair.history))
        .as("not the snapshot that was kept from before")
        .isInstanceOfSatisfying(
            StateSync.Page.class,
            page -> assertThat(page.revision()).isEqualTo(pair.state.revision()));
    assertThat(pair.settle()).isEqualTo(pair.state);
    assertThat(pair.pages).isOne();
    pair.miss(3);
    assertThat(pair.settle()).isEqualTo(pair.state);
    assertThat(pair.pages).isOne();
  }

  @Test
  void anElectorReadsItsLogAndAsksOnlyIfThatStaysBehind() throws MalformedMessage {
    Pair pair = new Pair(0, 200);
    pair.log = pair.state;
    assertThat(pair.step()).isEqualTo(pair.state);
    pair.miss(1);
    assertThat(pair.step()).as("the log is behind the heartbeat").isNull();
    assertThat(pair.back.bytes).isZero();
    assertThat(pair.settle()).isEqualTo(pair.state);
    assertThat(pair.pages).isZero();
  }

  @Test
  void aNodeThatIsBehindDoesNotEchoTheNewerPulse() throws MalformedMessage {
    Pair pair = settled(2);
    long before = pair.pulse;
    pair.miss(1);
    pair.step();
    assertThat(pair.replica.echo(pair.leader())).isEqualTo(before);
    pair.settle();
    assertThat(pair.replica.echo(pair.leader())).isEqualTo(pair.pulse);
  }

  @Test
  void theStateOutlastsAnElectionButNotAChangeOfStore() throws MalformedMessage {
    Pair pair = settled(2);
    pair.run = Fixtures.run('c', 1);
    assertThat(pair.step()).isEqualTo(pair.state);
    pair.run = Fixtures.run('d', 1);
    pair.store = new UUID(8, 8);
    assertThat(pair.step()).isNull();
    assertThat(pair.settle()).isEqualTo(pair.state);
    assertThat(pair.pages).isEqualTo(1);
  }

  @Test
  void changesOfAnotherNodeAreIgnoredAndUnreadableOnesLeadToASnapshot() throws MalformedMessage {
    Pair pair = settled(2);
    StateSync.Changes garbage =
        new StateSync.Changes(pair.state.revision(), List.of(Bytes.wrap(new byte[] {-1})), null);
    Peer other =
        Heard.NOBODY.heartbeat(Fixtures.heartbeat(B, 2, STORE, Agreed.EMPTY, 1), pair.now).peer(B);
    assertThat(pair.replica.receive(other, garbage, pair.now)).isFalse();
    assertThatThrownBy(() -> pair.replica.receive(pair.leader(), garbage, pair.now))
        .isInstanceOf(MalformedMessage.class);
    assertThat(pair.settle()).isEqualTo(pair.state);
    assertThat(pair.pages).isEqualTo(1);
  }

  @Test
  void theExcerptTellsALevelOneRunnerWhatHoldsForDefault() {
    GroupName name = GroupName.DEFAULT;
    Agreed state =
        new Pair(0, 200)
            .state
            .replay(new Change.Granted(name, new Epoch(1), HOLDER, null))
            .replay(new Change.GroupWished(name, A.node(), new Wish(true, 0)))
            .replay(new Change.GroupMaintained(name, true, 0));
    Agreed read = Excerpt.atLevelOne(Excerpt.of(state, true));
    assertThat(read.revision()).isEqualTo(state.revision());
    assertThat(read.groups()).isEqualTo(Map.of(name, state.group(name)));
    assertThat(read.wish(A.node()).stopped()).isTrue();
    assertThat(read.maintenance()).isTrue();
    assertThat(Excerpt.of(state, false).maintenance()).isFalse();
  }

  @Test
  void aBullyHeartbeatWithSixteenGroupsFitsAMessage() {
    Agreed state = Agreed.EMPTY.replay(new Change.LevelRaised(2));
    List<Promise> promises = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      GroupName name = new GroupName("g".repeat(30) + i);
      state = state.replay(new Change.GroupDeclared(name, GroupSpec.of(HOLDER.timing())));
      for (int n = 1; n <= 3; n++) {
        state =
            state
                .replay(new Change.Granted(name, new Epoch(n), HOLDER, null))
                .replay(
                    new Change.Released(
                        name, new Epoch(n), B, new Proof.TakenDown(), Long.MAX_VALUE));
      }
      state = state.replay(new Change.Granted(name, new Epoch(4), HOLDER, null));
      promises.add(
          new Promise(name, new Epoch(4), B, HOLDER.timing(), false, Duration.ofDays(9), false));
    }
    Heartbeat bare = Fixtures.heartbeat(A, 2, null, state, 1);
    Heartbeat full =
        new Heartbeat(
            bare.card(), bare.claim(), state, promises, Duration.ZERO, List.of(), 1, 1, null);
    assertThat(full.carriesExcerpt()).isFalse();
    assertThat(MessageCodec.encode(full).length).isLessThan(Frame.MAX_MESSAGE / 4);
  }

  private static Pair settled(int groups) throws MalformedMessage {
    Pair pair = new Pair(0, groups);
    assertThat(pair.settle()).isEqualTo(pair.state);
    pair.back.bytes = 0;
    pair.out.largest = 0;
    pair.pages = 0;
    return pair;
  }

  /** A leader and one follower. */
  private static final class Pair {
    final LossyLink out;
    final LossyLink back;
    final StatePublisher publisher = new StatePublisher();
    final ChangeHistory history = new ChangeHistory();
    final StateReplica replica;
    final Map<Long, Agreed> committed = new HashMap<>();
    Agreed state = Agreed.EMPTY;
    @Nullable Agreed log;

    /** Set for a runner that polls: it gets its own changes, ahead of each heartbeat. */
    @Nullable RunnerScope scope;

    long told;
    Incarnation run = A;
    UUID store = STORE;
    Heard heard = Heard.NOBODY;
    Moment now = Moment.ofMillis(0);
    long pulse;
    int pages;
    int current;

    Pair(long seed, int groups) {
      out = new LossyLink(seed);
      back = new LossyLink(seed + 100);
      replica = new StateReplica(back, Duration.ofMillis(20));
      commit(new Change.LevelRaised(2));
      for (int i = 0; i < groups; i++) {
        commit(new Change.GroupDeclared(group(i), GroupSpec.of(HOLDER.timing())));
        toggle(group(i));
      }
    }

    Peer leader() {
      return heard.peer(run);
    }

    void commit(Change change) {
      state = state.replay(change);
      history.add(state.revision(), change);
      committed.put(state.revision(), state);
    }

    void toggle(GroupName name) {
      GroupState group = state.group(name);
      Holder holder = scope == null || scope.includes(state.spec(), name) ? HOLDER : OTHER;
      commit(
          group.holder() == null
              ? new Change.Granted(name, group.epoch().next(), holder, null)
              : new Change.Lapsed(name, group.epoch(), false));
    }

    /** So many changes are committed, and their announcement is lost. */
    void miss(int changes) {
      for (int i = 0; i < changes; i++) {
        toggle(group(0));
      }
      publisher.announce(state, history);
    }

    /** One heartbeat; returns what the follower then takes for agreed. */
    @Nullable Agreed step() throws MalformedMessage {
      now = now.plus(Duration.ofMillis(10));
      for (Message request : back.take()) {
        StateSync answer = publisher.answer((StateSync.Request) request, scope, state, history);
        if (answer != null) {
          out.send(B.node(), answer, now);
        }
      }
      if (scope == null) {
        publisher.announce(state, history).forEach(changes -> out.send(B.node(), changes, now));
      } else {
        Optional.ofNullable(publisher.changes(told, scope, state, history))
            .ifPresent(own -> out.send(B.node(), own, now));
      }
      told = state.revision();
      out.send(B.node(), Fixtures.heartbeat(run, 2, store, Excerpt.of(state, true), ++pulse), now);
      for (Message message : out.take()) {
        if (message instanceof Heartbeat heartbeat) {
          heard = heard.heartbeat(heartbeat, now);
        } else if (message instanceof StateSync.Page page) {
          pages += replica.receive(leader(), page, now) ? 1 : 0;
        } else if (leader() != null) {
          replica.receive(leader(), (StateSync.Changes) message, now);
        }
      }
      Agreed copy = leader() == null ? null : replica.follow(leader(), log, now);
      if (copy != null) {
        current++;
        assertThat(needed(copy)).isEqualTo(needed(committed.get(copy.revision())));
        assertThat(copy.revision())
            .isGreaterThanOrEqualTo(leader().heartbeat().agreed().revision());
      }
      return copy;
    }

    /** What the follower must know of a state: with a scope, its own groups and those it holds. */
    Agreed needed(Agreed whole) {
      if (scope == null) {
        return whole;
      }
      SortedMap<GroupName, GroupState> groups = new TreeMap<>(whole.groups());
      groups
          .entrySet()
          .removeIf(
              g -> !scope.includes(whole.spec(), g.getKey()) && !g.getValue().isHeldBy(scope.id()));
      return new Agreed(
          whole.revision(),
          whole.maintenance(),
          groups,
          whole.wishes(),
          whole.fenceTargets(),
          whole.spec());
    }

    void declare(GroupName name, String runner) {
      GroupSpec any = GroupSpec.of(HOLDER.timing());
      List<NodeName> runners = List.of(new NodeName(runner));
      commit(
          new Change.GroupDeclared(
              name,
              new GroupSpec(
                  any.type(),
                  any.origin(),
                  any.timing(),
                  runners,
                  List.of(),
                  null,
                  any.resources(),
                  false)));
    }

    @Nullable Agreed settle() throws MalformedMessage {
      for (int i = 0; i < 20; i++) {
        step();
      }
      return step();
    }
  }
}
