package dev.koi.core.reason;

import dev.koi.core.replication.Blocker;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.PassedOver;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Survey;
import dev.koi.core.replication.SyncAssignment;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** The reasons of {@link dev.koi.core.replication} as text. */
public final class ReplicationWords {

  private ReplicationWords() {}

  /** What follows the name of a node. */
  public static String of(Condition condition) {
    return switch (condition) {
      case Condition.Usable c -> "is at position " + c.position();
      case Condition.NotHeard _ -> "is not heard";
      case Condition.NotReplicated _ -> "has no replicated service in this group";
      case Condition.Unsupported _ ->
          "has a replicated service, which needs cluster.electors and feature level 2";
      case Condition.Pending _ -> "has not reported its position";
      case Condition.CutOff _ -> "has no network path to the master";
      case Condition.PositionFailed _ -> "does not know how current its data is";
      case Condition.Wiped c ->
          c.position().isZero() ? "has no data" : "has lost data (position " + c.position() + ")";
      case Condition.Diverged c ->
          "has diverged (position " + c.position() + ", common history up to " + c.limit() + ")";
      case Condition.Behind c ->
          "is behind (position " + c.position() + ", needs " + c.needed() + ")";
      case Condition.Unverified c -> "may lack acknowledged writes (position " + c.position() + ")";
      case Condition.NotFollowing c ->
          switch (c.state()) {
            case JOINING -> "is still running follow";
            case FOLLOW_FAILED -> "is not following the master: follow failed";
            case IDLE, FOLLOWING, MASTER -> "is not following the master";
          };
    };
  }

  public static String of(Blocker blocker) {
    return switch (blocker) {
      case Blocker.Collecting b -> "waiting for " + list(b.nodes()) + " to report a final position";
      case Blocker.TooFewAnswers b ->
          "a failover could lose acknowledged writes: "
              + b.answers()
              + " of the "
              + b.needed()
              + " replicas needed have answered; "
              + of(b.missing());
      case Blocker.FirstGrant b ->
          "the first master is chosen when every node has reported its position; "
              + of(b.missing());
      case Blocker.Outdated b ->
          "the replica set is outdated: there may have been writes that this store has no record"
              + " of, so the most recent replica is not known"
              + (b.replicas().isEmpty() ? "" : "; " + of(b.replicas()));
      case Blocker.Restoring _ ->
          "a restore of its data has begun, and no node is promoted until that is finished";
      case Blocker.LagExceeded b ->
          (b.limit().master() == null
                  ? "the last position of the master is not known; "
                  : ("no replica that is ready is within max_failover_lag (%d)"
                          + " of the master's last known position %s; ")
                      .formatted(b.limit().max(), b.limit().master()))
              + of(b.replicas());
      case Blocker.Unverified b ->
          "etcd may have been restored from a snapshot, so any replica may hold the only copy of a"
              + " write; "
              + of(b.missing());
      case Blocker.NoneReady b ->
          "no replica that holds every acknowledged write is ready: waiting for " + list(b.nodes());
    };
  }

  public static String of(List<Survey.Entry> entries) {
    return entries.stream()
        .map(entry -> entry.node() + " " + of(entry.condition()))
        .collect(Collectors.joining(", "));
  }

  static String granted(ElectorReason.ReplicaGranted reason) {
    return "epoch "
        + reason.set().epoch()
        + " granted to "
        + reason.set().master()
        + ": "
        + (reason.named() ? "it was named" : chosen(reason))
        + "; "
        + of(reason.answers())
        + (reason.lag() == null ? "" : ". " + loss(reason.lag()));
  }

  private static String chosen(ElectorReason.ReplicaGranted reason) {
    PassedOver higher = reason.passedOver();
    if (higher == null) {
      return "ready, with the highest position";
    }
    String cause =
        switch (higher.cause()) {
          case NO_CANDIDATE -> "cannot be master now";
          case LAST_RESORT -> "is chosen last";
          case DISTANT -> "is distant";
          case NEWER_VERSION -> "has a version that a standby cannot follow";
          case MUST_RECOVER -> "must first recover from a crash";
        };
    return "ready; " + higher.node() + " has a higher position, but " + cause;
  }

  /** What an asynchronous failover has lost, as a sentence. */
  public static String loss(long lag) {
    return ("Replication is asynchronous: the last known lag was %d,"
            + " and later writes of the old master may be lost too.")
        .formatted(lag);
  }

  static String changed(ReplicaSet before, ReplicaSet after) {
    if (!before.promoted()) {
      return after.master()
          + " is promoted, standbys follow it; "
          + (after.lagLimit() == null ? sync(after.sync()) : "writes need no standby");
    }
    LagLimit limit = after.lagLimit();
    if (before.with(limit).equals(after)) {
      return limit == null
          ? "replication is synchronous again: no failover may lose a write"
          : "replication is asynchronous: a failover may lose writes, with a lag of up to "
              + limit.max();
    }
    if (limit != null && !before.sync().equals(after.sync())) {
      return "writes need no standby; "
          + (after.sync().standbys().isEmpty()
              ? "none follows"
              : "following: " + list(after.sync().names()));
    }
    if (after.sync().number() > before.sync().number() + 1) {
      return "etcd may have been restored, so the standbys are checked again; "
          + sync(after.sync());
    }
    if (!before.sync().equals(after.sync())) {
      return sync(after.sync());
    }
    return "the replica set is "
        + list(after.members())
        + "; "
        + (after.required() == 0
            ? "only the master is known to hold every acknowledged write"
            : "each acknowledged write is on " + (after.required() + 1) + " of them");
  }

  private static String sync(SyncAssignment sync) {
    if (sync.standbys().isEmpty()) {
      return sync.count() == 0 ? "writes need no standby" : "writes wait until there is a standby";
    }
    return sync.count() == 0
        ? "writes need no standby until one has caught up: " + list(sync.names())
        : "writes need " + sync.count() + " of the standbys " + list(sync.names());
  }

  public static String list(Collection<?> names) {
    return names.stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
