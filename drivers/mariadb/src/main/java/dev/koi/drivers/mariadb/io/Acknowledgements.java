package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.facts.CommitFacts;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.facts.Session;
import dev.koi.drivers.mariadb.plan.Assignment;
import dev.koi.drivers.mariadb.plan.CommitRules;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Controls whose acknowledgement a primary's commits wait for. SAFETY Q1, Q2 and Q8. */
public record Acknowledgements(Instance db, Connection session) {
  private static final String MARK = "DROP TABLE IF EXISTS mysql.koi_mark";

  /** {@code sync} and {@code status} both change the settings and their record. */
  public static Path lock(Instance db) {
    return db.state("assignment.lock");
  }

  public Assignment assigned() {
    return Assignment.parse(db.read(Marker.ASSIGNMENT));
  }

  public CommitFacts facts() {
    return CommitFacts.of(
        session.row(
            "SELECT @@rpl_semi_sync_master_enabled AS enabled,"
                + " @@rpl_semi_sync_master_timeout AS timeout,"
                + " @@rpl_semi_sync_master_wait_point AS point,"
                + " @@rpl_semi_sync_master_wait_no_slave AS alone"),
        Row.ofPairs(session.query("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master%'")));
  }

  /** Records a lapse, and restores the settings. Returns its cause. */
  public Optional<CommitRules.Lapse> repair(List<Session> sessions) {
    Assignment assigned = assigned();
    Optional<CommitRules.Lapse> lapse = CommitRules.lapse(assigned, facts(), sessions);
    if (lapse.equals(Optional.of(CommitRules.Lapse.STRANGER))) {
      Time.sleep(100); // a standby may have connected between the two questions
      lapse = CommitRules.lapse(assigned, facts(), session.sessions());
    }
    if (lapse.isPresent()) {
      markUnprotected(lapse.get().text());
      if (!facts().waits()) {
        makeCommitsWait();
        db.out().repaired("semi-synchronous replication");
      }
      db.note(Marker.ASSIGNMENT, assigned.excusing(facts().unacknowledged()).text());
    }
    return lapse;
  }

  public void markUnprotected(String cause) {
    db.set(Marker.UNPROTECTED);
    Disk.tryWrite(db.file(Marker.UNPROTECTED), Time.millis() + " " + cause + "\n");
  }

  private void makeCommitsWait() {
    session.run(
        "SET GLOBAL rpl_semi_sync_master_enabled = OFF", // only this resets one that has given up
        "SET GLOBAL rpl_semi_sync_master_timeout = " + CommitFacts.TIMEOUT_MILLIS,
        "SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC",
        "SET GLOBAL rpl_semi_sync_master_wait_no_slave = ON",
        "SET GLOBAL rpl_semi_sync_master_enabled = ON");
    if (!facts().waits()) {
      throw new Failure("MariaDB did not turn semi-synchronous replication on.");
    }
  }

  /**
   * Puts an assignment in force. At every step, the record promises no more than the server does.
   *
   * @param graceMillis how long a standby gets to log in, before commits begin to wait for it
   */
  public void assign(Assignment wanted, long graceMillis) {
    boolean waited = db.has(Marker.ASSIGNMENT) && assigned().waits();
    if (!wanted.waits()) {
      release(wanted);
    }
    new Accounts(db, session).keepOnly(wanted.accounts());
    if (!wanted.waits()) {
      return;
    }
    if (waited) {
      db.note(Marker.ASSIGNMENT, wanted.excusing(assigned().excused()).text());
      return;
    }
    long end = Time.millis() + (wanted.accounts().isEmpty() ? 0 : graceMillis);
    while (Time.millis() < end && wanted.connected(session.sessions()) == 0) {
      Time.sleep(20);
    }
    makeCommitsWait();
    if (graceMillis > 0) {
      Time.sleep(100); // the server counts the commits that were under way as unacknowledged
    }
    db.note(Marker.ASSIGNMENT, wanted.excusing(facts().unacknowledged()).text());
  }

  /** The first step of an assignment under which commits wait for nobody. */
  public void release(Assignment wanted) {
    db.note(Marker.ASSIGNMENT, wanted.text());
    session.run("SET GLOBAL rpl_semi_sync_master_enabled = OFF");
  }

  /** Commits a transaction that changes nothing. It waits for a standby like any other. */
  public static void writeMark(Server server) {
    try (Connection session = server.connectForWrites()) {
      session.query(MARK, Connection.PATIENT);
    }
  }

  /** The same during a promotion, while other sessions still write in the standby's domain. */
  public static void writeFirstMark(Server server) {
    try (Connection session = server.connect()) {
      session.run("SET SESSION gtid_domain_id = 0, sql_log_bin = 1");
      session.query(MARK, Connection.PATIENT);
    }
  }
}
