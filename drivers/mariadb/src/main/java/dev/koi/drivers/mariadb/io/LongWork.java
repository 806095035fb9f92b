package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.io.Processes;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/** Finds the backups, dumps and old transactions that a change of master would end. */
public record LongWork(Instance db, Connection session) {
  // mariadb-dump reads each table with SQL_NO_CACHE in a versioned comment. InnoDB gives the start
  // of a transaction in the system's time zone.
  private static final String SESSIONS =
      """
      SET STATEMENT time_zone = 'SYSTEM' FOR
      SELECT id, user, host, COALESCE(info LIKE 'SELECT /*!40001 SQL_NO_CACHE */%', 0) AS dumps
      FROM information_schema.processlist
        LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = id
      WHERE user <> 'system user' AND (info LIKE 'SELECT /*!40001 SQL_NO_CACHE */%'
        OR trx_started < NOW() - INTERVAL 1 MINUTE OR (command = 'Query' AND time > 60))
      ORDER BY id
      """;

  public List<String> find() {
    Stream<String> backups =
        Processes.all().stream().filter(this::isBackup).map(pid -> "a backup (pid " + pid + ")");
    Stream<String> sessions =
        session.query(SESSIONS).stream()
            .map(row ->
                "%s by %s@%s (connection %s)"
                    .formatted(
                        row.flag("dumps") ? "a dump" : "a transaction of over a minute",
                        row.text("user"),
                        row.text("host"),
                        row.text("id")));
    return Stream.concat(backups, sessions).toList();
  }

  /** The tool's session is idle while it copies. The directory of root's process is hidden. */
  private boolean isBackup(long pid) {
    return List.of("mariadb-backup", "mariabackup").contains(Processes.read(pid, "comm"))
        && Processes.read(pid, "cmdline").contains("--backup")
        && (Processes.worksIn(pid, db.data()) || !Files.exists(Processes.path(pid, "cwd")));
  }
}
