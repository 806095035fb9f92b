package dev.koi.core.connection;

import dev.koi.core.collect.Bytes;
import dev.koi.core.message.ConnectionSync;
import dev.koi.core.message.ConnectionSync.Page;
import dev.koi.core.message.ConnectionSync.Update;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.TrackedAddresses;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in resetting the connections of a group. The master writes a list, and resets
 * what all other lists name. Each standby asks the master regularly, and both then send what the
 * other lacks. A list therefore outlasts a second failover, and returns to a master that rebooted.
 */
public final class GroupConnections {

  /** A master keeps the earlier lists for longer than koi-guard's rounds take. */
  static final Duration RESETTING = Duration.ofSeconds(60);

  private static final Duration GATHER_PAGES = Duration.ofMillis(10);
  private static final Duration RETRY = Duration.ofMillis(200);
  private static final int MAX_TRIES = 5;

  /**
   * A message that is due.
   *
   * @param repeated whether the one before it is unanswered
   */
  public record Send(NodeId to, ConnectionSync.Lists message, boolean repeated) {}

  /** The master, or a standby that has asked this node. */
  private static final class Partner {
    ConnectionSync.@Nullable Lists said;
    @Nullable Moment due;
    boolean awaitsReply;
    int tries;
  }

  private final GroupName group;
  private final NodeId self;
  private final NodeName name;
  private final ConnectionLists lists = new ConnectionLists();
  private final Map<NodeId, Partner> partners = new LinkedHashMap<>();
  private TrackedAddresses addresses = TrackedAddresses.NONE;
  private long ownList;
  private boolean owesFinalList;
  private @Nullable Moment resetAt;

  /** The ids of its lists count up from {@code randomId}. */
  public GroupConnections(GroupName group, NodeId self, NodeName name, long randomId) {
    this.group = group;
    this.self = self;
    this.name = name;
    this.ownList = randomId;
  }

  public TrackedAddresses addresses() {
    return addresses;
  }

  public boolean writes(long list) {
    return list == ownList;
  }

  public long bytes() {
    return lists.bytes();
  }

  /** Follows a promotion, a demotion, a new holder or other addresses. */
  public List<SocketOrder> update(TrackedAddresses next, Moment now) {
    TrackedAddresses before = addresses;
    addresses = next;
    NodeId master = self.equals(next.holder()) ? null : next.holder();
    if (!Objects.equals(before.holder(), next.holder())) {
      partners.keySet().removeIf(node -> master != null || node.equals(before.holder()));
      if (master != null) {
        partners.computeIfAbsent(master, _ -> new Partner()).due = now;
      }
    }
    if (next.promoted() > 0) {
      owesFinalList = true;
      if (before.promoted() == 0 || !before.all().equals(next.all())) {
        return restart(now);
      }
      return next.promoted() > before.promoted()
          ? reset(lists.pagesExcept(ownList), now)
          : List.of();
    }
    List<SocketOrder> orders = new ArrayList<>();
    if (before.promoted() > 0) {
      // The list stays as it is: a server that closes a connection now cannot tell its client.
      orders.add(new SocketOrder.Stop(ownList++));
    }
    if (owesFinalList && master != null) {
      owesFinalList = false;
      orders.add(new SocketOrder.ListFinally(ownList, next.all()));
    }
    return orders;
  }

  /** Begins a new list if this node is the master, also after koi-guard was lost. */
  public List<SocketOrder> restart(Moment now) {
    List<SocketOrder> orders = new ArrayList<>();
    if (addresses.promoted() > 0) {
      orders.add(new SocketOrder.Stop(ownList++));
      orders.add(new SocketOrder.Track(ownList, addresses.all()));
      orders.addAll(reset(lists.pagesExcept(ownList), now));
    }
    return orders;
  }

  private List<SocketOrder> reset(List<Page> pages, Moment now) {
    if (addresses.promoted() == 0 || pages.isEmpty()) {
      return List.of();
    }
    resetAt = now;
    return pages.stream()
        .filter(page -> page.entries().size() > 0)
        .<SocketOrder>map(page -> new SocketOrder.Reset(ownList, page.entries()))
        .toList();
  }

  /** Takes a changed page of the list that this node {@link #writes}. */
  public void listed(int index, Bytes entries, Moment now) {
    lists.write(ownList, index, entries);
    Moment soon = now.plus(GATHER_PAGES);
    for (Partner partner : partners.values()) {
      if (partner.tries == 0) {
        partner.due = partner.due == null ? soon : partner.due.min(soon);
      }
    }
  }

  /** Takes a message. A standby asks again after {@code interval}. */
  public List<SocketOrder> received(
      NodeId from, ConnectionSync.Lists message, Duration interval, Moment now) {
    lists.finishAs(message.versions());
    List<Page> added = message.update() == null ? List.of() : lists.apply(message.update());
    // A node that had too many lists may have finished the one that is still being written.
    List<SocketOrder> orders = lists.isFinished(ownList) ? restart(now) : reset(added, now);
    if (resetAt != null
        && addresses.promoted() == addresses.all().size()
        && now.since(resetAt).compareTo(RESETTING) >= 0) {
      resetAt = null;
      lists.finishExcept(ownList);
    }
    Partner partner = partners.computeIfAbsent(from, _ -> new Partner());
    partner.said = message;
    partner.tries = 0;
    partner.awaitsReply |= message.wantsReply();
    boolean urgent = partner.awaitsReply || lists.missing(message.versions()) != null;
    partner.due = urgent ? now : nextQuestion(from, interval, now);
    return orders;
  }

  private @Nullable Moment nextQuestion(NodeId node, Duration interval, Moment now) {
    return node.equals(addresses.holder()) ? now.plus(interval) : null;
  }

  /** When {@link #send} is due; null if only an event can make it so. */
  public @Nullable Moment due() {
    Map.Entry<NodeId, Partner> first = firstDue();
    return first == null ? null : first.getValue().due;
  }

  private Map.@Nullable Entry<NodeId, Partner> firstDue() {
    Map.Entry<NodeId, Partner> first = null;
    Moment earliest = null;
    for (Map.Entry<NodeId, Partner> each : partners.entrySet()) {
      Moment due = each.getValue().due;
      if (due != null && (earliest == null || due.isBefore(earliest))) {
        first = each;
        earliest = due;
      }
    }
    return first;
  }

  /**
   * Returns the message that is {@link #due}. The next pages follow when it is answered.
   *
   * @param mayRun whether a node is one of the group's; no other gets pages
   */
  public Send send(Predicate<NodeName> mayRun, Duration interval, Moment now) {
    Map.Entry<NodeId, Partner> first = Objects.requireNonNull(firstDue());
    NodeId to = first.getKey();
    Partner partner = first.getValue();
    ConnectionSync.Lists said = partner.said;
    Update update =
        said != null && mayRun.test(said.sender()) ? lists.missing(said.versions()) : null;
    boolean asks = !partner.awaitsReply && to.equals(addresses.holder());
    boolean wantsReply = update != null || asks;
    boolean repeated = partner.tries > 0;
    partner.awaitsReply = false;
    partner.due = nextQuestion(to, interval, now);
    if (wantsReply && partner.tries < MAX_TRIES) {
      partner.tries++;
      partner.due = now.plus(RETRY);
    } else if (wantsReply) {
      partner.said = null; // a silent node gets no more pages until it speaks
    }
    return new Send(
        to, new ConnectionSync.Lists(group, name, lists.versions(), update, wantsReply), repeated);
  }
}
