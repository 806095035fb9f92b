package dev.koi.node.links;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.wire.frame.Priority;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All addresses: those of the configuration, which stay, and those that peers were heard from,
 * which expire. An address belongs to the peer that was heard there last; a multicast group belongs
 * to nobody.
 */
final class AddressBook {

  /** Enough for a machine with several cards and both families; more would be room for a forger. */
  static final int LEARNED_PER_PEER = 8;

  static final Duration LEARNED_KEPT = Duration.ofSeconds(60);
  static final Duration OURS_KEPT = Duration.ofSeconds(60);

  /** Longer than the time between two polls. */
  private static final Duration POLL_OVERDUE = Duration.ofMillis(1_200);

  /** With many routes each is probed less often: 200 probes a second at most. */
  private static final Duration PROBE_SPACING = Duration.ofMillis(5);

  /** More probes than this may not fit the send buffer at once, so they take turns in being first. */
  private static final int PROBE_BATCH = 16;

  private static final Comparator<Route> QUICKEST_FIRST =
      Comparator.comparing(AddressBook::quickness);

  private final Map<InetSocketAddress, Route> routes = new LinkedHashMap<>();
  private final Map<NodeId, Set<Route>> byPeer = new LinkedHashMap<>();

  /** Of those, the ones that code which runs for each event looks at: there may be many polled ones. */
  private final Set<Route> configured = new LinkedHashSet<>();

  private final Set<Route> unpolled = new LinkedHashSet<>();

  private final List<Group> groups = new ArrayList<>();
  private final Set<InetSocketAddress> written;
  private final Set<NodeId> polled = new LinkedHashSet<>();
  private boolean probesPolledOnly;
  private boolean everyNameIsKnown = true;
  private long revision;
  private int probeRotation;

  /** Probes that may still be answered, in the order of their sending, by number. */
  private final Map<Long, Asked> asked = new LinkedHashMap<>();

  AddressBook(List<InetSocketAddress> transport) {
    written = new LinkedHashSet<>(transport);
    written.forEach(this::configure);
    for (Route route : routes.values()) {
      if (route.isMulticast()) {
        groups.add(new Group(route));
      }
    }
  }

  private record Asked(Route route, Moment at) {}

  /**
   * Where the names of the configuration lead now. An address to which no name leads any more is like
   * a learned one from now on.
   *
   * @param complete whether every name leads somewhere
   */
  void rename(Set<InetSocketAddress> named, boolean complete) {
    everyNameIsKnown = complete;
    for (Route route : routes.values()) {
      route.configured = written.contains(route.address) || named.contains(route.address);
    }
    named.forEach(this::configure);
    configured.clear();
    routes.values().stream().filter(route -> route.configured).forEach(configured::add);
  }

  private void configure(InetSocketAddress address) {
    if (!routes.containsKey(address)) {
      add(new Route(address, true, Moment.ofNanos(Long.MIN_VALUE / 2)));
    }
  }

  private void add(Route route) {
    routes.put(route.address, route);
    unpolled.add(route);
    if (route.configured) {
      configured.add(route);
    }
  }

  int size() {
    return routes.size();
  }

  private void setPolled(Route route, boolean on) {
    route.polled = on;
    if (on) {
      unpolled.remove(route);
    } else {
      unpolled.add(route);
    }
  }

  /** See {@link Links#setPolled}. */
  void setPolled(NodeId peer, boolean on) {
    if (on ? polled.add(peer) : polled.remove(peer)) {
      byPeer.getOrDefault(peer, Set.of()).forEach(route -> setPolled(route, on));
    }
  }

  /** See {@link Links#probePolledOnly}. */
  void probePolledOnly(boolean on) {
    probesPolledOnly = on;
  }

  /** A fresh, authentic datagram of the peer came from there; nothing less may call this. */
  void heard(InetSocketAddress from, NodeId peer, Moment now) {
    Route route = routes.get(from);
    if (route == null) {
      route = new Route(from, false, now);
      makeRoom(peer);
      add(route);
    }
    assign(route, peer);
    route.hear(now);
  }

  /** How long ago this probe left; null if it is not known. */
  @Nullable Duration sinceProbe(long nonce, Moment now) {
    Asked probe = asked.get(nonce);
    return probe == null ? null : now.since(probe.at);
  }

  /** The peer answered a probe: it is where we sent that, whatever address the answer came from. */
  void answered(NodeId peer, long nonce, Moment now) {
    Asked probe = asked.get(nonce);
    if (probe == null || now.since(probe.at).compareTo(Route.LIVE) > 0) {
      return;
    }
    Route route = probe.route;
    for (Group group : groups) {
      if (group.route() == route) {
        group.answered(peer, nonce, probe.at, now);
        return;
      }
    }
    if (routes.get(route.address) == route) {
      if (!peer.equals(route.peer)) {
        assign(route, peer);
        route.probes.sent(nonce, probe.at);
      }
      route.probes.answered(nonce, now);
      route.hear(now);
    }
  }

  /**
   * Our own datagram came back from there, or our own probe of another address. From a group
   * everything comes back, which makes it nobody's.
   */
  void claim(InetSocketAddress from, @Nullable Long nonce, Moment now) {
    Asked probe = nonce == null ? null : asked.get(nonce);
    for (Route route : configured) {
      boolean sentThere = probe != null && probe.route == route;
      boolean claimed = sentThere || route.address.equals(from);
      if (!route.isMulticast() && claimed) {
        route.claim(now);
      }
    }
  }

  List<InetSocketAddress> configured() {
    return configured.stream()
        .filter(route -> !route.isMulticast())
        .map(route -> route.address)
        .toList();
  }

  boolean isConfigured(InetSocketAddress address) {
    Route route = routes.get(address);
    return route != null && route.configured;
  }

  /** A configured address that is this node's own, null if none is known to be. */
  @Nullable InetSocketAddress own(Moment now) {
    for (Route route : routes.values()) {
      if (route.isOurs(OURS_KEPT, now)) {
        return route.address;
      }
    }
    return null;
  }

  boolean isLive(InetSocketAddress from, NodeId peer, Moment now) {
    Route route = routes.get(from);
    return route != null && peer.equals(route.peer) && route.isLive(now);
  }

  /** Whether any node is heard there. */
  boolean isLive(InetSocketAddress address, Moment now) {
    Route route = routes.get(address);
    return route != null && route.isLive(now);
  }

  /** Whether heartbeats with this peer are polls and their answers. */
  boolean isPolled(NodeId peer) {
    return byPeer.getOrDefault(peer, Set.of()).stream().anyMatch(route -> route.polled);
  }

  /** See {@link Route#priority}. An address without a route has just been heard, or is a caller's. */
  Priority priority(InetSocketAddress to, Priority wanted, Moment now) {
    Route route = routes.get(to);
    return route == null ? wanted : route.priority(wanted, now);
  }

  void messageSent(InetSocketAddress to) {
    Route route = routes.get(to);
    if (route != null) {
      route.messageSent();
    }
  }

  /**
   * Every address but our own. A group is one of them only while some node that is heard has no
   * address that answers, or none is heard at all: then it is the only way, and else it would double
   * every heartbeat. A polled peer is left out, unless its address is configured and silent: it may have
   * restarted with a file that does not list this node.
   */
  List<InetSocketAddress> everywhere(Moment now) {
    return everywhere(false, now);
  }

  /** The same; {@code complete} adds polled peers and all groups. */
  List<InetSocketAddress> everywhere(boolean complete, Moment now) {
    List<InetSocketAddress> all = new ArrayList<>();
    boolean covered = groups.isEmpty() || (!complete && isEveryoneReached(now));
    for (Route route : complete ? routes.values() : unpolled) {
      if (route.isMulticast() ? !covered : !route.isOurs(OURS_KEPT, now)) {
        all.add(route.address);
      }
    }
    if (!complete) {
      for (Route route : configured) {
        if (route.polled && !route.isHeardWithin(POLL_OVERDUE, now) && !route.isOurs(OURS_KEPT, now)) {
          all.add(route.address);
        }
      }
    }
    return all;
  }

  private boolean isEveryoneReached(Moment now) {
    boolean anyone = false;
    for (Set<Route> known : byPeer.values()) {
      boolean heard = known.stream().anyMatch(route -> route.isLive(now));
      if (heard && known.stream().noneMatch(route -> route.polled || route.isTwoWay(now))) {
        return false;
      }
      anyone |= heard;
    }
    return anyone;
  }

  /** The live addresses of a peer, the quickest first; if none is live, all that it ever had. */
  List<InetSocketAddress> of(NodeId peer, Moment now) {
    Set<Route> known = byPeer.getOrDefault(peer, Set.of());
    List<Route> live = new ArrayList<>(known.size());
    for (Route route : known) {
      if (route.isLive(now)) {
        live.add(route);
      }
    }
    List<Route> some = live.isEmpty() ? new ArrayList<>(known) : live;
    if (some.size() > 1) {
      some.sort(QUICKEST_FIRST);
    }
    List<InetSocketAddress> addresses = new ArrayList<>(some.size());
    for (Route route : some) {
      addresses.add(route.address);
    }
    return addresses;
  }

  /** Every address of a peer, live or not. */
  List<InetSocketAddress> known(NodeId peer) {
    return byPeer.getOrDefault(peer, Set.of()).stream().map(route -> route.address).toList();
  }

  /** Grows when {@link #known} changes for anyone. */
  long revision() {
    return revision;
  }

  /** Who is behind a group, or a name that leads nowhere, cannot be known: never all, then. */
  boolean heardFromAllConfigured(Moment now, Duration within) {
    boolean all = groups.isEmpty() && everyNameIsKnown;
    for (Route route : configured) {
      all &= route.isOurs(OURS_KEPT, now) || route.isHeardWithin(within, now);
    }
    return all;
  }

  boolean isHeardOrOurs(InetSocketAddress address, Moment now) {
    Route route = routes.get(address);
    return route != null && (route.isOurs(OURS_KEPT, now) || route.isLive(now));
  }

  List<Path> paths(Moment now) {
    List<Path> paths = new ArrayList<>();
    for (Map.Entry<NodeId, Set<Route>> known : byPeer.entrySet()) {
      for (Route route : known.getValue()) {
        if (route.heard != null) {
          paths.add(
              new Path(
                  known.getKey(),
                  route.address,
                  route.configured ? Path.Origin.CONFIGURED : Path.Origin.LEARNED,
                  route.heard,
                  route.probes.roundTrip(),
                  route.probes.lossPercent(now)));
        }
      }
    }
    groups.forEach(group -> paths.addAll(group.paths(now)));
    return paths;
  }

  /** The routes that are to be probed now; the caller does so, and says it. */
  List<Route> dueProbes(Moment now) {
    List<Route> due = new ArrayList<>();
    for (Route route : routes.values()) {
      if (isProbed(route, now) && !now.isBefore(route.nextProbe)) {
        due.add(route);
      }
    }
    if (due.size() > PROBE_BATCH) {
      probeRotation = (probeRotation + PROBE_BATCH) % due.size();
      Collections.rotate(due, -probeRotation);
    }
    return due;
  }

  /** A probe with this number leaves on the route. */
  void probed(Route route, long nonce, Moment now) {
    // Polled runners do not slow down the probes between electors.
    Duration spaced = PROBE_SPACING.multipliedBy(route.polled ? routes.size() : unpolled.size());
    boolean rarely =
        route.polled && route.isLive(now) && byPeer.getOrDefault(route.peer, Set.of()).size() == 1;
    Duration least = rarely ? Route.POLLED_PROBE_INTERVAL : Route.PROBE_INTERVAL;
    route.probed(nonce, spaced.compareTo(least) > 0 ? spaced : least, now);
    asked.put(nonce, new Asked(route, now));
    for (Group group : groups) {
      if (group.route() == route) {
        group.probed(nonce, now);
      }
    }
  }

  Moment nextProbe(Moment now) {
    Moment next = now.plus(Route.PROBE_INTERVAL);
    for (Route route : routes.values()) {
      if (isProbed(route, now)) {
        next = next.min(route.nextProbe);
      }
    }
    return next;
  }

  void expire(Moment now) {
    List<Route> stale =
        routes.values().stream()
            .filter(route -> !route.configured && !route.isHeardWithin(LEARNED_KEPT, now))
            .toList();
    stale.forEach(this::remove);
    groups.forEach(group -> group.expire(now));
    asked.values().removeIf(probe -> now.since(probe.at).compareTo(Route.LIVE) > 0);
  }

  void forget(NodeId peer) {
    setPolled(peer, false);
    for (Route route : List.copyOf(byPeer.getOrDefault(peer, Set.of()))) {
      if (route.configured) {
        route.peer = null;
        route.heard = null;
        route.probes.clear();
      } else {
        remove(route);
      }
    }
    revision += byPeer.remove(peer) == null ? 0 : 1;
    groups.forEach(group -> group.forget(peer));
  }

  /** Our own needs no probe. */
  private boolean isProbed(Route route, Moment now) {
    return (route.polled || !probesPolledOnly) && !route.isOurs(OURS_KEPT, now);
  }

  private static Duration quickness(Route route) {
    Duration roundTrip = route.probes.roundTrip();
    return roundTrip == null ? Duration.ofDays(1) : roundTrip;
  }

  private void assign(Route route, NodeId peer) {
    if (peer.equals(route.peer)) {
      return;
    }
    leave(route);
    route.peer = peer;
    setPolled(route, polled.contains(peer));
    route.probes.clear();
    byPeer.computeIfAbsent(peer, _ -> new LinkedHashSet<>()).add(route);
    revision++;
  }

  private void makeRoom(NodeId peer) {
    List<Route> learned =
        byPeer.getOrDefault(peer, Set.of()).stream().filter(route -> !route.configured).toList();
    if (learned.size() >= LEARNED_PER_PEER) {
      Route stalest = learned.getFirst();
      for (Route route : learned) {
        if (heardBefore(route, stalest)) {
          stalest = route;
        }
      }
      remove(stalest);
    }
  }

  private static boolean heardBefore(Route route, Route other) {
    return route.heard != null && other.heard != null && route.heard.isBefore(other.heard);
  }

  private void remove(Route route) {
    leave(route);
    routes.remove(route.address);
    unpolled.remove(route);
  }

  private void leave(Route route) {
    if (route.peer != null) {
      Set<Route> known = byPeer.get(route.peer);
      if (known != null && known.remove(route)) {
        revision++;
      }
    }
  }
}
