package dev.koi.drivers.mariadb.io;

import java.nio.file.Path;
import java.util.Locale;

/** The files that carry the driver's state from one action to the next. */
public enum Marker {
  /** The server that koi started last. It is emptied when koi stops that. */
  PID,
  /** That server's Unix socket. */
  SOCKET,
  /** The service is started, but its server is down until {@code promote} or {@code follow}. */
  WAITING,
  /** The server has not answered yet. A shutdown could hang, so it is killed instead. */
  STARTING,
  /** A primary's own max_connections, and what {@code status} has raised it to. */
  RAISED_LIMIT,
  /** The next {@code follow} must clone. */
  REINIT,
  /** A copy is replacing the data: its folder, and the one that takes the old data. */
  INSTALLING,
  /** A primary's {@code Assignment}. */
  ASSIGNMENT,
  /** The driver has turned strict_password_validation off, and has yet to turn it on again. */
  VALIDATION_RELAXED,
  /** A primary's server id, and the time of its promotion. */
  PROMOTION,
  /** Why the last attempt to archive failed; empty if it did not. */
  ARCHIVE_ERROR,
  /** Whether a standby has last found the master's files in the backup folder. */
  SEES_REPOSITORY,
  /** When the last backup of this history ended. */
  LAST_BACKUP,
  /** Commits may have been acknowledged without a standby. It has the time and the cause. */
  UNPROTECTED,
  /** The service's settings when the server started. */
  SETTINGS_STARTED,
  /** The version of koi's own options when it started. Release 0.3.0 noted none. */
  OPTIONS_VERSION,
  /** Those that it was last given. */
  SETTINGS_APPLIED,
  /** The names of those that need a restart. */
  PENDING,
  /** The options turn the event scheduler on, which must run only on the master. */
  SCHEDULES_EVENTS,
  /** What {@code status} has last found in the schemas. */
  SURVEY,
  /** What {@code status} has last found about the expiry of the certificates. */
  EXPIRY,

  /** The id of the issued certificate that the server has loaded, or why it has none. */
  CERTIFICATE,
  /** The last {@code KOI_MEMORY_BYTES}. */
  MEMORY_SHARE,
  /** koi chooses the size of the buffer pool. */
  SIZES_POOL,
  /** Whether the backup folder has any backup, also one that does not lead to the present. */
  HAS_BACKUPS,
  /** Whether this primary was empty at the last look, and that folder had another's backups. */
  AWAITS_RESTORE,
  /** Whether another cluster or service had claimed that folder at the last look. */
  FOREIGN_REPOSITORY,
  /** Which folder of the data directory was unreadable at the last look. */
  UNREADABLE_FOLDER,
  /** The probe was set up on this primary. */
  PROBED,
  /** A hard link to the index of the relay log that the driver has begun. */
  RELAY_INDEX,
  /** The server id of the source whose version a standby has compared with its own. */
  SOURCE_ID,
  /** On a standby that is newer than the master: the other standbys, as in {@code KOI_PEERS}. */
  OTHER_STANDBYS,
  /** The binary log in which the server crashed, until its XA transactions are recovered. */
  CRASHED_IN,
  /** This and the following ones move with the data. It has been master, or has followed one. */
  KOI_MEMBER,
  /** The GTID state of data whose binary log koi has not begun yet, or must begin anew. */
  KOI_SEED,
  /** The {@code LogStart} of the newest binary log that was seen since the server started. */
  KOI_LOG_START,
  /** A standby's GTIDs do not describe its data. It has the name of the cause. */
  KOI_BROKEN,
  /** It began empty with {@code size_memory}, and its server has yet to record that. */
  KOI_NEW_DATABASE,
  /** It was a replica before koi saw it. */
  KOI_WAS_REPLICA,
  /** From a promotion until the server is started again. */
  KOI_PRIMARY,
  /** How many of the transactions in this node's own domain belong to the group's history. */
  KOI_ACCEPTED,
  /** Its server was seen running outside koi, where writes may leave no trace. */
  KOI_OUTSIDE,
  /**
   * It was recovered or cloned, and may lack commits that this node had before. It has a boot id if
   * that boot's unflushed relay log is the cause.
   */
  KOI_BEHIND,
  /** The id of the boot in which its relay log may have unflushed, acknowledged commits. */
  KOI_UNFLUSHED,
  /** It was handed back as the master, so its GTIDs may not tell what was written since. */
  KOI_HANDED_BACK,
  /** It was a standby when the service was handed back, and the master went on without it. */
  KOI_OUTDATED,
  /** Its {@code DataVersion}, once a newer server than that of its system tables has opened it. */
  KOI_VERSION,
  /** It was upgraded from 32-bit timestamps, and has had no master with longer ones since. */
  KOI_SHORT_TIMESTAMPS,
  /** The id of the restore that made it. */
  KOI_RESTORED,
  /** It is about to be set aside, or was: the transactions that the master lacks, for people. */
  KOI_LOST_WRITES,
  /** It is set aside, and the master had all its acknowledged commits. */
  KOI_EXPIRES;

  public Path in(Path folder) {
    return folder.resolve(name().toLowerCase(Locale.ROOT));
  }

  boolean movesWithData() {
    return name().startsWith("KOI_");
  }
}
