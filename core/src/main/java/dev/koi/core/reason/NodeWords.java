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
      case NodeReason.Begins b -> b.name() + " begins, node " + b.node();
      case NodeReason.Stops s -> "stopping: " + s.why();
      case NodeReason.DaemonGone g ->
          "the daemon of " + names.apply(g.node()) + " is gone: its guard says so";
      case NodeReason.Silent s ->
          names.apply(s.node()) + " is not heard any more, since " + time(s.silence());
      case NodeReason.HeardAgain h ->
          names.apply(h.node()) + " is heard again, after " + time(h.silence());
      case NodeReason.MaintenanceExpired m ->
          "maintenance of " + names.apply(m.node()) + " ended: the time given with --for is over";
      case NodeReason.Ordered o ->
          "order " + o.order()
              + (o.by() == null ? "" : ", by " + o.by())
              + (o.why() == null ? "" : ": " + o.why());
      case NodeReason.Rereads r -> "the configuration is read again: " + r.why();
      case NodeReason.Reloaded r -> r.what();
      case NodeReason.NotReloaded _ -> "the configuration has mistakes: nothing is changed";
      case NodeReason.StateUnsaved s ->
          "the state cannot be saved, so no epoch is taken here: " + s.why();
      case NodeReason.StoreFull f ->
          "the disk of the store is full: " + f.why() + "\nnext: make room; it is looked for every "
              + time(f.looksEach());
      case NodeReason.RoomAgain _ -> "there is room for the store again: this elector goes on";
    };
  }

  static String say(HolderReason reason) {
    return reason.group() + ": " + switch (reason) {
      case HolderReason.Promotes p -> "promoting, epoch " + p.epoch();
      case HolderReason.IsMaster m -> "master after " + time(m.after()) + ", epoch " + m.epoch();
      case HolderReason.Demotes d -> "demoting, epoch " + d.epoch() + ": " + why(d.why());
      case HolderReason.HasDemoted d -> "demoted after " + time(d.after()) + ", epoch " + d.epoch();
      case HolderReason.Revoked r -> "epoch " + r.epoch() + " revoked, " + r.current() + " is in force";
      case HolderReason.GuardsDemoted g ->
          "the guards have demoted it for certain, epoch " + g.epoch();
      case HolderReason.GuardsFailed g ->
          "the guards could not demote it for certain, epoch " + g.epoch() + "; they try again";
    };
  }

  private static String why(GiveUp why) {
    return switch (why) {
      case RECALLED -> "the leader asked for it";
      case UNFIT -> "its services failed, or cannot be promoted";
      case STOPPING -> "it stops";
      case LAPSED -> "nobody confirmed the lease in time";
      case REVOKED -> "another epoch is in force";
    };
  }

  private static String time(Duration duration) {
    long millis = duration.toMillis();
    return millis < 10_000 ? millis + " ms" : duration.toSeconds() + " s";
  }
}
