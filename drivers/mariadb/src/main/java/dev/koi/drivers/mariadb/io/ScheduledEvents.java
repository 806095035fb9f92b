package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.facts.ScheduledEvent;
import dev.koi.drivers.mariadb.plan.EventRules;
import dev.koi.drivers.mariadb.plan.Sql;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Carries the states of scheduled events over a change of the master. A replica cannot tell an
 * enabled event from a disabled one, so the master records them in a table that is replicated.
 */
public record ScheduledEvents(Instance db) {
  public static final String TABLE = "mysql.koi_events";

  private static final int NO_SUCH_TABLE = 1146;

  /**
   * A state is recorded only after its second has ended, so that a later change has another time.
   */
  private static final String SETTLED = "UNIX_TIMESTAMP(modified) <> UNIX_TIMESTAMP()";

  private static final String EVENTS =
      "SELECT db, name, UNIX_TIMESTAMP(modified) AS modified, status, definer,"
          + " IFNULL(execute_at <= UTC_TIMESTAMP(), 0) AS overdue FROM mysql.event";

  /** ALTER EVENT overwrites these, and the event's text is read with its character set. */
  private static final List<String> KEPT_COLUMNS =
      List.of(
          "created",
          "modified",
          "definer",
          "character_set_client",
          "collation_connection",
          "db_collation");

  /** Returns a text that changes when there is something to record. It waits for no lock. */
  public static String digest(Connection session) {
    return session
        .row(
            "SET STATEMENT lock_wait_timeout = 0 FOR SELECT"
                + " SUM(CRC32(CONCAT_WS(' ', HEX(db), HEX(name), modified, status + 0))) AS digest"
                + " FROM mysql.event WHERE "
                + SETTLED)
        .text("digest");
  }

  /** Brings the master's table up to date. A database without events gets no table. */
  public void record() {
    try (Connection session = new Server(db).connectForWrites()) {
      Set<ScheduledEvent> present = read(session, EVENTS + " WHERE " + SETTLED);
      Set<ScheduledEvent> recorded = recorded(session);
      if (present.equals(recorded)) {
        return;
      }
      if (session.query("SHOW TABLES FROM mysql LIKE 'koi\\_events'").isEmpty()) {
        session.query(
            "CREATE TABLE IF NOT EXISTS "
                + TABLE
                + " (db varbinary(256), name varbinary(256), modified bigint, status varbinary(20),"
                + " PRIMARY KEY (db, name)) ENGINE = InnoDB",
            Connection.PATIENT);
      }
      session.run("BEGIN");
      for (ScheduledEvent event : recorded) {
        if (!present.contains(event)) {
          session.run("DELETE FROM " + TABLE + where(event));
        }
      }
      for (ScheduledEvent event : present) {
        if (!recorded.contains(event)) {
          session.run(
              "REPLACE INTO %s VALUES (%s, %s, %d, '%s')"
                  .formatted(
                      TABLE,
                      Sql.text(event.schema()),
                      Sql.text(event.name()),
                      event.modified(),
                      event.state()));
        }
      }
      session.query("COMMIT", Connection.PATIENT);
    }
  }

  /**
   * Gives a standby's events their recorded states, outside the binary log. An error must not
   * prevent the promotion, and {@code status} names the events that stay off.
   */
  public void resume() {
    try (Connection session = new Server(db).connect()) {
      List<Row> rows = session.query(EVENTS);
      Set<ScheduledEvent> recorded = rows.isEmpty() ? Set.of() : recorded(session);
      for (Row row : rows) {
        ScheduledEvent local = ScheduledEvent.of(row);
        ScheduledEvent wanted =
            local.with(EventRules.atPromotion(local, recorded, row.flag("overdue")));
        // Also if the state stays: the scheduler has not seen the rows that an imported dump wrote.
        alter(session, wanted, row.text("definer"));
      }
    } catch (Failure e) {
      db.out().line("Cannot resume the scheduled events: " + e.text());
    }
  }

  /** The steps are one statement, so that the server completes them if the driver is killed. */
  private void alter(Connection session, ScheduledEvent event, String definer) {
    String block =
        """
        SET STATEMENT time_zone = '+00:00' FOR BEGIN NOT ATOMIC
          SELECT %1$s INTO @%2$s FROM mysql.event %3$s;
          %4$s;
          UPDATE mysql.event SET %5$s %3$s;
        END\
        """
            .formatted(
                String.join(", ", KEPT_COLUMNS),
                String.join(", @", KEPT_COLUMNS),
                where(event),
                EventRules.statement(event, definer),
                String.join(
                    ", ", KEPT_COLUMNS.stream().map(name -> name + " = @" + name).toList()));
    try {
      session.run(block);
    } catch (Failure e) {
      db.out()
          .line(
              "Cannot resume the event %s.%s: %s"
                  .formatted(event.schema(), event.name(), e.text()));
    }
  }

  /** Whether a standby has an event that has just changed, and that the master is yet to record. */
  public static boolean awaitsRecord(Connection session) {
    Set<ScheduledEvent> changed =
        read(session, EVENTS + " WHERE ABS(UNIX_TIMESTAMP() - UNIX_TIMESTAMP(modified)) < 10");
    return !changed.isEmpty() && !EventRules.areRecorded(changed, recorded(session));
  }

  /** Returns the events whose state this server does not know, with their definers. */
  public static List<Row> undecided(Connection session) {
    return session.query(EVENTS + " WHERE status NOT IN ('ENABLED', 'DISABLED') ORDER BY 1, 2");
  }

  private static Set<ScheduledEvent> recorded(Connection session) {
    try {
      return read(session, "SELECT * FROM " + TABLE);
    } catch (Failure e) {
      if (Connection.codeOf(e) != NO_SUCH_TABLE) {
        throw e;
      }
      return Set.of();
    }
  }

  private static Set<ScheduledEvent> read(Connection session, String query) {
    return session.query(query).stream().map(ScheduledEvent::of).collect(Collectors.toSet());
  }

  private static String where(ScheduledEvent event) {
    return " WHERE db = " + Sql.text(event.schema()) + " AND name = " + Sql.text(event.name());
  }
}
