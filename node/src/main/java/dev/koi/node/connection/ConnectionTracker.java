package dev.koi.node.connection;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.collect.Bytes;
import dev.koi.core.connection.GroupConnections;
import dev.koi.core.connection.SocketOrder;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.ConnectionSync;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.TrackedAddresses;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.events.Diary;
import dev.koi.node.links.Links;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Sockets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Connects each group's {@link GroupConnections} with koi-guard and the network. It runs after the
 * decisions of an event, and none of them depends on it.
 */
public final class ConnectionTracker {

  /** Messages leave one at a time, so that they never fill a buffer ahead of a renewal. */
  private static final Duration AFTER_QUESTION = Duration.ofMillis(1);

  private static final Duration AFTER_PAGES = Duration.ofMillis(3);

  /** The lists of all groups may use this much of the daemon's heap. */
  private static final long MAX_BYTES = 16 << 20;

  private final Self self;
  private final Ports ports;
  private final Post post;
  private final Links links;
  private final ClusterState state;
  private final Diary diary;

  private final Map<GroupName, GroupConnections> groups = new LinkedHashMap<>();
  private final Map<GroupName, TrackedAddresses> changes = new LinkedHashMap<>();
  private final Set<String> warned = new TreeSet<>();
  private @Nullable Moment wake;
  private Moment nextSend;

  public ConnectionTracker(
      Self self, Ports ports, Post post, Links links, ClusterState state, Diary diary) {
    this.self = self;
    this.ports = ports;
    this.post = post;
    this.links = links;
    this.state = state;
    this.diary = diary;
    this.nextSend = self.began();
  }

  /** Notes a group's addresses for the next {@link #step}. */
  public void observe(GroupName name, TrackedAddresses addresses) {
    GroupConnections group = groups.get(name);
    if (addresses.equals(group == null ? TrackedAddresses.NONE : group.addresses())) {
      changes.remove(name);
    } else if (ports.sockets() != null) {
      changes.put(name, addresses);
    }
  }

  public void received(NodeId from, ConnectionSync message, Moment now) {
    switch (message) {
      case ConnectionSync.Lists lists -> {
        GroupConnections group = groups.get(lists.group());
        if (group != null && mayRun(lists.group(), lists.sender())) {
          boolean fits = lists.update() == null || !isFull();
          order(group.received(from, fits ? lists : lists.withoutEntries(), interval(), now));
          wake = now;
        }
      }
      case ConnectionSync.Locate(NodeId node) -> {
        for (InetSocketAddress at : links.addressesOf(node, now)) {
          Bytes host = Bytes.wrap(at.getAddress().getAddress());
          post.toBehindLeases(from, new ConnectionSync.Located(node, host, at.getPort()), now);
        }
      }
      case ConnectionSync.Located at -> post.send(List.of(links.greet(at.node(), address(at))));
    }
  }

  private static InetSocketAddress address(ConnectionSync.Located at) {
    try {
      return new InetSocketAddress(InetAddress.getByAddress(at.host().toArray()), at.port());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("the message has checked the length of its address", e);
    }
  }

  public void reported(Sockets.Result result, Moment now) {
    switch (result) {
      case Sockets.Listed page -> {
        for (GroupConnections group : groups.values()) {
          if (group.writes(page.list())) {
            group.listed(page.index(), isFull() ? Bytes.NONE : page.entries(), now);
            wake = now;
          }
        }
      }
      case Sockets.Overflowed(long list) ->
          groups.forEach((name, group) -> {
            if (group.writes(list)) {
              warn("group " + name + " has more than the 20,000 connections that koi tracks");
            }
          });
      case Sockets.Refused(String why) -> warn("koi-guard " + why);
      case Sockets.Lost(String why) -> {
        warn("koi-guard connections was lost, and is started again: " + why);
        groups.values().forEach(group -> order(group.restart(now)));
      }
    }
  }

  private boolean isFull() {
    boolean full = groups.values().stream().mapToLong(GroupConnections::bytes).sum() > MAX_BYTES;
    if (full) {
      warn("the connections of this node's groups need more than the 16 MiB that koi allows them");
    }
    return full;
  }

  private void warn(String cause) {
    if (warned.add(cause)) {
      diary.warn("Clients of a virtual IP may keep waiting after a change of master: " + cause);
    }
  }

  /** Applies the noted changes, and sends the message that has waited longest. */
  public void step(Moment now) {
    if (changes.isEmpty() && (wake == null || now.isBefore(wake))) {
      return;
    }
    changes.forEach((name, addresses) -> update(name, addresses, now));
    changes.clear();
    GroupName first = schedule();
    if (first != null && wake != null && !now.isBefore(wake)) {
      send(first, now);
      schedule();
    }
  }

  private void update(GroupName name, TrackedAddresses addresses, Moment now) {
    GroupConnections group =
        groups.computeIfAbsent(
            name,
            _ ->
                new GroupConnections(
                    name, self.id(), self.settings().name(), ports.entropy().draw()));
    List<SocketOrder> orders = group.update(addresses, now);
    order(orders);
    if (orders.stream().anyMatch(SocketOrder.Reset.class::isInstance)) {
      diary.info("Resetting the connections that clients of group " + name + " have lost");
    }
    if (addresses.all().isEmpty()) {
      groups.remove(name);
    }
  }

  /** Sets {@link #wake}, and returns the group that sends then. */
  private @Nullable GroupName schedule() {
    GroupName first = null;
    Moment earliest = null;
    for (Map.Entry<GroupName, GroupConnections> each : groups.entrySet()) {
      Moment due = each.getValue().due();
      if (due != null && (earliest == null || due.isBefore(earliest))) {
        first = each.getKey();
        earliest = due;
      }
    }
    wake = earliest == null ? null : earliest.max(nextSend);
    return first;
  }

  private void send(GroupName name, Moment now) {
    GroupConnections.Send send =
        Objects.requireNonNull(groups.get(name)).send(node -> mayRun(name, node), interval(), now);
    nextSend = now.plus(send.message().update() == null ? AFTER_QUESTION : AFTER_PAGES);
    Peer peer = state.heard().peer(send.to());
    boolean heard = peer != null && peer.isFresh(now, self.patience());
    if (peer != null && heard && !peer.card().supports(FeatureLevel.CONNECTION_RESETS)) {
      return;
    }
    post.toBehindLeases(send.to(), send.message(), now);
    NodeId leader = state.leader();
    boolean unreached = send.repeated() || links.addressesOf(send.to(), now).isEmpty();
    if (!heard && unreached && leader != null && !self.isElector()) {
      post.toBehindLeases(leader, new ConnectionSync.Locate(send.to()), now);
    }
  }

  private boolean mayRun(GroupName group, NodeName node) {
    GroupSpec spec = state.agreed().spec().group(group);
    return spec == null || spec.allows(node);
  }

  /** A standby of many groups asks less often. Their masters send changes without being asked. */
  private Duration interval() {
    return Duration.ofMillis(Math.max(1_000, 100L * groups.size()));
  }

  private void order(List<SocketOrder> orders) {
    orders.forEach(Objects.requireNonNull(ports.sockets())::order);
  }

  public Moment nextWake(Moment atLatest) {
    return wake == null ? atLatest : wake.min(atLatest);
  }
}
