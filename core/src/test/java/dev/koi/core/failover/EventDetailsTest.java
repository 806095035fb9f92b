package dev.koi.core.failover;

import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Recall;
import dev.koi.core.message.EventDetail;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.BullyReason;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Relocation;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.reason.Reason;
import dev.koi.core.tenure.GiveUp;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The causes in docs/reference/failovers.md. */
class EventDetailsTest {

  private static final Epoch ONE = new Epoch(1);
  private static final NodeId A = Cast.node("a");
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void faultsAreUnplanned() {
    assertCause(
        "node-lost",
        false,
        new ElectorReason.Silent(DB, ONE, A, SECOND, SECOND),
        released(new Proof.Rebooted()),
        released(new Proof.Fenced()),
        released(new Proof.ConfirmedDead("ann", "")));
    assertCause(
        "daemon-lost", false, released(new Proof.TakenDown()), released(new Proof.Restarted()));
    assertCause("lease-lost", false, demotes(GiveUp.LAPSED), demotes(GiveUp.REVOKED));
    assertCause(
        "disk-stalled",
        false,
        new HolderReason.GuardsDemoted(DB, ONE, true),
        new HolderReason.GuardsFailed(DB, ONE, true));
    assertCause("service-failed", false, demotes(GiveUp.UNFIT));
    assertCause("guards-late", false, new ElectorReason.GuardsLate(DB, ONE, A));
  }

  @Test
  void aPauseKeepsItsLength() {
    assertThat(EventDetails.of(new BullyReason.WasPaused(SECOND)).silence()).isEqualTo(SECOND);
  }

  @Test
  void ordersAndSettingsArePlanned() {
    assertCause("move", true, recalled(Recall.MOVE));
    assertCause("demote", true, recalled(Recall.MANUAL));
    assertCause("drain", true, relocated(new Relocation.Drained()));
    assertCause("stop", true, released(new Proof.Stopped()), demotes(GiveUp.STOPPING));
    assertCause("failback", true, relocated(new Relocation.Failback(A, SECOND)));
    assertCause(
        "settings",
        true,
        relocated(new Relocation.ScopeChanged()),
        relocated(new Relocation.Replicated()),
        relocated(new Relocation.NotARunner()));
  }

  @Test
  void theConsequencesOfACauseNameNone() {
    assertThat(
            List.of(
                recalled(Recall.IDLE),
                released(new Proof.Demoted()),
                demotes(GiveUp.RECALLED),
                new HolderReason.Promotes(DB, ONE)))
        .allSatisfy(reason -> assertThat(EventDetails.of(reason)).isEqualTo(EventDetail.NONE));
  }

  @Test
  void removalFencingAndSilenceAreMarked() {
    assertThat(EventDetails.of(relocated(new Relocation.Removed())).code()).isEqualTo("removed");
    assertThat(EventDetails.of(new ElectorReason.Fencing(DB, ONE, A)).code()).isEqualTo("fencing");
    assertThat(EventDetails.of(new NodeReason.Silent(A, SECOND)))
        .isEqualTo(EventDetail.of("", SECOND));
    assertThat(
            EventDetails.of(new ElectorReason.Silent(DB, ONE, A, SECOND, Duration.ZERO)).silence())
        .isEqualTo(SECOND);
  }

  private static void assertCause(String word, boolean planned, Reason... reasons) {
    assertThat(reasons).extracting(reason -> EventDetails.of(reason).code()).containsOnly(word);
    assertThat(Cause.named(word).planned()).as(word).isEqualTo(planned);
  }

  private static Reason released(Proof proof) {
    return new ElectorReason.Released(DB, ONE, A, proof);
  }

  private static Reason recalled(Recall why) {
    return new ElectorReason.Recalled(DB, ONE, A, why, null);
  }

  private static Reason relocated(Relocation why) {
    return new ElectorReason.Relocated(DB, ONE, A, why);
  }

  private static Reason demotes(GiveUp why) {
    return new HolderReason.Demotes(DB, ONE, why);
  }
}
