package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.NewTablespace;
import java.util.Optional;

/**
 * Whether a recovery may replay the creation of a tablespace. The replay uses the folder that the
 * record names, wherever the backup's files were put, and overwrites what it finds there.
 */
public final class TablespaceRules {
  private TablespaceRules() {}

  /** What this machine has in the place that a record names. */
  public enum Folder {
    MISSING,
    UNUSED,
    /** It has files of this major version. */
    IN_USE
  }

  /**
   * Why it may not; empty if it may.
   *
   * @param besideService whether this is a copy on a machine where the service may need that folder
   */
  public static Optional<String> objection(
      NewTablespace record, boolean besideService, Folder folder) {
    String creation =
        "The archive creates a tablespace in %s at the position %s"
            .formatted(record.folder(), Lsn.format(record.lsn()));
    if (record.folder().isEmpty() || (folder == Folder.UNUSED && !besideService)) {
      return Optional.empty();
    }
    if (folder == Folder.MISSING && !besideService) {
      return Optional.of(
          creation
              + ", and that folder is missing.\nCreate it for the service's user; a restored"
              + " group needs it on every node.");
    }
    return Optional.of(
        creation
            + ", and the recovery would "
            + (folder == Folder.IN_USE
                ? "overwrite the files there"
                : "write outside the copy's folder")
            + ".\nChoose an earlier target or a later backup,"
            + " or make a copy on a machine that is no node.");
  }
}
