package dev.koi.core.replica;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.lease.Goal;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.runner.ReplicatedService;
import java.time.Duration;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a {@link ReplicaRunner} decides by.
 *
 * @param service null if the group has no replicated service that can be used
 * @param goal of the group's services
 * @param group as agreed; null while no leader is heard, and when this node leaves the group
 * @param held the epoch that this node has taken and is not giving up; {@link Epoch#NONE} if there
 *     is none
 * @param durable the record as it is on disk
 * @param interval between two monitoring calls
 * @param clusterMembers the store's members and the nodes that joined; empty if they are not known
 * @param distant whether this node is a copy for disasters
 */
public record ReplicaConditions(
    @Nullable ReplicatedService service,
    Goal goal,
    @Nullable GroupState group,
    Epoch held,
    DataRecord durable,
    Duration interval,
    SortedSet<NodeName> clusterMembers,
    WallTime wall,
    boolean distant) {

  /**
   * The time of day, for the schedule of backups and for what a distant node says it lacks.
   *
   * @param seconds since 1970
   * @param zoneOffset of the local time, in seconds
   */
  public record WallTime(long seconds, long zoneOffset) {
    /** For a service without a schedule. */
    public static final WallTime UNUSED = new WallTime(0, 0);
  }

  /**
   * Whether the daemon may run scripts: not in maintenance, and not while the group is taken down
   * by force.
   */
  boolean mayRun() {
    return switch (goal) {
      case Goal.Up _, Goal.Down _, Goal.Master _ -> true;
      case Goal.Rest _, Goal.HandsOff _, Goal.Cut _ -> false;
    };
  }
}
