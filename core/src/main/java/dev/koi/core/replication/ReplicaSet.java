package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The agreed state of a group's replication. Its invariant: every acknowledged write is on the
 * master and on at least {@code required} other members. The constructor checks what keeps that
 * true for new writes.
 *
 * @param version grows by one with each change
 * @param epoch of the latest grant
 * @param master who got that grant; it stays here after the epoch has ended
 * @param start the master's position at that grant
 * @param promoted whether the master has promoted the service, so that standbys can follow it
 * @param members the master, the standbys of {@code sync}, and former ones that are still needed
 * @param required at most the count of {@code sync}, and less while a higher count is being
 *     introduced
 * @param history where the data of the latest epochs begins, oldest first; see {@link #limit}
 * @param lagLimit null unless replication is asynchronous
 */
public record ReplicaSet(
    long version,
    Epoch epoch,
    Replica master,
    Position start,
    boolean promoted,
    SortedSet<Replica> members,
    int required,
    SyncAssignment sync,
    List<Branch> history,
    @Nullable LagLimit lagLimit) {

  /** A synchronous set. */
  public ReplicaSet(
      long version,
      Epoch epoch,
      Replica master,
      Position start,
      boolean promoted,
      SortedSet<Replica> members,
      int required,
      SyncAssignment sync,
      List<Branch> history) {
    this(version, epoch, master, start, promoted, members, required, sync, history, null);
  }

  /**
   * Data from before {@code epoch} belongs to its history only up to {@code position}.
   *
   * @param lossy whether a lag limit has given up acknowledged writes beyond that position
   */
  public record Branch(Epoch epoch, Position position, boolean lossy) {
    public Branch(Epoch epoch, Position position) {
      this(epoch, position, false);
    }
  }

  public ReplicaSet {
    members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
    history = List.copyOf(history);
    if (!members.contains(master)
        || !members.containsAll(sync.standbys())
        || sync.standbys().contains(master)) {
      throw new IllegalArgumentException(
          "the master and its standbys are distinct members of the set");
    }
    if (required < 0 || required > sync.count() || required >= members.size()) {
      throw new IllegalArgumentException("a replica set cannot count on " + required + " standbys");
    }
  }

  /**
   * Whether the set was made for this grant. If not, the replicated service must not be promoted.
   */
  public boolean isOf(Epoch granted) {
    return epoch.equals(granted);
  }

  /**
   * Whether a node may run {@code follow} for the epoch that is held. Without a {@code sync} script
   * any follower may acknowledge writes, so it must be a member first.
   */
  public boolean mayFollow(Epoch held, Replica node, boolean hasSyncScript) {
    return isOf(held)
        && promoted
        && !node.id().equals(master.id())
        && (hasSyncScript || sync.standbys().contains(node));
  }

  /**
   * The highest position up to which data of this lineage is part of the current history; null if
   * all of it is. A replica above it has diverged.
   */
  public @Nullable Position limit(Epoch lineage) {
    return history.stream()
        .filter(branch -> branch.epoch().isAfter(lineage))
        .map(Branch::position)
        .min(Comparator.naturalOrder())
        .orElse(null);
  }

  /**
   * Whether data of this lineage may hold acknowledged writes that the master lacks (SAFETY D9). A
   * grant without a proof branches at zero. Below level 4 no branch is marked as lossy, so each one
   * counts while replication is asynchronous.
   */
  public boolean mayLackWritesOf(Epoch lineage) {
    return history.stream()
        .filter(branch -> branch.epoch().isAfter(lineage))
        .anyMatch(branch -> branch.position().isZero() || branch.lossy() || lagLimit != null);
  }

  /** How many members must answer so that one of them holds every acknowledged write. */
  public int quorum() {
    return members.size() - required;
  }

  /** What the acknowledgement of a write needs of a replica. */
  public enum Part {
    MASTER,
    /** Every write waits for it. */
    SYNC,
    /** Every write waits for some of the standbys, of which it is one. */
    QUORUM,
    /** It is no longer a standby of the assignment, but the master may still count on it. */
    LEAVING,
    /** No write waits for it. */
    ASYNC,
  }

  public Part partOf(NodeId node) {
    if (master.id().equals(node)) {
      return Part.MASTER;
    }
    if (sync.count() > 0 && sync.standbys().stream().anyMatch(each -> each.id().equals(node))) {
      return quorum() == 1 ? Part.SYNC : Part.QUORUM;
    }
    boolean member = members.stream().anyMatch(each -> each.id().equals(node));
    return member && (required > 0 || sync.count() > 0) ? Part.LEAVING : Part.ASYNC;
  }

  /** The next version, with this limit. */
  public ReplicaSet with(@Nullable LagLimit next) {
    return new ReplicaSet(
        version + 1, epoch, master, start, promoted, members, required, sync, history, next);
  }

  /** Whether the two differ at most in their versions and in the master's recorded position. */
  public boolean isLike(ReplicaSet other) {
    return withoutProgress().equals(other.withoutProgress());
  }

  private ReplicaSet withoutProgress() {
    LagLimit limit = lagLimit == null ? null : new LagLimit(lagLimit.max(), null);
    return new ReplicaSet(
        0, epoch, master, start, promoted, members, required, sync, history, limit);
  }

  /**
   * The set while one node's data is replaced by a restore. It is of no epoch, so it is outdated
   * (SAFETY D8).
   */
  public ReplicaSet beforeRestore() {
    return new ReplicaSet(
        version + 1, Epoch.NONE, master, start, promoted, members, required, sync, history);
  }

  /** Whether it comes from {@link #beforeRestore}. */
  public boolean awaitsRestore() {
    return epoch.equals(Epoch.NONE);
  }

  /** Whether the next change of the set may be waiting for the standbys' positions. */
  public boolean isChanging() {
    return members.size() > sync.standbys().size() + 1
        || (lagLimit == null
            && required < Math.min(Math.max(1, sync.count()), sync.standbys().size()));
  }
}
