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

  /**
   * Why it may not; empty if it may.
   *
   * @param isCopy whether the result must stay in a folder of its own
   * @param isInUse whether the tablespace's folder has files of this major version
   */
  public static Optional<String> objection(NewTablespace record, boolean isCopy, boolean isInUse) {
    if (record.folder().isEmpty() || !(isCopy || isInUse)) {
      return Optional.empty();
    }
    return Optional.of(
        "The archive creates a tablespace in %s at the position %s, and the recovery would %s.\n"
                .formatted(
                    record.folder(),
                    Lsn.format(record.lsn()),
                    isInUse ? "overwrite the files there" : "write outside the copy's folder")
            + "Choose an earlier target, or a backup that began later.");
  }
}
