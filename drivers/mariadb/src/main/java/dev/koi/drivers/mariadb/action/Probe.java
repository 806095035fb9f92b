package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.LongWork;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.ProbeTable;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.Sql;
import dev.koi.drivers.mariadb.status.SchemaCheck;
import java.security.SecureRandom;
import java.util.List;

/** Uses the database from another node, as a client does. */
public record Probe(Instance db) {
  private static final int LOCK_WAIT_TIMEOUT = 1205;
  private static final List<Integer> UNKNOWN_ACCOUNT = List.of(1045, 1130, 1698);

  public void run() {
    try {
      perform(db.call().require("KOI_PROBE"));
    } catch (Failure e) {
      throw Connection.withoutQuote(e, db.out());
    }
  }

  private void perform(String step) {
    switch (step) {
      case "setup" -> setUp();
      case "allow" -> allow();
      case "reach" -> reach();
      case "use" -> use();
      case "count" -> count();
      case "inspect" -> inspect();
      default -> {}
    }
  }

  private void setUp() {
    try (Connection session = new Server(db).connectForWrites()) {
      if (!ProbeTable.exists(session)) {
        ProbeTable.create(session);
      }
      db.set(Marker.PROBED);
      session.run("DELETE FROM koi_probe.writes WHERE written < NOW() - INTERVAL 1 DAY");
    }
  }

  private void allow() {
    if (db.call().has("KOI_DRILL_RETURN")) {
      return; // a master that does not answer must not keep the group from moving back
    }
    try (Connection session = new Server(db).connect()) {
      boolean isMove = db.call().get("KOI_DRILL_FAULT").equals("move");
      String tables = isMove ? "" : SchemaCheck.otherEngines(session);
      if (!tables.isEmpty()) {
        throw new Failure(
            "This fault could damage tables that are not InnoDB: %s. Leave out --fault."
                .formatted(tables));
      }
      db.out().busy(new LongWork(db, session).find());
    }
  }

  /** Accounts are replicated, so a standby admits the master's clients. */
  private void inspect() {
    try (Connection session = new Server(db).connect()) {
      db.out().busy(new LongWork(db, session).find());
    }
  }

  /** A standby that has never been master may lack the account. */
  private void reach() {
    try {
      Connection.remote(db, address(), Identities.SHARED_ACCOUNT, seconds()).close();
    } catch (Failure e) {
      if (!UNKNOWN_ACCOUNT.contains(Connection.codeOf(e))) {
        throw e;
      }
    }
  }

  private void use() {
    long token = new SecureRandom().nextLong();
    try (Connection session = Connection.shared(db, address(), seconds())) {
      // A commit that waits for a standby keeps its row. Later attempts must not queue behind it.
      session.query("SET innodb_lock_wait_timeout = 1", seconds());
      session.query(
          "REPLACE INTO koi_probe.writes (series, number, token) VALUES (%s, %d, %d)"
              .formatted(series(), number(), token),
          seconds());
      db.out().line("KOI_WRITTEN");
      if (found(session, "number = " + number() + " AND token = " + token) != 1) {
        throw new Failure(address() + " does not return the row that it has just stored");
      }
    } catch (Failure e) {
      throw Connection.codeOf(e) == LOCK_WAIT_TIMEOUT
          ? new Failure(address() + " accepts connections, but its commits wait for a standby", e)
          : e;
    }
  }

  private void count() {
    try (Connection session = Connection.shared(db, address(), seconds())) {
      db.out().line("KOI_FOUND " + found(session, "number BETWEEN 1 AND " + number()));
    }
  }

  private long found(Connection session, String condition) {
    String query = "SELECT COUNT(*) AS n FROM koi_probe.writes WHERE series = " + series();
    return session.query(query + " AND " + condition, seconds()).getFirst().number("n");
  }

  private String address() {
    return db.call().require("KOI_PROBE_ADDRESS");
  }

  private String series() {
    return Sql.text(db.call().require("KOI_PROBE_SERIES"));
  }

  private long number() {
    return db.call().number("KOI_PROBE_NUMBER", 1);
  }

  /** For each step, so that the attempt can say where it stood before koi kills it. */
  private int seconds() {
    return (int) Math.max(1, db.call().number("KOI_TIMEOUT_MS", 5000) * 2 / 3000);
  }
}
