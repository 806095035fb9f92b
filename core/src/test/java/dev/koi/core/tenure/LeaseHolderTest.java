package dev.koi.core.tenure;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.epoch;
import static dev.koi.core.name.Cast.node;
import static dev.koi.core.name.Cast.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Recall;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeName;
import dev.koi.core.tenure.HolderConditions.Cover;
import dev.koi.core.tenure.HolderConditions.Disk;
import dev.koi.core.tenure.HolderConditions.Guards;
import dev.koi.core.tenure.HolderConditions.Intent;
import dev.koi.core.tenure.HolderConditions.Services;
import dev.koi.core.tenure.LeaseHolder.Send;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Node a holds db with profile fast: I is 100 ms, Lsoft 350 ms and Lhard 450 ms. Node b leads. */
class LeaseHolderTest {

  private static final Timing FAST = Profile.FAST.lease();
  private static final Incarnation SELF = run("a");
  private static final UUID STORE = new UUID(1, 1);
  private static final List<Peer> ELECTORS = List.of(elector("b", STORE), elector("c", STORE));
  private static final Duration RETRY = Duration.ofMillis(10);

  private static final Intent RUN = new Intent(false, false, null, true);
  private static final Intent MAINTAIN = new Intent(true, false, null, true);
  private static final Services STANDBY = new Services(true, false, false, false, false, null);
  private static final Services PROMOTED = new Services(true, false, true, false, false, null);
  private static final Services UNCONFIRMED = new Services(false, true, true, true, false, null);
  private static final HolderConditions IDLE =
      new HolderConditions(RUN, STANDBY, Guards.OFF, Disk.PROMPT);
  private static final HolderConditions SERVING = with(PROMOTED, guards(Cover.ARMED));

  private final LeaseHolder fresh =
      LeaseHolder.begin(Tenure.begin(DB, SELF, Marks.FRESH), null, at(0));
  private final LeaseHolder offered = fresh.told(granted(null), true, IDLE, at(0));
  private final LeaseHolder taken = saved(offered, 0);
  private final LeaseHolder asking = taken.renew(1, node("b"), ELECTORS, at(0)).next();
  private final LeaseHolder master = asking.answered(lease(1, false), at(5));

  @Test
  void nothingIsRenewedBeforeTheEpochIsOnDisk() {
    assertThat(offered.tenure().marks().held()).isEqualTo(epoch(5));
    assertThat(offered.renewAt(RETRY)).isNull();
    assertThat(offered.renew(1, node("b"), ELECTORS, at(0)).sends()).isEmpty();
    assertThat(taken.renewAt(RETRY)).isEqualTo(at(0));
  }

  @Test
  void aGrantIsNotTakenByANodeThatCannotKeepIt() {
    List<HolderConditions> unfit =
        List.of(
            new HolderConditions(
                new Intent(false, false, "koi stop", true), STANDBY, Guards.OFF, Disk.PROMPT),
            new HolderConditions(RUN, STANDBY, Guards.OFF, Disk.FAILED),
            with(PROMOTED, Guards.OFF),
            with(new Services(false, false, false, false, false, null), Guards.OFF),
            with(STANDBY, new Guards(false, true, Cover.PENDING, false, null, null)));
    assertThat(unfit).allMatch(at -> fresh.told(granted(null), true, at, at(0)).isFree());
    assertThat(fresh.told(granted(null), false, IDLE, at(0)).isFree()).isTrue();
    assertThat(fresh.saw(epoch(6)).told(granted(null), true, IDLE, at(0)).isFree()).isTrue();
  }

  @Test
  void aGrantThatIsNotTakenIsReleasedAfterThreeIntervals() {
    LeaseHolder waiting = fresh.told(granted(null), false, IDLE, at(0));
    assertThat(waiting.told(granted(null), false, IDLE, at(300))).isSameAs(waiting);
    LeaseHolder declined = saved(waiting.told(granted(null), false, IDLE, at(301)), 302);
    assertThat(releases(declined.told(granted(null), false, IDLE, at(302)), 302))
        .containsExactly(released("b", SELF), released("c", SELF));
  }

  @Test
  void onlyAnAnsweredNonceAllowsPromotion() {
    assertThat(asking.goal(IDLE, at(5))).isEqualTo(new Goal.Up());
    assertThat(asking.answered(lease(2, false), at(5)).goal(IDLE, at(5))).isEqualTo(new Goal.Up());
    Lease ofAnotherRun = new Lease(DB, epoch(5), run("a", 77), 1, FAST, false, false);
    assertThat(asking.answered(ofAnotherRun, at(5))).isSameAs(asking);
    assertThat(master.goal(IDLE, at(5))).isEqualTo(new Goal.Master(epoch(5), true));
  }

  @Test
  void promotionWaitsForBothGuardsAndAfterAPause() {
    Goal waits = new Goal.Master(epoch(5), false);
    assertThat(master.goal(with(STANDBY, guards(Cover.PENDING)), at(5))).isEqualTo(waits);
    assertThat(master.paused(Duration.ofMillis(100), at(105))).isSameAs(master);
    assertThat(master.paused(Duration.ofMillis(101), at(106)).goal(IDLE, at(106))).isEqualTo(waits);
  }

  @Test
  void theLeaseCountsFromTheRenewalNotFromItsAnswer() {
    LeaseHolder late = asking.answered(lease(1, false), at(300));
    assertThat(late.deadline(at(300))).isEqualTo(at(350));
    assertThat(late.tick(SERVING, at(349))).isSameAs(late);
    LeaseHolder lapsed = late.tick(SERVING, at(350));
    assertThat(lapsed.goal(SERVING, at(350))).isEqualTo(new Goal.Up(FAST.demoteBound()));
    assertThat(lapsed.renewAt(RETRY)).isNull();
  }

  @Test
  void atLhardTheDaemonCutsUnlessAGuardDoes() {
    assertThat(master.goal(SERVING, at(450))).isInstanceOf(Goal.Cut.class);
    Guards enforcing = new Guards(false, false, Cover.ARMED, true, null, null);
    assertThat(master.goal(with(PROMOTED, enforcing), at(450))).isInstanceOf(Goal.HandsOff.class);
  }

  @Test
  void aRevokedEpochIsCutAtOnce() {
    LeaseHolder revoked = master.revoked(new Revoked(DB, epoch(5), SELF, epoch(6)));
    assertThat(revoked.goal(SERVING, at(6))).isInstanceOf(Goal.Cut.class);
  }

  @Test
  void aRepetitionAlsoGoesToTheOtherElectorsOfTheSameStore() {
    assertThat(master.renewAt(RETRY)).isEqualTo(at(100));
    assertThat(master.renew(2, node("b"), ELECTORS, at(100)).sends())
        .containsExactly(new Send(node("b"), new Renew(DB, epoch(5), SELF, 2, 0)));
    assertThat(asking.renewAt(RETRY)).isEqualTo(at(10));
    List<Peer> all =
        List.of(elector("b", STORE), elector("c", STORE), elector("d", new UUID(2, 2)));
    assertThat(asking.renew(2, node("b"), all, at(10)).sends())
        .extracting(Send::to)
        .containsExactly(node("b"), node("c"));
    assertThat(master.renew(2, node("d"), all, at(100)).sends()).isEmpty();
  }

  @Test
  void aRecalledHolderRenewsUntilItsReleaseIsConfirmedAndOnDisk() {
    LeaseHolder recalled = master.told(granted(Recall.MOVE), true, SERVING, at(10));
    assertThat(recalled.goal(SERVING, at(10))).isEqualTo(new Goal.Up());
    assertThat(recalled.renewAt(RETRY)).isEqualTo(at(100));
    assertThat(recalled.release(with(PROMOTED, Guards.OFF), at(10))).isSameAs(recalled);
    assertThat(recalled.release(with(STANDBY, guards(Cover.ARMED)), at(10))).isSameAs(recalled);

    LeaseHolder dead = recalled.release(IDLE, at(20));
    assertThat(dead.tenure().marks()).isEqualTo(new Marks(epoch(5), epoch(5), Epoch.NONE));
    assertThat(releases(dead, 20)).isEmpty();
    LeaseHolder.Step first = saved(dead, 30).announceRelease(ELECTORS, false, at(30));
    assertThat(first.sends()).containsExactly(released("b", SELF), released("c", SELF));
    assertThat(releases(first.next(), 49)).isEmpty();
    assertThat(first.next().deadline(at(30))).isEqualTo(at(50));
    assertThat(releases(first.next(), 50)).hasSize(2);
    assertThat(first.next().told(state(null, null), true, IDLE, at(50)).isFree()).isTrue();
  }

  @Test
  void aHolderThatResignsDemotesInGoodOrder() {
    assertThat(master.resign().goal(SERVING, at(10))).isEqualTo(new Goal.Up());
    assertThat(master.resign().renewAt(RETRY)).isEqualTo(at(100));
    assertThat(fresh.resign()).isSameAs(fresh);
  }

  @Test
  void withASlowDiskTheLeaseRunsOutInsteadOfBeingReleased() {
    LeaseHolder recalled = master.told(granted(Recall.MOVE), true, SERVING, at(10));
    LeaseHolder stuck =
        recalled.release(new HolderConditions(RUN, STANDBY, Guards.OFF, Disk.SLOW), at(20));
    assertThat(stuck.tenure().marks().held()).isEqualTo(epoch(5));
    assertThat(stuck.renewAt(RETRY)).isNull();
  }

  @Test
  void theLeaseIsGivenUpWhenServicesOrGuardsFail() {
    assertThat(givingUp(SERVING)).isNull();
    assertThat(givingUp(with(new Services(false, true, true, false, false, null), Guards.OFF)))
        .isEqualTo(GiveUp.UNFIT);
    assertThat(givingUp(with(new Services(true, false, true, false, false, epoch(5)), Guards.OFF)))
        .isEqualTo(GiveUp.UNFIT);
    assertThat(givingUp(with(PROMOTED, guards(Cover.LOST)))).isEqualTo(GiveUp.UNFIT);
    assertThat(givingUp(with(PROMOTED, guards(Cover.ENDED)))).isEqualTo(GiveUp.LAPSED);
    assertThat(givingUp(with(STANDBY, guards(Cover.REFUSED)))).isEqualTo(GiveUp.UNFIT);
    assertThat(givingUp(with(PROMOTED, guards(Cover.REFUSED))))
        .as("what is armed stays so")
        .isNull();
  }

  @Test
  void anUnconfirmedDemotionEndsTheRenewalsAndIsAnnouncedBeforeTimeFreesIt() {
    HolderConditions at = with(UNCONFIRMED, Guards.OFF);
    LeaseHolder stuck = master.tick(at, at(10));
    assertThat(stuck.renewAt(RETRY)).isNull();
    assertThat(stuck.announceUnconfirmed(ELECTORS, at, RETRY, at(574)).sends()).isEmpty();
    assertThat(stuck.announceUnconfirmed(ELECTORS, at, RETRY, at(575)).sends())
        .extracting(Send::message)
        .containsExactly(new Unconfirmed(DB, epoch(5), SELF), new Unconfirmed(DB, epoch(5), SELF));
  }

  @Test
  void onlyAPinnedAnswerLiftsTheDeadlines() {
    HolderConditions at = new HolderConditions(MAINTAIN, PROMOTED, Guards.OFF, Disk.PROMPT);
    assertThat(master.tick(at, at(350)).tenure().givingUp()).isEqualTo(GiveUp.LAPSED);
    LeaseHolder resting =
        asking.answered(lease(1, true), at(5)).told(granted(null), true, at, at(5));
    assertThat(resting.tick(at, at(9_000)).goal(at, at(9_000))).isInstanceOf(Goal.Rest.class);
    assertThat(resting.deadline(at(9_000))).isNull();
    LeaseHolder rearmed = resting.told(granted(null), true, SERVING, at(9_000));
    assertThat(rearmed.deadline(at(9_000))).isEqualTo(at(9_350));
    assertThat(rearmed.goal(SERVING, at(9_000))).isEqualTo(new Goal.Master(epoch(5), false));
  }

  @Test
  void theEpochOfAnEarlierRunIsReleasedOnlyAfterItsCleanUp() {
    Incarnation earlier = run("a", 77);
    LeaseHolder heir =
        LeaseHolder.begin(
            Tenure.begin(DB, SELF, new Marks(epoch(5), Epoch.NONE, epoch(5))),
            new LeaseHolder.Inherited(new Released(DB, epoch(5), earlier), FAST.electorWait()),
            at(0));
    HolderConditions stuck = with(UNCONFIRMED, Guards.OFF);
    assertThat(heir.release(stuck, at(1))).isSameAs(heir);
    assertThat(heir.announceUnconfirmed(ELECTORS, stuck, RETRY, at(1)).sends())
        .contains(new Send(node("b"), new Unconfirmed(DB, epoch(5), earlier)));
    LeaseHolder dead = heir.release(IDLE, at(2)).release(IDLE, at(2));
    assertThat(releases(dead, 2)).isEmpty();
    assertThat(releases(saved(dead, 3).release(IDLE, at(3)), 3))
        .containsExactly(released("b", earlier), released("c", earlier));
  }

  private @Nullable GiveUp givingUp(HolderConditions conditions) {
    return master.tick(conditions, at(10)).tenure().givingUp();
  }

  private static LeaseHolder saved(LeaseHolder holder, long millis) {
    return holder.saved(holder.tenure().marks(), at(millis));
  }

  private static List<Send> releases(LeaseHolder holder, long millis) {
    return holder.announceRelease(ELECTORS, false, at(millis)).sends();
  }

  private static Send released(String to, Incarnation by) {
    return new Send(node(to), new Released(DB, epoch(5), by));
  }

  private static Lease lease(long nonce, boolean pinned) {
    return new Lease(DB, epoch(5), SELF, nonce, FAST, pinned, false);
  }

  private static HolderConditions with(Services services, Guards guards) {
    return new HolderConditions(RUN, services, guards, Disk.PROMPT);
  }

  private static Guards guards(Cover cover) {
    return new Guards(false, false, cover, false, null, null);
  }

  private static GroupState granted(@Nullable Recall recall) {
    return state(new Holder(SELF, FAST), recall);
  }

  private static GroupState state(@Nullable Holder holder, @Nullable Recall recall) {
    return new GroupState(
        epoch(5), holder, recall, false, null, Arming.ARMED, false, List.of(), false);
  }

  private static Peer elector(String letter, UUID store) {
    Card card =
        new Card(
            run(letter),
            new NodeName(letter),
            true,
            true,
            0,
            "v",
            Duration.ZERO,
            null,
            HighWater.NONE,
            FeatureLevel.INITIAL);
    Seat seat = new Seat(store, store, true);
    Heartbeat heartbeat =
        new Heartbeat(
            card, new Claim.Listening(), null, List.of(), Duration.ZERO, List.of(), 1, 0, seat);
    return Heard.NOBODY.heartbeat(heartbeat, at(0)).electors().getFirst();
  }

  private static Moment at(long millis) {
    return Moment.ofMillis(millis);
  }
}
