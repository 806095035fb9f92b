package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.io.Acknowledgements;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.KeptConnection;
import dev.koi.drivers.mariadb.io.OwnLogin;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.plan.Assignment;

/** Makes commits wait for the standbys that koi names, and returns when that is in force. */
public record Sync(Instance db, KeptConnection local) {
  /** A standby sees within one status interval that it is named. */
  private static final long GRACE_MILLIS = 2500;

  private static final long LOCK_MILLIS = 1000;

  public void run() {
    Assignment wanted = Assignment.requested(db.call());
    Server server = new Server(db);
    if (!server.isPrimary()) {
      throw new Failure("MariaDB is not running as the primary.");
    }
    try (Connection session = server.connect()) {
      assign(session, wanted);
    } catch (Failure e) {
      if (Connection.codeOf(e) != Connection.TOO_MANY_CONNECTIONS && !OwnLogin.isDenied(e)) {
        throw e;
      }
      local.ask(server, session -> assign(session, wanted)); // `status` waits meanwhile
    }
  }

  private boolean assign(Connection session, Assignment wanted) {
    Acknowledgements acknowledgements = new Acknowledgements(db, session);
    Runnable work =
        () -> {
          // After maintenance this may run before `status`, and must not hide a lapse.
          acknowledgements.repair(session.sessions());
          acknowledgements.assign(wanted, GRACE_MILLIS);
        };
    long releaseAt = Time.millis() + LOCK_MILLIS;
    while (!Locks.tryWith(Acknowledgements.lock(db), work)) {
      // The check that has the lock may itself wait for a commit. The set already counts on no
      // standby (SAFETY D4), and `work` corrects whatever that check does meanwhile.
      if (!wanted.waits() && Time.millis() >= releaseAt) {
        acknowledgements.release(wanted);
        releaseAt = Time.millis() + LOCK_MILLIS;
      }
      Time.sleep(50);
    }
    return true;
  }
}
