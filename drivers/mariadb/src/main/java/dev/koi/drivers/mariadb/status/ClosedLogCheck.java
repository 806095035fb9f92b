package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.StatusAnswer;
import dev.koi.drivers.mariadb.io.Acknowledgements;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.plan.Identities;
import java.time.Duration;

/** A server that cannot begin its next binary log goes on without one. SAFETY Q9. */
record ClosedLogCheck(Instance db, Connection session) {
  private static final int NO_BINARY_LOGGING = 1381;
  private static final String CAUSE = "MariaDB has closed its binary log after an error";

  /** The leader must learn of the lapse before it chooses the next master. */
  private static final Duration REPORTING = Duration.ofSeconds(10);

  /** SHOW MASTER STATUS would wait behind commits that wait for a standby. */
  boolean isClosed() {
    try {
      session.run("DO BINLOG_GTID_POS(NULL, 0)");
      return false;
    } catch (Failure e) {
      if (Connection.codeOf(e) != NO_BINARY_LOGGING) {
        throw e;
      }
      return true;
    }
  }

  StatusAnswer ofPrimary() {
    if (!db.has(Marker.KOI_SEED)) {
      long id = session.row("SELECT @@global.server_id AS id").number("id");
      db.store(Marker.KOI_SEED, Identities.withGap(Server.applied(session), id).text());
    }
    new Acknowledgements(db, session).markUnprotected(CAUSE);
    db.out()
        .finding(
            Finding.problem(
                "Commits reach no standby: " + CAUSE,
                "koi restarts it, and the standbys copy it; the error is in "
                    + new Server(db).log()));
    return db.conditions().hasLasted("unlogged", REPORTING)
        ? StatusAnswer.unfit(CAUSE)
        : StatusAnswer.master("primary");
  }

  /** As a master, it would leave transactions out of what it sends. */
  StatusAnswer ofStandby() {
    db.set(Marker.KOI_BEHIND);
    db.set(Marker.REINIT);
    return StatusAnswer.unfit(CAUSE + ", and needs a new copy");
  }
}
