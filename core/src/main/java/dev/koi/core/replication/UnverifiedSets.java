package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rules for a replica set that was agreed before a possible restore of etcd (SAFETY D5). The
 * restore may have removed later changes of the set, and later grants, so such a set does not say
 * where the acknowledged writes are.
 *
 * <p>The evidence that ends this state is in the set itself, so it survives changes of the leader:
 * an epoch above the floor of the restore guard, or a sync assignment that is numbered from it.
 */
public final class UnverifiedSets {

  private UnverifiedSets() {}

  /**
   * Whether nothing has shown the set to be current since the latest possible restore.
   *
   * @param floor of the restore guard; {@link Epoch#NONE} if the store cannot go back
   */
  public static boolean isUnverified(ReplicaSet set, Epoch floor) {
    // Each floor begins a generation. A number from a later one was made in another store.
    long assignments = set.sync().number() - floor.number();
    boolean numberedFromFloor = assignments > 0 && assignments <= Integer.MAX_VALUE;
    return !floor.equals(Epoch.NONE) && !set.epoch().isAfter(floor) && !numberedFromFloor;
  }

  /** What still holds if changes of the set were lost: its master has every write of its epoch. */
  public static ReplicaSet masterOnly(ReplicaSet set) {
    return withoutRequiredStandbys(set, set.version(), set.promoted(), set.sync());
  }

  /**
   * The next set once the master is known to have held its epoch all along. The new number makes
   * the master apply the assignment again, so standbys count only after they have caught up (D4).
   */
  public static ReplicaSet verified(ReplicaSet set, Epoch floor) {
    SyncAssignment again =
        new SyncAssignment(floor.number() + 1, set.sync().standbys(), set.sync().count());
    return withoutRequiredStandbys(set, set.version() + 1, true, again);
  }

  /**
   * Restricts a survey of {@link #masterOnly}. A node stores its epoch before it promotes, so a
   * lost grant is ruled out when every node that could have received one has reported.
   *
   * @param absent the nodes without a report that may have the service
   */
  public static Survey restricted(
      Survey survey, HeardReplicas heard, SortedMap<NodeName, Condition> absent) {
    ReplicaSet set = survey.set();
    if (set == null || (absent.isEmpty() && heard.reports().keySet().containsAll(set.members()))) {
      return survey;
    }
    SortedMap<NodeName, Condition> others = new TreeMap<>(absent);
    set.members().forEach(member -> others.remove(member.name()));
    return new Survey(set, false, survey.conditions(), others, null, false);
  }

  private static ReplicaSet withoutRequiredStandbys(
      ReplicaSet set, long version, boolean promoted, SyncAssignment sync) {
    return new ReplicaSet(
        version,
        set.epoch(),
        set.master(),
        set.start(),
        promoted,
        set.members(),
        0,
        sync,
        set.history());
  }
}
