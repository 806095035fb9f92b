package dev.koi.core.runner;

import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one node knows about the last runs of a group's persistent timers. systemd keeps that time
 * on each machine, so a new master would repeat the last run.
 *
 * <p>Each check of a unit writes the known times to systemd's files, and prints those files. The
 * check that confirms a demotion thus announces the final time before the group is released. Times
 * only advance, so messages may be repeated and reordered, and no promotion waits for one.
 */
public final class TimerStamps {

  public static final String KEYWORD = "KOI_TIMER_STAMP";

  private static final String VARIABLE = "KOI_TIMER_STAMPS";
  private static final Pattern STAMP = Pattern.compile("([!-<>-~]{1,255})=([0-8]?[0-9]{1,18})");

  /** A later time comes from a wrong clock, and would hide all real runs until then. */
  private static final long MAX_CLOCK_OFFSET_MILLIS = 5_000;

  private final SortedMap<String, Long> heard = new TreeMap<>();
  private final SortedMap<String, Long> unsent = new TreeMap<>();

  /** Notes a script's output. A standby of another master announces only what it has not heard. */
  public void printed(List<String> lines, boolean hasOtherMaster) {
    parse(FactLines.all(KEYWORD, lines))
        .forEach((timer, nanos) -> {
          if (!hasOtherMaster || nanos > heard.getOrDefault(timer, 0L)) {
            unsent.put(timer, nanos);
          }
        });
  }

  /** Removes and returns what the electors are to relay; null if there is nothing. */
  public @Nullable String takeAnnouncement() {
    if (unsent.isEmpty()) {
      return null;
    }
    String announcement = words(unsent);
    unsent.clear();
    return announcement;
  }

  public void received(String announcement, long wallMillis) {
    parse(List.of(announcement.split(" ", -1)))
        .forEach((timer, nanos) -> {
          if (Duration.ofNanos(nanos).toMillis() <= wallMillis + MAX_CLOCK_OFFSET_MILLIS) {
            heard.merge(timer, nanos, Math::max);
          }
        });
  }

  /** A unit that also runs on standbys gets none, since each node has its own runs. */
  public Map<String, String> variables(ServiceOptions service) {
    Map<String, String> variables = new TreeMap<>();
    if (service.type() instanceof ServiceType.Systemd
        && (service.role() == null || service.role() == ServiceRole.MASTER)) {
      variables.put(VARIABLE, words(heard));
    }
    return variables;
  }

  private static SortedMap<String, Long> parse(List<String> words) {
    SortedMap<String, Long> stamps = new TreeMap<>();
    for (String word : words) {
      Matcher parts = STAMP.matcher(word);
      if (parts.matches()) {
        stamps.put(parts.group(1), Long.valueOf(parts.group(2)));
      }
    }
    return stamps;
  }

  private static String words(SortedMap<String, Long> stamps) {
    return stamps.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(" "));
  }
}
