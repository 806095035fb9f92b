package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.facts.CommitFacts;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.facts.Session;
import dev.koi.drivers.mariadb.plan.Assignment;
import dev.koi.drivers.mariadb.plan.CommitRules;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.Sql;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Controls whose acknowledgement a primary's commits wait for. SAFETY Q1, Q2 and Q8. */
public record Acknowledgements(Instance db, Connection session) {
  private static final String MARK = "DROP TABLE IF EXISTS mysql.koi_mark";
  private static final int PREVENTED_BY_OPTION = 1290;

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
      db.note(Marker.ASSIGNMENT, wanted.text());
      session.run("SET GLOBAL rpl_semi_sync_master_enabled = OFF");
    }
    keepAccounts(wanted.accounts());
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

  private void keepAccounts(List<String> wanted) {
    List<String> existing =
        session.query("SELECT User FROM mysql.global_priv WHERE Host = '%'").stream()
            .map(row -> row.text("User"))
            .filter(CommitRules::isOwnAccount)
            .toList();
    existing.stream()
        .filter(account -> !wanted.contains(account))
        .forEach(account -> session.run("DROP USER " + Sql.account(account)));
    // Within a promotion, an account that exists has the present password.
    wanted.stream()
        .filter(account -> !existing.contains(account) || !db.has(Marker.ASSIGNMENT))
        .forEach(this::admit);
    session.sessions().stream()
        .filter(one -> CommitRules.isOwnAccount(one.user()) && !wanted.contains(one.user()))
        .forEach(session::end);
  }

  public void admitStandbys() {
    admit(Identities.SHARED_ACCOUNT);
    String shared = Sql.account(Identities.SHARED_ACCOUNT);
    session.run(
        "GRANT SELECT (User) ON mysql.global_priv TO " + shared,
        "GRANT SELECT, INSERT, DELETE ON `koi\\_probe`.* TO " + shared);
  }

  /** A server with a plugin that judges passwords takes no hash. */
  private void admit(String account) {
    try {
      admit(account, "PASSWORD " + Sql.text(Identities.passwordHash(db.password())));
    } catch (Failure e) {
      if (Connection.codeOf(e) != PREVENTED_BY_OPTION) {
        throw e;
      }
      admit(account, Sql.text(db.password()));
    }
  }

  private void admit(String account, String credential) {
    session.run(
        "GRANT REPLICATION SLAVE, CONNECTION ADMIN ON *.* TO %s IDENTIFIED BY %s REQUIRE %s"
            .formatted(
                Sql.account(account), credential, db.authority().isPresent() ? "SSL" : "NONE"));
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
