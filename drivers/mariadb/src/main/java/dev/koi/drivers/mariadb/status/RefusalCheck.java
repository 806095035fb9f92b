package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.facts.ConnectionCounts;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;

/**
 * Reports a server of either role that turns clients away at max_connections. Its counters also
 * show a new peak that was over before this check.
 */
final class RefusalCheck {
  private static final long PERIOD_MILLIS = 5000;
  private static final long REPORTED_MILLIS = 30_000;

  private String pid = "";
  private ConnectionCounts earlier = new ConnectionCounts(0, 0, 0, 0, 0);
  private long nextCountAt;
  private long reportedUntil;

  /** With {@code isFull}, the caller has seen that all connections are in use. */
  void run(Instance db, Connection session, boolean isFull) {
    long now = Time.millis();
    boolean isSameServer = pid.equals(db.read(Marker.PID));
    if (!isSameServer || now >= nextCountAt) {
      ConnectionCounts counts = read(session);
      if (counts.refusesSince(isSameServer ? earlier : counts)) {
        reportedUntil = now + REPORTED_MILLIS;
      } else if (!isSameServer) {
        reportedUntil = now;
      }
      pid = db.read(Marker.PID);
      earlier = counts;
      nextCountAt = now + PERIOD_MILLIS;
    }
    if (!isFull && now < reportedUntil) {
      db.out()
          .finding(
              finding(
                  "MariaDB on %s has just refused clients, because all connections were in use"
                      .formatted(db.call().node())));
    }
  }

  /**
   * With WHERE instead of LIKE, the server would also count the grants. That waits behind a change
   * of an account, which may itself wait for a standby.
   */
  private static ConnectionCounts read(Connection session) {
    Row values = Row.ofPairs(session.query("SHOW GLOBAL STATUS LIKE '%connect%'"));
    return new ConnectionCounts(
        session.row("SELECT @@max_connections AS most").number("most"),
        values.number("Threads_connected"),
        values.number("Max_used_connections"),
        values.number("Aborted_connects"),
        values.number("Connection_errors_max_connections"));
  }

  static Finding finding(String text) {
    return Finding.critical(
        "MARIADB_CONNECTIONS_FULL",
        text,
        "see SHOW PROCESSLIST for what they wait for, or raise max_connections");
  }
}
