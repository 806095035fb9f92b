package dev.koi.core.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalTest {

  private static final Moment NOW = Moment.ofMillis(1_000);
  private static final Leftover DATA = new Leftover(Leftover.Kind.MOUNT, "/srv/data");
  private static final Leftover WEB = new Leftover(Leftover.Kind.UNIT, "nginx.service");
  private static final Leftover VIP = new Leftover(Leftover.Kind.ADDRESS, "10.0.0.9");

  @Test
  void addressesGoFirstAndMountsLastOneAfterTheOther() {
    Removal removal = Removal.of(List.of(DATA, WEB, VIP));
    for (Leftover each : List.of(VIP, WEB, DATA)) {
      assertThat(removal.isDone()).isFalse();
      assertThat(removal.next(NOW)).isEqualTo(each);
      removal = removal.begun(NOW);
      assertThat(removal.next(NOW)).isNull();
      removal = removal.gone();
    }
    assertThat(removal.isDone()).isTrue();
    assertThat(removal.next(NOW)).isNull();
  }

  @Test
  void whatCannotBeRemovedIsStillThereAndTriedAgainLater() {
    Removal failed = Removal.of(List.of(VIP, DATA)).begun(NOW).failed("exit code 1", NOW);
    assertThat(failed.failure()).isEqualTo("10.0.0.9: exit code 1");
    assertThat(failed.next(NOW)).isNull();
    assertThat(failed.next(NOW.plus(Duration.ofSeconds(1)))).isEqualTo(VIP);
    assertThat(failed.begun(NOW).gone().isDone()).isFalse();
  }

  @Test
  void theAddressesAndRoutesOfTypeVipGoTogether() {
    Leftover one = Leftover.vip("10.0.0.1");
    Leftover two = Leftover.vip("fd00::1");
    Leftover route = Leftover.route("0.0.0.0/0 via 10.0.0.254");
    assertThat(Leftover.named(route.name())).isEqualTo(route);
    assertThat(Leftover.named("route:a.service").kind()).isEqualTo(Leftover.Kind.UNIT);
    Removal removal = Removal.of(List.of(DATA, one, VIP, route, two)).begun(NOW);
    assertThat(removal.batch()).containsExactly(one, route, two);
    assertThat(removal.failed("exit code 1", NOW).failure()).isEqualTo("vip:10.0.0.1 and 2 more: exit code 1");
    assertThat(removal.gone().left()).containsExactly(VIP, DATA);
    assertThat(Removal.batches(Collections.nCopies(1025, one))).map(List::size).containsExactly(512, 512, 1);
  }

  @Test
  void oneThatHangsIsOverdue() {
    Removal removal = Removal.of(List.of(VIP)).begun(NOW);
    Duration patience = Duration.ofSeconds(3);
    assertThat(removal.isOverdue(patience, NOW.plus(patience))).isFalse();
    assertThat(removal.isOverdue(patience, NOW.plus(patience).plus(patience))).isTrue();
    assertThat(Removal.DONE.isOverdue(patience, NOW)).isFalse();
  }
}
