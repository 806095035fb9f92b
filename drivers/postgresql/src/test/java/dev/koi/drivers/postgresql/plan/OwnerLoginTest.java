package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.postgresql.plan.OwnerLogin.Outcome;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OwnerLoginTest {
  private static Optional<String> refusal(String database, String owner) {
    Map<String, String> names = Map.of("DATABASE_NAME", database, "DATABASE_OWNER", owner);
    return OwnerLogin.nameRefusal(
        new DeclaredDatabase(new Invocation("validate", Path.of("/"), names)));
  }

  @Test
  void namesAreLimitedInBytesAndMustNotBeReserved() {
    assertThat(refusal("x".repeat(63), "it's \"me\"")).isEmpty();
    assertThat(refusal("ü".repeat(32), "shop").orElseThrow()).startsWith("database: ");
    assertThat(refusal("template1", "shop")).isPresent();
    assertThat(refusal("pg_shop", "shop")).isEmpty();
    assertThat(refusal("shop", "pg_shop").orElseThrow()).startsWith("owner: ");
  }

  @Test
  void theAttemptWithTlsDecides() {
    String plain = "\nFATAL:  pg_hba.conf rejects connection for host \"::1\", no encryption";
    assertThat(OwnerLogin.outcome("FATAL:  no pg_hba.conf entry for host \"::1\"" + plain))
        .isEqualTo(Outcome.INCONCLUSIVE);
    assertThat(OwnerLogin.outcome("FATAL:  password authentication failed for user" + plain))
        .isEqualTo(Outcome.REFUSED);
    assertThat(OwnerLogin.outcome(plain.strip())).isEqualTo(Outcome.REJECTED_HERE);
  }

  @Test
  void aFullServerIsNoRefusalAndAnUnknownErrorIsOne() {
    assertThat(OwnerLogin.outcome("FATAL:  too many connections for role \"shop\""))
        .isEqualTo(Outcome.INCONCLUSIVE);
    assertThat(OwnerLogin.outcome("failed: Connection refused")).isEqualTo(Outcome.UNREACHED);
    assertThat(OwnerLogin.outcome("FATAL:  no such library")).isEqualTo(Outcome.REFUSED);
  }
}
