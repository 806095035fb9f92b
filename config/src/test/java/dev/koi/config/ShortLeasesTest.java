package dev.koi.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Outage;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortLeasesTest {

  private static final String STORE = "cluster { password a-long-password electors \"a, b, c\" }\n";
  private static final String NEEDS = "a lease wait of 220ms needs real-time priority";

  @Test
  void everyProfileKeepsTheRelationsOfTheSafetyRules() {
    for (Profile profile : Profile.ALL) {
      Timing lease = profile.lease();
      assertThat(Profile.named(profile.name())).contains(profile);
      assertThat(lease.soft())
          .isGreaterThanOrEqualTo(lease.renew().multipliedBy(3).plus(Outage.ROUND_TRIPS));
      assertThat(profile.election().shortest()).isGreaterThan(profile.heartbeat().multipliedBy(4));
      assertThat(profile.election().longest().plus(Outage.ROUND_TRIPS))
          .isLessThan(lease.electorWait());
    }
    assertThat(Profile.INSTANT.lease().electorWait()).isEqualTo(Duration.ofMillis(220));
  }

  @Test
  void instantSaysWhatItNeedsAndWhatALostLeaderDoes() {
    assertThat(describe("time { profile instant }"))
        .anyMatch(line -> line.startsWith(NEEDS) && line.contains("a stall of 95ms"))
        .anyMatch(line -> line.startsWith("warning: a lost leader can demote this group"))
        .noneMatch(line -> line.contains("set time.profile instant"));
    assertThat(describe("time { profile fast }")).noneMatch(line -> line.contains("real-time"));
  }

  @Test
  void instantWithASlowerHeartbeatWaitsForFourOfThem() {
    String file =
        """
        cluster { password "twelve or more"
          electors "a, b, c" }
        time { profile instant
          heartbeat_interval 25ms }
        """;
    Loaded loaded = Loader.parse("koi.conf", file);
    assertThat(loaded.configuration()).as("%s", loaded.problems()).isNotNull();
    assertThat(loaded.configuration().time().election().shortest())
        .isEqualTo(Duration.ofMillis(100));
  }

  @Test
  void aGroupWithAShortLeaseIsWarnedOfSlowElectionsAndHeartbeats() {
    assertThat(describe("group web { profile instant }"))
        .anyMatch(line -> line.startsWith(NEEDS))
        .anyMatch(line -> line.startsWith("warning: an election takes up to 470ms"))
        .noneMatch(line -> line.contains("too slow"));
    assertThat(describe("time { profile relaxed }\ngroup web { profile instant }"))
        .anyMatch(line -> line.startsWith("warning: a heartbeat every 200ms is too slow"));
  }

  @Test
  void scriptsDoNotFitUnlessKillingThemIsEnough() {
    Configuration configuration =
        parse("group web { profile instant }\ngroup job { profile instant class crash-only }");
    ServiceType scripts = new ServiceType.Scripts();
    assertThat(ShortLeases.misfit(configuration, new GroupName("web"), scripts))
        .contains("has 20ms to demote and 60ms more to stop");
    assertThat(ShortLeases.misfit(configuration, new GroupName("job"), scripts)).isNull();
    assertThat(ShortLeases.misfit(configuration, GroupName.DEFAULT, scripts)).isNull();
  }

  private static List<String> describe(String text) {
    return Bounds.describe(parse(text));
  }

  private static Configuration parse(String text) {
    Loaded loaded = Loader.parse("koi.conf", STORE + text);
    return requireNonNull(loaded.configuration(), loaded.problems()::toString);
  }
}
