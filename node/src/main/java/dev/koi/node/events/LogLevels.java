package dev.koi.node.events;

import dev.koi.core.agreed.Proof;
import dev.koi.core.message.Action;
import dev.koi.core.reason.BullyReason;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.reason.Reason;
import dev.koi.core.reason.RunnerReason;
import dev.koi.node.port.Journal.Level;

/**
 * The log level of each reason. ERROR: a script or a disk failed, or a person has to act. WARN:
 * something unplanned that koi handles by itself. INFO: planned work. TRACE: what happens every
 * status interval.
 */
final class LogLevels {

  private LogLevels() {}

  static Level of(Reason reason) {
    return switch (reason) {
      case RunnerReason r -> runner(r);
      case HolderReason r -> holder(r);
      case ElectorReason r -> elector(r);
      case NodeReason r -> node(r);
      case BullyReason r -> bully(r);
      case RaftReason r -> raft(r);
      case FoundingReason r -> founding(r);
    };
  }

  private static Level runner(RunnerReason reason) {
    return switch (reason) {
      case RunnerReason.Runs r when r.action() == Action.STATUS -> Level.TRACE;
      case RunnerReason.Done d when d.action() == Action.STATUS -> Level.TRACE;
      case RunnerReason.Looks _ -> Level.TRACE;
      case RunnerReason.Done d -> d.outcome().succeeded() ? Level.INFO : Level.WARN;
      case RunnerReason.Doubted d ->
          d.doubt() == RunnerReason.Doubt.NO_DEMOTE ? Level.INFO : Level.WARN;
      case RunnerReason.ScriptFailed _, RunnerReason.OutlivesKill _, RunnerReason.Unconfirmed _ ->
          Level.ERROR;
      case RunnerReason.MasterWithoutLease _, RunnerReason.FailedForGood _ -> Level.ERROR;
      case RunnerReason.SlaveThoughPromoted _, RunnerReason.StoppedByItself _ -> Level.ERROR;
      case RunnerReason.StartsAgain _ -> Level.WARN;
      case RunnerReason.OutOfTime _, RunnerReason.KilledAtLast _, RunnerReason.GivesUp _ ->
          Level.WARN;
      case RunnerReason.CutNow _, RunnerReason.HandsOff _, RunnerReason.CleansUp _ -> Level.WARN;
      case RunnerReason.RecoversLater _, RunnerReason.Vanished _, RunnerReason.Repaired _ ->
          Level.WARN;
      case RunnerReason.CheckFailed _, RunnerReason.RankingCheckFailed _ -> Level.WARN;
      case RunnerReason.NotChecked _ -> Level.WARN;
      case RunnerReason.SettingsChanged _, RunnerReason.RankingCheckPasses _ -> Level.INFO;
      case RunnerReason.Runs _,
          RunnerReason.Interrupted _,
          RunnerReason.NotPromotable _,
          RunnerReason.Promotable _,
          RunnerReason.Confirmed _,
          RunnerReason.KillsLeftovers _,
          RunnerReason.Recovers _,
          RunnerReason.Rests _,
          RunnerReason.RestIsOver _,
          RunnerReason.Joined _,
          RunnerReason.Forgotten _,
          RunnerReason.Disabled _ ->
          Level.INFO;
    };
  }

  private static Level holder(HolderReason reason) {
    return switch (reason) {
      case HolderReason.Demotes d ->
          switch (d.why()) {
            case RECALLED, NO_STANDBY_HERE, STOPPING -> Level.INFO;
            case UNFIT, LAPSED, REVOKED -> Level.WARN;
          };
      case HolderReason.Revoked _, HolderReason.GuardsDemoted _ -> Level.WARN;
      case HolderReason.Suspended _ -> Level.WARN;
      case HolderReason.Resumed _ -> Level.INFO;
      case HolderReason.GuardsFailed _ -> Level.ERROR;
      case HolderReason.Promotes _, HolderReason.IsMaster _, HolderReason.HasDemoted _ ->
          Level.INFO;
    };
  }

  private static Level elector(ElectorReason reason) {
    return switch (reason) {
      case ElectorReason.Waiting w -> isPlanned(w.obstacle()) ? Level.INFO : Level.WARN;
      case ElectorReason.Released r -> r.proof() instanceof Proof.Demoted ? Level.INFO : Level.WARN;
      case ElectorReason.Unconfirmed _ -> Level.ERROR;
      case ElectorReason.Silent _, ElectorReason.Fencing _, ElectorReason.GuardsLate _ ->
          Level.WARN;
      case ElectorReason.NeverTaken _, ElectorReason.NeverConfirmed _ -> Level.WARN;
      case ElectorReason.TargetUnfit _ -> Level.WARN;
      case ElectorReason.Relocated r
          when r.why() instanceof ElectorReason.Relocation.Outranked
              || r.why() instanceof ElectorReason.Relocation.Unsteady
              || r.why() instanceof ElectorReason.Relocation.CutOff ->
          Level.WARN;
      case ElectorReason.MoveGivenUp _, ElectorReason.MoveOvertaken _ -> Level.WARN;
      case ElectorReason.LossAccepted _, ElectorReason.MoveUndone _ -> Level.WARN;
      case ElectorReason.ReplicasChanged c ->
          c.after().required() < c.before().required() ? Level.WARN : Level.INFO;
      case ElectorReason.ReplicaGranted _, ElectorReason.ReplicationEnded _ -> Level.INFO;
      case ElectorReason.Granted _,
          ElectorReason.Adopted _,
          ElectorReason.Recalled _,
          ElectorReason.Relocated _,
          ElectorReason.MaintenanceExpired _,
          ElectorReason.OrdersDropped _,
          ElectorReason.StoreReplaced _,
          ElectorReason.TargetReached _ ->
          Level.INFO;
    };
  }

  /** An operator asked for it, or it is the fixed wait of a start. */
  private static boolean isPlanned(Obstacle obstacle) {
    return obstacle instanceof Obstacle.Manual
        || obstacle instanceof Obstacle.Maintenance
        || obstacle instanceof Obstacle.GroupMaintenance
        || obstacle instanceof Obstacle.NotRun
        || obstacle instanceof Obstacle.Settling
        || obstacle instanceof Obstacle.CollectingPositions
        || obstacle instanceof Obstacle.LeaseBefore;
  }

  private static Level node(NodeReason reason) {
    return switch (reason) {
      case NodeReason.NotReloaded _, NodeReason.StateUnsaved _, NodeReason.StoreFull _ ->
          Level.ERROR;
      case NodeReason.StoreTroubled _ -> Level.ERROR;
      case NodeReason.StoreUsable _ -> Level.INFO;
      case NodeReason.RolledOut r -> r.failed() ? Level.ERROR : Level.INFO;
      case NodeReason.DaemonGone _, NodeReason.Silent _ -> Level.WARN;
      case NodeReason.Begins _,
          NodeReason.Stops _,
          NodeReason.HeardAgain _,
          NodeReason.Ordered _,
          NodeReason.MaintenanceExpired _,
          NodeReason.ClusterMaintenanceExpired _,
          NodeReason.Rereads _,
          NodeReason.Reloaded _,
          NodeReason.RoomAgain _ ->
          Level.INFO;
    };
  }

  private static Level bully(BullyReason reason) {
    return switch (reason) {
      case BullyReason.LeaderSilent _, BullyReason.LeaderDeaf _, BullyReason.LeaderGone _ ->
          Level.WARN;
      case BullyReason.WasPaused _, BullyReason.StoreBeside _ -> Level.WARN;
      case BullyReason.HeardLeader _,
          BullyReason.LeaderVouchedFor _,
          BullyReason.NobodyLeads _,
          BullyReason.LeaderGaveUp _,
          BullyReason.BetterCandidate _,
          BullyReason.Unopposed _,
          BullyReason.BetterLeader _,
          BullyReason.Named _ ->
          Level.INFO;
    };
  }

  private static Level raft(RaftReason reason) {
    return switch (reason) {
      case RaftReason.DiskFailed _ -> Level.ERROR;
      case RaftReason.NobodyLeads n -> n.lost() == null ? Level.INFO : Level.WARN;
      case RaftReason.QuorumLost _, RaftReason.HandoverFailed _, RaftReason.Forgot _ -> Level.WARN;
      case RaftReason.ContinuesAlone c ->
          c.cause() == RaftReason.PeerLoss.LEFT ? Level.INFO : Level.WARN;
      case RaftReason.Stands _,
          RaftReason.TiebreakChanged _,
          RaftReason.Bidden _,
          RaftReason.Succeeds _,
          RaftReason.Won _,
          RaftReason.WonInEtcd _,
          RaftReason.Follows _,
          RaftReason.LaterTerm _,
          RaftReason.VoteGiven _,
          RaftReason.VoteRefused _,
          RaftReason.Diverged _,
          RaftReason.SnapshotBegun _,
          RaftReason.SnapshotInstalled _,
          RaftReason.MembersChanged _,
          RaftReason.MembersVoided _,
          RaftReason.Removed _,
          RaftReason.HandsOver _ ->
          Level.INFO;
    };
  }

  private static Level founding(FoundingReason reason) {
    return switch (reason) {
      case FoundingReason.NamedTwice _, FoundingReason.NotListed _, FoundingReason.TwoClusters _ ->
          Level.WARN;
      case FoundingReason.Founded _,
          FoundingReason.Joining _,
          FoundingReason.Missing _,
          FoundingReason.NotYetAgreed _ ->
          Level.INFO;
    };
  }
}
