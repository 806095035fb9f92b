package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each lease counts on clocks that run at nearly the same rate (SAFETY, Clocks). */
@Tag("slow")
class ClockRateTest {

  @ParameterizedTest
  @CsvSource({"0, true", "10000, true", "-50000, false", "50000, false"})
  void whoseClockRunsAtAnotherRateIsNoCandidate(int drift, boolean serves) {
    Distance far = withDrift(4, drift);
    SimNode odd = far.nodes.getLast();
    if (odd.scripts().isMaster()) {
      far.ask(Request.about(Command.PROMOTE, far.nodes.getFirst().name()), far.addresses());
    }
    far.pass(Duration.ofMinutes(3));
    for (SimNode node : far.nodes.subList(0, 2)) {
      far.ask(Request.about(Command.STOP, node.name()), List.of(far.address(0)));
    }
    far.pass(Duration.ofSeconds(10));
    assertThat(odd.scripts().isMaster()).isEqualTo(serves);
  }

  /** If it leads, all others seem odd to it. */
  @Test
  void itKeepsNobodyElseFromBeingMaster() {
    for (long seed = 4; seed < 6; seed++) {
      Distance far = withDrift(seed, 50_000);
      SimNode odd = far.nodes.getLast();
      far.pass(Duration.ofMinutes(3));
      far.ask(Request.about(Command.STOP, far.master().name()), far.addresses());
      far.pass(Duration.ofSeconds(5));
      far.ask(Request.about(Command.STOP, odd.name()), far.addresses());
      far.pass(Duration.ofSeconds(10));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
    }
  }

  /** The last machine's clocks are off by so many parts per million. */
  private static Distance withDrift(long seed, int drift) {
    List<Shape.Service> services = List.of(Distance.service("s", null, Distance.ALL));
    return new Distance(seed, new Site(3, 3, services, true, true, true, false, drift), null);
  }
}
