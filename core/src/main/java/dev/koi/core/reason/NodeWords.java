package dev.koi.core.reason;

import dev.koi.core.name.NodeId;
import dev.koi.core.tenure.GiveUp;
import java.time.Duration;
import java.util.function.Function;

/** What becomes of nodes, and of what they hold, in English. */
final class NodeWords {

  private NodeWords() {}

  static String say(NodeReason reason, Function<NodeId, String> names) {
    return switch (reason) {
      case NodeReason.Begins b -> b.name() + " is starting, node " + b.node();
      case NodeReason.Stops s -> "stopping: " + s.why();
      case NodeReason.DaemonGone g ->
          "the daemon of " + names.apply(g.node()) + " is gone: its guard reported the exit";
      case NodeReason.Silent s ->
          names.apply(s.node()) + " is not heard: no message for " + time(s.silence());
      case NodeReason.HeardAgain h ->
          names.apply(h.node()) + " is heard again, after " + time(h.silence());
      case NodeReason.ClusterMaintenanceExpired _ ->
          "maintenance of the cluster ended: the time given with --for is over";
      case NodeReason.MaintenanceExpired m ->
          "maintenance of " + names.apply(m.node()) + " ended: the time given with --for is over";
      case NodeReason.Ordered o ->
          "order " + o.order()
              + (o.by() == null ? "" : ", by " + o.by())
              + (o.why() == null ? "" : ": " + o.why());
      case NodeReason.Rereads r -> "reloading the configuration: " + r.why();
      case NodeReason.Reloaded r -> r.what();
      case NodeReason.RolledOut r -> r.what();
      case NodeReason.NotReloaded _ ->
          "the configuration has errors: nothing is changed; run `koi config check`";
      case NodeReason.StateUnsaved s ->
          "the state cannot be saved, so this node cannot become master: " + s.why();
      case NodeReason.StoreFull f ->
          "the disk of the store is full or read-only: " + f.why()
              + "\nnext: free disk space, or make it writable; koi checks again every " + time(f.looksEach())
              + ". If dmesg shows errors of the file system, repair it and remove the folder store";
      case NodeReason.StoreTroubled t -> t.what() + "; " + t.next();
      case NodeReason.StoreUsable _ -> "the store in etcd works again";
      case NodeReason.RoomAgain _ -> "the store has disk space again: this elector resumes";
    };
  }

  static String say(HolderReason reason) {
    return reason.group() + ": " + switch (reason) {
      case HolderReason.Promotes p -> "promoting, epoch " + p.epoch();
      case HolderReason.IsMaster m -> "master after " + time(m.after()) + ", epoch " + m.epoch();
      case HolderReason.Suspended s ->
          "suspended, epoch " + s.epoch() + ": " + why(GiveUp.LAPSED)
              + (s.paused().isZero() ? "" : "; this daemon did not run for " + time(s.paused()));
      case HolderReason.Resumed r -> "resumed after " + time(r.after()) + ", epoch " + r.epoch();
      case HolderReason.Demotes d -> "demoting, epoch " + d.epoch() + ": " + why(d.why());
      case HolderReason.HasDemoted d -> "demoted after " + time(d.after()) + ", epoch " + d.epoch();
      case HolderReason.Revoked r ->
          "lease revoked: the leader had already ended epoch " + r.epoch()
              + (r.current().equals(r.epoch()) ? "" : "; the latest epoch is " + r.current());
      case HolderReason.GuardsDemoted g ->
          "the guards have confirmed the demotion, epoch " + g.epoch()
              + (g.diskStalled() ? "; a stalled disk had delayed it" : "");
      case HolderReason.GuardsFailed g ->
          "the guards could not confirm the demotion, epoch " + g.epoch()
              + (g.diskStalled() ? ": a process waits for a stalled disk" : "") + "; they try again";
    };
  }

  private static String why(GiveUp why) {
    return switch (why) {
      case RECALLED -> "the leader asked for it";
      case UNFIT -> "its services failed, or cannot be promoted";
      case NO_STANDBY_HERE -> "it follows a standby (standby_of)";
      case STOPPING -> "this node is stopping";
      case LAPSED -> "the lease was not renewed in time";
      case REVOKED -> "the leader revoked the lease";
    };
  }

  private static String time(Duration duration) {
    long millis = duration.toMillis();
    return millis < 10_000 ? millis + " ms" : duration.toSeconds() + " s";
  }
}
