package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoginRulesTest {

  private static List<String> found(String answering, String... rows) {
    return LoginRules.findings(
            "a", List.of(rows), (host, port) -> answering.equals(host + " " + port))
        .stream()
        .map(Finding::text)
        .toList();
  }

  @Test
  void oneLdapServerOfARuleIsEnough() {
    String rule = "ldap 389,636 one two:1389 [fd00::1]:636";
    for (String answering : List.of("one 389", "one 636", "two 1389", "fd00::1 636")) {
      assertThat(found(answering, rule)).isEmpty();
    }
    assertThat(found("two 389", rule)).singleElement().asString().contains("LDAP server one two");
  }

  @Test
  void closedDatabasesAndRejectedClientsAreNamed() {
    assertThat(found("", "rejected app to x", "rejected other to y", "closed"))
        .containsExactly(
            "None of your databases accepts a login and a write",
            "pg_hba.conf on a rejects a client that is still connected: the user app to x, and 1"
                + " more");
  }
}
