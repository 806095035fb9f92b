package dev.koi.drivers.kit.policy;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Invocation;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The parameters {@code database}, {@code owner}, {@code login_id} and {@code await_restore}. */
public record DeclaredDatabase(Invocation call) {
  public static final String NAME = "DATABASE_NAME";
  public static final String OWNER = "DATABASE_OWNER";
  public static final String GIVEN_PASSWORD = "secrets/owner";
  public static final String GENERATED_PASSWORD = "secrets/owner-generated";
  public static final String AWAIT_RESTORE = "AWAIT_RESTORE";

  public boolean isDeclared() {
    return call.has(NAME);
  }

  public String name() {
    return call.get(NAME);
  }

  public String owner() {
    return call.get(OWNER, name());
  }

  public String token() {
    return isDeclared() ? call.get("LOGIN_ID", "-") : "-";
  }

  /** Whether the definition says that a restore must come first. */
  public boolean mustAwaitRestore() {
    return call.flag(AWAIT_RESTORE);
  }

  /** Whether the user has chosen to use the database as it is. */
  public boolean hasBegun() {
    return call.has(AWAIT_RESTORE) && !mustAwaitRestore();
  }

  /**
   * Whether koi may create objects, and applications may write.
   *
   * @param mayNeedRestore the database is empty, and its repository may hold another one's backups
   */
  public boolean isReleased(BooleanSupplier mayNeedRestore) {
    return hasBegun() || (!mustAwaitRestore() && !mayNeedRestore.getAsBoolean());
  }

  /** The notice of a database that is not released. */
  public Finding awaitsRestore(String reason) {
    return Finding.notice(
        "DATABASE_AWAITS_RESTORE",
        "The database waits for a restore: " + reason,
        (mustAwaitRestore() ? "if it has backups, " : "")
            + "run `koi replica restore --to latest`"
            + (isDeclared() || mustAwaitRestore()
                ? "; to use it as it is, run `koi database begin`"
                : ", or give it a repository of its own"));
  }

  /** Refuses the database's name. */
  public String badName(String cause) {
    return "database: '%s' %s.".formatted(name(), cause);
  }

  /** Refuses the owner's name, which may be the default. */
  public String badOwner(String cause) {
    return call.has(OWNER)
        ? "owner: '%s' %s.".formatted(owner(), cause)
        : "database: '%s' also names the owner, and %s. Give the parameter owner."
            .formatted(owner(), cause);
  }

  /** What no server accepts, because koi's own users and databases have such names. */
  public Optional<String> refusal(String serviceUser) {
    if (!isDeclared()) {
      return call.has(OWNER)
          ? Optional.of("owner needs the parameter database.")
          : Optional.empty();
    }
    String own = "begins with koi_, as koi's own names do";
    if (name().startsWith("koi_")) {
      return Optional.of(badName(own));
    }
    if (owner().startsWith("koi_")) {
      return Optional.of(badOwner(own));
    }
    return owner().equals(serviceUser) || owner().equals("root")
        ? Optional.of(badOwner("is the name of a superuser"))
        : Optional.empty();
  }
}
