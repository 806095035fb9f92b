package dev.koi.core.agreed;

/**
 * The formats and features that a cluster uses. The active level is replicated and never falls.
 * Until it rises, every node writes exactly what the level before it wrote.
 */
public final class FeatureLevel {

  /** The formats of the first release: only the group {@code default}. */
  public static final int INITIAL = 1;

  /** Named groups, packages, drain, renewal batches, deltas, and state file version 2. */
  public static final int GROUPS = 2;

  /** The cluster definition in the store, and its roll-outs. */
  public static final int DEFINITION = 3;

  /** A tiebreak in the store's configuration. */
  public static final int PAIRS = 3;

  /** Fencing by SCSI reservation: a node of a lower level does not register. */
  public static final int DISK_FENCE = 3;

  /** A runner gets only the changes of its own groups; see {@link RunnerScope}. */
  public static final int PARTIAL_STATE = 3;

  /** The verdict is derived from predicted failovers. Below it, what they find is a notice. */
  public static final int DERIVED_VERDICT = 4;

  /** A replica set's history marks the grants that a lag limit allowed. */
  public static final int LOSSY_BRANCHES = 4;

  /** A restore of a service's data may name a timeline. */
  public static final int RESTORE_TIMELINE = 4;

  /** A restore may name a backup, a position or a restore point. */
  public static final int RESTORE_TARGETS = 4;

  /** A roll-out is stored with the faults that the nodes had before it. */
  public static final int PRIOR_FAULTS = 4;

  /** A roll-out is stored with whether a person has answered its questions. */
  public static final int ATTENDED_ROLLOUTS = 4;

  /** A key rotation also replaces the key that signs and encrypts the definition. */
  public static final int DEFINITION_KEY = 4;

  /** The operation that hands a service back to the system. */
  public static final int HAND_BACK = 4;

  /** An ordered backup may ask to be a full one. */
  public static final int FULL_BACKUP = 4;

  /** Drills, and probes by other nodes. */
  public static final int DRILLS = 4;

  /** A heartbeat may announce a pause. It is enough that the nodes support this level. */
  public static final int HEARTBEAT_PAUSE = 4;

  /** The nodes of a database may keep different numbers of former data directories. */
  public static final int LOCAL_KEEP_ASIDE = 5;

  /** A service of the definition may have the key {@code prepare_timeout}. */
  public static final int PREPARE_KEY = 5;

  /** Nodes share the connections of virtual IPs, and know {@code reset_connections}. */
  public static final int CONNECTION_RESETS = 5;

  /** The verdict is DEGRADED while every successor lags by minutes. */
  public static final int SLOW_FAILOVER = 5;

  /** Zones count for commits, placement and the verdict: an older leader would ignore them. */
  public static final int ZONES = 5;

  /** A distant node may become master by order: an older leader would take it for any other. */
  public static final int DISTANT_NODES = 5;

  /** The operation that upgrades a replicated service to another major version. */
  public static final int REPLICA_UPGRADE = 5;

  /** A master may be suspended: an older leader would give it no grace, and drop its standbys. */
  public static final int SUSPENSION = 6;

  /** Repeated failures make the verdict DEGRADED. Below it they are a notice. */
  public static final int REPEATED_FAILURES = 6;

  /** A roll-out is stored with the groups whose new image it watches. */
  public static final int WATCHED_ROLLOUTS = 6;

  /** A node says what its services would lose, and knows the key {@code impact_timeout}. */
  public static final int IMPACT = 6;

  /** Nodes share the last runs of persistent timers. It is enough that they support this level. */
  public static final int TIMER_STAMPS = 6;

  /** A roll-out is stored with the running systemd units that it takes over. */
  public static final int UNIT_TAKEOVER = 6;

  /** A definition may have the line {@code defaults 2}, and the parameters that it sets. */
  public static final int DEFAULTS = 6;

  /** The store holds the cluster's certificate authority. */
  public static final int AUTHORITY = 6;

  /** The store has the nodes' roles and zones, for the machines that replace them. */
  public static final int NODE_ROLES = 6;

  /** The cluster's maintenance may end by itself. */
  public static final int TIMED_MAINTENANCE = 6;

  /** Electors pass on the datagrams of nodes whose direct path is broken. */
  public static final int RELAYS = 7;

  /** A master that keeps being suspended reports that, and is replaced. */
  public static final int UNSTEADY_MASTERS = 7;

  /** The verdict OK needs recent proofs, which every node of this level gives. */
  public static final int PROOFS = 7;

  /** A service may start after one of another group, and a database may declare its owner. */
  public static final int DEPENDENCIES = 7;

  /** The group key {@code apart_from}. */
  public static final int APART_FROM = 7;

  /** The keys {@code api.patroni_listen} and {@code api.patroni_group}. */
  public static final int PATRONI_ROUTES = 7;

  /** A unit and a group of class fence may be suspended. */
  public static final int WIDER_SUSPENSION = 7;

  /** Rounds of patching, and the permit to be away. */
  public static final int PATCHING = 7;

  /** A roll-out waits for a service's next check where the report says that it is needed. */
  public static final int CONFIRMED_STARTS = 7;

  /** A drill's proof is stored with a fingerprint that includes the node's identity. */
  public static final int PROVEN_MACHINES = 7;

  /** The highest level that this program supports. */
  public static final int SUPPORTED = 7;

  /** Every node gives its problems a code. Nothing that is stored depends on it. */
  public static final int PROBLEM_CODES = 5;

  private FeatureLevel() {}
}
