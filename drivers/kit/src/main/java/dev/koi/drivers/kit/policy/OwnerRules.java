package dev.koi.drivers.kit.policy;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.policy.OwnerFacts.Password;
import dev.koi.drivers.kit.policy.OwnerFacts.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what koi creates for a declared database. It drops nothing, and changes no user that it
 * did not create.
 *
 * @param isPasswordGiven the definition has the user's own password for the owner
 */
public record OwnerRules(DeclaredDatabase declared, OwnerFacts facts, boolean isPasswordGiven) {
  /** One write, in the order in which they are due. */
  public enum Step {
    CREATE_USER,
    SET_PASSWORD,
    CREATE_DATABASE,
    RECORD_DATABASE
  }

  /** Whether the user is not koi's, and koi does not know its password. */
  public boolean lacksPassword() {
    return facts.user() == User.FOREIGN && !isPasswordGiven;
  }

  /**
   * Such a database is not created again. An empty one would hide the loss from the administrator,
   * or take the name from a database that is about to be renamed or loaded.
   */
  public boolean isGone() {
    return facts.isRecorded() && !facts.hasDatabase();
  }

  public List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    // Rights are granted only with a new database, and only to the account that has the password.
    if (lacksPassword()
        || (facts.user() == User.FOREIGN && facts.password() == Password.DIFFERENT)) {
      return steps;
    }
    if (facts.user() == User.MISSING) {
      steps.add(Step.CREATE_USER);
    } else if (facts.user() == User.OF_KOI && facts.password() != Password.SAME) {
      steps.add(Step.SET_PASSWORD);
    }
    if (!facts.isRecorded()) {
      if (!facts.hasDatabase()) {
        steps.add(Step.CREATE_DATABASE);
      }
      steps.add(Step.RECORD_DATABASE);
    }
    return steps;
  }

  /** Why no login is tried. */
  public Optional<Finding> obstacle() {
    if (lacksPassword()) {
      return Optional.of(foreignUser());
    }
    return isGone() ? Optional.of(goneDatabase()) : Optional.empty();
  }

  public Finding foreignUser() {
    return Finding.problem(
        "DATABASE_OWNER_FOREIGN",
        "The user '%s' exists, and koi did not create it".formatted(declared.owner()),
        "give the service that user's password as the secret file secrets/owner, or name another"
            + " owner");
  }

  private Finding goneDatabase() {
    return Finding.problem(
        "DATABASE_GONE",
        "The database '%s' was dropped or renamed".formatted(declared.name()),
        "restore it, rename it back, or create it again for its owner;"
            + " or change the parameter database");
  }

  public Finding failedLogin(String cause) {
    return Finding.problem(
        "DATABASE_LOGIN_FAILS",
        "The user '%s' cannot log in to the database '%s': %s"
            .formatted(declared.owner(), declared.name(), cause),
        facts.user() == User.OF_KOI
            ? "lift that restriction on the master"
            : "correct the service's file secrets/owner, or that user on the master");
  }

  /** What a plan warns of. */
  public Optional<String> warning() {
    if (isGone()) {
      return Optional.of(goneDatabase().text() + ", and koi does not create it again.");
    }
    return facts.hasDatabase() && !facts.hasRights()
        ? Optional.of(
            ("The database '%s' exists, and the user '%s' lacks rights there. koi changes no rights"
                    + " in an existing database, so grant them yourself.")
                .formatted(declared.name(), declared.owner()))
        : Optional.empty();
  }
}
