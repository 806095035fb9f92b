package dev.koi.node.runner;

import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.ReportSeen;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.guarding.Watchmen;
import dev.koi.wire.datagram.MalformedMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells the electors how this node's services are: at once when something changed that they decide by,
 * soon when it is only for people, again until each has seen it. A report has no age of its own, so a
 * repeated one costs nothing but the way.
 */
public final class Reporting {

  /**
   * For each service: what only people read waits so long after the last report. Five hundred whose
   * status runs every second change a report of 30 KB a thousand times a second.
   */
  private static final Duration DETAIL_PAUSE = Duration.ofMillis(1);

  /** But so long at least: else everyone is busy with it in the middle of a failover. */
  private static final Duration LEAST_PAUSE = Duration.ofMillis(20);

  private final Self self;
  private final Post post;
  private final Watchmen watchmen;
  private long decisive;
  private Report latest = new Report(1, List.of(), Safeguards.NONE);
  private final Map<NodeId, Seen> electors = new HashMap<>();
  private int malformed;
  private @Nullable String lastMalformed;

  /** What one elector was sent last, and has seen. */
  private record Seen(Incarnation start, long sent, Moment sentAt, long seen) {}

  public Reporting(Self self, Post post, Watchmen watchmen) {
    this.self = self;
    this.post = post;
    this.watchmen = watchmen;
  }

  /** The report as of now; a new number if anything in it changed. */
  public Report current(GroupSupervisor runner, Moment now) {
    List<GroupReport> groups = runner.report(now);
    Safeguards guards = watchmen.safeguards(now);
    boolean guarded = guards.equals(latest.guards());
    if (!guarded || !groups.equals(latest.groups())) {
      boolean news = !guarded || !ageless(groups).equals(ageless(latest.groups()));
      boolean matters = news && !(guarded && brief(groups).equals(brief(latest.groups())));
      latest = new Report(latest.sequence() + (news ? 1 : 0), groups, guards, latest.health());
      decisive = matters ? latest.sequence() : decisive;
    }
    return latest;
  }

  /** The node's own problems go with the next report; no elector decides by them. */
  public void health(NodeHealth health) {
    if (!health.equals(latest.health())) {
      latest = new Report(latest.sequence() + 1, latest.groups(), latest.guards(), health);
    }
  }

  public long sequence() {
    return latest.sequence();
  }

  public void send(List<Peer> fresh, Duration pause, Moment now) {
    for (Peer peer : fresh) {
      if (!peer.id().equals(self.id()) && isDue(peer, pause, now)) {
        Seen before = electors.get(peer.id());
        long seen = before == null ? -1 : before.seen();
        Incarnation start = peer.card().incarnation();
        boolean restarted = before != null && !before.start().equals(start);
        electors.put(
            peer.id(), new Seen(start, latest.sequence(), now, restarted ? -1 : seen));
        post.to(peer.id(), latest, now);
      }
    }
  }

  public void seen(NodeId from, ReportSeen word) {
    Seen before = electors.get(from);
    boolean lost = word.equals(ReportSeen.NONE);
    if (before != null && (lost || word.sequence() > before.seen())) {
      long seen = lost ? -1 : word.sequence();
      electors.put(from, new Seen(before.start(), before.sent(), before.sentAt(), seen));
    }
  }

  /** Counted, not logged: a peer of another version may send a lot that this one cannot read. */
  public void malformed(NodeId from, MalformedMessage why) {
    malformed++;
    lastMalformed = from + ": " + why.getMessage();
  }

  /** What peers sent that could not be read, null if nothing. */
  @Nullable String complaint() {
    return lastMalformed == null
        ? null
        : malformed + " messages could not be read, the last from " + lastMalformed;
  }

  private boolean isDue(Peer peer, Duration pause, Moment now) {
    Seen before = electors.get(peer.id());
    if (before == null
        || !before.start().equals(peer.card().incarnation())
        || before.sent() < decisive) {
      return true;
    }
    if (before.sent() != latest.sequence()) {
      return !now.isBefore(before.sentAt().plus(detailPause()));
    }
    return before.seen() < latest.sequence() && !now.isBefore(before.sentAt().plus(pause));
  }

  private Duration detailPause() {
    int services = 0;
    for (GroupReport group : latest.groups()) {
      services += group.services().size();
    }
    Duration pause = DETAIL_PAUSE.multipliedBy(services);
    return pause.compareTo(LEAST_PAUSE) < 0 ? LEAST_PAUSE : pause;
  }

  /** Time since a failure grows by itself: the elector adds the age of the report. */
  private static List<GroupReport> ageless(List<GroupReport> groups) {
    return groups.stream().map(g -> ageless(g, g.services())).toList();
  }

  /** What electors decide by. */
  private static List<GroupReport> brief(List<GroupReport> groups) {
    return groups.stream().map(g -> ageless(g, List.of())).toList();
  }

  private static GroupReport ageless(GroupReport g, List<ServiceReport> services) {
    Duration failed = g.sinceFailure() == null ? null : Duration.ZERO;
    return new GroupReport(
        g.group(),
        g.state(),
        g.highest(),
        g.dead(),
        g.held(),
        g.ready(),
        g.resting(),
        g.stray(),
        g.cleaning(),
        failed,
        services,
        g.failures(),
        g.problems());
  }
}
