package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.mariadb.plan.AccountRules;
import dev.koi.drivers.mariadb.plan.CommitRules;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.Sql;
import java.util.List;
import java.util.stream.Stream;

/** Creates and restores the accounts with which standbys log in to a primary. SAFETY Q2. */
public record Accounts(Instance db, Connection session) {
  private static final int PREVENTED_BY_OPTION = 1290;
  private static final int NO_MATCHING_ROW = 1133;
  private static final List<Integer> NO_SUCH_ACCOUNT = List.of(NO_MATCHING_ROW, 1141);

  /** Leaves exactly these standbys an account of their own, and ends the sessions of the others. */
  void keepOnly(List<String> wanted) {
    List<String> existing = stored();
    unnamed(existing, wanted).forEach(account -> session.run("DROP USER " + Sql.account(account)));
    // Within a promotion, the periodic check sees to the accounts that exist.
    wanted.stream()
        .filter(account -> !existing.contains(account) || !db.has(Marker.ASSIGNMENT))
        .forEach(this::admit);
    session.sessions().stream()
        .filter(one -> CommitRules.isOwnAccount(one.user()) && !wanted.contains(one.user()))
        .forEach(session::end);
  }

  /** Compares without the lock, because that may wait for a GRANT that only sync can release. */
  public void keep() {
    if (db.has(Marker.VALIDATION_RELAXED)) {
      Locks.tryWith(Acknowledgements.lock(db), this::restoreValidation);
    }
    Acknowledgements acknowledgements = new Acknowledgements(db, session);
    List<String> named = acknowledgements.assigned().accounts();
    List<String> existing = stored();
    if (!damaged(existing, named).isEmpty() || !unnamed(existing, named).isEmpty()) {
      Locks.tryWith(Acknowledgements.lock(db), () -> restore(acknowledgements));
    }
  }

  private void restore(Acknowledgements acknowledgements) {
    List<String> named = acknowledgements.assigned().accounts();
    List<String> existing = stored();
    for (String account : damaged(existing, named)) {
      admit(account);
      db.out().repaired("the account " + account);
    }
    List<String> unnamed = unnamed(existing, named);
    if (!unnamed.isEmpty()) {
      acknowledgements.markUnprotected("a standby that koi has not named had an account");
      keepOnly(named);
      db.out().repaired("the standbys' accounts, by dropping " + String.join(", ", unnamed));
    }
  }

  /** After an imported dump, the table differs from what the server has loaded. */
  private List<String> stored() {
    return session.query("SELECT User FROM mysql.global_priv WHERE Host = '%'").stream()
        .map(row -> row.text("User"))
        .toList();
  }

  /** These can log in, whether the table has them or not. */
  private Stream<String> loaded() {
    return session
        .query("SELECT DISTINCT grantee AS name FROM information_schema.user_privileges")
        .stream()
        .map(row -> row.text("name"))
        .filter(name -> name.endsWith("'@'%'"))
        .map(name -> name.substring(1, name.lastIndexOf("'@'")));
  }

  private List<String> unnamed(List<String> existing, List<String> named) {
    return Stream.concat(existing.stream(), loaded())
        .distinct()
        .filter(account -> CommitRules.isOwnAccount(account) && !named.contains(account))
        .toList();
  }

  private List<String> damaged(List<String> existing, List<String> named) {
    return Stream.concat(Stream.of(Identities.SHARED_ACCOUNT), named.stream())
        .filter(account -> !existing.contains(account) || !works(account))
        .toList();
  }

  private boolean works(String account) {
    try {
      return AccountRules.canLogIn(
              show(session, "CREATE USER " + Sql.account(account)),
              Identities.passwordHash(db.password()),
              db.ownAuthority().isPresent(),
              session.row("SELECT @@default_password_lifetime AS days").number("days") > 0)
          && AccountRules.hasRights(account, show(session, "GRANTS FOR " + Sql.account(account)));
    } catch (Failure e) {
      if (!NO_SUCH_ACCOUNT.contains(Connection.codeOf(e))) {
        throw e;
      }
      return false;
    }
  }

  static List<String> show(Connection session, String what) {
    return session.query("SHOW " + what, Connection.PATIENT).stream()
        .flatMap(row -> row.values().values().stream())
        .toList();
  }

  /** Creates or restores the account, unless it works. */
  public void admit(String account) {
    if (stored().contains(account) && works(account)) {
      return;
    }
    allowingHashes(() -> setPassword(account));
    session.run("ALTER USER " + Sql.account(account) + " " + AccountRules.UNRESTRICTED);
    AccountRules.moreRights(account).forEach(right -> session.run(right.grantTo(account)));
  }

  /**
   * With a password plugin, the server takes a hash only while this variable is off. The clear
   * password is no alternative: a plugin may refuse it as used before, and an audit may log it.
   */
  void allowingHashes(Runnable setPassword) {
    try {
      setPassword.run();
      return;
    } catch (Failure e) {
      if (Connection.codeOf(e) != PREVENTED_BY_OPTION) {
        throw e;
      }
    }
    db.set(Marker.VALIDATION_RELAXED);
    try {
      session.run("SET GLOBAL strict_password_validation = OFF");
      setPassword.run();
    } finally {
      restoreValidation();
    }
  }

  private void restoreValidation() {
    session.run("SET GLOBAL strict_password_validation = ON");
    db.clear(Marker.VALIDATION_RELAXED);
  }

  private void setPassword(String account) {
    String grant =
        "%s IDENTIFIED BY PASSWORD %s REQUIRE %s"
            .formatted(
                AccountRules.REPLICATION.grantTo(account),
                Sql.text(Identities.passwordHash(db.password())),
                db.ownAuthority().isPresent() ? "SSL" : "NONE");
    try {
      session.run(grant);
    } catch (Failure e) {
      if (Connection.codeOf(e) != NO_MATCHING_ROW) {
        throw e;
      }
      // The account is only stored or only loaded, and DROP USER removes either.
      session.run("DROP USER " + Sql.account(account));
      session.run(grant);
    }
  }
}
