package dev.koi.node.http;

import dev.koi.core.replication.ReplicaSet.Part;
import dev.koi.wire.api.LeaseView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides the answers to Patroni's health routes, so that a load balancer needs no change. What koi
 * does not know gets 503.
 */
final class PatroniRoutes {

  /** What a route asks. */
  enum Route {
    LIVENESS,
    READINESS,
    PRIMARY,
    STANDBY_LEADER,
    HEALTH,
    REPLICA,
    READ_ONLY,
    SYNC,
    READ_ONLY_SYNC,
    QUORUM,
    READ_ONLY_QUORUM,
    ASYNC,
  }

  /**
   * What this node knows of its database.
   *
   * @param part null unless it serves as the master or follows as a standby
   * @param lag of a standby, in bytes; null if it is not known
   * @param hearsLeader without a leader, a standby's part may have changed unnoticed
   */
  record Database(@Nullable Part part, @Nullable Long lag, boolean hearsLeader) {

    static final Database UNKNOWN = new Database(null, null, false);

    /** A group has a master also before it gets its database, and after that is handed back. */
    static Database of(@Nullable LeaseView lease, boolean hearsLeader) {
      if (lease == null || lease.replica() == null) {
        return UNKNOWN;
      }
      Part part = Part.valueOf(lease.replica().toUpperCase(Locale.ROOT));
      String role = part == Part.MASTER ? LeaseView.MASTER : LeaseView.STANDBY;
      return role.equals(lease.role()) ? new Database(part, lease.lag(), hearsLeader) : UNKNOWN;
    }

    boolean isPrimary() {
      return part == Part.MASTER;
    }

    boolean isStandby() {
      return part != null && part != Part.MASTER;
    }

    /** The lag is known only while the standby follows, and hears its master. */
    boolean isStreaming() {
      return isStandby() && lag != null;
    }

    boolean isKnownAs(Part wanted) {
      return part == wanted && isStreaming() && hearsLeader;
    }

    boolean isInQuorum() {
      return isKnownAs(Part.QUORUM) || isKnownAs(Part.SYNC);
    }

    boolean isWithin(long limit) {
      return lag != null && lag <= limit;
    }
  }

  private static final Map<String, Route> EXACT =
      Map.ofEntries(
          Map.entry("", Route.PRIMARY),
          Map.entry("/liveness", Route.LIVENESS),
          Map.entry("/readiness", Route.READINESS),
          Map.entry("/sync", Route.SYNC),
          Map.entry("/synchronous", Route.SYNC),
          Map.entry("/read-only-sync", Route.READ_ONLY_SYNC),
          Map.entry("/read-only-synchronous", Route.READ_ONLY_SYNC),
          Map.entry("/quorum", Route.QUORUM),
          Map.entry("/read-only-quorum", Route.READ_ONLY_QUORUM),
          Map.entry("/async", Route.ASYNC),
          Map.entry("/asynchronous", Route.ASYNC));

  /**
   * Patroni finds these anywhere in a path, in this order. So checks such as {@code /replicas} or
   * {@code OPTIONS/master} work with it.
   */
  private static final List<Map.Entry<Pattern, Route>> CONTAINED =
      List.of(
          Map.entry(Pattern.compile("standby[-_]leader"), Route.STANDBY_LEADER),
          Map.entry(Pattern.compile("leader|master|primary|read-write"), Route.PRIMARY),
          Map.entry(Pattern.compile("replica"), Route.REPLICA),
          Map.entry(Pattern.compile("^(?!.*(sync|quorum)).*read-only"), Route.READ_ONLY),
          Map.entry(Pattern.compile("health"), Route.HEALTH));

  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

  private static final Pattern AMOUNT =
      Pattern.compile(
          "(?:(?<integer>[-+]?0(?:[xX]\\p{XDigit}{1,15}+|[0-7]{1,20}+))"
              + "|(?<decimal>[-+]?(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][-+]?\\d++)?))"
              + "\\s*+(?<unit>[kMGT]?B)?");

  /** The default of Patroni's {@code maximum_lag_on_failover}. */
  private static final long READINESS_LAG = 1 << 20;

  private static final String STREAMING = "streaming";

  private PatroniRoutes() {}

  /** Null if the path is no health route. */
  static @Nullable Route route(String path) {
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    Route exact = EXACT.get(path.substring(0, end));
    return exact != null
        ? exact
        : CONTAINED.stream()
            .filter(each -> each.getKey().matcher(path).find())
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(null);
  }

  /** Whether the answer of a daemon that responds is 200. */
  static boolean passes(Route route, Map<String, List<String>> query, Database db) {
    Long limit = bytes(first(query, "lag"));
    String state = first(query, "replication_state");
    // No node has Patroni's tags.
    boolean untagged =
        query.keySet().stream()
            .noneMatch(key -> key.startsWith("tag_") && !first(query, key).isEmpty());
    boolean primary = untagged && db.isPrimary();
    boolean replica =
        untagged
            && db.isStandby()
            && (limit == null || db.isWithin(limit))
            && (state.isEmpty() || (state.equals(STREAMING) && db.isStreaming()));
    return switch (route) {
      case LIVENESS -> true;
      case READINESS -> db.isPrimary() || db.isWithin(limit == null ? READINESS_LAG : limit);
      case PRIMARY -> db.isPrimary();
      case STANDBY_LEADER -> false;
      case HEALTH -> untagged && db.part() != null;
      case REPLICA -> replica;
      case READ_ONLY -> primary || replica;
      case SYNC -> replica && db.isKnownAs(Part.SYNC);
      case READ_ONLY_SYNC -> primary || (replica && db.isKnownAs(Part.SYNC));
      case QUORUM -> replica && db.isInQuorum();
      case READ_ONLY_QUORUM -> primary || (replica && db.isInQuorum());
      case ASYNC -> replica && db.isKnownAs(Part.ASYNC);
    };
  }

  /** Checks search the body for a string, so it has Patroni's spaces after colons and commas. */
  static HttpAnswer.Whole answer(boolean passes, Database db) {
    String role = db.isPrimary() ? "primary" : db.isStandby() ? "replica" : "unknown";
    String body =
        "{\"state\": \"%s\", \"role\": \"%s\"%s}"
            .formatted(
                db.part() == null ? "unknown" : "running",
                role,
                db.isStreaming() ? ", \"replication_state\": \"" + STREAMING + "\"" : "");
    return HttpAnswer.json(passes ? 200 : 503, body.getBytes(StandardCharsets.UTF_8));
  }

  /** The first value that is not empty; empty if there is none. */
  private static String first(Map<String, List<String>> query, String key) {
    return query.getOrDefault(key, List.of()).stream()
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }

  /**
   * An amount in the syntax of PostgreSQL's settings. Null for any other text: Patroni then applies
   * no limit, and a balancer with such a check must not lose its replicas.
   */
  static @Nullable Long bytes(String text) {
    Matcher parts = AMOUNT.matcher(text.strip());
    if (!parts.matches()) {
      return null;
    }
    String integer = parts.group("integer");
    double number =
        integer == null
            ? Double.parseDouble(parts.group("decimal"))
            : Long.decode(integer).doubleValue();
    String unit = parts.group("unit");
    return Math.round(Math.scalb(number, unit == null ? 0 : 10 * UNITS.indexOf(unit)));
  }
}
