package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.OwnAddresses;
import dev.koi.drivers.kit.io.OwnerCatalog;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.kit.policy.OwnerFacts;
import dev.koi.drivers.kit.policy.OwnerFacts.Password;
import dev.koi.drivers.kit.policy.OwnerRules;
import dev.koi.drivers.postgresql.plan.OwnerLogin;
import dev.koi.drivers.postgresql.plan.OwnerLogin.Outcome;
import dev.koi.drivers.postgresql.plan.Parameters;
import dev.koi.drivers.postgresql.plan.SettingsText;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The declared database and its owner in PostgreSQL. A comment marks the role that koi has created,
 * and a setting of the replication role records the database. Both are replicated and backed up.
 */
public final class OwnerRole implements OwnerCatalog {
  private static final String MARK = "Created by koi, which keeps its password.";
  private static final String WRONG_PASSWORD = "the password is wrong";

  /**
   * No write waits for a standby. The first commit of an application does, for all before it, and a
   * successor that lacks one repeats it.
   */
  private static final String LOCAL = "SET synchronous_commit = local; SET lock_timeout = '2s';\n";

  private final Instance pg;
  private final DeclaredDatabase declared;

  public OwnerRole(Instance pg) {
    this.pg = pg;
    declared = new DeclaredDatabase(pg.call());
  }

  @Override
  public Optional<String> nameRefusal() {
    return OwnerLogin.nameRefusal(declared);
  }

  private Psql sql(int seconds) {
    return new Server(pg)
        .sql()
        .within(seconds)
        .set("database", declared.name())
        .set("owner", declared.owner())
        .set("mark", MARK)
        .set("role", Parameters.REPLICATION_ROLE);
  }

  private Map<String, String> catalog() {
    Map<String, String> values = new HashMap<>();
    Text.lines(Psql.answer(sql(10).runScript("owner")))
        .forEach(line -> values.put(Text.before(line, " "), Text.after(line, " ")));
    return values;
  }

  private Password compare(Map<String, String> catalog, String password) {
    return ScramVerifier.compare(catalog.getOrDefault("verifier", ""), declared.owner(), password);
  }

  @Override
  public OwnerFacts read(String password) {
    Map<String, String> catalog = catalog();
    return new OwnerFacts(
        OwnerFacts.User.valueOf(catalog.getOrDefault("user", "MISSING")),
        compare(catalog, password),
        catalog.containsKey("database"),
        catalog.containsKey("recorded"),
        "true".equals(catalog.get("database")));
  }

  @Override
  public void write(OwnerRules.Step step, String password) {
    String statements =
        switch (step) {
          case CREATE_USER ->
              Psql.script("verifier")
                  + "BEGIN; CREATE ROLE :\"owner\" LOGIN PASSWORD :'verifier';"
                  + " COMMENT ON ROLE :\"owner\" IS :'mark'; COMMIT;";
          case SET_PASSWORD ->
              Psql.script("verifier") + "ALTER ROLE :\"owner\" PASSWORD :'verifier';";
          case CREATE_DATABASE -> "CREATE DATABASE :\"database\" OWNER :\"owner\";";
          case RECORD_DATABASE -> "ALTER ROLE :\"role\" SET koi.database = :'database';";
        };
    Psql.answer(
        sql(50)
            .withEnvironment("KOI_VERIFIER", ScramVerifier.of(password))
            .run(LOCAL + statements));
  }

  @Override
  public Optional<String> loginFailure(String password) {
    Map<String, String> catalog = catalog();
    String restriction = catalog.getOrDefault("restriction", "");
    if (!restriction.isEmpty()) {
      return Optional.of(restriction);
    }
    Optional<String> byCatalog =
        Optional.of(WRONG_PASSWORD).filter(_ -> compare(catalog, password) == Password.DIFFERENT);
    if (!catalog.containsKey("database")) {
      return byCatalog; // in a plan, before koi creates it
    }
    Map<Outcome, String> failures = new EnumMap<>(Outcome.class);
    for (String host : OwnAddresses.among(catalog.getOrDefault("listen", ""))) {
      Command.Result login = logIn(host, password);
      if (login.ok()) {
        // The method trust has not looked at the password, and LDAP has another than the catalog.
        return byCatalog.filter(_ -> logIn(host, "").ok());
      }
      Outcome outcome = OwnerLogin.outcome(login.errors());
      if (outcome == Outcome.REFUSED) {
        return Optional.of(Psql.cause(login));
      }
      failures.putIfAbsent(outcome, Psql.cause(login));
    }
    if (failures.containsKey(Outcome.REJECTED_HERE) && !"true".equals(catalog.get("admitted"))) {
      return Optional.of(failures.get(Outcome.REJECTED_HERE));
    }
    if (failures.size() == 1 && failures.containsKey(Outcome.UNREACHED)) {
      throw new Failure("Cannot connect to it: " + failures.get(Outcome.UNREACHED));
    }
    return byCatalog;
  }

  private Command.Result logIn(String host, String password) {
    String conninfo =
        "hostaddr=%s port=%s user=%s sslmode=prefer gssencmode=disable connect_timeout=5"
            .formatted(
                host,
                SettingsText.quote(new Server(pg).lockFile().port()),
                SettingsText.quote(declared.owner()));
    return new Psql(pg, conninfo)
        .asClientOf(declared.name())
        .withOptions("-c statement_timeout=0")
        .withEnvironment("PGPASSWORD", password)
        .within(12)
        .run("SELECT 1");
  }
}
