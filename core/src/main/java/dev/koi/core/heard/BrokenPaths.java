package dev.koi.core.heard;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that another elector reaches and this node does not, and decides whose datagrams
 * also travel through the other electors (SAFETY L2).
 */
public final class BrokenPaths {

  /** A path that flaps more often than this costs nothing after its first failure. */
  private static final Duration RELAYED_FOR = Duration.ofMinutes(1);

  /** A path that works for a shorter time than this has not carried a standby's connection. */
  private static final Duration REPORTED_FOR = Duration.ofSeconds(1);

  private final NodeId self;
  private final SortedMap<NodeId, Suspicion> suspected = new TreeMap<>();
  private final SortedMap<NodeId, Moment> lastBroken = new TreeMap<>();

  /**
   * Where datagrams go besides their direct paths.
   *
   * @param targets each datagram for one of these
   * @param relays also goes to each of these, which passes it on
   */
  public record Routes(List<NodeId> targets, List<NodeId> relays) {

    public static final Routes DIRECT = new Routes(List.of(), List.of());
  }

  private record Suspicion(Moment since, Moment last) {}

  public BrokenPaths(NodeId self) {
    this.self = self;
  }

  /**
   * Call it about once in a heartbeat.
   *
   * @param direct whether a node is heard on a path of its own
   * @param known whether a node ever was
   * @param listed whether the electors that hear this node say so, as they do of each other and of
   *     holders
   */
  public Routes step(
      Heard heard,
      Predicate<Peer> direct,
      Predicate<NodeId> known,
      boolean listed,
      Duration patience,
      Moment now) {
    boolean elector = Objects.requireNonNull(heard.peer(self)).card().elector();
    List<NodeId> relays = new ArrayList<>();
    Set<NodeId> reachable = new TreeSet<>();
    Set<NodeId> missing = new TreeSet<>();
    for (Peer relay : heard.freshElectors(now, patience)) {
      if (relay.id().equals(self)
          || relay.card().highWater().level() < FeatureLevel.RELAYS
          || !direct.test(relay)) {
        continue;
      }
      relays.add(relay.id());
      for (NodeId id : relay.heartbeat().hears()) {
        reachable.add(id);
        Peer peer = heard.peer(id);
        boolean ofElector =
            peer == null
                ? id.equals(relay.heartbeat().claim().leader(relay.id()))
                : peer.card().elector();
        // Two runners need not have each other's addresses.
        boolean expected = !id.equals(self) && (elector || ofElector || known.test(id));
        if (expected
            && (!listed || hears(relay, self))
            && isMissing(peer, relay.id(), direct, listed && (elector || ofElector))) {
          missing.add(id);
        }
      }
    }
    // When a node fails, the others miss it at slightly different times. A relay whose own path
    // flaps hears
    // it only now and then.
    suspected
        .entrySet()
        .removeIf(each ->
            !missing.contains(each.getKey())
                && !(isReported(each.getValue().last, now)
                    && isSilent(heard.peer(each.getKey()), direct)));
    for (NodeId id : missing) {
      Suspicion before = suspected.get(id);
      Moment since = before == null ? now : before.since;
      suspected.put(id, new Suspicion(since, now));
      if (now.since(since).compareTo(patience) >= 0) {
        lastBroken.put(id, now);
      }
    }
    // A path stays broken until something arrives on it, also while no relay reaches its other end.
    lastBroken.replaceAll((id, last) -> {
      Peer peer = heard.peer(id);
      return isReported(last, now) && peer != null && !direct.test(peer) ? now : last;
    });
    lastBroken.values().removeIf(last -> now.since(last).compareTo(RELAYED_FOR) > 0);
    return lastBroken.isEmpty()
        ? Routes.DIRECT
        : new Routes(lastBroken.keySet().stream().filter(reachable::contains).toList(), relays);
  }

  private boolean isMissing(
      @Nullable Peer peer, NodeId relay, Predicate<Peer> direct, boolean listed) {
    if (peer == null) {
      return true;
    }
    return !peer.heartbeat().isPoll()
        && (!direct.test(peer) || (listed && hears(peer, relay) && !hears(peer, self)));
  }

  private static boolean isSilent(@Nullable Peer peer, Predicate<Peer> direct) {
    return peer == null || !direct.test(peer);
  }

  private static boolean isReported(Moment broken, Moment now) {
    return now.since(broken).compareTo(REPORTED_FOR) < 0;
  }

  private static boolean hears(Peer peer, NodeId node) {
    return peer.heartbeat().hears().contains(node);
  }

  /** Whether this node's path to that one is broken. */
  public boolean isBroken(NodeId node, Moment now) {
    Moment last = lastBroken.get(node);
    return last != null && isReported(last, now);
  }

  /** What this node reports, for status and for {@link #isBroken(Peer, Peer)}. */
  public List<Finding> findings(Heard heard, Duration patience, Moment now) {
    List<String> names = new ArrayList<>();
    lastBroken.forEach((id, last) -> {
      Peer peer = heard.peer(id);
      if (peer != null && peer.isFresh(now, patience) && isReported(last, now)) {
        names.add(peer.card().name().text());
      }
    });
    if (names.isEmpty()) {
      return List.of();
    }
    String text =
        "the direct path to %s is broken, so only koi's own messages get there, through other nodes"
            .formatted(String.join(", ", names));
    String next = "check the network and the firewalls between them, in both directions";
    return List.of(ProblemKind.PATH_BROKEN.of(text, next).about(names));
  }

  /** Whether either node reports that the path between them is broken. */
  public static boolean isBroken(Peer one, Peer other) {
    return reports(one, other.card().name()) || reports(other, one.card().name());
  }

  private static boolean reports(Peer peer, NodeName other) {
    return peer.health().brokenPaths().contains(other.text());
  }
}
