package dev.koi.drivers.kit.policy;

import static dev.koi.drivers.kit.policy.OwnerRules.Step.CREATE_DATABASE;
import static dev.koi.drivers.kit.policy.OwnerRules.Step.CREATE_USER;
import static dev.koi.drivers.kit.policy.OwnerRules.Step.RECORD_DATABASE;
import static dev.koi.drivers.kit.policy.OwnerRules.Step.SET_PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.policy.OwnerFacts.Password;
import dev.koi.drivers.kit.policy.OwnerFacts.User;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OwnerRulesTest {
  private static final DeclaredDatabase SHOP = declared(Map.of("DATABASE_NAME", "shop"));

  private static DeclaredDatabase declared(Map<String, String> variables) {
    return new DeclaredDatabase(new Invocation("status", Path.of("/"), variables));
  }

  private static OwnerRules withDatabase(User user, Password password, boolean isGiven) {
    return new OwnerRules(SHOP, new OwnerFacts(user, password, true, true, true), isGiven);
  }

  @Test
  void whatIsMissingIsCreatedAndThenNothingIsWritten() {
    OwnerFacts nothing = new OwnerFacts(User.MISSING, Password.UNKNOWN, false, false, false);
    assertThat(new OwnerRules(SHOP, nothing, false).steps())
        .containsExactly(CREATE_USER, CREATE_DATABASE, RECORD_DATABASE);
    assertThat(withDatabase(User.OF_KOI, Password.SAME, false).steps()).isEmpty();
  }

  @Test
  void onlyTheOwnUserGetsItsPassword() {
    assertThat(withDatabase(User.OF_KOI, Password.UNKNOWN, false).steps())
        .containsExactly(SET_PASSWORD);
    assertThat(withDatabase(User.FOREIGN, Password.DIFFERENT, true).steps()).isEmpty();
  }

  @Test
  void aForeignUserWithoutItsPasswordGetsNoDatabase() {
    OwnerFacts facts = new OwnerFacts(User.FOREIGN, Password.DIFFERENT, false, false, false);
    OwnerRules rules = new OwnerRules(SHOP, facts, false);
    assertThat(rules.steps()).isEmpty();
    assertThat(rules.obstacle().map(Finding::code)).contains("DATABASE_OWNER_FOREIGN");
  }

  @Test
  void aWrongPasswordOfAForeignUserCreatesNoDatabase() {
    OwnerFacts facts = new OwnerFacts(User.FOREIGN, Password.DIFFERENT, false, false, false);
    assertThat(new OwnerRules(SHOP, facts, true).steps()).isEmpty();
  }

  @Test
  void aDatabaseThatIsGoneIsNotCreatedAgain() {
    OwnerFacts facts = new OwnerFacts(User.OF_KOI, Password.SAME, false, true, false);
    OwnerRules rules = new OwnerRules(SHOP, facts, false);
    assertThat(rules.steps()).isEmpty();
    assertThat(rules.obstacle().map(Finding::code)).contains("DATABASE_GONE");
  }

  @Test
  void anExistingDatabaseIsOnlyRecordedAndMissingRightsAreAWarning() {
    OwnerFacts facts = new OwnerFacts(User.MISSING, Password.UNKNOWN, true, false, false);
    OwnerRules rules = new OwnerRules(SHOP, facts, false);
    assertThat(rules.steps()).containsExactly(CREATE_USER, RECORD_DATABASE);
    assertThat(rules.warning().orElseThrow()).contains("lacks rights");
  }

  @Test
  void theParameterAwaitRestoreOverridesTheRepository() {
    assertThat(SHOP.isReleased(() -> false)).isTrue();
    assertThat(SHOP.isReleased(() -> true)).isFalse();
    assertThat(declared(Map.of("AWAIT_RESTORE", "true")).isReleased(() -> false)).isFalse();
    assertThat(declared(Map.of("AWAIT_RESTORE", "false")).isReleased(() -> true)).isTrue();
  }

  @Test
  void theNamesOfKoiAndOfTheSuperuserAreRefused() {
    assertThat(SHOP.refusal("postgres")).isEmpty();
    assertThat(SHOP.refusal("shop").orElseThrow()).contains("superuser", "parameter owner");
    assertThat(declared(Map.of("DATABASE_NAME", "koi_probe")).refusal("mysql")).isPresent();
    assertThat(declared(Map.of("DATABASE_OWNER", "shop")).refusal("mysql"))
        .contains("owner needs the parameter database.");
  }
}
