package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.LongWork;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.status.SchemaCheck;

/** Says what planned work or a failover would lose or interrupt on this node. */
public record Impact(Instance db) {

  /** The tables are those of the last survey, because a new one may take minutes. */
  public void run() {
    SchemaCheck schema = new SchemaCheck(db);
    if (db.call().get("KOI_IS_PROMOTED").equals("1")) {
      if (!db.has(Marker.SURVEY)) {
        db.out().line("KOI_UNKNOWN");
      }
      if (!schema.memoryTables().isEmpty()) {
        db.out().endangers("the rows of " + schema.memoryTables());
      }
      if (db.call().get("KOI_IMPACT").equals("failover") && !schema.otherTables().isEmpty()) {
        db.out().endangers("the tables that are not InnoDB: " + schema.otherTables());
      }
    }
    if (new Server(db).isRunning()) {
      try (Connection session = new Server(db).connect()) {
        db.out().busy(new LongWork(db, session).find());
      }
    }
  }
}
