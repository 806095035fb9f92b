package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replication of one group.
 *
 * @param syncReplicas the {@code sync_replicas} of the master; null if it is not heard
 * @param syncCount how many standbys the master is told to wait for
 * @param required on how many members beside the master every acknowledged write is known to be
 * @param quorum how many members must report their position for a failover; 0 before the first
 *     grant
 * @param replicas the members and the other nodes that have the service, by name
 * @param maxFailoverLag how far behind its master a replica may be at a failover; null unless
 *     replication is asynchronous
 * @param lastBackupMillis when the last backup ended; 0 if there is none, null if the service does
 *     not say
 * @param archiverFailing whether a replica fails to archive its log; null if none archives it
 */
@Json
public record ReplicationView(
    @Nullable Integer syncReplicas,
    int syncCount,
    int required,
    int quorum,
    List<Node> replicas,
    @Nullable Long maxFailoverLag,
    @Nullable Long lastBackupMillis,
    @Nullable Boolean archiverFailing) {

  public ReplicationView {
    replicas = Checks.list(replicas, "replication.replicas");
  }

  /**
   * One replica.
   *
   * @param state {@code master}, {@code promoting}, {@code following}, {@code joining}, {@code
   *     follow-failed}, {@code not-following}, {@code answered}, {@code no-position}, {@code
   *     wiped}, {@code diverged}, {@code no-service} or {@code not-heard}
   * @param member whether it is in the replica set
   * @param synchronous whether its acknowledgements count
   * @param position the last monitored one, or the final one while there is no master; null if none
   *     is known
   * @param lag behind the master, in the unit of the position's last number; null if that is not
   *     known
   * @param restartPending what only a restart would apply; null if nothing
   * @param setAside the copies of its data that are no longer in use; null if there is none
   * @param completeness while there is no master: {@code complete} (it has every acknowledged
   *     write), {@code behind}, stale (the last master went on without it) or {@code unknown}; null
   *     if it has given no position, or no leader answers
   * @param losesLeast true for the replica that {@code koi elect --accept-data-loss} would promote
   *     now; otherwise null
   * @param lagSeconds the age of the oldest change that this standby has not applied; null if it is
   *     not known
   */
  @Json
  public record Node(
      String node,
      String state,
      boolean member,
      boolean synchronous,
      @Nullable String position,
      @Nullable Long lag,
      @Nullable String restartPending,
      @Nullable List<String> setAside,
      @Nullable String completeness,
      @Nullable Boolean losesLeast,
      @Nullable Long lagSeconds) {
    public Node {
      Checks.present(node, "replicas.node");
      Checks.present(state, "replicas.state");
      setAside =
          setAside == null || setAside.isEmpty()
              ? null
              : Checks.list(setAside, "replicas.setAside");
    }
  }

  /** The same without what changes with every write. */
  public ReplicationView withoutPositions() {
    return new ReplicationView(
        syncReplicas,
        syncCount,
        required,
        quorum,
        replicas.stream()
            .map(r ->
                new Node(
                    r.node,
                    r.state,
                    r.member,
                    r.synchronous,
                    null,
                    null,
                    r.restartPending,
                    r.setAside,
                    r.completeness,
                    r.losesLeast,
                    null))
            .toList(),
        maxFailoverLag,
        lastBackupMillis,
        archiverFailing);
  }
}
