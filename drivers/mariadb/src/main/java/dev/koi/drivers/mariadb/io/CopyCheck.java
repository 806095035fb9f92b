package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.plan.Sql;
import java.util.List;
import java.util.function.Consumer;

/** Checks a restored copy for a drill: every table, and then the user's query. */
public record CopyCheck(Instance db, Connection session) {
  private static final String TABLES =
      """
      SELECT table_schema AS db, table_name AS name FROM information_schema.tables
      WHERE engine IN ('InnoDB', 'Aria', 'MyISAM') AND table_schema <> 'information_schema'
        AND table_type <> 'SEQUENCE'\
      """;

  public void run() {
    Consumer<String> progress = db.progress();
    for (Row table : session.query(TABLES, Connection.PATIENT)) {
      String name = Sql.name(table.text("db")) + "." + Sql.name(table.text("name"));
      progress.accept("checking " + name);
      for (Row finding : session.query("CHECK TABLE " + name, Connection.PATIENT)) {
        if (finding.text("Msg_type").equalsIgnoreCase("error")) {
          throw new Failure("The restored " + name + " is damaged: " + finding.text("Msg_text"));
        }
      }
    }
    if (db.call().has("KOI_DRILL_QUERY")) {
      query(db.call().get("KOI_DRILL_QUERY"));
    }
  }

  private void query(String query) {
    if (db.call().has("KOI_DRILL_DATABASE")) {
      session.run("USE " + Sql.name(db.call().get("KOI_DRILL_DATABASE")));
    }
    session.run("SET sql_mode = DEFAULT");
    List<Row> rows = session.query(query, Connection.PATIENT);
    String first = rows.isEmpty() ? "" : rows.getFirst().values().values().iterator().next();
    if (first.isEmpty() || first.matches("0(\\.0*)?")) {
      throw new Failure("drill_query gives " + (first.isEmpty() ? "nothing" : first) + ".");
    }
  }
}
