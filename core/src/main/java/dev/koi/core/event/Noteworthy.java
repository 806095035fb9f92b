package dev.koi.core.event;

import dev.koi.core.message.Happening;
import dev.koi.core.message.Happening.Subject;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.BullyReason;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.English;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.reason.Reason;
import dev.koi.core.reason.RunnerReason;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Which reasons a person wants to read who is woken at night, and as what. The log has all of them. Each
 * new reason is decided on here, or nothing compiles.
 */
public final class Noteworthy {

  /** A daemon that begins, or a machine that is busy, stands still for less now and then. */
  private static final Duration LONG_PAUSE = Duration.ofMillis(500);

  private final Function<NodeId, NodeName> names;

  private Noteworthy(Function<NodeId, NodeName> names) {
    this.names = names;
  }

  /** Its kind and whom it is about. */
  private record Matter(What what, Subject subject, @Nullable Duration took) {

    private Matter(What what, Subject subject) {
      this(what, subject, null);
    }
  }

  /**
   * What is to be told, null if it is for the log alone.
   *
   * @param group of a runner's reason, null for others: they say it themselves
   */
  public static @Nullable Happening of(
      Reason reason, @Nullable GroupName group, Function<NodeId, NodeName> names) {
    Noteworthy noteworthy = new Noteworthy(names);
    Matter matter =
        switch (reason) {
          case BullyReason bully -> noteworthy.bully(bully);
          case ElectorReason elector -> noteworthy.elector(elector);
          case FoundingReason founding -> founding(founding);
          case HolderReason holder -> holder(holder);
          case NodeReason node -> noteworthy.node(node);
          case RaftReason raft -> raft(raft);
          case RunnerReason runner -> runner(runner, group);
        };
    return matter == null
        ? null
        : new Happening(
            matter.what.word(),
            matter.subject,
            matter.took,
            English.of(reason, id -> names.apply(id).text()));
  }

  private @Nullable Matter bully(BullyReason reason) {
    return switch (reason) {
      case BullyReason.WasPaused p when p.gap().compareTo(LONG_PAUSE) < 0 -> null;
      case BullyReason.WasPaused _ -> new Matter(What.PAUSED, Subject.NONE);
      case BullyReason.LeaderSilent l -> new Matter(What.LEADER_LOST, about(l.leader()));
      case BullyReason.LeaderGaveUp l -> new Matter(What.LEADER_LOST, about(l.leader()));
      case BullyReason.LeaderDeaf l -> new Matter(What.LEADER_LOST, about(l.leader()));
      case BullyReason.Unopposed _ -> new Matter(What.LEADER, Subject.NONE);
      case BullyReason.BetterLeader b -> new Matter(What.LEADER, about(b.other()));
      case BullyReason.LeaderGone g -> new Matter(What.LEADER, about(g.successor()));
      case BullyReason.Named n -> new Matter(What.LEADER, about(n.successor()));
      case BullyReason.HeardLeader _, BullyReason.LeaderVouchedFor _ -> null;
      case BullyReason.NobodyLeads _, BullyReason.BetterCandidate _, BullyReason.StoreBeside _ -> null;
    };
  }

  private @Nullable Matter elector(ElectorReason reason) {
    return switch (reason) {
      case ElectorReason.Granted r -> held(What.GRANTED, r, r.epoch(), r.to());
      case ElectorReason.Adopted r -> held(What.ADOPTED, r, r.epoch(), r.from());
      case ElectorReason.Released r -> held(What.RELEASED, r, r.epoch(), r.by());
      case ElectorReason.Unconfirmed r -> held(What.UNCONFIRMED, r, r.epoch(), r.by());
      case ElectorReason.Fencing r -> held(What.UNCONFIRMED, r, r.epoch(), r.holder());
      case ElectorReason.Silent r -> held(What.LAPSED, r, r.epoch(), r.holder());
      case ElectorReason.NeverTaken r -> held(What.WITHDRAWN, r, r.epoch(), r.holder());
      case ElectorReason.NeverConfirmed r -> held(What.WITHDRAWN, r, r.epoch(), r.holder());
      case ElectorReason.Recalled r -> held(What.RECALLED, r, r.epoch(), r.holder());
      case ElectorReason.GuardsLate r -> held(What.RECALLED, r, r.epoch(), r.holder());
      case ElectorReason.Relocated r -> held(What.RECALLED, r, r.epoch(), r.holder());
      case ElectorReason.MaintenanceExpired r -> held(What.ORDER, r, null, null);
      case ElectorReason.OrdersDropped r -> held(What.ORDER, r, null, null);
      case ElectorReason.StoreReplaced r -> held(What.ORDER, r, null, null);
      case ElectorReason.TargetReached r -> held(What.ORDER, r, null, r.target());
      case ElectorReason.TargetUnfit r -> held(What.ORDER, r, null, r.target());
      case ElectorReason.ReplicaGranted r -> held(What.GRANTED, r, r.set().epoch(), r.set().master().id());
      case ElectorReason.LossAccepted r -> held(What.DATA_LOSS_ACCEPTED, r, r.epoch(), r.to());
      case ElectorReason.MoveGivenUp r -> held(What.ORDER, r, null, r.node());
      case ElectorReason.MoveOvertaken r -> held(What.ORDER, r, null, r.target());
      case ElectorReason.MoveUndone r -> held(What.MOVE_UNDONE, r, null, r.target());
      case ElectorReason.ReplicasChanged r -> held(What.REPLICAS, r, r.after().epoch(), null);
      case ElectorReason.ReplicationEnded r -> held(What.REPLICAS, r, null, null);
      case ElectorReason.Waiting r when r.obstacle() instanceof ElectorReason.Obstacle.CollectingPositions ->
          null;
      case ElectorReason.Waiting r -> held(What.NO_MASTER, r, null, null);
    };
  }

  private Matter held(
      What what, ElectorReason reason, @Nullable Epoch epoch, @Nullable NodeId node) {
    NodeName name = node == null ? null : names.apply(node);
    return new Matter(what, new Subject(reason.group(), null, epoch, name));
  }

  /** While it only waits for others to start it says nothing: a new cluster always does. */
  private static @Nullable Matter founding(FoundingReason reason) {
    return switch (reason) {
      case FoundingReason.Founded _, FoundingReason.Joining _ -> new Matter(What.MEMBERS, Subject.NONE);
      case FoundingReason.NamedTwice _, FoundingReason.NotListed _, FoundingReason.TwoClusters _ ->
          new Matter(What.MEMBERS, Subject.NONE);
      case FoundingReason.Missing _, FoundingReason.NotYetAgreed _ -> null;
    };
  }

  private static Matter holder(HolderReason reason) {
    Subject subject = new Subject(reason.group(), null, reason.epoch(), null);
    return switch (reason) {
      case HolderReason.Promotes _ -> new Matter(What.PROMOTING, subject);
      case HolderReason.IsMaster r -> new Matter(What.PROMOTED, subject, r.after());
      case HolderReason.Suspended _ -> new Matter(What.SUSPENDED, subject);
      case HolderReason.Resumed r -> new Matter(What.RESUMED, subject, r.after());
      case HolderReason.Demotes _ -> new Matter(What.DEMOTING, subject);
      case HolderReason.HasDemoted r -> new Matter(What.DEMOTED, subject, r.after());
      case HolderReason.Revoked _, HolderReason.GuardsDemoted _ -> new Matter(What.CUT, subject);
      case HolderReason.GuardsFailed _ -> new Matter(What.UNCONFIRMED, subject);
    };
  }

  private Matter node(NodeReason reason) {
    return switch (reason) {
      case NodeReason.Begins _ -> new Matter(What.BEGINS, Subject.NONE);
      case NodeReason.Stops _ -> new Matter(What.STOPS, Subject.NONE);
      case NodeReason.DaemonGone r -> new Matter(What.DAEMON_GONE, about(r.node()));
      case NodeReason.Silent r -> new Matter(What.SILENT, about(r.node()));
      case NodeReason.HeardAgain r -> new Matter(What.HEARD_AGAIN, about(r.node()), r.silence());
      case NodeReason.MaintenanceExpired r -> new Matter(What.ORDER, about(r.node()));
      case NodeReason.ClusterMaintenanceExpired _ -> new Matter(What.ORDER, Subject.NONE);
      case NodeReason.Ordered _ -> new Matter(What.ORDER, Subject.NONE);
      case NodeReason.RolledOut _ -> new Matter(What.CONFIGURATION, Subject.NONE);
      case NodeReason.Rereads _, NodeReason.Reloaded _, NodeReason.NotReloaded _ ->
          new Matter(What.CONFIGURATION, Subject.NONE);
      case NodeReason.StoreTroubled _, NodeReason.StoreUsable _ -> new Matter(What.STORE, Subject.NONE);
      case NodeReason.StateUnsaved _, NodeReason.StoreFull _, NodeReason.RoomAgain _ ->
          new Matter(What.DISK, Subject.NONE);
    };
  }

  /** Who stands, votes and follows is for the log: what comes of it is who leads. */
  private static @Nullable Matter raft(RaftReason reason) {
    return switch (reason) {
      case RaftReason.NobodyLeads n when n.lost() == null -> null;
      case RaftReason.NobodyLeads n -> new Matter(What.LEADER_LOST, about(n.lost()));
      case RaftReason.Won _, RaftReason.WonInEtcd _ -> new Matter(What.LEADER, Subject.NONE);
      case RaftReason.QuorumLost _, RaftReason.Removed _ -> new Matter(What.LEADER_LOST, Subject.NONE);
      case RaftReason.HandsOver h -> new Matter(What.LEADER_MOVES, about(h.to()));
      case RaftReason.HandoverFailed h -> new Matter(What.LEADER_MOVES, about(h.to()));
      case RaftReason.MembersChanged _, RaftReason.MembersVoided _ -> new Matter(What.MEMBERS, Subject.NONE);
      case RaftReason.TiebreakChanged _ -> new Matter(What.MEMBERS, Subject.NONE);
      case RaftReason.ContinuesAlone c -> new Matter(What.MEMBERS, about(c.peer()));
      case RaftReason.DiskFailed _ -> new Matter(What.DISK, Subject.NONE);
      case RaftReason.Forgot f -> new Matter(What.DISK, about(f.member()));
      case RaftReason.Stands _, RaftReason.Bidden _, RaftReason.Succeeds _, RaftReason.Follows _ -> null;
      case RaftReason.LaterTerm _, RaftReason.VoteGiven _, RaftReason.VoteRefused _ -> null;
      case RaftReason.Diverged _, RaftReason.SnapshotBegun _, RaftReason.SnapshotInstalled _ -> null;
    };
  }

  /** Of scripts only what went wrong: that a group is promoted, and how long it took, is told as a whole. */
  private static @Nullable Matter runner(RunnerReason reason, @Nullable GroupName group) {
    return switch (reason) {
      case RunnerReason.ScriptFailed r -> of(What.SCRIPT_FAILED, group, r.service());
      case RunnerReason.MasterWithoutLease r -> of(What.SERVICE, group, r.service());
      case RunnerReason.SlaveThoughPromoted r -> of(What.SERVICE, group, r.service());
      case RunnerReason.StoppedByItself r -> of(What.SERVICE, group, r.service());
      case RunnerReason.StartsAgain r -> of(What.SERVICE, group, r.service());
      case RunnerReason.NotPromotable r -> of(What.SERVICE, group, r.service());
      case RunnerReason.NotChecked r -> of(What.SERVICE, group, r.service());
      case RunnerReason.CheckFailed r -> of(What.SERVICE, group, r.service());
      case RunnerReason.RankingCheckFailed r -> of(What.RANKING_CHECK, group, r.service());
      case RunnerReason.RankingCheckPasses r -> of(What.RANKING_CHECK, group, r.service());
      case RunnerReason.Repaired r -> of(What.REPAIRED, group, r.service());
      case RunnerReason.SettingsChanged r -> of(What.SERVICE, group, r.service());
      case RunnerReason.Promotable r -> of(What.SERVICE, group, r.service());
      case RunnerReason.Vanished r -> of(What.SERVICE, group, r.service());
      case RunnerReason.Disabled r -> of(What.SERVICE, group, r.service());
      case RunnerReason.Unconfirmed r -> of(What.UNCONFIRMED, group, r.service());
      case RunnerReason.CutNow _, RunnerReason.HandsOff _ -> of(What.CUT, group, null);
      case RunnerReason.RecoversLater _, RunnerReason.FailedForGood _ -> of(What.FAILED, group, null);
      case RunnerReason.Recovers _ -> of(What.RECOVERS, group, null);
      case RunnerReason.Rests _, RunnerReason.RestIsOver _ -> of(What.MAINTENANCE, group, null);
      case RunnerReason.Runs _, RunnerReason.Done _, RunnerReason.Interrupted _ -> null;
      case RunnerReason.OutOfTime _, RunnerReason.KilledAtLast _, RunnerReason.GivesUp _ -> null;
      case RunnerReason.Doubted _, RunnerReason.Confirmed _, RunnerReason.Looks _ -> null;
      case RunnerReason.KillsLeftovers _, RunnerReason.OutlivesKill _ -> null;
      case RunnerReason.CleansUp _, RunnerReason.Joined _, RunnerReason.Forgotten _ -> null;
    };
  }

  private static Matter of(What what, @Nullable GroupName group, @Nullable ServiceName service) {
    return new Matter(what, new Subject(group, service, null, null));
  }

  private Subject about(NodeId node) {
    return new Subject(null, null, null, names.apply(node));
  }

  private static Subject about(@Nullable MemberId member) {
    return member == null ? Subject.NONE : new Subject(null, null, null, member.name());
  }
}
