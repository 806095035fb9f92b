package dev.koi.core.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RestoreRulesTest {

  private static final long TODAY = 1_800_000_000_000L;
  private static final GroupName GROUP = GroupName.DEFAULT;
  private static final Incarnation RUN =
      new Incarnation(new NodeId(new UUID(1, 1)), new UUID(2, 2), 1);
  private static final Epoch HELD = Epoch.of(500_000, 7);
  private static final RestoreGuard GUARD = RestoreGuard.above(HELD, TODAY);
  private static final Agreed AGREED =
      Agreed.EMPTY.replay(
          new Change.Granted(
              GROUP, HELD, new Holder(RUN, Profile.FAST.lease(), null, new NodeName("a")), null));

  private static Heard heard(Epoch held, Held.Phase phase, HighWater recorded) {
    Card card =
        new Card(RUN, new NodeName("a"), true, true, 0, "v", Duration.ZERO, null, recorded, 2);
    Heartbeat heartbeat =
        new Heartbeat(
            card, new Claim.Listening(), null, List.of(), Duration.ZERO, List.of(), 1, 0, null);
    GroupReport group =
        new GroupReport(
            GROUP,
            NodeState.ELECTOR,
            held,
            Epoch.NONE,
            new Held(held, Profile.FAST.lease(), phase, Held.Continuity.STEADY),
            true,
            false,
            false,
            false,
            null,
            List.of(),
            List.of());
    Report report = new Report(1, List.of(group), Safeguards.NONE, NodeHealth.NONE);
    return Heard.NOBODY
        .heartbeat(heartbeat, Moment.ofMillis(1))
        .report(RUN.node(), report, Moment.ofMillis(1));
  }

  private static RestoreRules.Renewal judge(RestoreGuard guard, Epoch epoch, Heard heard) {
    return RestoreRules.judge(guard, new Renew(GROUP, epoch, RUN, 1, 0), heard);
  }

  private static LogHead head(RestoreGuard guard, Epoch restored) {
    return new LogHead(1, new UUID(3, 3), 5, 9, 20, 2, guard, restored);
  }

  @Test
  void aFloorIsInTheNextGenerationAndAboveAnEarlierOneFromTheSameEpoch() {
    assertThat(GUARD.floor().generation()).isEqualTo(HELD.generation() + 1);
    assertThat(RestoreGuard.above(HELD, TODAY + 5_000).floor()).isGreaterThan(GUARD.floor().next());
    assertThat(RestoreGuard.above(Epoch.NONE, TODAY).floor()).isEqualTo(Epoch.dated(TODAY));
    assertThat(RestoreGuard.above(HELD, -1).floor()).isGreaterThan(HELD);
  }

  @Test
  void anEpochBelowTheFloorIsRenewedOnlyForAHolderThatHasPromoted() {
    Heard granted = heard(HELD, Held.Phase.GRANTED, HighWater.NONE);
    Heard promoted = heard(HELD, Held.Phase.PROMOTED, HighWater.NONE);

    assertThat(judge(GUARD, HELD, promoted)).isEqualTo(RestoreRules.Renewal.ANSWER);
    assertThat(judge(GUARD, HELD, granted)).isEqualTo(RestoreRules.Renewal.RECALL);
    assertThat(judge(GUARD.waited(), HELD, granted)).isEqualTo(RestoreRules.Renewal.RECALL);
    assertThat(judge(GUARD, HELD, Heard.NOBODY)).isEqualTo(RestoreRules.Renewal.WAIT);
    assertThat(judge(GUARD, GUARD.floor().next(), Heard.NOBODY))
        .isEqualTo(RestoreRules.Renewal.ANSWER);
    assertThat(judge(RestoreGuard.NONE, HELD, granted)).isEqualTo(RestoreRules.Renewal.ANSWER);
  }

  @Test
  void aReportOrAStateFileProvesALostGrant() {
    Epoch later = GUARD.floor().next();
    Heard recorded = heard(HELD, Held.Phase.PROMOTED, new HighWater(later, Duration.ZERO));

    assertThat(
            RestoreRules.lostEpoch(
                AGREED, GUARD, heard(HELD, Held.Phase.PROMOTED, HighWater.of(AGREED))))
        .isNull();
    assertThat(
            RestoreRules.lostEpoch(
                AGREED, GUARD, heard(HELD.next(), Held.Phase.PROMOTED, HighWater.NONE)))
        .isEqualTo(HELD.next());
    assertThat(RestoreRules.lostEpoch(AGREED, GUARD, recorded)).isEqualTo(later);
  }

  @Test
  void theWaitIsTheLongestThatAnyNodeKnows() {
    Heard slow = heard(HELD, Held.Phase.PROMOTED, new HighWater(HELD, Duration.ofSeconds(20)));
    Duration own = Duration.ofSeconds(1);

    assertThat(RestoreRules.hasWaited(Duration.ofSeconds(20), own, AGREED, slow)).isFalse();
    assertThat(RestoreRules.hasWaited(Duration.ofSeconds(21), own, AGREED, slow)).isTrue();
    assertThat(RestoreRules.hasWaited(own, own, AGREED, Heard.NOBODY)).isFalse();
  }

  @Test
  void holdersStayUnlessEntriesAreKnownToBeLost() {
    assertThat(RestoreRules.restarted(AGREED, false, 0).groups()).isEqualTo(AGREED.groups());
    assertThat(RestoreRules.restarted(AGREED, false, 0).revision()).isGreaterThan(1_000_000);
    assertThat(RestoreRules.restarted(AGREED, true, TODAY).group(GROUP).holder()).isNull();
  }

  @Test
  void consentToALossOfDataDoesNotOutlastAPossibleRestore() {
    Agreed consenting = AGREED.replay(new Change.Steered(GROUP, false, null, true));

    assertThat(RestoreRules.restarted(consenting, false, 0).group(GROUP).acceptsLoss()).isFalse();
  }

  @Test
  void aLossIsRecordedOnce() {
    LogHead had = head(new RestoreGuard(HELD, false), Epoch.NONE);

    assertThat(RestoreRules.mustRecord(had, had)).isTrue();
    assertThat(RestoreRules.mustRecord(had, head(GUARD, Epoch.NONE))).isTrue();
    assertThat(RestoreRules.mustRecord(had, head(GUARD, GUARD.floor()))).isFalse();
    assertThat(RestoreRules.mustRecord(had, head(GUARD.waited(), Epoch.NONE))).isFalse();
  }
}
