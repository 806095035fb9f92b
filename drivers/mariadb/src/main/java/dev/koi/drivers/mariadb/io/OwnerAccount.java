package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.OwnAddresses;
import dev.koi.drivers.kit.io.OwnerCatalog;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.kit.policy.OwnerFacts;
import dev.koi.drivers.kit.policy.OwnerRules;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.plan.Assignment;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.OwnerAccounts;
import dev.koi.drivers.mariadb.plan.OwnerAccounts.Account;
import dev.koi.drivers.mariadb.plan.Sql;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The declared database and its owner in MariaDB. All its writes are replicated. */
public final class OwnerAccount implements OwnerCatalog {
  private static final int UNKNOWN_DATABASE = 1049;
  private static final int NO_RIGHTS_IN_DATABASE = 1044;
  private static final int LOGIN_SECONDS = 5;
  private static final long STANDBY_MILLIS = 20_000;

  /** No connection is free, the account needs a certificate or a plugin, or this host is barred. */
  private static final List<Integer> INCONCLUSIVE =
      List.of(Connection.TOO_MANY_CONNECTIONS, 1203, 1226, 1045, 1251, 1698, 1129, 1130, 3159);

  private final Instance db;
  private final DeclaredDatabase declared;
  private final Supplier<Connection> reader;

  /** The reader's sessions are with a primary, which need not be koi's unless this is to write. */
  public OwnerAccount(Instance db, Supplier<Connection> reader) {
    this.db = db;
    this.reader = reader;
    declared = new DeclaredDatabase(db.call());
  }

  @Override
  public Optional<String> nameRefusal() {
    return OwnerAccounts.nameRefusal(declared);
  }

  private List<Row> grants(Connection session) {
    return session.query("SELECT Host, Db FROM mysql.db WHERE User = " + owner());
  }

  private List<Row> accountRows(Connection session) {
    return session.query(
        """
        SELECT Host, User = '' AS is_anonymous, JSON_VALUE(Priv, '$.authentication_string') AS hash,
            IFNULL(JSON_VALUE(Priv, '$.plugin'), '') IN ('', 'mysql_native_password')
              AND NOT JSON_EXISTS(Priv, '$.auth_or') AS is_native,
            IFNULL(JSON_VALUE(Priv, '$.account_locked') IN ('1', 'true')
              OR JSON_VALUE(Priv, '$.password_last_changed') = '0', 0) AS is_blocked,
            IFNULL(JSON_VALUE(Priv, '$.access'), 0) & 1 AS reads_all
          FROM mysql.global_priv WHERE Host <> '' AND User IN ('', %s)\
        """
            .formatted(owner()));
  }

  private OwnerAccounts accounts(Connection session) {
    List<Row> rows = accountRows(session);
    List<String> marked =
        grants(session).stream()
            .filter(grant -> grant.text("Db").equals(OwnerAccounts.MARK))
            .map(grant -> grant.text("Host"))
            .toList();
    return new OwnerAccounts(
        rows.stream()
            .filter(row -> !row.flag("is_anonymous"))
            .map(row ->
                new Account(
                    row.text("Host"),
                    Optional.of(row.text("hash")).filter(_ -> row.flag("is_native")),
                    row.flag("is_blocked"),
                    marked.contains(row.text("Host"))))
            .toList(),
        rows.stream().anyMatch(row -> row.flag("is_anonymous")));
  }

  private boolean hasDatabase(Connection session) {
    try {
      session.run("USE " + Sql.name(declared.name()));
      return true;
    } catch (Failure e) {
      if (Connection.codeOf(e) != UNKNOWN_DATABASE) {
        throw e;
      }
      return false;
    }
  }

  /** Rights through a role or on single tables are not seen, so this only leads to a warning. */
  private boolean hasRights(Connection session) {
    return grants(session).stream()
            .anyMatch(grant -> OwnerAccounts.covers(grant.text("Db"), declared.name()))
        || accountRows(session).stream()
            .anyMatch(row -> !row.flag("is_anonymous") && row.flag("reads_all"));
  }

  @Override
  public OwnerFacts read(String password) {
    try (Connection session = reader.get()) {
      OwnerAccounts accounts = accounts(session);
      String record = "SELECT Host FROM mysql.global_priv WHERE Host = '' AND User = " + record();
      return new OwnerFacts(
          accounts.user(),
          accounts.password(password),
          hasDatabase(session),
          !session.query(record).isEmpty(),
          hasRights(session));
    }
  }

  private String owner() {
    return Sql.text(declared.owner());
  }

  private String record() {
    return Sql.text(OwnerAccounts.record(declared.name()));
  }

  @Override
  public void write(OwnerRules.Step step, String password) {
    String identified =
        "%s IDENTIFIED BY PASSWORD %s"
            .formatted(Sql.account(declared.owner()), Sql.text(Identities.passwordHash(password)));
    try (Connection session = new Server(db).connectForWrites()) {
      awaitStandby(session);
      switch (step) {
        case CREATE_USER ->
            setHash(
                session,
                "GRANT SHOW VIEW ON %s.* TO %s"
                    .formatted(Sql.name(OwnerAccounts.MARK), identified));
        case SET_PASSWORD -> setHash(session, "ALTER USER " + identified);
        case CREATE_DATABASE -> createDatabase(session, password);
        case RECORD_DATABASE -> commit(session, "CREATE ROLE IF NOT EXISTS " + record());
      }
    }
  }

  /** A GRANT that waits for its acknowledgement would keep the standbys from logging in. */
  private void awaitStandby(Connection session) {
    long end = Time.millis() + STANDBY_MILLIS;
    while (true) {
      Assignment assigned = new Acknowledgements(db, session).assigned();
      if (!assigned.waits() || assigned.connected(session.sessions()) > 0) {
        return;
      }
      if (Time.millis() > end) {
        throw new Failure("it needs a change, and commits wait for a standby");
      }
      Time.sleep(100);
    }
  }

  /** A commit that is given up would count as one that no standby has. SAFETY Q8. */
  private static void commit(Connection session, String statement) {
    session.query(statement, Connection.PATIENT);
  }

  private void setHash(Connection session, String statement) {
    new Accounts(db, session).allowingHashes(() -> commit(session, statement));
  }

  /** The rights come first, because koi grants none once the database exists. */
  private void createDatabase(Connection session, String password) {
    String pattern = Sql.name(OwnerAccounts.pattern(declared.name()));
    session.run("SET SESSION sql_mode = 'NO_AUTO_CREATE_USER'");
    for (Account account : accounts(session).withPassword(password)) {
      commit(
          session,
          "GRANT ALL ON %s.* TO %s@%s".formatted(pattern, owner(), Sql.text(account.host())));
    }
    commit(session, "CREATE DATABASE " + Sql.name(declared.name()));
  }

  @Override
  public Optional<String> loginFailure(String password) {
    OwnerAccounts accounts;
    Row server;
    try (Connection session = reader.get()) {
      accounts = accounts(session);
      // A login with a wrong password would count towards max_password_errors.
      if (accounts.failure(password).isPresent() || !hasDatabase(session)) {
        return accounts.failure(password);
      }
      server = session.row("SELECT IFNULL(@@bind_address, '*') AS listen, @@port AS port");
    }
    int port = (int) server.number("port");
    List<String> hosts = port == 0 ? List.of() : OwnAddresses.among(server.text("listen"));
    int unreached = 0;
    for (String host : hosts) {
      try (Connection session =
          Connection.asClient(db, host, port, declared.owner(), password, LOGIN_SECONDS)) {
        session.run("USE " + Sql.name(declared.name()), "SELECT 1");
        return Optional.empty();
      } catch (Failure e) {
        int code = Connection.codeOf(e);
        if (code == 0 && ++unreached == hosts.size()) {
          throw e;
        }
        if (code != 0 && !INCONCLUSIVE.contains(code) && accounts.isSameFromEverywhere()) {
          return Optional.of(
              code == NO_RIGHTS_IN_DATABASE
                  ? "it has no rights there"
                  : String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
        }
      }
    }
    return ofCatalog(accounts);
  }

  /** Only the rights of koi's own account are known to be in mysql.db. */
  private Optional<String> ofCatalog(OwnerAccounts accounts) {
    try (Connection session = reader.get()) {
      return accounts.user() == OwnerFacts.User.OF_KOI && !hasRights(session)
          ? Optional.of("it has no rights there")
          : Optional.empty();
    }
  }
}
