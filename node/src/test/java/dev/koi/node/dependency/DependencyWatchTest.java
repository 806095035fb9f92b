package dev.koi.node.dependency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.service.Dependencies;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.DependencyObstacle;
import dev.koi.core.service.DependencyObstacle.Cause;
import dev.koi.core.service.ServicePlace;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.UsableAnswer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DependencyWatchTest {

  private static final ServicePlace DATABASE = ServicePlace.parse("default/postgresql");
  private static final DatabaseLogin LOGIN =
      new DatabaseLogin(
          DATABASE,
          DatabaseLogin.Server.POSTGRESQL,
          null,
          5432,
          DatabaseLogin.Tls.ISSUED,
          "shop",
          "shop",
          "secret",
          DatabaseDriver.LIBPQ);

  private final DependencyWatch watch =
      new DependencyWatch(new Dependencies(List.of(new Dependency(DATABASE, "1")), LOGIN), at(0));

  private static Moment at(int seconds) {
    return new Moment(0, 0, 0).plus(Duration.ofSeconds(seconds));
  }

  private static UsableAnswer usable(long epoch, @Nullable String authority) {
    return new UsableAnswer(null, null, List.of(epoch), List.of("192.0.2.1", "b"), authority);
  }

  private @Nullable Cause cause() {
    DependencyObstacle obstacle = watch.state().obstacle();
    return obstacle == null ? null : obstacle.cause();
  }

  @Test
  void aNewMasterIsADisturbanceAlsoIfNoAnswerShowedTheGap() {
    watch.answered(usable(1, "PEM"), "/run/ca.crt", at(1));
    watch.answered(usable(1, "PEM"), "/run/ca.crt", at(2));
    assertThat(watch.state().since()).isEqualTo(at(1));
    watch.answered(usable(2, "PEM"), "/run/ca.crt", at(3));
    assertThat(watch.state().since()).isEqualTo(at(3));
    assertThat(cause()).isNull();
    assertThat(watch.variables()).containsOnlyKeys("DATABASE_URL", "DATABASE_CA_FILE");
    assertThat(watch.variables().get("DATABASE_URL"))
        .contains("@192.0.2.1:5432,b:5432/shop")
        .endsWith("sslmode=verify-full&sslrootcert=/run/ca.crt");
  }

  @Test
  void silenceAndAnUnknownCauseAreNoPass() {
    watch.answered(usable(1, "PEM"), "/run/ca.crt", at(1));
    watch.answered(null, "/run/ca.crt", at(2));
    assertThat(cause()).isEqualTo(Cause.UNKNOWN);
    assertThat(watch.variables()).containsKeys("DATABASE_URL", "KOI_WAITS_FOR");
    var later =
        new UsableAnswer(DATABASE.toString(), "OF_A_LATER_RELEASE", List.of(1L), List.of(), null);
    watch.answered(later, null, at(3));
    assertThat(cause()).isEqualTo(Cause.UNKNOWN);
  }

  @Test
  void aCertificateIsAwaitedOnlyForAWhile() {
    watch.answered(usable(1, null), null, at(100));
    assertThat(cause()).isEqualTo(Cause.CERTIFICATE);
    watch.answered(usable(1, null), null, at(120));
    assertThat(cause()).isNull();
    assertThat(watch.variables().get("DATABASE_URL")).doesNotContain("sslmode");
    assertThat(watch.lacksAuthority()).isTrue();
  }

  @Test
  void noStringNamesAFileThatIsMissing() {
    watch.answered(usable(1, "PEM"), null, at(1));
    assertThat(cause()).isEqualTo(Cause.AUTHORITY_FILE);
    assertThat(watch.variables()).doesNotContainKey("DATABASE_URL");
  }

  @Test
  void aListOfHostsBeginsWithThisNode() {
    List<String> hosts = List.of("a", "b", "c");
    assertThat(DependencyWatch.ownFirst(hosts, 1)).containsExactly("b", "c", "a");
    assertThat(DependencyWatch.ownFirst(hosts, -1)).isEqualTo(hosts);
  }
}
