package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.Segments;
import java.nio.file.Path;

/**
 * A data directory without catalogs, which take nearly all the time of initdb. A server starts in
 * it, but no session can.
 */
final class BareDirectory {
  private static final String FOLDERS =
      """
      base global pg_commit_ts pg_dynshmem pg_logical pg_logical/mappings pg_logical/snapshots
      pg_multixact pg_multixact/members pg_multixact/offsets pg_notify pg_replslot pg_serial
      pg_snapshots pg_stat pg_stat_tmp pg_subtrans pg_tblspc pg_twophase pg_wal
      pg_wal/archive_status pg_wal/summaries pg_xact
      """;
  private static final String EMPTY_PAGE = "\0".repeat(8192);

  private BareDirectory() {}

  static void create(Instance pg, Path directory, Segments segments) {
    Disk.makeFolder(directory);
    Text.words(FOLDERS).forEach(name -> Disk.makeFolder(directory.resolve(name)));
    Disk.write(directory.resolve("PG_VERSION"), pg.dataVersion() + "\n");
    Disk.write(directory.resolve("pg_ident.conf"), "");
    Disk.write(directory.resolve("pg_xact/0000"), EMPTY_PAGE);
    Disk.write(directory.resolve("pg_multixact/offsets/0000"), EMPTY_PAGE);
    // For an empty control file, pg_resetwal writes the values of a new database.
    Disk.write(directory.resolve("global/pg_control"), "");
    pg.tool("pg_resetwal", "--force", "--wal-segsize=" + (segments.size() >> 20), "-D", directory)
        .run()
        .orFail("Cannot create a control file in " + directory);
  }
}
