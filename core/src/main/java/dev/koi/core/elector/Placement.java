package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Preference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next holder of a group: the node that an administrator named; otherwise by health,
 * then by whether clients could use it, then by the ranking checks, then by {@code prefer}, then by
 * {@code apart_from}, then by the fewest groups held, then by the longest uptime. One instance
 * serves one decision, and counts the grants of that decision and the pending ones as held.
 */
final class Placement {

  private record Health(Class<? extends Fitness> fitness, Preference because) {}

  /** Best first. A node in none of these states is no candidate. */
  private static final List<Health> HEALTH =
      List.of(
          new Health(Fitness.Fit.class, Preference.LONGEST_UP),
          new Health(Fitness.FailedLately.class, Preference.NOBODY_ELSE),
          new Health(Fitness.Differs.class, Preference.ALL_DIFFER),
          new Health(Fitness.Lacks.class, Preference.ALL_LACK),
          new Health(Fitness.CannotDemote.class, Preference.ALL_CANNOT_DEMOTE),
          new Health(Fitness.Unsteady.class, Preference.ALL_UNSTEADY),
          new Health(Fitness.NotTaken.class, Preference.NOBODY_TAKES),
          new Health(Fitness.GuardsLate.class, Preference.ALL_LATE));

  /** In a large cluster, not every runner shall run scripts for one move. */
  private static final int MAX_SUCCESSORS = 8;

  /** A runner and why it was chosen. */
  record Choice(Peer runner, Preference because) {}

  private record Ranked(
      Peer peer, int health, boolean failedLately, int checks, int preference, int masters) {}

  private final Situation at;
  private final PendingChanges pending;
  private final Candidates candidates;
  private @Nullable Map<NodeId, Integer> masters;

  Placement(Situation at, PendingChanges pending) {
    this.at = at;
    this.pending = pending;
    this.candidates = new Candidates(at);
  }

  /** Null if there is no candidate. */
  @Nullable Choice choose(GroupName group, @Nullable NodeId target) {
    Peer named = target == null ? null : at.heard().peer(target);
    if (named != null && Candidates.mayServe(candidates.fitness(named, group))) {
      return new Choice(named, Preference.NAMED);
    }
    List<Ranked> ranked = rank(group);
    if (ranked.stream().anyMatch(each -> !isUnprepared(group, each.peer()))) {
      ranked.removeIf(each -> isUnprepared(group, each.peer()));
    }
    return ranked.isEmpty() ? null : new Choice(ranked.getFirst().peer(), because(group, ranked));
  }

  /** Whether the move that has recalled the master found other nodes ready, and not this one. */
  boolean isUnprepared(GroupName group, Peer peer) {
    Preparation move = at.leadership().preparation(group);
    return move != null && move.passesOver(peer.id());
  }

  /** Whether a service of the node reports a problem that would be critical on a master. */
  static boolean isUnusable(GroupName group, Peer peer) {
    GroupReport report = peer.group(group);
    return report != null
        && report.problems().stream().anyMatch(problem -> problem.finding().asksForMove());
  }

  private static boolean holdsApart(GroupName group, Peer peer) {
    GroupReport report = peer.group(group);
    return report != null && report.holdsApart();
  }

  /** The nodes that prepare for a move without a target: the first of the healthiest candidates. */
  List<NodeId> successors(GroupName group) {
    List<Ranked> able =
        rank(group).stream()
            .filter(each -> Candidates.mayServe(candidates.fitness(each.peer(), group)))
            .toList();
    return able.stream()
        .filter(each -> each.health() == able.getFirst().health())
        .limit(MAX_SUCCESSORS)
        .map(each -> each.peer().id())
        .toList();
  }

  /** The nodes that could hold the group apart from their replicated data, best first. */
  List<Peer> rankApartFromData(GroupName group) {
    return rank(group).stream().map(Ranked::peer).toList();
  }

  private List<Ranked> rank(GroupName group) {
    List<Ranked> ranked = new ArrayList<>();
    for (Peer peer : at.heard().reporting(group)) {
      int health = health(candidates.fitnessApartFromData(peer, group));
      if (health < HEALTH.size()) {
        ranked.add(ranked(group, peer, health));
      }
    }
    ranked.sort(order(group));
    return ranked;
  }

  private Ranked ranked(GroupName group, Peer peer, int health) {
    boolean failed = candidates.failedLately(peer, group) != null;
    int checks = RankingResults.of(peer, group).penalty();
    return new Ranked(peer, health, failed, checks, preference(group, peer), masters(peer.id()));
  }

  /**
   * Whether the node is fit, and a grant would choose it before the holder. A move that nobody
   * ordered needs that, or the holder would be recalled and granted the group again.
   */
  boolean wouldReplace(GroupName group, Peer peer, Peer holder) {
    return candidates.fitness(peer, group) instanceof Fitness.Fit
        && order(group).compare(ranked(group, peer, 0), ranked(group, holder, 0)) < 0;
  }

  private Comparator<Ranked> order(GroupName group) {
    // At each level of health a recent failure comes last: else two failing nodes take turns for
    // ever.
    return Comparator.comparingInt(Ranked::health)
        .thenComparing(Ranked::failedLately)
        .thenComparing(r -> isUnusable(group, r.peer()))
        .thenComparing(r -> r.peer().health().unsteady())
        .thenComparingInt(Ranked::checks)
        .thenComparingInt(Ranked::preference)
        .thenComparing(r -> holdsApart(group, r.peer()))
        .thenComparingInt(Ranked::masters)
        .thenComparing(r -> r.peer().uptime(at.now()), Comparator.reverseOrder())
        .thenComparing(r -> r.peer().card().name())
        .thenComparing(r -> r.peer().id(), Comparator.reverseOrder());
  }

  private static int health(Fitness fitness) {
    int index = 0;
    while (index < HEALTH.size() && !HEALTH.get(index).fitness().isInstance(fitness)) {
      index++;
    }
    return index;
  }

  private static Preference because(GroupName group, List<Ranked> ranked) {
    Ranked best = ranked.getFirst();
    if (best.health() > 0) {
      return HEALTH.get(best.health()).because();
    }
    List<Ranked> healthy = ranked.stream().filter(r -> r.health() == 0).toList();
    if (!isUnusable(group, best.peer())
        && healthy.stream().anyMatch(r -> isUnusable(group, r.peer()))) {
      return Preference.USABLE;
    }
    if (!best.peer().health().unsteady()
        && healthy.stream().anyMatch(r -> r.peer().health().unsteady())) {
      return Preference.STEADY;
    }
    List<Ranked> equal = healthy.stream().filter(r -> r.checks() == best.checks()).toList();
    if ((equal.size() == 1 && healthy.size() > 1)
        || healthy.stream().anyMatch(r -> r.preference() < best.preference())) {
      return Preference.FEWEST_FAILING_CHECKS;
    }
    if (best.preference() != GroupSpec.NOT_PREFERRED) {
      return Preference.PREFERRED;
    }
    if (!holdsApart(group, best.peer())
        && equal.stream().anyMatch(r -> holdsApart(group, r.peer()))) {
      return Preference.APART;
    }
    boolean byLoad = equal.stream().anyMatch(r -> r.masters() > best.masters());
    return byLoad ? Preference.FEWEST_MASTERS : Preference.LONGEST_UP;
  }

  /** The node's {@link GroupSpec#rank} by {@code prefer} and {@code prefer_zone}. */
  int preference(GroupName group, Peer peer) {
    GroupSpec spec = at.agreed().spec().group(group);
    return spec == null
        ? GroupSpec.NOT_PREFERRED
        : spec.rank(peer.card().name(), peer.card().zone());
  }

  /**
   * Whether a node whose services are not ready yet would be chosen before this one if they were.
   */
  boolean isBetterStarting(GroupName group, Peer chosen) {
    for (Peer peer : at.heard().peers().values()) {
      int order = Integer.compare(preference(group, peer), preference(group, chosen));
      if (order == 0) {
        order = Boolean.compare(holdsApart(group, peer), holdsApart(group, chosen));
      }
      if (order < 0 || (order == 0 && masters(peer.id()) < masters(chosen.id()))) {
        Fitness fitness = candidates.fitness(peer, group);
        if (fitness instanceof Fitness.NoReport || fitness instanceof Fitness.NotReady) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether {@code apart_from} alone makes another node better than the holder. */
  boolean isBetterApart(GroupName group, Peer holder) {
    Choice next = choose(group, null);
    return next != null
        && !holdsApart(group, next.runner())
        && wouldReplace(group, next.runner(), holder);
  }

  /** Whether a ranking check of a candidate has no result yet. */
  boolean awaitsChecks(GroupName group) {
    return at.heard().reporting(group).stream()
        .anyMatch(peer ->
            !RankingResults.of(peer, group).pending().isEmpty()
                && Candidates.mayServe(candidates.fitness(peer, group)));
  }

  /** Counts a grant of this decision. */
  void granted(NodeId node) {
    masters().merge(node, 1, Integer::sum);
  }

  private int masters(NodeId node) {
    return masters().getOrDefault(node, 0);
  }

  private Map<NodeId, Integer> masters() {
    if (masters == null) {
      masters = new TreeMap<>();
      for (GroupState group : at.agreed().groups().values()) {
        Holder holder = group.holder();
        if (holder != null) {
          masters.merge(holder.node(), 1, Integer::sum);
        }
      }
      for (Change.Granted grant : pending.grants()) {
        masters.merge(grant.holder().node(), 1, Integer::sum);
      }
    }
    return masters;
  }
}
