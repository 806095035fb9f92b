package dev.koi.drivers.mariadb.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.kit.policy.OwnerFacts.Password;
import dev.koi.drivers.kit.policy.OwnerFacts.User;
import dev.koi.drivers.mariadb.plan.OwnerAccounts.Account;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OwnerAccountsTest {
  private static Account account(String host, String password, boolean isMarked) {
    return new Account(host, Optional.of(Identities.passwordHash(password)), false, isMarked);
  }

  private static Optional<String> refusal(String database, String owner) {
    Map<String, String> names = Map.of("DATABASE_NAME", database, "DATABASE_OWNER", owner);
    return OwnerAccounts.nameRefusal(
        new DeclaredDatabase(new Invocation("validate", Path.of("/"), names)));
  }

  @Test
  void anAccountAtAnyHostMakesTheUserForeignUnlessKoiHasItsOwn() {
    Account local = account("localhost", "new", false);
    assertThat(new OwnerAccounts(List.of(), true).user()).isEqualTo(User.MISSING);
    assertThat(new OwnerAccounts(List.of(local), false).user()).isEqualTo(User.FOREIGN);
    OwnerAccounts both = new OwnerAccounts(List.of(local, account("%", "old", true)), false);
    assertThat(both.user()).isEqualTo(User.OF_KOI);
    assertThat(both.password("new")).isEqualTo(Password.DIFFERENT);
    assertThat(both.isSameFromEverywhere()).isFalse();
  }

  @Test
  void thePasswordOfAnotherPluginIsNotJudged() {
    Account other = new Account("%", Optional.empty(), false, false);
    assertThat(new OwnerAccounts(List.of(other), false).failure("any")).isEmpty();
    assertThat(new OwnerAccounts(List.of(account("%", "one", false)), false).failure("two"))
        .contains("the password is wrong");
  }

  @Test
  void aGrantCoversOnlyItsOwnDatabase() {
    String pattern = OwnerAccounts.pattern("a_%\\b");
    assertThat(pattern).isEqualTo("a\\_\\%\\\\b");
    assertThat(OwnerAccounts.covers(pattern, "a_%\\b")).isTrue();
    assertThat(OwnerAccounts.covers(pattern, "ax%\\b")).isFalse();
    assertThat(OwnerAccounts.covers("s_op%", "shop2")).isTrue();
  }

  @Test
  void namesMustFitTheServer() {
    assertThat(refusal("x".repeat(64), "it's `me`")).isEmpty();
    assertThat(refusal("x".repeat(63) + "_", "shop").orElseThrow()).contains("too long");
    assertThat(refusal("MySQL", "shop")).isPresent();
    assertThat(refusal("shop ", "shop")).isPresent();
    assertThat(refusal("shop", "PUBLIC").orElseThrow()).startsWith("owner: ");
  }
}
