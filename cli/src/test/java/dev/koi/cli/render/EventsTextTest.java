package dev.koi.cli.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.EventView;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EventsTextTest {

  private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
  private static final Instant NOW = Instant.parse("2026-11-20T03:14:00Z");

  private static final List<EventView> NIGHT =
      List.of(
          event("2026-11-19T22:58:01.002Z", "a", "promoted", "default: master after 212 ms, epoch 3"),
          event("2026-11-20T03:12:04.120Z", "b", "daemon-gone",
              "the daemon of a is gone: its guard reported the exit"),
          event("2026-11-20T03:12:04.131Z", "b", "leader", "leads term 5: 2 of 3 votes"),
          event(
              "2026-11-20T03:12:04.133Z",
              "b",
              "released",
              "default: epoch 3 released by a: it has demoted"),
          event(
              "2026-11-20T03:12:04.133Z",
              "b",
              "granted",
              "default: epoch 4 granted to c: ready, and up the longest"),
          event(
              "2026-11-20T03:12:04.209Z",
              "c",
              "script-failed",
              "disk promote failed: exit code 3; last output: mount: /dev/sdb1 is already mounted on /srv"));

  @Test
  void aFailoverIsReadInOneLook() throws Exception {
    Golden.check("events.txt", new EventsText(Look.plain(NOW), ZONE).lines(NIGHT));
  }

  @Test
  void inAPipeEachEventIsOneLine() {
    String text = new EventsText(Look.plain(NOW).unlimited(), ZONE).lines(NIGHT);
    assertThat(text.lines()).hasSize(NIGHT.size() + 3).last().asString().endsWith("mounted on /srv");
  }

  @Test
  void whatComesLaterFollowsWithoutAnotherHeader() {
    EventsText text = new EventsText(Look.plain(NOW), ZONE);
    text.lines(NIGHT);
    assertThat(text.lines(List.of(event("2026-11-20T03:15:00Z", "c", "a-later-kind", "something"))))
        .isEqualTo("04:15:00.000  c     something\n");
    assertThat(text.lines(List.of())).isEmpty();
  }

  @Test
  void aTimeThatIsNotCertainIsMarked() {
    EventView late =
        new EventView(
            1, "1-1", NOW, 25, "c", "begins", null, null, null, null, null, "c begins");
    assertThat(new EventsText(Look.plain(NOW), ZONE).lines(List.of(late)))
        .endsWith("04:14:00.000~ c     c begins\n");
  }

  private static EventView event(String time, String node, String what, String why) {
    @Nullable String none = null;
    return new EventView(
        1, time + node, Instant.parse(time), 0, node, what, none, none, none, null, null, why);
  }
}
