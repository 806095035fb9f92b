package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.contract.Text;
import java.util.List;
import java.util.stream.Stream;

/** Says what koi's accounts must be, and compares that with what the server shows. */
public final class AccountRules {
  private static final String NEVER_EXPIRES = " PASSWORD EXPIRE NEVER";

  /** These clauses of ALTER USER undo whatever else can keep an account from working. */
  public static final String UNRESTRICTED =
      "WITH MAX_QUERIES_PER_HOUR 0 MAX_UPDATES_PER_HOUR 0 MAX_CONNECTIONS_PER_HOUR 0"
          + " MAX_USER_CONNECTIONS 0 MAX_STATEMENT_TIME 0 ACCOUNT UNLOCK"
          + NEVER_EXPIRES;

  /** Privileges on an object, both spelled as SHOW GRANTS does. */
  public record Right(List<String> privileges, String object) {
    public String grantTo(String account) {
      return "GRANT %s ON %s TO %s"
          .formatted(String.join(", ", privileges), object, Sql.account(account));
    }

    private boolean isIn(String grant) {
      List<String> granted = List.of(Text.before(Text.after(grant, "GRANT "), " ON ").split(", "));
      return grant.contains(" ON " + object + " TO ")
          && (granted.contains("ALL PRIVILEGES") || granted.containsAll(privileges));
    }
  }

  public static final Right REPLICATION =
      new Right(List.of("REPLICATION SLAVE", "CONNECTION ADMIN"), "*.*");

  private AccountRules() {}

  /** What an account needs besides {@link #REPLICATION}. */
  public static List<Right> moreRights(String account) {
    return account.equals(Identities.SHARED_ACCOUNT)
        ? List.of(
            new Right(List.of("SELECT (`User`)"), "`mysql`.`global_priv`"),
            new Right(List.of("SELECT", "INSERT", "DELETE"), "`koi\\_probe`.*"))
        : List.of();
  }

  /** Takes the rows of SHOW GRANTS. Further rights do no harm. */
  public static boolean hasRights(String account, List<String> grants) {
    return Stream.concat(Stream.of(REPLICATION), moreRights(account).stream())
        .allMatch(right -> grants.stream().anyMatch(right::isIn));
  }

  public static boolean hasAllRights(List<String> grants) {
    return grants.stream()
        .anyMatch(grant ->
            grant.startsWith("GRANT ALL PRIVILEGES ON *.* ")
                && grant.endsWith(" WITH GRANT OPTION"));
  }

  /** Takes the rows of SHOW CREATE USER, which has a second one for an expired password. */
  public static boolean canLogIn(
      List<String> definition, String hash, boolean needsTls, boolean passwordsExpire) {
    String wanted = "BY PASSWORD '" + hash + "'" + (needsTls ? " REQUIRE SSL" : "");
    String found = Text.after(String.join("\n", definition), " IDENTIFIED ");
    return found.equals(wanted + NEVER_EXPIRES) || (!passwordsExpire && found.equals(wanted));
  }
}
