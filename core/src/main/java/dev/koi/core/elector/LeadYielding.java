package dev.koi.core.elector;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.BrokenPaths;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader passes the lead on, and to which elector: a witness to one that runs
 * services, and a leader that depends on relays to one that does not.
 */
public final class LeadYielding {

  /** Longer than a transfer may take with any profile. */
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** A daemon that was given the lead twice within this time is not given it for as long. */
  private static final Duration REST = Duration.ofMinutes(10);

  private record Passed(Incarnation run, Moment at, boolean again) {

    boolean isRecent(Incarnation to, Moment now) {
      return run.equals(to) && now.since(at).compareTo(REST) < 0;
    }
  }

  private @Nullable Passed underWay;

  private final SortedMap<NodeId, Passed> passed = new TreeMap<>();

  /** The former leader, which may be stopping, or the target of a transfer that has failed. */
  private @Nullable NodeId lastChoice;

  private @Nullable Moment tried;

  /** This node follows that leader. */
  public void following(NodeId leader) {
    if (underWay != null && underWay.run.node().equals(leader)) {
      passed.put(leader, underWay);
    }
    underWay = null;
    lastChoice = leader;
    tried = null;
  }

  /**
   * Who is to lead now; null if nobody is yet.
   *
   * @param isReady whether an elector is a voter with the whole log
   */
  public @Nullable Peer successor(Situation at, Predicate<Peer> isReady) {
    if ((tried != null && at.now().since(tried).compareTo(RETRY) < 0) || awaitsRenewal(at)) {
      return null;
    }
    List<Peer> runners =
        at.heard().freshElectors(at.now(), at.settings().patience()).stream()
            .filter(peer -> peer.card().runner() && !peer.id().equals(at.settings().self()))
            .toList();
    Peer chosen = null;
    for (Peer peer : runners) {
      boolean preferred = chosen == null || chosen.id().equals(lastChoice);
      boolean able =
          isReady.test(peer) && !at.agreed().isBeingFenced(peer.id()) && isSteady(peer, at);
      if (preferred && able && hearsAll(peer, runners)) {
        chosen = peer;
      }
    }
    return pass(chosen, at);
  }

  /**
   * Who is to lead because this leader reaches its majority only through relays; null if nobody is.
   * The master could otherwise be two relays away from it, and not be heard (SAFETY L2).
   */
  public @Nullable Peer betterConnected(Situation at, int quorum, Predicate<Peer> isReady) {
    Peer self = at.heard().peer(at.settings().self());
    if (self == null
        || self.health().brokenPaths().isEmpty()
        || directElectors(self, at) >= quorum
        || (tried != null && at.now().since(tried).compareTo(RETRY) < 0)) {
      return null;
    }
    return pass(
        at.heard().freshElectors(at.now(), at.settings().patience()).stream()
            .filter(peer ->
                isReady.test(peer) && isSteady(peer, at) && directElectors(peer, at) >= quorum)
            .max(Comparator.comparingLong(peer -> directElectors(peer, at)))
            .orElse(null),
        at);
  }

  /** With the node itself. */
  private static long directElectors(Peer node, Situation at) {
    return at.heard().electors().stream()
        .filter(peer -> !peer.card().distant() && !BrokenPaths.isBroken(node, peer))
        .filter(peer -> peer.id().equals(node.id()) || node.heartbeat().hears().contains(peer.id()))
        .count();
  }

  private @Nullable Peer pass(@Nullable Peer chosen, Situation at) {
    if (chosen != null) {
      lastChoice = chosen.id();
      tried = at.now();
      Passed before = passed.get(chosen.id());
      Incarnation run = chosen.card().incarnation();
      underWay = new Passed(run, at.now(), before != null && before.isRecent(run, at.now()));
    }
    return chosen;
  }

  /** A node that flaps would lose the lead again and again, with an election each time. */
  private boolean isSteady(Peer peer, Situation at) {
    Passed last = at.agreed().level() < FeatureLevel.RELAYS ? null : passed.get(peer.id());
    return !peer.health().unsteady()
        && !(last != null && last.again && last.isRecent(peer.card().incarnation(), at.now()));
  }

  /**
   * A holder that has just waited for one election may lose its lease in a second one. And the next
   * leader would wait anew for a holder that is lost (SAFETY E5b), so this one first replaces it.
   */
  private static boolean awaitsRenewal(Situation at) {
    Duration led = at.now().since(at.leadership().since());
    return led.compareTo(at.longestWait().multipliedBy(2)) < 0
        && at.leadership().desks().values().stream().anyMatch(desk -> !desk.confirmed());
  }

  /**
   * While the runners are cut off from each other, only the witness can choose among all of them.
   */
  private static boolean hearsAll(Peer peer, List<Peer> runners) {
    return runners.stream()
        .map(Peer::id)
        .allMatch(id -> id.equals(peer.id()) || peer.heartbeat().hears().contains(id));
  }
}
