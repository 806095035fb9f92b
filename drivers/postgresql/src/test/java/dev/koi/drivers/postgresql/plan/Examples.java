package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Short ways to write facts. A segment has 0x100 bytes here, and {@code ;} ends a line. */
final class Examples {
  static final Segments SEGMENTS = new Segments(0x100);

  private Examples() {}

  static TimelineHistory history(long timeline, String lines) {
    return new TimelineHistory(timeline, lines.replace(';', '\n'));
  }

  /** Segment names from words such as {@code 2:5}, for timeline 2 and the fifth segment. */
  static List<String> files(String words) {
    return Text.words(words).stream()
        .map(word ->
            SEGMENTS.name(
                Long.parseLong(Text.before(word, ":")),
                Long.parseLong(Text.after(word, ":")) * SEGMENTS.size()))
        .toList();
  }

  static MasterFacts master(TimelineHistory history, String files) {
    return new MasterFacts("ours", history, 0x990, SEGMENTS, "8GB", Set.copyOf(files(files)));
  }

  static Invocation call(String action, String variables) {
    Map<String, String> environment =
        new HashMap<>(Map.of("KOI_NODE", "a", "KOI_SERVICE", "db", "PGDATA", "/data"));
    Text.words(variables)
        .forEach(word -> environment.put(Text.before(word, "="), Text.after(word, "=")));
    return new Invocation(action, Path.of("/service"), environment);
  }

  /** All segments of this history from one position up to another. */
  static Set<String> wal(TimelineHistory history, long from, long to) {
    Set<String> names = new TreeSet<>();
    for (long at = SEGMENTS.floor(from); at <= to; at += SEGMENTS.size()) {
      names.add(history.segmentAt(at, SEGMENTS));
    }
    return names;
  }
}
