package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Server;
import java.time.Duration;
import java.util.List;

/** Names the tables that a crash can damage. */
public record SchemaCheck(Instance db) {
  private static final String TABLES =
      """
      SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') AS name
      FROM information_schema.tables
      WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
        AND engine IN (ENGINES) AND temporary <> 'Y'
      ORDER BY 1 LIMIT 4\
      """;

  private static final Duration INTERVAL = Duration.ofMinutes(5);
  private static final String DELAY = " (koi notices it within " + INTERVAL.toMinutes() + " min)";

  /** The survey reads every table's definition, so it is rare, and its result is kept. */
  void run() {
    if (db.conditions().isDue("survey", INTERVAL)) {
      db.inBackground("The survey of the tables", SchemaCheck::survey);
    }
    String tables = otherTables();
    String memory = memoryTables();
    if (!memory.isEmpty()) {
      db.out()
          .finding(
              Finding.problem(
                  "MARIADB_MEMORY_TABLES",
                  "A standby that restarts empties its MEMORY tables, and then needs a new copy: "
                      + memory,
                  "run ALTER TABLE ... ENGINE=InnoDB" + DELAY));
    }
    if (!tables.isEmpty() && !db.call().flag("ALLOW_OTHER_ENGINES")) {
      db.out()
          .finding(
              Finding.problem(
                  "MARIADB_OTHER_ENGINES",
                  "A crash can lose commits in tables that are not InnoDB: " + tables,
                  "run ALTER TABLE ... ENGINE=InnoDB"
                      + DELAY
                      + ", or set the parameter allow_other_engines"));
    }
  }

  /** Some tables that were not InnoDB at the last survey. */
  public String otherTables() {
    return Text.before(Disk.read(db.file(Marker.SURVEY)), "\n");
  }

  public String memoryTables() {
    return Text.before(Text.after(Disk.read(db.file(Marker.SURVEY)), "\n"), "\n");
  }

  private static void survey(Instance db) {
    try (Connection session = new Server(db).connect()) {
      String tables = otherEngines(session);
      String memory = tables.isEmpty() ? "" : names(session, TABLES.replace("ENGINES", "'MEMORY'"));
      db.note(Marker.SURVEY, String.join("\n", tables, memory));
    }
  }

  public static String otherEngines(Connection session) {
    return names(
        session, TABLES.replace("ENGINES", "'MyISAM', 'Aria', 'MEMORY', 'CSV', 'ARCHIVE'"));
  }

  private static String names(Connection session, String query) {
    return firstOf(
        session.query(query, 600).stream()
            .map(row -> row.text("name").replace('\n', ' '))
            .toList());
  }

  static String firstOf(List<String> names) {
    return names.size() < 4
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, 3)) + " and others";
  }
}
