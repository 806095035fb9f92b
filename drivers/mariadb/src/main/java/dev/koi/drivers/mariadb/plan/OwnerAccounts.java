package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.kit.policy.OwnerFacts.Password;
import dev.koi.drivers.kit.policy.OwnerFacts.User;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Judges the accounts that have the name of a declared database's owner. The server chooses among
 * them, and among the anonymous ones, by the client's address.
 */
public record OwnerAccounts(List<Account> accounts, boolean hasAnonymous) {
  /**
   * A right in this schema, which does not exist, marks the account that koi has created. One
   * statement creates both, and DROP USER removes both.
   */
  public static final String MARK = "koi-created-this-user";

  private static final int MAX_DATABASE_LENGTH = 64;
  private static final int MAX_USER_LENGTH = 128;
  private static final int MAX_FILE_NAME_LENGTH = 255;

  /**
   * One row of mysql.global_priv.
   *
   * @param hash empty unless mysql_native_password is its only way to log in
   * @param isBlocked it is locked, or its password has expired
   */
  public record Account(String host, Optional<String> hash, boolean isBlocked, boolean isMarked) {
    private Password compare(String password) {
      return hash.map(stored ->
              stored.equalsIgnoreCase(Identities.passwordHash(password))
                  ? Password.SAME
                  : Password.DIFFERENT)
          .orElse(Password.UNKNOWN);
    }
  }

  private Optional<Account> ofKoi() {
    return accounts.stream().filter(one -> one.isMarked() && one.host().equals("%")).findFirst();
  }

  /** Those that applications are meant to use. */
  public List<Account> meant() {
    return ofKoi().map(List::of).orElse(accounts);
  }

  public User user() {
    return accounts.isEmpty() ? User.MISSING : ofKoi().isPresent() ? User.OF_KOI : User.FOREIGN;
  }

  public Password password(String password) {
    List<Password> all = meant().stream().map(one -> one.compare(password)).toList();
    if (all.contains(Password.SAME)) {
      return Password.SAME;
    }
    return all.contains(Password.UNKNOWN) ? Password.UNKNOWN : Password.DIFFERENT;
  }

  /** An account of the same name with another password is somebody else's. */
  public List<Account> withPassword(String password) {
    return meant().stream().filter(one -> one.compare(password) != Password.DIFFERENT).toList();
  }

  /** Why no client can log in with this password. */
  public Optional<String> failure(String password) {
    if (password(password) == Password.DIFFERENT) {
      return Optional.of("the password is wrong");
    }
    return withPassword(password).stream().allMatch(Account::isBlocked)
        ? Optional.of("the account is locked, or its password has expired")
        : Optional.empty();
  }

  /** Whether a login from this node meets the same account as one from anywhere else. */
  public boolean isSameFromEverywhere() {
    return !hasAnonymous && accounts.size() == 1 && accounts.getFirst().host().equals("%");
  }

  /** A database's name as GRANT needs it, where {@code _} and {@code %} are wildcards. */
  public static String pattern(String database) {
    return database.replaceAll("[\\\\_%]", "\\\\$0");
  }

  /** Whether a pattern of mysql.db covers this database. */
  public static boolean covers(String pattern, String database) {
    StringBuilder expression = new StringBuilder();
    for (int i = 0; i < pattern.length(); i++) {
      char next = pattern.charAt(i);
      if (next == '%' || next == '_') {
        expression.append(next == '%' ? ".*" : ".");
      } else {
        i += next == '\\' && i + 1 < pattern.length() ? 1 : 0;
        expression.append(Pattern.quote(pattern.substring(i, i + 1)));
      }
    }
    return database.matches(expression.toString());
  }

  /** The role, without rights or members, that records that this database has existed. */
  public static String record(String database) {
    return "koi_database_" + HexFormat.of().formatHex(Identities.digest(database), 0, 8);
  }

  public static Optional<String> nameRefusal(DeclaredDatabase declared) {
    String name = declared.name();
    String owner = declared.owner();
    // In the name of the database's folder, any other character takes up to five.
    int fileName = name.length() + 4 * name.replaceAll("\\w", "").length();
    if (pattern(name).length() > MAX_DATABASE_LENGTH || fileName > MAX_FILE_NAME_LENGTH) {
      return Optional.of(
          declared.badName("is too long: MariaDB takes 64 letters and digits, or fewer others"));
    }
    if (List.of("mysql", "sys", "information_schema", "performance_schema", "lost+found", MARK)
            .contains(name.toLowerCase(Locale.ROOT))
        || name.startsWith("#mysql50#")) {
      return Optional.of(declared.badName("is a name that MariaDB or koi reserves"));
    }
    String unspellable = "ends in a space, or has a character that MariaDB allows in no name";
    if (isUnspellable(name)) {
      return Optional.of(declared.badName(unspellable));
    }
    if (isUnspellable(owner)) {
      return Optional.of(declared.badOwner(unspellable));
    }
    if (owner.length() > MAX_USER_LENGTH) {
      return Optional.of(declared.badOwner("is longer than MariaDB's 128 characters"));
    }
    // At a login, the server removes the quotes around such a name.
    if (owner.length() > 1 && owner.startsWith("'") && owner.endsWith("'")) {
      return Optional.of(declared.badOwner("is in single quotes, so it could not log in"));
    }
    return List.of("mysql", "mariadb.sys", "debian-sys-maint").contains(owner)
            || owner.equalsIgnoreCase("public")
        ? Optional.of(declared.badOwner("is a name that MariaDB reserves"))
        : Optional.empty();
  }

  private static boolean isUnspellable(String name) {
    return name.endsWith(" ") || name.codePoints().anyMatch(Character::isSupplementaryCodePoint);
  }
}
