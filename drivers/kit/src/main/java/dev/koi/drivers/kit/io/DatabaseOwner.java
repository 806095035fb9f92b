package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.kit.policy.OwnerFacts;
import dev.koi.drivers.kit.policy.OwnerRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Keeps the declared database and its owner, and says when applications may use the master. */
public final class DatabaseOwner {
  private final Invocation call;
  private final DeclaredDatabase declared;
  private final Path given;
  private final Path generated;

  public DatabaseOwner(Invocation call) {
    this.call = call;
    declared = new DeclaredDatabase(call);
    given = call.folder().resolve(DeclaredDatabase.GIVEN_PASSWORD);
    generated = call.folder().resolve(DeclaredDatabase.GENERATED_PASSWORD);
  }

  /**
   * For the {@code status} of a writable master. Prints what needs no check, and else returns the
   * check.
   *
   * @param mayNeedRestore see {@link DeclaredDatabase#isReleased}
   */
  public Optional<Checklist.Item> report(
      Output out, BooleanSupplier mayNeedRestore, Function<Output, OwnerCatalog> catalog) {
    if (call.featureLevel() < 7) {
      return Optional.empty();
    }
    if (declared.mustAwaitRestore()) {
      out.finding(declared.awaitsRestore("its definition comes from an export"));
    }
    if (!declared.isReleased(mayNeedRestore)) {
      return Optional.empty();
    }
    if (!declared.isDeclared()) {
      out.usable(declared.token());
      return Optional.empty();
    }
    // The input is stored, so it has the times of the password files and not their contents.
    String input =
        "%s\t%s\t%s\t%d\t%d"
            .formatted(
                declared.name(),
                declared.owner(),
                declared.token(),
                Disk.modified(given),
                Disk.modified(generated));
    return Optional.of(
        new Checklist.Item(
            "owner",
            "the application's database",
            Checklist.PERIOD,
            input,
            later -> keep(later, catalog.apply(later))));
  }

  private void keep(Output out, OwnerCatalog catalog) {
    requireValidNames(catalog);
    String password = password();
    OwnerRules rules = rules(catalog, password);
    for (OwnerRules.Step step : rules.steps()) {
      catalog.write(step, password);
      switch (step) {
        case CREATE_USER -> out.repaired("created the user " + declared.owner());
        case SET_PASSWORD -> out.repaired("set the password of " + declared.owner());
        case CREATE_DATABASE -> out.repaired("created the database " + declared.name());
        case RECORD_DATABASE -> {}
      }
    }
    rules
        .obstacle()
        .or(() -> catalog.loginFailure(password).map(rules::failedLogin))
        .ifPresentOrElse(out::finding, () -> out.usable(declared.token()));
  }

  /**
   * Refuses a change that cannot work.
   *
   * @param runsPrimary whether this node has a primary to ask, also one that koi has not started
   */
  public void validate(Output out, OwnerCatalog catalog, BooleanSupplier runsPrimary) {
    requireValidNames(catalog);
    if (!declared.isDeclared()) {
      return;
    }
    String password = password();
    boolean changes =
        call.changes(
            DeclaredDatabase.NAME,
            DeclaredDatabase.OWNER,
            DeclaredDatabase.AWAIT_RESTORE,
            DeclaredDatabase.GIVEN_PASSWORD,
            DeclaredDatabase.GENERATED_PASSWORD);
    if (!changes || call.catchesUp() || declared.mustAwaitRestore()) {
      return;
    }
    Optional<Finding> refusal = Optional.empty();
    try {
      if (runsPrimary.getAsBoolean()) {
        refusal = compare(out, catalog, password);
      }
    } catch (Failure e) {
      out.line("The database and its owner were not compared with the server: " + e.text());
    }
    if (refusal.isPresent()) {
      throw new Failure("owner: " + refusal.get().text() + "; " + refusal.get().advice() + ".");
    }
  }

  private Optional<Finding> compare(Output out, OwnerCatalog catalog, String password) {
    OwnerRules rules = rules(catalog, password);
    if (rules.lacksPassword()) {
      return Optional.of(rules.foreignUser());
    }
    rules.warning().ifPresent(out::line);
    return rules.facts().user() == OwnerFacts.User.FOREIGN
        ? catalog.loginFailure(password).map(rules::failedLogin)
        : Optional.empty();
  }

  private OwnerRules rules(OwnerCatalog catalog, String password) {
    return new OwnerRules(declared, catalog.read(password), Files.exists(given));
  }

  private void requireValidNames(OwnerCatalog catalog) {
    Optional<String> refusal = declared.refusal(Processes.user());
    if (refusal.isEmpty() && declared.isDeclared()) {
      refusal = catalog.nameRefusal();
    }
    if (refusal.isPresent()) {
      throw new Failure(refusal.get());
    }
  }

  private String password() {
    boolean isGiven = Files.exists(given);
    String line = Text.before(Text.before(Disk.read(isGiven ? given : generated), "\n"), "\r");
    if (line.isEmpty()) {
      throw new Failure(
          isGiven
              ? "owner: the first line of secrets/owner is empty. Put the password there."
              : "database: its owner has no password. Let `koi apply` generate one, or give the"
                  + " service the secret file secrets/owner.");
    }
    if (line.contains("\0") || line.contains("\uFFFD")) {
      throw new Failure("owner: the password is not text in UTF-8.");
    }
    return line;
  }
}
