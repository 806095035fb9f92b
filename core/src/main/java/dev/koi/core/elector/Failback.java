package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@code failback after D} for one held group. The delay begins again whenever a node
 * is not fit or is worse by the ranking checks, and with each grant and each leader.
 *
 * @param fitSince the fit nodes that are preferred to the holder, and since when each has been fit
 * @param to the most preferred of them, which a new grant would choose; null if there is none
 * @param due when the group moves there; null if there is none
 */
record Failback(SortedMap<NodeId, Moment> fitSince, @Nullable NodeId to, @Nullable Moment due) {

  static Failback of(
      Situation at, Placement placement, GroupName name, Peer holder, Duration delay) {
    SortedMap<NodeId, Moment> fitSince = new TreeMap<>();
    Candidates candidates = new Candidates(at);
    int current = placement.preference(name, holder);
    int penalty = lowestPenalty(at, candidates, name, holder);
    int best = current;
    NodeId to = null;
    Moment due = null;
    for (Peer peer : at.heard().reporting(name)) {
      int preference = placement.preference(name, peer);
      if (preference < current
          && RankingResults.of(peer, name).penalty() <= penalty
          && placement.wouldReplace(name, peer, holder)) {
        Moment since = at.leadership().fitSince(name).getOrDefault(peer.id(), at.now());
        fitSince.put(peer.id(), since);
        if (preference < best) {
          best = preference;
          to = peer.id();
          due = since.plus(delay);
        }
      }
    }
    return new Failback(fitSince, to, due);
  }

  /** With more failing checks than this, a preferred node does not get the group. */
  private static int lowestPenalty(
      Situation at, Candidates candidates, GroupName name, Peer holder) {
    // A node that fails as many checks as the holder is not worth a move.
    int lowest = Math.max(0, RankingResults.of(holder, name).failing().size() - 1);
    for (Peer peer : at.heard().reporting(name)) {
      int penalty = RankingResults.of(peer, name).penalty();
      if (penalty < lowest && candidates.fitness(peer, name) instanceof Fitness.Fit) {
        lowest = penalty;
      }
    }
    return lowest;
  }
}
