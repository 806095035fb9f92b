package dev.koi.core.runner;

import dev.koi.core.lease.Timing;
import dev.koi.core.name.NodeName;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the control script of a package prints for {@code echo NAME}.
 *
 * @param timeout how long the owner may be cut off or degraded, and how long {@code status} may
 *     take
 * @param pace the time between two calls of {@code status}
 * @param prefer {@code preferred_owner}, then the nodes that have a {@code HOST_priority}, lowest
 *     first
 */
public record PackageParameters(
    Duration timeout,
    Duration startTimeout,
    Duration stopTimeout,
    Duration pace,
    List<NodeName> prefer) {

  public static final String PRIORITY = "_priority";

  private static final List<String> FIXED_NAMES =
      List.of("timeout", "start_timeout", "stop_timeout", "pace", "preferred_owner");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration DEFAULT_PACE = Duration.ofSeconds(4);

  /** The lease is the sum of two time-outs, and must stay below an hour. */
  private static final int MAX_LEASE_SECONDS = 1200;

  private static final int MAX_SECONDS = 86_400;
  private static final Duration MAX_RENEW = Duration.ofSeconds(1);
  private static final Duration MAX_BUDGET = Duration.ofSeconds(7);

  public PackageParameters {
    prefer = List.copyOf(prefer);
  }

  /** The names to ask a script for. */
  public static List<String> names(Collection<NodeName> nodes) {
    List<String> names = new ArrayList<>(FIXED_NAMES);
    nodes.forEach(node -> names.add(node + PRIORITY));
    return names;
  }

  /**
   * Reads what a script printed; an empty or missing value is the default.
   *
   * @throws IllegalArgumentException with a clause for the administrator
   */
  public static PackageParameters parse(Map<String, String> printed) {
    return new PackageParameters(
        seconds(printed, "timeout", DEFAULT_TIMEOUT, MAX_LEASE_SECONDS),
        seconds(printed, "start_timeout", DEFAULT_TIMEOUT, MAX_SECONDS),
        seconds(printed, "stop_timeout", DEFAULT_TIMEOUT, MAX_LEASE_SECONDS),
        seconds(printed, "pace", DEFAULT_PACE, MAX_SECONDS),
        preferred(printed));
  }

  private static Duration seconds(
      Map<String, String> printed, String name, Duration preset, int max) {
    String text = printed.getOrDefault(name, "");
    if (text.isEmpty()) {
      return preset;
    }
    long millis =
        text.matches("\\d{1,9}(\\.\\d{1,9})?")
            ? new BigDecimal(text).movePointRight(3).longValue()
            : 0;
    if (millis < 100 || millis > max * 1000L) {
      throw new IllegalArgumentException(
          "`echo %s` printed '%s', not a number of seconds from 0.1 to %d"
              .formatted(name, cut(text), max));
    }
    return Duration.ofMillis(millis);
  }

  private static List<NodeName> preferred(Map<String, String> printed) {
    // A priority is the delay before a node joins the race; -1 is none. Other text is what a shell
    // makes of a
    // host name that is no variable name.
    Map<NodeName, Integer> priorities = new TreeMap<>(Comparator.comparing(NodeName::text));
    printed.forEach((name, text) -> {
      if (name.endsWith(PRIORITY) && text.matches("\\d{1,9}")) {
        String node = name.substring(0, name.length() - PRIORITY.length());
        priorities.put(new NodeName(node), Integer.valueOf(text));
      }
    });
    List<NodeName> prefer = new ArrayList<>();
    String owner = printed.getOrDefault("preferred_owner", "");
    if (!owner.isEmpty()) {
      if (!NodeName.isLegal(owner)) {
        throw new IllegalArgumentException(
            "`echo preferred_owner` printed '" + cut(owner) + "', not the name of a node");
      }
      prefer.add(new NodeName(owner));
    }
    priorities.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .forEach(e -> prefer.add(e.getKey()));
    return prefer.stream().distinct().toList();
  }

  private static String cut(String text) {
    return text.length() > 60 ? text.substring(0, 60) + "..." : text;
  }

  /**
   * The lease that these time-outs ask for: an owner that is cut off goes on for {@code timeout},
   * and then {@code stop} has {@code stop_timeout}.
   *
   * @param base gives the class, and the least time for a cut
   */
  public Timing lease(Timing base) {
    Duration quarter = timeout.dividedBy(4);
    Duration budget = max(base.budget(), min(quarter, MAX_BUDGET));
    return Timing.of(min(quarter, MAX_RENEW), timeout, timeout.plus(stopTimeout), budget)
        .withClassOf(base);
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
