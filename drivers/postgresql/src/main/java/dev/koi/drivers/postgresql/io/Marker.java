package dev.koi.drivers.postgresql.io;

import java.nio.file.Path;
import java.util.Locale;

/**
 * The files that carry the driver's state from one action to the next. Earlier releases wrote them
 * too, so names and meanings stay. An empty one needs no space.
 */
public enum Marker {
  /** From {@code start} until {@code stop}. */
  STARTED,
  /** The postmaster that koi started last. It is emptied when koi stops that. */
  PID,
  /**
   * From the start of a clone or a rewind until the server has reached a consistent state with the
   * result.
   */
  INCOMPLETE,
  /** The epoch of the master of which a complete clone is in place. */
  CLONED,
  /**
   * A line for each clone since the node last streamed, with the epoch and the master's slot limit.
   */
  UNSTREAMED,
  /** The next {@code follow} must clone. */
  REINIT,
  /** The data directory is about to be replaced, and has nothing that the master lacks. */
  REDUNDANT,
  /** The data directory is a restored backup that has not streamed yet. */
  FROM_BACKUP,
  /** The next clone must copy the master, because one from a backup has not led to streaming. */
  BACKUP_TRIED,
  /**
   * The server takes WAL from restore_command only while this exists, never as a standby that
   * counts.
   */
  FETCHING,
  /** The offset up to which the last final position has trusted the WAL without reading it. */
  UNVERIFIED,
  /**
   * The postmaster that has confirmed a final position, and that position, until its role changes.
   */
  DETACHED,
  /**
   * Commits may have been acknowledged without a standby. It later holds the position of the
   * repair.
   */
  UNPROTECTED,
  /**
   * From a promotion until a standby has the new timeline. Another node could choose the same
   * number until then, so pgBackRest's archive gets nothing of it.
   */
  UNSHARED,
  /** Commits have been told to wait for no standby. */
  ASYNCHRONOUS,
  /** During {@code sync}, the setting that was in force before. */
  SYNC_BEFORE("sync.before"),
  /** koi has written its synchronous standbys into postgresql.auto.conf. */
  PINNED,
  /** The administrator wants the next promotion to lower limits such as max_connections. */
  LOWER_LIMITS,
  /**
   * The server was started with higher limits than are configured, and has followed no master
   * since.
   */
  LOWER_LIMITS_DUE("lower_limits.due"),
  /** The slots of the cluster's members at the last {@code sync}. */
  MEMBERS,
  /** The group's other nodes, and the addresses at which koi has last heard them. */
  PEERS,
  /** The same for the nodes of the poolers that name this database. */
  POOLER_NODES,
  /** What {@code status} asks only every 10 s. */
  FACTS,
  /** A hash of the replication role's password as the server stored it when koi last set it. */
  PASSWORD_DIGEST,
  /** The bytes of memory that the daemon has last seen on this node. */
  NODE_MEMORY,
  /** The probe has been set up since the last promotion. */
  PROBED,
  /** The repositories that have got their backup, while that of another one fails. */
  BACKED_UP,
  /** What {@code status} has last seen in the repository. */
  REPOSITORY,
  /** The highest timeline that it has seen there. */
  ARCHIVED_TIMELINE,
  /** How many checkpoints the preparation of a move has begun in a row. */
  CHECKPOINT_ROUNDS,
  /** When the last of them ended, in milliseconds since boot. {@code demote} reads it too. */
  CHECKPOINTED,

  /**
   * The data directory of the version from which an upgrade leads here. The daemon reads it too.
   */
  PREDECESSOR,
  /** From the preparation of that upgrade until that directory is set aside. */
  UPGRADING,
  /** The folder to which that preparation has copied Debian's configuration. */
  COPIED_CONFIG,
  /** The name of the first superuser of the database that is converted. */
  SUPERUSER,
  /** The empty database for a conversion is complete, and unused. */
  INITIALIZED,
  /** The converted data is complete, and has not been promoted. */
  CONVERTED,
  /** Of the old version: the data directory to which a conversion of this one has begun. */
  CONVERTING,

  /** This and the following ones are in the data directory. koi has promoted this database. */
  KOI_PROMOTED,
  /** It was a primary when koi found it. */
  KOI_INDEPENDENT,
  /** It was a standby, and was promoted by hand. The file has the position that it reports. */
  KOI_DIVERGED,
  /** This standby has room on its disk. The master's replication role can see that. */
  KOI_ROOM,
  /** The poolers at whose consoles this master cannot log in. A successor reads it. */
  KOI_UNREACHED,
  /**
   * How the server serves clients. The standbys compare theirs with it, and clones take it over.
   */
  KOI_SERVING,
  /** The megabytes of memory for which koi has sized it when it created it. */
  KOI_MEMORY,
  /** The id of the restore that made it, and the timeline that this ended. */
  KOI_RESTORED,
  /** The stanza from which a rehearsal has restored it. */
  KOI_REHEARSAL,
  /** It is set aside, and the master had all its acknowledged commits. */
  KOI_EXPIRES,
  /** It is about to be set aside, or was: the WAL that the master lacks, for people. */
  KOI_LOST_WRITES,
  /** It is set aside, and is a backup that never followed a master. */
  KOI_UNUSED,
  /** It is set aside, and is the data from before an upgrade. */
  KOI_UPGRADED,
  /** koi leaves it on a primary too, so that nobody starts a second one by accident. */
  STANDBY_SIGNAL("standby.signal");

  private final String fileName;

  Marker() {
    fileName = name().toLowerCase(Locale.ROOT);
  }

  Marker(String fileName) {
    this.fileName = fileName;
  }

  public Path in(Path folder) {
    return folder.resolve(fileName);
  }

  /** Whether its loss in a power cut could cost commits, or spoil the archive. */
  boolean protectsData() {
    return this == UNPROTECTED || this == UNSHARED;
  }

  boolean isInDataDirectory() {
    return name().startsWith("KOI_") || this == STANDBY_SIGNAL;
  }
}
