package dev.koi.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.event.Told;
import dev.koi.core.heard.Peer;
import dev.koi.core.heard.Tempo;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Happening;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.News;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ChronicleTest {

  private static final Moment BEGIN = Moment.ofMillis(1_000_000);
  private static final Instant DATE = Instant.parse("2026-11-20T03:00:00Z");

  private Moment now = BEGIN;
  private Instant date = DATE;

  private final Clock clock =
      new Clock() {
        @Override
        public Moment now() {
          return now;
        }

        @Override
        public Instant wall() {
          return date;
        }
      };

  private final Chronicle here = new Chronicle(teller(1, 7), clock);
  private final Chronicle there = new Chronicle(teller(2, 9), clock);

  @Test
  void whatIsToldTwiceIsKnownOnceAndNothingIsLeftOut() {
    there.add(happening("one"));
    News lost = there.after(0);
    there.add(happening("two"));
    assertThat(here.told(peer(2, 9), there.after(0), now)).isEqualTo(2);
    assertThat(here.told(peer(2, 9), lost, now)).isEqualTo(2);
    assertThat(whys(here)).containsExactly("one", "two");
  }

  @Test
  void anotherRunOfTheNodeBeginsWithOneAgain() {
    there.add(happening("before"));
    here.told(peer(2, 9), there.after(0), now);
    Chronicle next = new Chronicle(teller(2, 10), clock);
    next.add(happening("after"));
    here.told(peer(2, 10), next.after(0), now);
    assertThat(whys(here)).containsExactly("before", "after");
  }

  @Test
  void whatHappenedWhileItWasCutOffIsDatedBackByAClockThatNobodySets() {
    there.add(happening("cut off"));
    now = now.plus(Duration.ofMinutes(10));
    date = DATE.plusSeconds(600);
    here.told(peer(2, 9), there.after(0), now);
    Told told = here.all().getFirst();
    assertThat(told.when().date()).isEqualTo(DATE);
    assertThat(told.late()).isEqualTo(Duration.ofMinutes(10));
  }

  @Test
  void aNodeThatTellsALotDoesNotDriveOutTheOthers() {
    here.add(happening("mine"));
    for (int i = 1; i <= 2_000; i++) {
      there.add(happening("again " + i));
      here.told(peer(2, 9), there.after(i - 1), now);
    }
    assertThat(whys(here)).hasSize(251).contains("mine", "again 2000").doesNotContain("again 1750");
    assertThat(here.upTo(here.count(251))).isEqualTo(251);
  }

  private static List<String> whys(Chronicle chronicle) {
    return chronicle.all().stream().map(told -> told.happening().why()).toList();
  }

  private static Happening happening(String why) {
    return new Happening("service", Happening.Subject.NONE, null, why);
  }

  private static NodeId node(long number) {
    return new NodeId(new UUID(number, number));
  }

  private static Told.Teller teller(long number, long start) {
    return new Told.Teller(node(number), start, new NodeName("n" + number));
  }

  private static Peer peer(long number, long start) {
    Incarnation run = new Incarnation(node(number), new UUID(3, 4), start);
    Card card =
        new Card(
            run,
            new NodeName("n" + number),
            true,
            true,
            0,
            "1",
            Duration.ofHours(1),
            null,
            HighWater.NONE, FeatureLevel.INITIAL);
    Heartbeat heartbeat =
        new Heartbeat(
            card, new Claim.Candidate(), null, List.of(), Duration.ZERO, List.of(), 1, 0, null);
    return new Peer(heartbeat, BEGIN, null, null, Tempo.begin(BEGIN, Duration.ZERO));
  }
}
