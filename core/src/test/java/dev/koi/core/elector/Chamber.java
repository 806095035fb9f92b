package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.heard.Heard;
import dev.koi.core.name.Cast;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;

/** What a leader, node a, hears of a few others: for rules that look, and change nothing. */
final class Chamber {

  static final Duration BEAT = Duration.ofMillis(40);

  private static final Duration SECOND = Duration.ofSeconds(1);

  final List<Subject> subjects;
  boolean everyone;
  private long pulse;
  private Moment now = Moment.ofMillis(1_000_000);
  private Heard heard = Heard.NOBODY;
  private Leadership leadership = Leadership.begin(Agreed.EMPTY, now, now, now);

  Chamber(String... names) {
    subjects = List.of(names).stream().map(name -> new Subject(name, Duration.ofHours(1), now)).toList();
  }

  Subject subject(String name) {
    return subjects.stream().filter(s -> s.name.equals(name)).findFirst().orElseThrow();
  }

  /** Time passes, and who is heard says once a second how it is. */
  Situation after(Duration more) {
    Moment until = now.plus(more);
    while (now.isBefore(until)) {
      now = now.plus(SECOND).min(until);
      hear();
    }
    return now();
  }

  Situation now() {
    hear();
    ElectorSettings settings =
        new ElectorSettings(
            Cast.node("a"),
            new Backing.Promises(subjects.size() / 2 + 1, null),
            BEAT,
            Subject.FAST,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ofMinutes(1));
    return new Situation(settings, Agreed.EMPTY, heard, leadership, everyone, now, 0);
  }

  private void hear() {
    leadership = leadership.pulsed(++pulse, now, Subject.FAST.electorWait());
    for (Subject subject : subjects) {
      if (subject.heard) {
        heard = heard.heartbeat(subject.heartbeat(pulse, now), now);
        heard = heard.report(Cast.node(subject.name), subject.report(now), now);
      }
    }
  }
}
