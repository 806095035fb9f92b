package dev.koi.core.elector;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.epoch;
import static dev.koi.core.name.Cast.node;
import static dev.koi.core.name.Cast.run;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Recall;
import dev.koi.core.elector.LeaseServer.Confirmation;
import dev.koi.core.elector.LeaseServer.Mode;
import dev.koi.core.elector.LeaseServer.Output;
import dev.koi.core.elector.LeaseServer.Renewal;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Node a leads; b holds epoch 2 of db and epoch 5 of web. */
class LeaseServerTest {

  private static final GroupName WEB = new GroupName("web");
  private static final Timing TIMING = Profile.FAST.lease();
  private static final Moment NOW = Moment.ofMillis(1000);
  private static final Renew OF_DB = new Renew(DB, epoch(2), run("b"), 11, 0);
  private static final Renew OF_WEB = new Renew(WEB, epoch(5), run("b"), 12, 0);

  private Agreed agreed =
      Agreed.EMPTY.replay(
          List.of(
              new Change.LevelRaised(FeatureLevel.GROUPS),
              new Change.Granted(DB, epoch(2), new Holder(run("b"), TIMING), null),
              new Change.Granted(WEB, epoch(5), new Holder(run("b"), TIMING), null)));
  private HighWater saved = HighWater.of(agreed);
  private Heard heard = Heard.NOBODY;
  private Backing backing = new Backing.Store(Subject.STORE, RestoreGuard.NONE, List.of());

  @ParameterizedTest
  @EnumSource
  void aBatchAsksForOneRoundAndIsAnsweredOnlyAfterIt(Mode mode) {
    LeaseServer server = new LeaseServer(mode);

    assertThat(server.renew(leading(), node("b"), List.of(OF_DB, OF_WEB)))
        .containsExactly(new Output.Renewed(DB), new Output.Renewed(WEB), confirm(OF_DB, OF_WEB));
    assertThat(server.confirmed(leading(), List.of(confirmed(OF_DB))))
        .containsExactly(new Output.Answered(DB, false), answer(OF_DB));
  }

  @ParameterizedTest
  @EnumSource
  void aGroupThatIsNotInTheBatchIsNotRenewed(Mode mode) {
    assertThat(new LeaseServer(mode).renew(leading(), node("b"), List.of(OF_WEB)))
        .containsExactly(new Output.Renewed(WEB), confirm(OF_WEB));
  }

  @ParameterizedTest
  @EnumSource
  void anEpochThatIsClosedDuringItsRoundGetsNoAnswerAndTheOtherDoes(Mode mode) {
    LeaseServer server = new LeaseServer(mode);
    server.renew(leading(), node("b"), List.of(OF_DB, OF_WEB));
    server.close(DB, epoch(2));

    assertThat(server.confirmed(leading(), List.of(confirmed(OF_DB), confirmed(OF_WEB))))
        .containsExactly(new Output.Answered(WEB, false), answer(OF_WEB));
    assertThat(server.renew(leading(), node("b"), List.of(OF_DB))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aHolderThatIsBeingFencedOrWasReplacedGetsNoLease(Mode mode) {
    LeaseServer server = new LeaseServer(mode);
    agreed = agreed.replay(new Change.Fencing(DB, epoch(2), run("b")));
    agreed = agreed.replay(new Change.Lapsed(WEB, epoch(5), false));

    assertThat(server.confirmed(leading(), List.of(confirmed(OF_DB), confirmed(OF_WEB)))).isEmpty();
    assertThat(server.renew(leading(), node("b"), List.of(OF_DB, OF_WEB)))
        .containsExactly(
            new Output.Send(node("b"), new Revoked(WEB, epoch(5), run("b"), epoch(5))));
  }

  @ParameterizedTest
  @EnumSource
  void aFormerLeaderAndAnUnknownEpochGetNoAnswer(Mode mode) {
    LeaseServer server = new LeaseServer(mode);

    assertThat(server.confirmed(following(), List.of(confirmed(OF_DB)))).isEmpty();
    assertThat(server.renew(leading(), node("b"), List.of(new Renew(DB, epoch(3), run("b"), 1, 0))))
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aFollowerRelaysOnlyWhatTheHolderItselfSent(Mode mode) {
    LeaseServer server = new LeaseServer(mode);

    assertThat(server.renew(following(), node("b"), List.of(OF_DB)))
        .containsExactly(new Output.Send(node("c"), OF_DB));
    assertThat(server.renew(following(), node("d"), List.of(OF_DB))).isEmpty();
  }

  @Test
  void aNewLeaderAsksForARoundForWhatItGotAsAFollowerAndJudgesThatAgain() {
    LeaseServer server = new LeaseServer(Mode.LOG);
    server.renew(following(), node("b"), List.of(OF_DB, OF_WEB));
    agreed = agreed.replay(new Change.Fencing(DB, epoch(2), run("b")));
    server.reset();

    assertThat(server.elected(leading())).containsExactly(new Output.Renewed(WEB), confirm(OF_WEB));
    assertThat(server.elected(leading())).isEmpty();
  }

  @Test
  void aNewLeaderIgnoresARenewalThatIsAnIntervalOld() {
    LeaseServer server = new LeaseServer(Mode.LOG);
    Moment then = NOW.minus(TIMING.renew());
    server.renew(
        new LeaseView(true, null, false, agreed, heard, null, saved, then),
        node("b"),
        List.of(OF_DB));

    assertThat(server.elected(leading())).isEmpty();
  }

  @Test
  void withALogARenewalWaitsUntilItsEpochIsInAStateFile() {
    LeaseServer server = new LeaseServer(Mode.LOG);
    saved = HighWater.NONE;

    assertThat(server.renew(leading(), node("b"), List.of(OF_DB)))
        .containsExactly(new Output.Renewed(DB));
    assertThat(server.retry(leading())).isEmpty();
    saved = HighWater.of(agreed);
    assertThat(server.retry(leading())).containsExactly(new Output.Renewed(DB), confirm(OF_DB));
    assertThat(server.hasDeferred()).isFalse();
  }

  @Test
  void maintenanceOfOneGroupIsLoggedBeforeItsHolderIsTold() {
    agreed = agreed.replay(new Change.GroupMaintained(DB, true, ClusterSpec.NO_END));

    assertThat(new LeaseServer(Mode.LOG).renew(leading(), node("b"), List.of(OF_DB, OF_WEB)))
        .containsExactly(
            new Output.Renewed(DB),
            new Output.Propose(new Change.Armed(DB, epoch(2), Arming.of(0, true)), null),
            new Output.Renewed(WEB),
            confirm(OF_WEB));
  }

  @ParameterizedTest
  @EnumSource
  void aReleaseOrADoubtCountsOnlyForItsOwnGroupEpochAndIncarnation(Mode mode) {
    LeaseServer server = new LeaseServer(mode);

    assertThat(
            proposals(server.released(leading(), node("b"), new Released(DB, epoch(2), run("b")))))
        .containsExactly(new Change.Released(DB, epoch(2), run("b"), new Proof.Demoted(), 0));
    assertThat(
            proposals(
                server.unconfirmed(leading(), node("b"), new Unconfirmed(DB, epoch(2), run("b")))))
        .containsExactly(new Change.Unconfirmed(DB, epoch(2), run("b")));
    for (Released other :
        List.of(
            new Released(WEB, epoch(2), run("b")),
            new Released(DB, epoch(1), run("b")),
            new Released(DB, epoch(2), run("b", 2)))) {
      Unconfirmed doubt = new Unconfirmed(other.group(), other.epoch(), other.holder());
      assertThat(proposals(server.released(leading(), node("b"), other))).isEmpty();
      assertThat(server.unconfirmed(leading(), node("b"), doubt)).isEmpty();
    }
  }

  @Test
  void theStateFileOfAnyElectorWillDo() {
    LeaseServer server = new LeaseServer(Mode.LOG);
    saved = HighWater.NONE;
    Subject c = new Subject("c", ZERO, NOW);
    heard = heard.heartbeat(c.heartbeat(0, NOW), NOW);
    assertThat(server.renew(leading(), node("b"), List.of(OF_DB))).doesNotContain(confirm(OF_DB));

    c.highWater = HighWater.of(agreed);
    heard = heard.heartbeat(c.heartbeat(0, NOW), NOW);

    assertThat(server.retry(leading())).contains(confirm(OF_DB));
  }

  @Test
  void aNewTermForgetsWhatWasClosedOrDeferred() {
    LeaseServer server = new LeaseServer(Mode.LOG);
    saved = HighWater.NONE;
    server.renew(leading(), node("b"), List.of(OF_WEB));
    server.close(DB, epoch(2));

    server.reset();

    saved = HighWater.of(agreed);
    assertThat(server.retry(leading())).isEmpty();
    assertThat(server.renew(leading(), node("b"), List.of(OF_DB))).contains(confirm(OF_DB));
  }

  /** SAFETY E12. */
  @Test
  void afterAPossibleRestoreOnlyAHolderThatHasPromotedIsRenewed() {
    backing = new Backing.Store(Subject.STORE, new RestoreGuard(epoch(9), true), List.of());
    LeaseServer server = new LeaseServer(Mode.LOG);
    Output renewed = new Output.Renewed(DB);
    Output recall = new Output.Propose(new Change.Recalled(DB, epoch(2), Recall.MOVE), null);
    assertThat(server.renew(leading(), node("b"), List.of(OF_DB))).containsExactly(renewed);

    holderReports(Held.Phase.GRANTED);
    assertThat(server.renew(leading(), node("b"), List.of(OF_DB))).containsExactly(renewed, recall);

    holderReports(Held.Phase.PROMOTED);
    assertThat(server.renew(leading(), node("b"), List.of(OF_DB)))
        .containsExactly(renewed, confirm(OF_DB));
  }

  /** SAFETY M2. */
  @ParameterizedTest
  @EnumSource
  void aLeaseSaysMaintenanceOnlyIfTheQuorumHasRecordedIt(Mode mode) {
    var pinnedByPromises = new Confirmation(OF_DB, List.of(node("b")), true);
    Lease lease = new Lease(DB, epoch(2), run("b"), 11, TIMING, mode == Mode.PROMISES, false);

    assertThat(new LeaseServer(mode).confirmed(leading(), List.of(pinnedByPromises)))
        .contains(new Output.Send(node("b"), lease));
  }

  @ParameterizedTest
  @EnumSource
  void aFollowerPassesAnUnconfirmedDemotionOn(Mode mode) {
    Unconfirmed doubt = new Unconfirmed(DB, epoch(2), run("b"));

    assertThat(new LeaseServer(mode).unconfirmed(following(), node("b"), doubt))
        .containsExactly(new Output.Send(node("c"), doubt));
  }

  private void holderReports(Held.Phase phase) {
    Held held = new Held(epoch(2), TIMING, phase, Held.Continuity.STEADY);
    heard = Peers.reporting(heard, "b", Peers.report(held, List.of()), NOW);
  }

  private static List<Change> proposals(List<Output> outputs) {
    return outputs.stream()
        .filter(Output.Propose.class::isInstance)
        .map(output -> ((Output.Propose) output).change())
        .toList();
  }

  private static Output confirm(Renew... renews) {
    return new Output.Confirm(
        List.of(renews).stream()
            .map(renew -> new Renewal(node("b"), renew, TIMING, false))
            .toList());
  }

  private static Confirmation confirmed(Renew renew) {
    return new Confirmation(renew, List.of(node("b")), false);
  }

  private static Output answer(Renew renew) {
    return new Output.Send(
        node("b"),
        new Lease(renew.group(), renew.epoch(), run("b"), renew.nonce(), TIMING, false, false));
  }

  private LeaseView leading() {
    var settings =
        new ElectorSettings(
            node("a"), backing, Duration.ofMillis(40), TIMING, ZERO, ZERO, ZERO, ZERO);
    Leadership term = Leadership.begin(agreed, NOW, NOW, NOW);
    Situation situation = new Situation(settings, agreed, heard, term, true, NOW, 0);
    return new LeaseView(true, node("a"), true, agreed, heard, situation, saved, NOW);
  }

  private LeaseView following() {
    return new LeaseView(true, node("c"), false, agreed, Heard.NOBODY, null, saved, NOW);
  }
}
