package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.postgresql.plan.AdoptionRules.Trait;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdoptionRulesTest {

  @ParameterizedTest
  @CsvSource({
    "NO_DATABASE, '', holds no PostgreSQL database",
    "MINIMAL_WAL, '', wal_level minimal",
    "UNLOGGED_ROWS, DISCARD_UNLOGGED=false, has unlogged tables with rows",
    "UNLOGGED_ROWS, DISCARD_UNLOGGED=true, accepted",
    "PATRONI, '', Patroni still manages",
    "USER_DATA, '', accepted",
    "TABLESPACES, '', accepted"
  })
  void whatWouldLoseDataOrNotReplicateIsRefused(Trait trait, String variables, String answer) {
    AdoptionRules rules =
        new AdoptionRules(Examples.call("check", variables), Set.of(trait), List.of());
    assertThat(rules.refusal().orElse("accepted")).contains(answer);
  }

  @Test
  void onlyTheUsersOwnSlotsAreNamed() {
    assertThat(
            new AdoptionRules(Examples.call("check", ""), Set.of(), List.of("koi_b", "feed"))
                .warnings())
        .singleElement()
        .matches(text -> text.startsWith("The slot feed is lost"));
  }
}
