package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Preference;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who may be master, and who should (contract, section 4): the one that a person named; of the
 * runners that are ready and did not fail lately the one that has been up the longest; one that
 * failed lately rather than none; then one that lacks a service which others have, for as master it would
 * serve less, and say that all is well; then one that did not take what it was granted last; and one whose
 * guards are late after all others (SAFETY G6).
 */
public final class Candidates {

  /** So many services fit into a report whatever they are called; of more it may leave some out. */
  private static final int ALWAYS_TOLD = 100;

  private record Rank(Class<? extends Fitness> fitness, Preference because) {}

  /** The first that anybody has decides. */
  private static final List<Rank> RANKS =
      List.of(
          new Rank(Fitness.Fit.class, Preference.LONGEST_UP),
          new Rank(Fitness.FailedLately.class, Preference.NOBODY_ELSE),
          new Rank(Fitness.Lacks.class, Preference.ALL_LACK),
          new Rank(Fitness.CannotDemote.class, Preference.ALL_CANNOT_DEMOTE),
          new Rank(Fitness.NotTaken.class, Preference.NOBODY_TAKES),
          new Rank(Fitness.GuardsLate.class, Preference.ALL_LATE));

  private final Situation situation;

  public Candidates(Situation situation) {
    this.situation = situation;
  }

  /** A runner and why it was chosen. */
  record Choice(Peer runner, Preference because) {}

  Optional<Choice> choose(GroupName group, @Nullable NodeId target) {
    if (target != null) {
      Peer named = situation.heard().peer(target);
      if (named != null && mayServe(fitness(named, group))) {
        return Optional.of(new Choice(named, Preference.NAMED));
      }
    }
    return RANKS.stream()
        .flatMap(rank -> longestUp(group, rank.fitness).map(p -> new Choice(p, rank.because)).stream())
        .findFirst();
  }

  /** Whether it may be master: at best, or if nobody else is left. */
  public static boolean mayServe(Fitness fitness) {
    return switch (fitness) {
      case Fitness.Fit _,
          Fitness.FailedLately _,
          Fitness.Lacks _,
          Fitness.CannotDemote _,
          Fitness.NotTaken _,
          Fitness.GuardsLate _ ->
          true;
      case Fitness.ClockApart _,
          Fitness.ClassTooWeak _,
          Fitness.CannotKeep _,
          Fitness.NoRunner _,
          Fitness.NotHeard _,
          Fitness.NoReport _,
          Fitness.NotReady _,
          Fitness.StillHolds _,
          Fitness.BeingFenced _,
          Fitness.NoEcho _,
          Fitness.NotListed _,
          Fitness.Stopped _,
          Fitness.Drained _,
          Fitness.InMaintenance _ ->
          false;
    };
  }

  /** G6: the guards of the holder are late, and there is a node that is well in every respect. */
  boolean isBetterElsewhere(NodeId holder, GroupName group) {
    Peer peer = situation.heard().peer(holder);
    return peer != null && peer.guards().late() && longestUp(group, Fitness.Fit.class).isPresent();
  }

  /**
   * R3: the holder says that nothing is promoted yet, and there is a node that is well, but for a service
   * that it may lack. Who did not begin is not, for a while: so a group that nobody can promote does not
   * wander.
   */
  boolean isIdle(NodeId holder, GroupName group, Epoch epoch) {
    Peer peer = situation.heard().peer(holder);
    GroupReport report = peer == null ? null : peer.group(group);
    Held held = report == null ? null : report.held();
    return held != null
        && held.epoch().equals(epoch)
        && held.phase() == Held.Phase.GRANTED
        && (longestUp(group, Fitness.Fit.class).isPresent()
            || longestUp(group, Fitness.Lacks.class).isPresent());
  }

  /** Whether this node may be master of the group now, and if not, why not. */
  public Fitness fitness(@Nullable Peer peer, GroupName name) {
    if (peer == null || !peer.isFresh(situation.now(), situation.settings().patience())) {
      return new Fitness.NotHeard();
    }
    if (!peer.card().runner()) {
      return new Fitness.NoRunner();
    }
    GroupReport group = peer.group(name);
    if (group == null) {
      return new Fitness.NoReport();
    }
    if (group.held() != null) {
      return new Fitness.StillHolds(group.held().epoch());
    }
    if (group.state() != NodeState.SLAVE || !group.ready()) {
      return new Fitness.NotReady(group.state().word());
    }
    if (situation.agreed().fenceTargets().contains(peer.id())) {
      return new Fitness.BeingFenced();
    }
    Duration within = situation.settings().timing().electorWait();
    if (!situation.leadership().isRecent(peer.heartbeat().echo(), within, situation.now())) {
      return new Fitness.NoEcho();
    }
    if (peer.tempo().isApart()) {
      return new Fitness.ClockApart();
    }
    Timing offered = situation.settings().timing();
    if (!offered.kind().isAtLeast(peer.guards().asked())) {
      return new Fitness.ClassTooWeak(offered.kind(), peer.guards().asked());
    }
    if (!peer.guards().keep(offered)) {
      return new Fitness.CannotKeep(offered.kind());
    }
    if (peer.guards().late()) {
      return new Fitness.GuardsLate();
    }
    Duration memory = situation.settings().failureMemory();
    Moment withdrawn = situation.leadership().untaken().get(peer.id());
    Duration missed = withdrawn == null ? memory : situation.now().since(withdrawn);
    if (missed.compareTo(memory) < 0) {
      return new Fitness.NotTaken(missed, memory);
    }
    if (group.has(ServiceProblem.Impact.CANNOT_DEMOTE)) {
      return new Fitness.CannotDemote();
    }
    ServiceName lacking = lacking(peer, name);
    if (lacking != null) {
      return new Fitness.Lacks(lacking);
    }
    Duration ago = failedLately(peer, name);
    return ago == null ? new Fitness.Fit() : new Fitness.FailedLately(ago, memory);
  }

  /** How long ago; null if it did not, or that is forgotten. */
  private @Nullable Duration failedLately(Peer peer, GroupName name) {
    Duration ago = peer.sinceFailure(name, situation.now());
    return ago != null && ago.compareTo(situation.settings().failureMemory()) < 0 ? ago : null;
  }

  /** The first service of the group that another runner has and this one has not; null if there is none. */
  public @Nullable ServiceName lacking(Peer peer, GroupName name) {
    Set<ServiceName> own = services(peer, name).collect(Collectors.toCollection(TreeSet::new));
    if (own.size() > ALWAYS_TOLD) {
      return null;
    }
    return situation.heard().fresh(situation.now(), situation.settings().patience()).stream()
        .filter(other -> other.card().runner())
        .flatMap(other -> services(other, name))
        .filter(service -> !own.contains(service))
        .min(Comparator.naturalOrder())
        .orElse(null);
  }

  private static Stream<ServiceName> services(Peer peer, GroupName name) {
    GroupReport group = peer.group(name);
    return group == null ? Stream.empty() : group.services().stream().map(ServiceReport::name);
  }

  /** Within each rank too who failed lately comes last: else two that fail would take turns for ever. */
  private Optional<Peer> longestUp(GroupName group, Class<? extends Fitness> fitness) {
    List<Peer> everyone = List.copyOf(situation.heard().peers().values());
    return everyone.stream()
        .filter(p -> fitness.isInstance(fitness(p, group)))
        .max(
            Comparator.comparing((Peer p) -> failedLately(p, group) == null)
                .thenComparing(p -> p.uptime(situation.now()))
                .thenComparing(p -> p.card().name(), Comparator.reverseOrder())
                .thenComparing(Peer::id));
  }
}
