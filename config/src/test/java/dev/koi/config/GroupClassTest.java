package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Watchdog;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What a group's class makes of its lease, and which one a file cannot have. */
class GroupClassTest {

  private static final String PASSWORD = "cluster { password a-long-password }\n";

  @Test
  void theClassOfTheGroupIsPartOfItsLease() {
    Configuration plain = configuration(Loader.parse("c", PASSWORD));
    assertThat(plain.time().lease().kind()).isEqualTo(GroupClass.GRACEFUL);
    Configuration crash =
        configuration(Loader.parse("c", PASSWORD + "group default { class crash-only }"));
    assertThat(crash.time().lease().kind()).isEqualTo(GroupClass.CRASH_ONLY);
    assertThat(crash.time().lease().end()).isEqualTo(plain.time().lease().end());
    assertThat(crash.node().guards().device()).isNull();
    Configuration device =
        configuration(
            Loader.parse(
                "c",
                PASSWORD
                    + "node { runner true }\ngroup default { class watchdog }\nwatchdog { timeout 3s }"));
    assertThat(device.time().lease().end()).isEqualTo(Duration.ofMillis(1600 + 3000 + 1100));
    assertThat(device.node().guards().device())
        .isEqualTo(new Configuration.Device("/dev/watchdog", new Watchdog(Duration.ofSeconds(3))));
    Configuration own =
        configuration(
            Loader.parse("c", PASSWORD + "time { profile watchdog }\ngroup default { class graceful }"));
    assertThat(own.time().lease()).isEqualTo(Profile.FAST.lease());
  }

  @Test
  void aClassThatNeedsGuardsIsRefusedWithoutThem() {
    String off = PASSWORD + "node { runner true guard off }\n";
    assertThat(Loader.parse("c", off).configuration()).isNotNull();
    assertThat(Loader.parse("c", off + "group default { class crash-only }").problems())
        .map(Problem::toString)
        .contains("c:3:23: error: group.class crash-only cannot hold: node.guard is off");
    assertThat(Loader.parse("c", off + "time { profile watchdog }").configuration()).isNull();
    assertThat(Loader.parse("c", PASSWORD + "watchdog { timeout 2s }").problems())
        .anyMatch(p -> p.text().startsWith("watchdog.timeout is not used"));
  }

  private static Configuration configuration(Loaded loaded) {
    return Objects.requireNonNull(loaded.configuration(), loaded.problems()::toString);
  }
}
