package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Link;
import dev.koi.drivers.mariadb.facts.Session;
import dev.koi.drivers.mariadb.facts.Transactions;
import dev.koi.drivers.mariadb.plan.CommitRules;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.OptionFile;
import dev.koi.drivers.mariadb.plan.Sql;
import dev.koi.drivers.mariadb.plan.TlsRules;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A standby's receiver and applier, through a session with its server. SAFETY Q2 and Q3. */
public record Replication(Instance db, Connection session) {
  private static final long APPLY_MILLIS = 500;

  public Optional<Link> link() {
    return session.query("SHOW SLAVE STATUS").stream().findFirst().map(Link::of);
  }

  /**
   * Afterwards nothing more is acknowledged. STOP SLAVE would also wait a second for the receiver's
   * attempt to take leave of a master that is gone.
   */
  public void endReceiver() {
    session.sessions().stream().filter(Session::receivesLog).forEach(session::end);
  }

  /** A master that has shut down may have sent more than the receiver has read from its socket. */
  public void letReceiverFinish() {
    long end = Time.millis() + 20_000;
    Optional<Link> before = link();
    while (before.filter(Link::isReceiving).isPresent() && Time.millis() < end) {
      Time.sleep(10);
      boolean isWriting = session.sessions().stream().anyMatch(Session::writesRelayLog);
      Optional<Link> now = link();
      if (!isWriting && now.map(Link::offset).equals(before.map(Link::offset))) {
        return;
      }
      before = now;
    }
  }

  /** Applies every whole transaction of the relay log, and stops the applier. */
  public void applyRelayLog(Path data) {
    applyRelayLog(data, newCopyAdvice());
  }

  /** The same, with the sentence that says what to do if a transaction cannot be applied. */
  void applyRelayLog(Path data, String advice) {
    endReceiver();
    Logs logs = new Logs(data);
    GtidState target = logs.received(GtidState.EMPTY, db.progress()).state();
    // Domains are applied independently, so the applier may stop at a transaction that it has.
    for (GtidState before = Server.applied(session);
        !before.reaches(target);
        before = Server.applied(session)) {
      if (!link().map(Link::isApplying).orElse(false)) {
        session.query("STOP SLAVE", Connection.PATIENT);
        logs.received(Server.applied(session), db.progress())
            .firstUnapplied()
            .ifPresent(this::applyFrom);
      }
      try {
        awaitApplied(target, _ -> false, advice);
      } catch (Failure e) {
        if (session.wasLate() || before.reaches(Server.applied(session))) {
          throw e;
        }
      }
    }
    session.query("STOP SLAVE SQL_THREAD", Connection.PATIENT);
  }

  /**
   * With GTIDs, the start of the applier would delete the relay log. The master's file is never
   * read, but a parallel applier crashes without its name.
   */
  private void applyFrom(Transactions.Whole first) {
    session.run(
        "CHANGE MASTER TO MASTER_HOST = 'relay.invalid', MASTER_USE_GTID = no,"
            + " MASTER_LOG_FILE = '%s.000001', RELAY_LOG_FILE = %s, RELAY_LOG_POS = %d"
                .formatted(OptionFile.BINARY_LOG, Sql.text(first.file()), first.offset()),
        "START SLAVE SQL_THREAD");
  }

  /** Returns false as soon as the link is hopeless, and fails if the applier has stopped. */
  public boolean awaitApplied(GtidState target, Predicate<Link> isHopeless) {
    return awaitApplied(target, isHopeless, newCopyAdvice());
  }

  private boolean awaitApplied(GtidState target, Predicate<Link> isHopeless, String advice) {
    Consumer<String> progress = db.progress();
    for (int round = 0; ; round++) {
      Optional<Link> link = link();
      GtidState applied = Server.applied(session);
      if (applied.reaches(target)) {
        return true;
      }
      if (link.isEmpty() || !link.get().isApplying()) {
        throw new Failure(
            "MariaDB cannot apply what follows GTID %s: %s. %s"
                .formatted(
                    applied.tips().text(),
                    link.map(Link::trouble).orElse("replication was reset"),
                    advice));
      }
      if (isHopeless.test(link.get())) {
        return false;
      }
      if (round > 100) {
        progress.accept((target.position() - applied.position()) + " transactions to apply");
      }
      Time.sleep(round < 100 ? 3 : 50);
    }
  }

  private String newCopyAdvice() {
    return "For a new copy, run `" + new DataDirectory(db).reinitCommand() + "`.";
  }

  /**
   * Connects again with verification. CHANGE MASTER deletes the relay log, so this does it only if
   * all of that is applied within a moment (SAFETY Q3). Otherwise the receiver goes on as it was.
   * Commits wait meanwhile, unless another standby acknowledges them.
   */
  public void attachVerified(Link link) {
    session.run("STOP SLAVE IO_THREAD");
    GtidState received = new Logs(db.data()).received(GtidState.EMPTY, _ -> {}).state();
    long end = Time.millis() + APPLY_MILLIS;
    while (!Server.applied(session).reaches(received)) {
      if (Time.millis() > end) {
        // With a running applier, the server keeps the relay log.
        if (link().filter(Link::isApplying).isPresent()) {
          new UnflushedLog(db).recordBefore(session, () -> session.run("START SLAVE IO_THREAD"));
        }
        return;
      }
      Time.sleep(3);
    }
    attach(link.host(), CommitRules.isOwnAccount(link.account()), true);
  }

  /**
   * Drops the relay log, and replicates from this host what follows the applied transactions.
   *
   * @param encrypts also if there is no authority to verify with
   */
  public void attach(String host, boolean acknowledges, boolean encrypts) {
    session.query("STOP SLAVE", Connection.PATIENT);
    db.clear(Marker.RELAY_INDEX);
    String tips = Server.applied(session).tips().text();
    session.run("RESET SLAVE ALL", "SET GLOBAL rpl_semi_sync_slave_enabled = " + acknowledges);
    if (!GtidState.parse(session.row("SELECT @@gtid_slave_pos AS tips").text("tips"))
        .text()
        .equals(tips)) {
      session.run("SET GLOBAL gtid_slave_pos = " + Sql.text(tips));
    }
    String account =
        acknowledges ? Identities.ownAccount(db.call().node()) : Identities.SHARED_ACCOUNT;
    // An authority alone makes the receiver verify the chain, and RESET SLAVE ALL keeps it.
    String tls =
        db.authority()
            .map(file ->
                "1, MASTER_SSL_VERIFY_SERVER_CERT = %d, MASTER_SSL_CA = %s"
                    .formatted(TlsRules.canBeCertified(host) ? 1 : 0, Sql.text(file)))
            .orElse((encrypts ? 1 : 0) + ", MASTER_SSL_VERIFY_SERVER_CERT = 0, MASTER_SSL_CA = ''");
    session.run(
        ("CHANGE MASTER TO MASTER_HOST = %s, MASTER_PORT = %d, MASTER_USER = %s,"
                + " MASTER_PASSWORD = %s, MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1,"
                + " MASTER_HEARTBEAT_PERIOD = 1, MASTER_DELAY = 0, MASTER_SSL = %s")
            .formatted(Sql.text(host), db.port(), Sql.text(account), Sql.text(db.password()), tls));
    new UnflushedLog(db).recordBefore(session, () -> session.run("START SLAVE"));
    new History(db).watchRelayLog();
  }

  /** Whether the receiver is set to acknowledge. */
  public boolean acknowledges() {
    return session.row("SELECT @@rpl_semi_sync_slave_enabled AS enabled").flag("enabled");
  }

  public String heartbeats() {
    return session.row("SHOW GLOBAL STATUS LIKE 'Slave_received_heartbeats'").text("Value");
  }

  /** Whether its receiver has sent no acknowledgement since it last connected. */
  public boolean hasBeenSilent() {
    return session.row("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_slave_send_ack'").number("Value")
        == 0;
  }
}
