package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How a replica set changes, in an order that keeps its invariant. A new sync assignment is
 * committed together with its new members and with a lower {@code required}, before the master
 * applies it. Members leave, and {@code required} rises, only after the master has applied the
 * assignment and enough standbys have reached the position that it read afterwards. Every step is
 * in the agreed state, so a new leader continues where the old one stopped.
 */
public final class SetChanges {

  /** How long a standby may be silent or not following before the master stops waiting for it. */
  public static final Duration GRACE = Duration.ofSeconds(3);

  /** The same from the start of its {@code follow} until it has reported a position. */
  public static final Duration GRACE_WHILE_JOINING = Duration.ofSeconds(5);

  /** Older branches are merged, which can only make more replicas count as diverged. */
  static final int MAX_BRANCHES = 8;

  /**
   * The result of one evaluation.
   *
   * @param next the set to commit; null if it stays
   * @param awaitsPositions whether a higher monitored position may lead to a change
   */
  public record Step(@Nullable ReplicaSet next, boolean awaitsPositions) {}

  private SetChanges() {}

  /**
   * The set that is committed with a grant.
   *
   * @param before the agreed set, also an outdated one; null if there is none
   * @param marksLoss whether the feature level allows {@link ReplicaSet.Branch#lossy}
   * @param leaving the nodes that are not expected to follow the new master soon
   */
  public static ReplicaSet granted(
      @Nullable ReplicaSet before,
      Epoch epoch,
      Succession.Grant grant,
      HeardReplicas heard,
      boolean marksLoss,
      Set<NodeId> leaving) {
    Replica master = grant.to();
    ReplicationPolicy policy = Objects.requireNonNull(heard.report(master)).policy();
    SortedSet<Replica> members = new TreeSet<>();
    SortedSet<Replica> standbys = new TreeSet<>();
    int required = 0;
    // Without a proof, no earlier data is known to be part of the new history.
    List<ReplicaSet.Branch> history = List.of(new ReplicaSet.Branch(epoch, Position.ZERO));
    if (before != null) {
      SortedSet<Replica> former = new TreeSet<>(before.sync().standbys());
      former.add(before.master());
      former.remove(master);
      former.removeIf(node -> policy.hasSyncScript() && isBarred(node, heard));
      if (!policy.hasSyncScript()) {
        standbys.addAll(former);
      } else if (!grant.mayLose()) {
        standbys.addAll(former);
        standbys.removeIf(node -> heard.report(node) == null);
        ZoneStandbys zones = ZoneStandbys.of(master, heard);
        if (zones != null) {
          standbys = zones.atGrant(standbys, before.epoch(), grant.start(), leaving);
          former.removeIf(node -> zones.isRequired() && !zones.isRemote(node));
        }
        fillUp(standbys, former, master, policy);
      }
      if (!grant.mayLose()) {
        members.addAll(before.members());
        required = before.required();
        if (formerMasterMayBeBehind(before, grant, heard, policy)) {
          required = Math.max(0, required - 1); // SAFETY D3
        }
        boolean lossy = marksLoss && grant.lag() != null;
        history = branched(before.history(), new ReplicaSet.Branch(epoch, grant.start(), lossy));
      }
    }
    members.addAll(standbys);
    members.add(master);
    int count = wantedCount(policy, standbys);
    return new ReplicaSet(
        before == null ? 1 : before.version() + 1,
        epoch,
        master,
        grant.start(),
        false,
        members,
        Math.min(required, Math.min(count, standbys.size())),
        new SyncAssignment(before == null ? 1 : before.sync().number() + 1, standbys, count),
        history,
        policy.maxLag() == null ? null : new LagLimit(policy.maxLag(), null));
  }

  /** Whether the node's own settings keep it from acknowledging writes. */
  static boolean isBarred(Replica node, HeardReplicas heard) {
    ReplicaReport report = heard.report(node);
    return report != null && !report.policy().mayAcknowledge();
  }

  /**
   * A crashed master may have lost writes, and without a {@code sync} script it may know only a
   * lower bound of its position. That shows while it is the last master, but after this grant its
   * answer would count like that of a standby.
   */
  private static boolean formerMasterMayBeBehind(
      ReplicaSet before, Succession.Grant grant, HeardReplicas heard, ReplicationPolicy policy) {
    ReplicaReport report = heard.report(before.master());
    ReplicaReport.FinalAnswer answer = report == null ? null : report.answer();
    Position position = answer == null ? null : answer.position();
    return !before.master().equals(grant.to())
        && (position == null ? !policy.hasSyncScript() : !position.reaches(grant.start()));
  }

  private static List<ReplicaSet.Branch> branched(
      List<ReplicaSet.Branch> before, ReplicaSet.Branch latest) {
    List<ReplicaSet.Branch> history = new ArrayList<>();
    boolean lossy = latest.lossy();
    for (ReplicaSet.Branch branch : before) {
      if (branch.position().reaches(latest.position())) {
        lossy |= branch.lossy(); // the latest limits more, and takes its place
      } else {
        history.add(branch);
      }
    }
    history.add(new ReplicaSet.Branch(latest.epoch(), latest.position(), lossy));
    if (history.size() > MAX_BRANCHES) {
      ReplicaSet.Branch oldest = history.removeFirst();
      ReplicaSet.Branch next = history.getFirst();
      history.set(
          0,
          new ReplicaSet.Branch(next.epoch(), oldest.position(), oldest.lossy() || next.lossy()));
    }
    return history;
  }

  /** How long this standby may stay in its condition; null if there is nothing wrong with it. */
  public static @Nullable Duration grace(Condition standby) {
    if (standby instanceof Condition.Usable) {
      return null;
    }
    return standby.equals(new Condition.NotFollowing(ReplicaReport.State.JOINING))
            || standby instanceof Condition.Pending
        ? GRACE_WHILE_JOINING
        : GRACE;
  }

  /**
   * The next change while the set's epoch is held.
   *
   * @param overdue the standbys whose {@link #grace} is over
   * @param relieved the standbys that shall not acknowledge, because of a drain or their zone
   */
  public static Step next(
      ReplicaSet set, HeardReplicas heard, Set<Replica> overdue, Set<Replica> relieved) {
    ReplicaReport master = heard.report(set.master());
    if (master == null || !master.isMasterOf(set.epoch())) {
      return new Step(null, false);
    }
    if (!set.promoted()) {
      return new Step(changed(set, set.members(), set.required(), set.sync()), false);
    }
    if (set.required() > 0 && ReplicaReport.Applied.UNPROTECTED.equals(master.applied())) {
      // SAFETY D6: a new leader may still have a report that has applied the old number.
      SyncAssignment old = set.sync();
      var renumbered = new SyncAssignment(old.number() + 1, old.standbys(), old.count());
      return new Step(changed(set, set.members(), 0, renumbered), false);
    }
    ReplicationPolicy policy = master.policy();
    LagLimit limit = set.lagLimit();
    if (!Objects.equals(policy.maxLag(), limit == null ? null : Long.valueOf(limit.max()))) {
      // SAFETY D7: a limit begins before the master stops waiting, and ends before it waits again.
      Position earlier = limit == null ? null : limit.master();
      Position known = master.isEmptied() ? earlier : master.position();
      return new Step(
          set.with(policy.maxLag() == null ? null : new LagLimit(policy.maxLag(), known)), false);
    }
    SyncAssignment sync = set.sync();
    SortedSet<Replica> standbys = wantedStandbys(set, heard, overdue, relieved, policy);
    int caughtUp = caughtUp(set, heard, sync.standbys());
    int wanted = wantedCount(policy, standbys);
    // Writes would stall if the master had to wait for a standby that is still far behind.
    boolean gradual = policy.hasSyncScript() && !policy.blocks();
    int count = gradual ? Math.min(wanted, Math.max(sync.count(), caughtUp)) : wanted;
    if (!standbys.equals(sync.standbys()) || count != sync.count()) {
      return new Step(assigned(set, standbys, count), false);
    }
    SortedSet<Replica> members = new TreeSet<>(standbys);
    members.add(set.master());
    boolean shrinks = !members.equals(set.members());
    int proven = Math.min(count, caughtUp);
    if (proven > set.required() || (shrinks && proven == set.required())) {
      return new Step(changed(set, members, proven, sync), false);
    }
    return new Step(null, shrinks || set.required() < Math.min(wanted, standbys.size()));
  }

  /** The set with the master's current position (SAFETY D7); null if it has that, or needs none. */
  public static @Nullable ReplicaSet recorded(ReplicaSet set, HeardReplicas heard) {
    LagLimit limit = set.lagLimit();
    ReplicaReport master = heard.report(set.master());
    return limit == null
            || master == null
            || !master.isMasterOf(set.epoch())
            || master.isEmptied()
            || Objects.equals(limit.master(), master.position())
        ? null
        : set.with(new LagLimit(limit.max(), master.position()));
  }

  /** The first step of {@code koi replica forget}: the members leave as any others do. */
  public static ReplicaSet forget(
      ReplicaSet set, Collection<Replica> lost, ReplicationPolicy policy) {
    SortedSet<Replica> standbys = new TreeSet<>(set.sync().standbys());
    standbys.removeAll(lost);
    return assigned(set, standbys, Math.min(set.sync().count(), wantedCount(policy, standbys)));
  }

  /**
   * How many of these standbys hold all writes from before the current assignment; -1 until it is
   * applied.
   */
  static int caughtUp(ReplicaSet set, HeardReplicas heard, Collection<Replica> standbys) {
    ReplicaReport master = heard.report(set.master());
    ReplicaReport.Applied applied = master == null ? null : master.applied();
    if (applied == null || applied.number() != set.sync().number()) {
      return -1;
    }
    int count = 0;
    for (Replica node : standbys) {
      if (heard.standby(node, set.epoch()) instanceof Condition.Usable(Position position)
          && position.reaches(applied.position())) {
        count++;
      }
    }
    return count;
  }

  private static SortedSet<Replica> wantedStandbys(
      ReplicaSet set,
      HeardReplicas heard,
      Set<Replica> overdue,
      Set<Replica> relieved,
      ReplicationPolicy policy) {
    SortedSet<Replica> following = new TreeSet<>(heard.reports().keySet());
    following.removeIf(node -> !(heard.standby(node, set.epoch()) instanceof Condition.Usable));
    SortedSet<Replica> standbys = new TreeSet<>(set.sync().standbys());
    if (policy.hasSyncScript()) {
      standbys.removeAll(overdue);
      standbys.addAll(following);
      standbys.removeIf(node -> isBarred(node, heard) || relieved.contains(node));
      SortedSet<Replica> former = new TreeSet<>(set.sync().standbys());
      former.removeIf(node -> isBarred(node, heard) || relieved.contains(node));
      fillUp(standbys, former, set.master(), policy);
    } else {
      // Any follower may acknowledge, even one that koi does not hear, so silence removes nobody.
      following.add(set.master());
      standbys.removeIf(node -> heard.report(node) == null && isReplaced(node, following));
      standbys.addAll(heard.reports().keySet());
    }
    standbys.remove(set.master());
    return standbys;
  }

  /**
   * With {@code block}, lost standbys stay while they are needed: writes resume when one returns.
   */
  private static void fillUp(
      SortedSet<Replica> standbys,
      SortedSet<Replica> former,
      Replica master,
      ReplicationPolicy policy) {
    for (Replica node : former) {
      if (policy.blocks()
          && standbys.size() < policy.syncReplicas()
          && !isReplaced(node, standbys)
          && !isReplaced(node, List.of(master))) {
        standbys.add(node);
      }
    }
  }

  /** Whether one of the others is the same node after a reinstallation or a new name. */
  private static boolean isReplaced(Replica node, Collection<Replica> others) {
    return others.stream()
        .anyMatch(other -> other.id().equals(node.id()) != other.name().equals(node.name()));
  }

  private static int wantedCount(ReplicationPolicy policy, SortedSet<Replica> standbys) {
    int names = (int) standbys.stream().map(Replica::name).distinct().count();
    return policy.blocks() && policy.hasSyncScript()
        ? policy.syncReplicas()
        : Math.min(policy.syncReplicas(), names);
  }

  private static ReplicaSet assigned(ReplicaSet set, SortedSet<Replica> standbys, int count) {
    SortedSet<Replica> members = new TreeSet<>(set.members());
    members.addAll(standbys);
    int required = Math.min(set.required(), Math.min(count, standbys.size()));
    return changed(
        set, members, required, new SyncAssignment(set.sync().number() + 1, standbys, count));
  }

  private static ReplicaSet changed(
      ReplicaSet set, SortedSet<Replica> members, int required, SyncAssignment sync) {
    return new ReplicaSet(
        set.version() + 1,
        set.epoch(),
        set.master(),
        set.start(),
        true,
        members,
        required,
        sync,
        set.history(),
        set.lagLimit());
  }
}
