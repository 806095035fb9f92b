package dev.koi.core.event;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.Cast;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttendanceTest {

  private static final Duration PATIENCE = Duration.ofMillis(200);
  private static final Moment BEGIN = Moment.ofMillis(1_000_000);

  private final Heard heard = Heard.NOBODY.heartbeat(heartbeat(Duration.ofHours(1)), BEGIN);

  @Test
  void aNodeThatFallsSilentAndIsHeardAgainIsToldOnceEach() {
    Moment later = BEGIN.plus(Duration.ofMillis(250));
    Attendance.Call silent = Attendance.FULL.call(heard, PATIENCE, later);
    assertThat(silent.reasons())
        .containsExactly(new NodeReason.Silent(Cast.node("b"), Duration.ofMillis(250)));
    assertThat(silent.next().call(heard, PATIENCE, later).reasons()).isEmpty();

    Moment back = BEGIN.plus(Duration.ofSeconds(9));
    Heard again = heard.heartbeat(heartbeat(Duration.ofHours(1)), back);
    Attendance.Call there = silent.next().call(again, PATIENCE, back);
    assertThat(there.reasons())
        .containsExactly(new NodeReason.HeardAgain(Cast.node("b"), Duration.ofSeconds(9)));
    assertThat(there.next()).isEqualTo(Attendance.FULL);
  }

  @Test
  void aDaemonThatBeganMeanwhileSaysSoItself() {
    Attendance silent = Attendance.FULL.call(heard, PATIENCE, BEGIN.plus(Duration.ofSeconds(1))).next();
    Moment back = BEGIN.plus(Duration.ofSeconds(9));
    Heard again = heard.heartbeat(heartbeat(Duration.ofSeconds(2)), back);
    assertThat(silent.call(again, PATIENCE, back).reasons()).isEmpty();
  }

  private static Heartbeat heartbeat(Duration uptime) {
    Card card =
        new Card(
            Cast.run("b"), new NodeName("b"), true, true, 0, "1", uptime, null, HighWater.NONE,
                FeatureLevel.INITIAL);
    return new Heartbeat(
        card, new Claim.Following(Cast.node("a")), null, List.of(), Duration.ZERO, List.of(), 1, 0, null);
  }
}
