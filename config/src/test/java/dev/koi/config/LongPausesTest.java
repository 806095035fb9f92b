package dev.koi.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.lease.Watchdog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongPausesTest {

  private static final String STORE = "cluster { password a-long-password electors \"a, b, c\" }\n";
  private static final String PATIENT = "node { runner true }\ntime { profile patient }\n";

  @Test
  void profilePatientNeedsNothingElse() {
    assertThat(warnings(PATIENT)).isEmpty();
  }

  @Test
  void inOneGroupAloneItDoesNotKeepTheGuardsFromHandingOver() {
    assertThat(warnings("group db { profile patient }"))
        .singleElement()
        .asString()
        .contains("more than 200ms", "section time");
  }

  @Test
  void aWatchdogMustOutlastThePauseAndCostsNoTimeThen() {
    assertThat(warnings(PATIENT + "group default { class watchdog }"))
        .anyMatch(line -> line.contains("watchdog.timeout 35s"));
    assertThat(warnings(PATIENT + "group default { class watchdog } watchdog { timeout 35s }"))
        .isEmpty();
    Timing lease = Profile.PATIENT.lease();
    assertThat(lease.as(GroupClass.WATCHDOG, new Watchdog(Duration.ofSeconds(60))).electorWait())
        .isEqualTo(lease.electorWait());
  }

  @Test
  void oneSettingLengthensTheWaitAndKeepsTheBudget() {
    Configuration configuration =
        requireNonNull(
            Loader.parse("koi.conf", STORE + "time { failover_after 35s }").configuration());
    Timing lease = configuration.time().lease();
    assertThat(lease.electorWait().toMillis()).isBetween(34_998L, 35_000L);
    assertThat(lease.latestPromotion()).isGreaterThan(Profile.LONG_PAUSE);
    assertThat(lease.budget()).isEqualTo(Profile.NORMAL.lease().budget());
    assertThat(Bounds.describe(configuration)).anyMatch(line -> line.contains("only class fence"));
    assertThat(Loader.parse("koi.conf", STORE + "time { failover_after 1s }").problems().toString())
        .contains("failover_after must be at least");
  }

  private static List<String> warnings(String text) {
    Loaded loaded = Loader.parse("koi.conf", STORE + text);
    return Bounds.describe(requireNonNull(loaded.configuration(), loaded.problems()::toString))
        .stream()
        .filter(line -> line.startsWith("warning: ") && line.contains("pause"))
        .toList();
  }
}
