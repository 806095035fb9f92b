package dev.koi.drivers.mariadb.facts;

import dev.koi.drivers.kit.contract.Text;
import java.util.Optional;

/**
 * The newest version that has opened a data directory.
 *
 * @param isUpgraded whether its tables have been upgraded to that version
 */
public record DataVersion(Version version, boolean isUpgraded) {
  private static final String UNFINISHED = " unfinished";

  /**
   * Combines the driver's record with the system tables. Those count if they are newer, as after an
   * upgrade outside koi, and in a backup or a copy, which has no record.
   *
   * @param stored an earlier {@link #text}, or nothing
   */
  public static Optional<DataVersion> of(String stored, Optional<Version> systemTables) {
    Optional<DataVersion> ofTables = systemTables.map(version -> new DataVersion(version, true));
    if (stored.isEmpty()) {
      return ofTables;
    }
    var recorded =
        new DataVersion(Version.parse(Text.before(stored, " ")), !stored.endsWith(UNFINISHED));
    return ofTables
        .filter(tables -> recorded.version.isOlderThan(tables.version))
        .or(() -> Optional.of(recorded));
  }

  public String text() {
    return version + (isUpgraded ? "" : UNFINISHED);
  }
}
