package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
      boolean fresh,
      boolean runner,
      boolean elector,
      boolean seated,
      @Nullable UUID store,
      OtherBackend backend,
      Safeguards guards,
      boolean clockApart,
      int echoes) {

    // By hand: a record's generated equals costs start-up time and is called with every decision.
    boolean isLike(Facts other) {
      return fresh == other.fresh
          && backend == other.backend
          && echoes == other.echoes
          && runner == other.runner
          && elector == other.elector
          && seated == other.seated
          && clockApart == other.clockApart
          && run.equals(other.run)
          && name.equals(other.name)
          && guards.equals(other.guards)
          && Objects.equals(store, other.store);
    }
  }

  private record Seen(Peer peer, Facts facts) {}

  private final Map<NodeId, Seen> seen = new TreeMap<>();

  /**
   * Adds the groups whose reports changed to {@code dirty}.
   *
   * @param waits the distinct W of the cluster's groups
   * @return whether something changed that concerns every group
   */
  boolean collect(Situation at, Collection<Duration> waits, Set<GroupName> dirty) {
    boolean all = false;
    Map<NodeId, Peer> peers = at.heard().peers();
    for (Peer peer : peers.values()) {
      Facts facts = facts(at, peer, waits);
      Seen before = seen.put(peer.id(), new Seen(peer, facts));
      all |= before == null || !before.facts().isLike(facts);
      if (before != null && !all) {
        compareReports(before.peer(), peer, dirty);
      }
    }
    return (seen.size() > peers.size() && seen.keySet().retainAll(peers.keySet())) || all;
  }

  private static Facts facts(Situation at, Peer peer, Collection<Duration> waits) {
    int echoes = 0;
    for (Duration wait : waits) {
      echoes += at.leadership().isRecent(peer.heartbeat().echo(), wait, at.now()) ? 1 : 0;
    }
    return new Facts(
        peer.card().incarnation(),
        peer.card().name(),
        peer.isFresh(at.now(), at.settings().patience()),
        peer.card().runner(),
        peer.card().elector(),
        peer.heartbeat().seat() != null,
        peer.home(),
        OtherBackend.of(at, peer),
        peer.guards(),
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
