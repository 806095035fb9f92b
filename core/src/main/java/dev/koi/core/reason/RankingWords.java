package dev.koi.core.reason;

import dev.koi.core.name.ServiceName;
import java.util.List;
import java.util.stream.Collectors;

/** Phrases about ranking checks. */
public final class RankingWords {

  private static final int MAX_NAMES = 5;

  private RankingWords() {}

  /** Such as "the ranking checks dns, uplink fail". */
  public static String failing(List<ServiceName> checks) {
    return subject(checks) + (checks.size() == 1 ? " fails" : " fail");
  }

  /** Such as "the ranking check dns has no result yet". */
  public static String pending(List<ServiceName> checks) {
    return subject(checks) + (checks.size() == 1 ? " has" : " have") + " no result yet";
  }

  private static String subject(List<ServiceName> checks) {
    String names =
        checks.stream().limit(MAX_NAMES).map(ServiceName::text).collect(Collectors.joining(", "));
    int more = checks.size() - MAX_NAMES;
    return (checks.size() == 1 ? "the ranking check " : "the ranking checks ")
        + names
        + (more > 0 ? " and " + more + " more" : "");
  }
}
