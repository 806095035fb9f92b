package dev.koi.node.status;

import dev.koi.core.event.Told;
import dev.koi.core.event.What;
import dev.koi.core.message.EventDetail;
import dev.koi.core.message.Happening;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.Severity;
import dev.koi.wire.api.StatusView.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides from successive statuses which problems have begun and ended. A change counts once two
 * statuses in a row show it, so the passing problems of a failover or a restart make no event.
 */
final class ProblemChanges {

  /** One fault of hundreds of groups must not push all other events out of memory. */
  private static final int MAX_OPEN_OF_ONE_CODE = 10;

  private static final int MAX_CRITICAL_OF_ONE_CODE = 100;

  private record Key(String code, Happening.Subject subject) {}

  /** The severity of each problem whose beginning was announced. */
  private final Map<Key, String> open = new LinkedHashMap<>();

  /** When each problem was first seen. */
  private final Map<Key, Instant> began = new HashMap<>();

  private Map<Key, Problem> previous = Map.of();
  private boolean sampled;

  /** Continues after the events of earlier leaders, which are given in their order. */
  ProblemChanges(List<Told> history) {
    for (Told told : history) {
      Happening each = told.happening();
      Key key = new Key(each.detail().code(), each.subject());
      if (each.what().equals(What.PROBLEM.word())) {
        open.put(key, Objects.requireNonNullElse(each.detail().reason(), ""));
        began.putIfAbsent(key, told.when().date());
      } else if (each.what().equals(What.PROBLEM_ENDED.word())) {
        open.remove(key);
        began.remove(key);
      }
    }
  }

  List<Happening> update(List<Problem> problems, Instant now) {
    Map<Key, Problem> current = new LinkedHashMap<>();
    problems.forEach(problem -> keys(problem).forEach(key -> current.putIfAbsent(key, problem)));
    List<Happening> events = new ArrayList<>();
    for (Key key : List.copyOf(open.keySet())) {
      if (sampled && !current.containsKey(key) && !previous.containsKey(key)) {
        events.add(
            event(What.PROBLEM_ENDED, key, Objects.requireNonNull(open.remove(key)), ending(key)));
      }
    }
    current.forEach((key, problem) -> {
      if (isNews(key, problem)) {
        open.put(key, problem.severity());
        String node = problem.node() == null ? "" : " on " + problem.node();
        events.add(
            event(
                What.PROBLEM, key, problem.severity(), key.code() + node + ": " + problem.text()));
      }
    });
    began.keySet().removeIf(key -> !current.containsKey(key) && !open.containsKey(key));
    current.keySet().forEach(key -> began.putIfAbsent(key, now));
    previous = current;
    sampled = true;
    return events;
  }

  /** Adds the time when it was first seen. A notice often describes the set-up, and gets none. */
  Problem dated(Problem problem) {
    if (problem.since() != null || problem.notice()) {
      return problem;
    }
    return keys(problem).stream()
        .flatMap(key -> Stream.ofNullable(began.get(key)))
        .min(Comparator.naturalOrder())
        .map(time -> problem.withSince(time.truncatedTo(ChronoUnit.SECONDS)))
        .orElse(problem);
  }

  private boolean isNews(Key key, Problem problem) {
    Problem before = previous.get(key);
    if (before == null || !before.severity().equals(problem.severity())) {
      return false;
    }
    return open.containsKey(key)
        ? !problem.severity().equals(open.get(key))
        : open.keySet().stream().filter(each -> each.code().equals(key.code())).count()
            < (problem.has(Severity.CRITICAL) ? MAX_CRITICAL_OF_ONE_CODE : MAX_OPEN_OF_ONE_CODE);
  }

  private static List<Key> keys(Problem problem) {
    String node = problem.node();
    String service = problem.service();
    return (problem.groups().isEmpty() ? Stream.of("") : problem.groups().stream())
        .map(group ->
            new Happening.Subject(
                GroupName.isLegal(group) ? new GroupName(group) : null,
                service != null && ServiceName.isLegal(service) ? new ServiceName(service) : null,
                null,
                node == null ? null : new NodeName(node)))
        .map(subject -> new Key(problem.code(), subject))
        .toList();
  }

  private static String ending(Key key) {
    Happening.Subject about = key.subject();
    return key.code()
        + (about.service() == null ? "" : " of " + about.service())
        + (about.group() == null ? "" : " in " + about.group())
        + (about.node() == null ? "" : " on " + about.node())
        + " has ended";
  }

  private static Happening event(What what, Key key, String severity, String why) {
    EventDetail detail = new EventDetail(key.code(), Duration.ZERO, null, severity, List.of());
    return new Happening(what.word(), key.subject(), null, why, detail);
  }
}
