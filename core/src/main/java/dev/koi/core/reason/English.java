package dev.koi.core.reason;

import dev.koi.core.agreed.Proof;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.ElectorReason.Preference;
import dev.koi.core.reason.ElectorReason.Relocation;
import java.time.Duration;
import java.util.function.Function;

/**
 * The one place where reasons become sentences: the log, {@code koi status} and the transcripts of
 * the tests say the same.
 */
public final class English {

  private final Function<NodeId, String> names;

  private English(Function<NodeId, String> names) {
    this.names = names;
  }

  /** The reason as a sentence without its full stop. */
  public static String of(Reason reason, Function<NodeId, String> names) {
    English english = new English(names);
    return switch (reason) {
      case BullyReason bully -> english.bully(bully);
      case ElectorReason elector -> english.elector(elector);
      case FoundingReason founding -> FoundingWords.say(founding);
      case HolderReason holder -> NodeWords.say(holder);
      case NodeReason node -> NodeWords.say(node, names);
      case RaftReason raft -> RaftWords.say(raft);
      case RunnerReason runner -> RunnerWords.say(runner);
    };
  }

  /** Why a node may or may not be master of a group. The names go into the commands that help. */
  public static String of(Fitness fitness, String node, String group) {
    return switch (fitness) {
      case Fitness.Fit _ -> "ready";
      case Fitness.FailedLately f ->
          "failed " + millis(f.ago()) + " ago, so it is chosen last for up to " + millis(f.forgottenAfter());
      case Fitness.NotTaken n ->
          "did not take its last grant, " + millis(n.ago()) + " ago, so it is chosen last for up to "
              + millis(n.forgottenAfter());
      case Fitness.Unsteady _ -> "it was suspended repeatedly as master, so it is chosen last";
      case Fitness.GuardsLate _ -> "its guards are late, so it is chosen last";
      case Fitness.Differs d -> "its " + d.service() + " differs from the others', so they are chosen first";
      case Fitness.Lacks l -> "it lacks " + l.service() + ", which others have, so they are chosen first";
      case Fitness.CannotDemote _ -> "its demote or stop script cannot be run, so it is chosen last";
      case Fitness.ClockApart _ -> "its clock rate differs from the leader's by 2 % or more";
      case Fitness.ClassTooWeak c ->
          "its koi.conf asks for class " + c.asked().word() + ", and the leader's for "
              + c.offered().word();
      case Fitness.CannotKeep c -> "cannot hold class " + c.kind().word() + ": " + need(c.kind());
      case Fitness.NoRunner _ -> "not a runner";
      case Fitness.NotHeard _ -> "not heard";
      case Fitness.NoReport _ -> "has not reported its services";
      case Fitness.NotReady n -> notReady(n.state());
      case Fitness.StillHolds h -> "holds epoch " + h.epoch();
      case Fitness.BeingFenced _ -> "a fence agent is running and may still power it off";
      case Fitness.NoEcho _ -> "does not hear this leader";
      case Fitness.NotListed _ -> "not listed in the group's runners";
      case Fitness.Stopped s ->
          s.isPackage()
              ? "the package does not run there (koi package run " + group + " on that node starts it)"
              : "the group is stopped there (koi start " + node + " --group " + group + " starts it)";
      case Fitness.DataUnfit d -> "it " + ReplicationWords.of(d.condition());
      case Fitness.Excluded e -> e.why();
      case Fitness.Distant _ -> "it is a distant copy, which becomes master only by order";
      case Fitness.Drained _ -> "drained (koi undrain " + node + " ends it)";
      case Fitness.InMaintenance _ -> "in maintenance (koi maintenance off --node " + node + " ends it)";
    };
  }

  private static String notReady(String state) {
    return state.equals("Live")
        ? "a service is not ready to be promoted: it is starting or stopping, or its status returned 93"
        : "its services are not ready (state " + state + ")";
  }

  private static String need(GroupClass kind) {
    return switch (kind) {
      case GRACEFUL -> "nothing is needed";
      case CRASH_ONLY -> "its guards have no cgroup v2";
      case WATCHDOG -> "its guards have no watchdog device with the required timeout";
      case FENCE -> "no agent can fence it";
    };
  }

  /** Why something asked of consensus will not be done. */
  public static String of(RaftReason.Refusal refusal) {
    return RaftWords.say(refusal);
  }

  /** What stands in the way of a grant. */
  public static String of(Obstacle obstacle, Function<NodeId, String> names) {
    return new English(names).obstacle(obstacle);
  }

  /** How it is known that a holder is down. */
  public static String of(Proof proof) {
    return switch (proof) {
      case Proof.Demoted _ -> "it has demoted";
      case Proof.Stopped _ -> "it has demoted, and its daemon stops cleanly";
      case Proof.TakenDown _ -> "its guards demoted it without the daemon";
      case Proof.Rebooted _ -> "its machine has rebooted";
      case Proof.Restarted _ -> "its daemon has restarted and cleaned up";
      case Proof.Fenced _ -> "it was fenced";
      case Proof.ConfirmedDead c ->
          c.by() + " confirmed that it is permanently down" + (c.reason().isEmpty() ? "" : ": " + c.reason());
    };
  }

  private String obstacle(Obstacle obstacle) {
    return switch (obstacle) {
      case Obstacle.Manual m ->
          m.group().equals(GroupName.DEFAULT)
              ? "manual mode (koi elect ends it)"
              : "manual mode (koi elect --group " + m.group() + " ends it)";
      case Obstacle.Maintenance _ -> "maintenance (koi maintenance off ends it)";
      case Obstacle.NoQuorum q ->
          "only " + q.followers() + " of " + q.needed() + " needed electors follow";
      case Obstacle.Settling s -> "waiting up to " + millis(s.remaining()) + " for more nodes to appear";
      case Obstacle.AddressInUse _ -> "this node waits until another host gives up the address";
      case Obstacle.AddressNotFree _ ->
          "the other node is not heard, and ARP probes have not shown that the group's address is free";
      case Obstacle.PromisesStand p ->
          "an earlier lease may still be valid: " + p.free() + " of " + p.needed()
              + " needed electors have released it";
      case Obstacle.LeaseBefore l ->
          "a lease from before this store may be valid for " + millis(l.remaining()) + " more";
      case Obstacle.HeldBefore h ->
          name(h.node()) + " holds epoch " + h.epoch() + ", which this store did not grant";
      case Obstacle.PromotedElsewhere e ->
          name(e.node()) + " may still be promoted without a lease, and must be demoted first";
      case Obstacle.OtherMode o ->
          "elector " + name(o.node()) + " runs without a store: list the electors in its"
              + " cluster.electors too, and restart it";
      case Obstacle.OtherBackend o -> "elector " + name(o.node()) + " has another store.backend";
      case Obstacle.OtherStore o ->
          "elector " + name(o.node()) + " belongs to another store, " + o.store();
      case Obstacle.CollectingPositions c -> ReplicationWords.of(c.blocker());
      case Obstacle.DataAtRisk d -> ReplicationWords.of(d.blocker());
      case Obstacle.NoCandidate _ -> "no runner is ready";
      case Obstacle.NotDeclared _ -> "the group is not declared (add it to koi.conf and run koi reconfigure)";
      case Obstacle.GroupMaintenance m ->
          "maintenance (koi maintenance off --group " + m.group() + " ends it)";
      case Obstacle.NotRun n -> "the package runs on no node (koi package run " + n.group() + " starts it)";
      case Obstacle.ResourceInUse r ->
          r.resource() + " is still in use by group " + r.by() + " on " + name(r.node());
    };
  }

  private String bully(BullyReason reason) {
    return switch (reason) {
      case BullyReason.WasPaused p ->
          "listening again: this daemon was paused for " + millis(p.gap());
      case BullyReason.HeardLeader h -> "following " + name(h.leader()) + ": it leads";
      case BullyReason.LeaderVouchedFor v ->
          "following " + name(v.leader()) + ": " + name(v.witness()) + " hears it";
      case BullyReason.NobodyLeads n ->
          "candidate: no leader was heard for " + millis(n.silence());
      case BullyReason.LeaderSilent l ->
          "lost leader " + name(l.leader()) + ": silent for " + millis(l.silence());
      case BullyReason.LeaderGaveUp g ->
          "lost leader " + name(g.leader()) + ": it stepped down";
      case BullyReason.LeaderDeaf d ->
          "lost leader " + name(d.leader()) + ": it has no quorum and does not hear this node";
      case BullyReason.StoreBeside s ->
          "not electing a leader: " + name(s.member())
              + " belongs to a store, and this elector to none; write"
              + " cluster.electors here as on the others, and restart it";
      case BullyReason.BetterCandidate b -> "listening: candidate " + name(b.other()) + " ranks higher";
      case BullyReason.Unopposed u -> "leading: unopposed for " + millis(u.claimed());
      case BullyReason.BetterLeader b ->
          "following " + name(b.other()) + ": it ranks higher of two leaders";
      case BullyReason.LeaderGone g ->
          name(g.successor()) + " leads: the daemon of " + name(g.leader()) + " is gone";
      case BullyReason.Named n ->
          name(n.successor()) + " leads: " + name(n.by()) + " stopped and named it as successor";
    };
  }

  private String elector(ElectorReason reason) {
    return reason.group() + ": " + switch (reason) {
      case ElectorReason.Granted g ->
          "epoch " + g.epoch() + " granted to " + name(g.to()) + ": " + preference(g.because());
      case ElectorReason.Adopted a ->
          "epoch " + a.epoch() + " adopted: " + name(a.from()) + " holds it from the previous leader";
      case ElectorReason.Released r ->
          r.proof() instanceof Proof.Demoted
              ? "epoch " + r.epoch() + " released by " + name(r.by()) + ": " + of(r.proof())
              : "the group can move from " + name(r.by()) + " now: " + of(r.proof())
                  + " (epoch " + r.epoch() + ")";
      case ElectorReason.Unconfirmed u ->
          "failover is blocked, epoch " + u.epoch() + " cannot expire: " + name(u.by())
              + " may still be promoted, its demotion is not confirmed";
      case ElectorReason.Fencing f ->
          "fencing " + name(f.holder()) + ": it may still be promoted under epoch " + f.epoch();
      case ElectorReason.Silent s ->
          "epoch " + s.epoch() + " expired: no lease renewal from " + name(s.holder()) + " for "
              + millis(s.silence()) + " (limit " + millis(s.bound()) + ")";
      case ElectorReason.NeverTaken n ->
          "epoch " + n.epoch() + " withdrawn: " + name(n.holder()) + " never renewed the lease";
      case ElectorReason.NeverConfirmed n ->
          "epoch " + n.epoch() + " withdrawn: no quorum ever confirmed it for " + name(n.holder());
      case ElectorReason.Recalled r ->
          "epoch " + r.epoch() + " recalled from " + name(r.holder()) + ": " + recall(r);
      case ElectorReason.GuardsLate g ->
          "epoch " + g.epoch() + " recalled from " + name(g.holder())
              + ": its guards are late, those of others are not";
      case ElectorReason.Relocated r ->
          "epoch " + r.epoch() + " recalled from " + name(r.holder()) + ": " + relocation(r.why());
      case ElectorReason.MaintenanceExpired _ -> "maintenance ended: the time given with --for is over";
      case ElectorReason.StoreReplaced r ->
          "given up: the distant node " + name(r.by()) + " has taken over with a new store";
      case ElectorReason.OrdersDropped _ -> "manual mode and pending move dropped: the group was removed";
      case ElectorReason.TargetReached t -> name(t.target()) + " holds the lease, as requested";
      case ElectorReason.TargetUnfit t ->
          "move cancelled: " + name(t.target()) + " cannot be master: "
              + of(t.why(), name(t.target()), t.group().text());
      case ElectorReason.ReplicaGranted g -> ReplicationWords.granted(g);
      case ElectorReason.LossAccepted l ->
          "data loss accepted: " + name(l.to()) + " may lack acknowledged writes; "
              + ReplicationWords.of(l.answers());
      case ElectorReason.MoveGivenUp m ->
          "move given up, " + name(m.master()) + " stays master: " + name(m.node()) + " " + m.why();
      case ElectorReason.MoveOvertaken m ->
          "move cancelled: the master was lost before " + name(m.target()) + " was ready";
      case ElectorReason.MoveUndone m ->
          "move undone, " + name(m.back()) + " stays master: " + name(m.target()) + " cannot be master: "
              + of(m.why(), name(m.target()), m.group().text());
      case ElectorReason.ReplicasChanged c -> ReplicationWords.changed(c.before(), c.after());
      case ElectorReason.ReplicationEnded _ -> "replica set dropped: the service is no longer replicated";
      case ElectorReason.Waiting w -> "no master: " + obstacle(w.obstacle());
    };
  }

  private String recall(ElectorReason.Recalled recalled) {
    return switch (recalled.why()) {
      case MANUAL -> "manual mode was requested";
      case IDLE -> "it has not started to promote, and another node is ready";
      case MOVE ->
          recalled.target() == null
              ? "a move to another node was requested"
              : "a move to " + name(recalled.target()) + " was requested";
    };
  }

  private String relocation(Relocation why) {
    return switch (why) {
      case Relocation.Removed _ -> "the group was removed";
      case Relocation.ScopeChanged _ -> "the group's type or resources changed";
      case Relocation.Unsteady _ -> "it keeps being suspended, and another node was steady";
      case Relocation.CutOff _ -> "writes wait for standbys that it cannot reach";
      case Relocation.Replicated _ -> "the group has a replicated service now, so positions are compared";
      case Relocation.NotARunner _ -> "the node is no longer listed in the group's runners";
      case Relocation.Apart _ -> "its service has not started yet, and apart_from prefers another node";
      case Relocation.Drained _ -> "the node is drained";
      case Relocation.Failback f ->
          "failback to preferred node " + name(f.to()) + ", which has been ready for " + millis(f.delay());
      case Relocation.Outranked o ->
          RankingWords.failing(o.failing()) + " there, and " + name(o.by()) + " is better";
    };
  }

  private static String preference(Preference preference) {
    return switch (preference) {
      case NAMED -> "it was named";
      case LONGEST_UP -> "ready, and up the longest";
      case PREFERRED -> "ready, and preferred";
      case APART -> "ready, and master of no group that apart_from separates from it";
      case FEWEST_MASTERS -> "ready, and master of the fewest groups";
      case USABLE -> "ready, and clients could not use another node that is";
      case STEADY -> "ready, and another ready node keeps losing its leader";
      case FEWEST_FAILING_CHECKS -> "ready, and best by the ranking checks";
      case NOBODY_ELSE -> "it failed recently, but is the only candidate";
      case NOBODY_TAKES -> "it did not take its last grant, but is the only candidate";
      case ALL_UNSTEADY -> "it was suspended repeatedly, but there is no better candidate";
      case ALL_LATE -> "its guards are late, but so are those of all others";
      case ALL_CANNOT_DEMOTE -> "its demote or stop script cannot be run, but there is no better candidate";
      case ALL_DIFFER -> "a service differs from the others', but there is no better candidate";
      case ALL_LACK -> "it lacks a service that others have, but there is no better candidate";
    };
  }

  private String name(NodeId id) {
    return names.apply(id);
  }

  /** In milliseconds, or in seconds from 10 s on. */
  public static String millis(Duration duration) {
    long millis = duration.toMillis();
    return millis < 10_000 ? millis + " ms" : duration.toSeconds() + " s";
  }
}
