package dev.koi.core.failover;

import dev.koi.core.agreed.Proof;
import dev.koi.core.message.EventDetail;
import dev.koi.core.reason.BullyReason;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Relocation;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.reason.RankingWords;
import dev.koi.core.reason.Reason;
import dev.koi.core.reason.ReplicationWords;
import java.time.Duration;
import java.util.List;

/** Takes from a reason what {@link FailoverAssembly} needs. */
public final class EventDetails {

  // The codes that are no cause.
  static final String REMOVED = "removed";
  static final String FENCING = "fencing";
  static final String REPLICA = "replica";

  private EventDetails() {}

  public static EventDetail of(Reason reason) {
    if (reason instanceof NodeReason.Ordered order) {
      return new EventDetail(order.order(), Duration.ZERO, order.by(), order.why(), List.of());
    }
    if (reason instanceof NodeReason.Silent silent) {
      return EventDetail.of("", silent.silence());
    }
    if (reason instanceof BullyReason.WasPaused paused) {
      return EventDetail.of("", paused.gap());
    }
    if (reason instanceof HolderReason.Suspended suspended) {
      return EventDetail.of("", suspended.paused());
    }
    if (reason instanceof ElectorReason.Silent silent) {
      return EventDetail.of(Cause.NODE_LOST.word(), silent.silence());
    }
    if (reason instanceof ElectorReason.ReplicaGranted granted && granted.lag() != null) {
      return new EventDetail(
          REPLICA, Duration.ZERO, null, ReplicationWords.loss(granted.lag()), List.of());
    }
    if (reason instanceof ElectorReason.Relocated relocated
        && relocated.why() instanceof Relocation.Outranked outranked) {
      return new EventDetail(
          code(reason), Duration.ZERO, null, RankingWords.failing(outranked.failing()), List.of());
    }
    return EventDetail.of(code(reason), Duration.ZERO);
  }

  private static String code(Reason reason) {
    if (reason instanceof ElectorReason.Recalled recalled) {
      return switch (recalled.why()) {
        case MOVE -> Cause.MOVE.word();
        case MANUAL -> Cause.DEMOTE.word();
        case IDLE -> "";
      };
    }
    if (reason instanceof ElectorReason.Relocated relocated) {
      return switch (relocated.why()) {
        case Relocation.Removed _ -> REMOVED;
        case Relocation.Drained _ -> Cause.DRAIN.word();
        case Relocation.Failback _ -> Cause.FAILBACK.word();
        case Relocation.Outranked _ -> Cause.RANKING_CHECK.word();
        case Relocation.Unsteady _ -> Cause.SUSPENSIONS.word();
        case Relocation.CutOff _ -> Cause.STANDBYS_UNREACHED.word();
        case Relocation.Apart _ -> Cause.APART_FROM.word();
        case Relocation.ScopeChanged _, Relocation.Replicated _, Relocation.NotARunner _ ->
            Cause.SETTINGS.word();
      };
    }
    if (reason instanceof ElectorReason.Released released) {
      return switch (released.proof()) {
        case Proof.Demoted _ -> "";
        case Proof.Stopped _ -> Cause.STOP.word();
        case Proof.TakenDown _, Proof.Restarted _ -> Cause.DAEMON_LOST.word();
        case Proof.Rebooted _, Proof.Fenced _, Proof.ConfirmedDead _ -> Cause.NODE_LOST.word();
      };
    }
    if (reason instanceof HolderReason.Demotes demotes) {
      return switch (demotes.why()) {
        case RECALLED -> "";
        case UNFIT -> Cause.SERVICE_FAILED.word();
        case NO_STANDBY_HERE -> Cause.STANDBY_OF.word();
        case STOPPING -> Cause.STOP.word();
        case LAPSED, REVOKED -> Cause.LEASE_LOST.word();
      };
    }
    if ((reason instanceof HolderReason.GuardsDemoted demoted && demoted.diskStalled())
        || (reason instanceof HolderReason.GuardsFailed failed && failed.diskStalled())) {
      return Cause.DISK_STALLED.word();
    }
    if (reason instanceof ElectorReason.GuardsLate) {
      return Cause.GUARDS_LATE.word();
    }
    if (reason instanceof ElectorReason.Fencing) {
      return FENCING;
    }
    return reason instanceof ElectorReason.ReplicaGranted ? REPLICA : "";
  }
}
