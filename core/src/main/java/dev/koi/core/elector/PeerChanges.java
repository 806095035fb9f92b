package dev.koi.core.elector;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that are affected by what was heard since the last decision. A rule of the
 * elector that reads a new fact about a node must add it to {@link Facts}.
 */
final class PeerChanges {

  /**
   * What the rules read of a node, apart from its group reports.
   *
   * @param echoes for how many of the cluster's lease lengths its echo is recent enough
   */
  private record Facts(
      Incarnation run,
      NodeName name,
      @Nullable ZoneName zone,
      boolean distant,
      boolean leftStore,
      boolean fresh,
      boolean runner,
      boolean elector,
      boolean seated,
      @Nullable UUID store,
      OtherBackend backend,
      Safeguards guards,
      NodeHealth health,
      boolean clockApart,
      int echoes) {

    // By hand: a record's generated equals costs start-up time and is called with every decision.
    boolean isLike(Facts other) {
      return fresh == other.fresh
          && distant == other.distant
          && leftStore == other.leftStore
          && backend == other.backend
          && echoes == other.echoes
          && runner == other.runner
          && elector == other.elector
          && seated == other.seated
          && clockApart == other.clockApart
          && run.equals(other.run)
          && name.equals(other.name)
          && Objects.equals(zone, other.zone)
          && guards.equals(other.guards)
          && health.decidesLike(other.health)
          && Objects.equals(store, other.store);
    }
  }

  /**
   * {@code recheck}: its entry in the queue, which is no later than time alone can change the
   * facts.
   */
  private record Seen(Peer peer, Facts facts, long recheck) {}

  private record Recheck(long at, NodeId node) {}

  private static final long NEVER = Long.MAX_VALUE;

  private final Map<NodeId, Seen> seen = new TreeMap<>();
  private final Queue<Recheck> rechecks =
      new PriorityQueue<>(Comparator.comparingLong(Recheck::at));
  private Heard last = Heard.NOBODY;

  /** The next {@link #collect} looks at every node: what the facts are measured by has changed. */
  void reset() {
    seen.clear();
    rechecks.clear();
    last = Heard.NOBODY;
  }

  /**
   * Adds the groups whose reports changed to {@code dirty}. It looks only at the nodes that were
   * heard since the last call, and at those whose heartbeat or echo may have become too old.
   *
   * @param waits the distinct W of the cluster's groups
   * @param runners gets the nodes whose facts changed and that are neither electors nor keep a
   *     store. The groups that they report are dirty
   * @return whether something changed that concerns every group
   */
  boolean collect(
      Situation at, Collection<Duration> waits, Set<GroupName> dirty, Set<NodeId> runners) {
    List<NodeId> nodes = new ArrayList<>();
    at.heard().changedSince(last, nodes::add);
    last = at.heard();
    while (!rechecks.isEmpty() && rechecks.element().at() <= at.now().monotonic()) {
      Recheck due = rechecks.remove();
      Seen known = seen.get(due.node());
      if (known != null && known.recheck() == due.at()) {
        seen.put(due.node(), new Seen(known.peer(), known.facts(), NEVER));
        nodes.add(due.node());
      }
    }
    boolean all = false;
    for (NodeId node : nodes) {
      Seen before = seen.get(node);
      Seen after = update(at, node, before, waits);
      if (before != null && after != null && before.facts().isLike(after.facts())) {
        compareReports(before.peer(), after.peer(), dirty);
      } else {
        runners.add(node);
        all |= markGroupsOf(before, dirty);
        all |= markGroupsOf(after, dirty);
      }
    }
    return all;
  }

  /** Returns whether the node concerns the other groups too. */
  private static boolean markGroupsOf(@Nullable Seen node, Set<GroupName> dirty) {
    if (node == null) {
      return false;
    }
    groups(node.peer()).forEach(report -> dirty.add(report.group()));
    return node.facts().elector() || node.facts().seated();
  }

  /** Returns the node's new entry; null if it is forgotten. */
  private @Nullable Seen update(
      Situation at, NodeId node, @Nullable Seen before, Collection<Duration> waits) {
    Peer peer = at.heard().peer(node);
    if (peer == null) {
      seen.remove(node);
      return null;
    }
    Facts facts = facts(at, peer, waits);
    long queued = before == null ? NEVER : before.recheck();
    long expiry = expiry(at, peer, facts, waits);
    if (expiry < queued) {
      rechecks.add(new Recheck(expiry, node));
    }
    Seen after = new Seen(peer, facts, Math.min(expiry, queued));
    seen.put(node, after);
    return after;
  }

  /** The last monotonic time at which the facts still hold if nothing more is heard. */
  private static long expiry(Situation at, Peer peer, Facts facts, Collection<Duration> waits) {
    long expiry = facts.fresh() ? peer.freshUntil(at.settings().patience()).monotonic() : NEVER;
    Moment sent = at.leadership().pulses().get(peer.heartbeat().echo());
    if (sent != null) {
      for (Duration wait : waits) {
        long end = sent.monotonic() + wait.toNanos();
        expiry = end < at.now().monotonic() ? expiry : Math.min(expiry, end);
      }
    }
    return expiry;
  }

  private static Facts facts(Situation at, Peer peer, Collection<Duration> waits) {
    int echoes = 0;
    for (Duration wait : waits) {
      echoes += at.leadership().isRecent(peer.heartbeat().echo(), wait, at.now()) ? 1 : 0;
    }
    return new Facts(
        peer.card().incarnation(),
        peer.card().name(),
        peer.card().zone(),
        peer.card().distant(),
        peer.card().distant() && DistantNodes.inNewStore(at) != null,
        peer.isFresh(at.now(), at.settings().patience()),
        peer.card().runner(),
        peer.card().elector(),
        peer.heartbeat().seat() != null,
        peer.home(),
        OtherBackend.of(at, peer),
        peer.guards(),
        peer.health(),
        peer.tempo().isApart(),
        echoes);
  }

  @SuppressWarnings("ReferenceEquality") // the same object is unchanged for certain, at no cost
  private static void compareReports(Peer before, Peer after, Set<GroupName> dirty) {
    List<GroupReport> old = groups(before);
    List<GroupReport> current = groups(after);
    if (old == current) {
      return;
    }
    boolean aligned = old.size() == current.size();
    for (int i = 0; i < current.size(); i++) {
      GroupReport report = current.get(i);
      aligned = aligned && (old.get(i) == report || old.get(i).group().equals(report.group()));
      GroupReport earlier = aligned ? old.get(i) : before.group(report.group());
      if (earlier == null || (earlier != report && !report.decidesLike(earlier))) {
        dirty.add(report.group());
      }
    }
    if (!aligned) {
      old.stream()
          .map(GroupReport::group)
          .filter(name -> after.group(name) == null)
          .forEach(dirty::add);
    }
  }

  private static List<GroupReport> groups(Peer peer) {
    return peer.report() == null ? List.of() : peer.report().groups();
  }
}
