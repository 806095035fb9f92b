package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next master of a replicated group from a {@link Survey}.
 *
 * @param candidates the replicas that could be master apart from their data, in the order of
 *     placement
 * @param lastResort those of them that are drained or were not prepared, or did not take their last
 *     grant and would be chosen for ever
 * @param unusable those of them that could serve no client. That may pass, while a version that the
 *     standbys cannot follow stays (SAFETY Q11)
 * @param target whom an administrator named, if that node is a heard replica
 * @param acceptsLoss whether {@code --accept-data-loss} was given
 * @param lagLimit with the last known position of the master; null unless replication is
 *     asynchronous
 * @param distant the nodes whose answers are not worth any delay (SAFETY C1). With {@code
 *     acceptsLoss} they are awaited, and chosen only if they lose less than all others (C2)
 */
public record Succession(
    Survey survey,
    HeardReplicas heard,
    List<Replica> candidates,
    Set<Replica> lastResort,
    Set<Replica> unusable,
    @Nullable Replica target,
    boolean acceptsLoss,
    @Nullable LagLimit lagLimit,
    Set<NodeName> distant) {

  /** For a synchronous group without distant nodes. */
  public Succession(
      Survey survey,
      HeardReplicas heard,
      List<Replica> candidates,
      Set<Replica> lastResort,
      @Nullable Replica target,
      boolean acceptsLoss) {
    this(survey, heard, candidates, lastResort, Set.of(), target, acceptsLoss, null, Set.of());
  }

  /**
   * Once the answers suffice, the remaining ones are awaited this long: one of them may be higher.
   */
  public static final Duration WAIT_FOR_REST = Duration.ofMillis(500);

  /**
   * A move waits this long for the answers of both nodes, and for the old master to be ready again.
   * So does a grant that would give up the last writes of a master that is still heard, or that
   * would go to one that must recover.
   */
  public static final Duration WAIT_FOR_MOVE = Duration.ofSeconds(5);

  /** What to do. */
  public sealed interface Outcome {}

  /**
   * Grants the group.
   *
   * @param start the node's position; zero if it is unknown
   * @param mayLose whether the node may lack acknowledged writes, by an administrator's consent
   * @param lag behind the last known position of the master, if only the lag limit allows the grant
   */
  public record Grant(Replica to, Position start, boolean mayLose, @Nullable Long lag)
      implements Outcome {
    public Grant(Replica to, Position start, boolean mayLose) {
      this(to, start, mayLose, null);
    }
  }

  /**
   * Waits.
   *
   * @param limit at which value of {@code waited} the wait ends; null if time does not end it
   */
  public record Wait(Blocker blocker, @Nullable Duration limit) implements Outcome {}

  /**
   * Gives up the administrator's order.
   *
   * @param why the condition of the target; {@link Condition.Usable} if its data is not the cause
   * @param back the last master, if the group returns to it; null if the highest replica gets it
   */
  public record Undo(Condition why, @Nullable Replica back) implements Outcome {}

  /** Whether the time that {@link #decide} takes as {@code waited} is running. */
  public boolean isDecidable() {
    return survey.threshold() != null
        || acceptsLoss
        || survey.conditions().keySet().stream().anyMatch(node -> toleratedLag(node) != null);
  }

  /** The node's lag, if the limit allows it (SAFETY D7); else null. */
  private @Nullable Long toleratedLag(Replica node) {
    LagLimit limit = limit();
    return limit != null
            && survey.conditions().get(node) instanceof Condition.Usable(Position position)
        ? limit.tolerated(position)
        : null;
  }

  /**
   * With a known position of the master, that is at least what any replica has; else it stays
   * unknown.
   */
  private @Nullable LagLimit limit() {
    LagLimit limit = survey.set() == null ? null : lagLimit;
    if (limit != null && survey.ofLastMaster() instanceof Condition.Usable(Position all)) {
      limit = limit.atLeast(all);
    }
    for (Condition condition : survey.conditions().values()) {
      if (limit != null
          && limit.master() != null
          && condition instanceof Condition.Usable(Position position)) {
        limit = limit.atLeast(position);
      }
    }
    return limit;
  }

  /** The next step, {@code waited} after {@link #isDecidable} became true. */
  public Outcome decide(Duration waited) {
    if (!isDecidable()) {
      return new Wait(blocker(), null);
    }
    List<NodeName> pending = nearby(survey.pending());
    // With a quorum and the last master's answer, a further answer changes nothing for a named
    // target.
    boolean complete =
        survey.hasQuorum()
            && (pending.isEmpty()
                || (target != null && survey.ofLastMaster() instanceof Condition.Usable));
    Duration limit = target == null && recoveringMaster() != null ? WAIT_FOR_MOVE : WAIT_FOR_REST;
    if (!complete && waited.compareTo(limit) < 0) {
      List<NodeName> missing = nearby(survey.missing().stream().map(Survey.Entry::node).toList());
      List<NodeName> awaited = pending.isEmpty() ? missing : pending;
      if (!awaited.isEmpty()) {
        return new Wait(new Blocker.Collecting(awaited), limit);
      }
    }
    boolean patient = waited.compareTo(WAIT_FOR_MOVE) < 0;
    return target == null ? highest(patient) : named(target, patient);
  }

  private List<NodeName> nearby(List<NodeName> nodes) {
    return nodes.stream().filter(node -> acceptsLoss || !distant.contains(node)).toList();
  }

  private boolean isNearby(Replica node) {
    return !distant.contains(node.name());
  }

  private Outcome highest(boolean patient) {
    Comparator<Replica> order =
        Comparator.comparing(this::isNearby)
            .thenComparing(this::olderStandbys, Comparator.reverseOrder())
            .thenComparing(node -> !unusable.contains(node))
            .thenComparing(byPosition());
    Replica best = best(node -> survey.asCandidate(node) instanceof Condition.Usable, order);
    if (best != null) {
      List<Replica> sooner = soonerThan(best);
      Replica standby = best(sooner::contains, order);
      if (standby == null && !sooner.isEmpty() && patient) {
        return awaits(sooner.getFirst()); // It is not ready before its status has seen the vacancy.
      }
      Replica chosen = standby == null ? best : standby;
      return new Grant(chosen, Objects.requireNonNull(answer(chosen)), false);
    }
    best = best(node -> toleratedLag(node) != null, byPosition());
    if (best != null) {
      Condition last = survey.ofLastMaster();
      boolean mayReturn = last instanceof Condition.Pending || last instanceof Condition.Usable;
      return mayReturn && patient && !acceptsLoss
          ? awaits(Objects.requireNonNull(survey.set()).master())
          : new Grant(best, Objects.requireNonNull(answer(best)), false, toleratedLag(best));
    }
    best = acceptsLoss ? best(node -> start(node) != null, byLeastLoss()) : null;
    return best == null
        ? new Wait(blocker(), null)
        : new Grant(best, Objects.requireNonNull(start(best)), true);
  }

  /** Null if no replica is higher than this grant, or an administrator's order has decided it. */
  public @Nullable PassedOver passedOver(Grant grant) {
    return survey.conditions().keySet().stream()
        .filter(_ -> target == null && !grant.mayLose())
        .filter(node ->
            survey.conditions().get(node) instanceof Condition.Usable(Position position)
                && position.isAfter(grant.start()))
        .map(node -> new PassedOver(node.name(), whyNot(node, grant.to())))
        .findFirst()
        .orElse(null);
  }

  private PassedOver.Cause whyNot(Replica node, Replica chosen) {
    if (!candidates.contains(node)) {
      return PassedOver.Cause.NO_CANDIDATE;
    }
    if (lastResort.contains(node)) {
      return PassedOver.Cause.LAST_RESORT;
    }
    if (!isNearby(node)) {
      return PassedOver.Cause.DISTANT;
    }
    if (olderStandbys(node) > olderStandbys(chosen)) {
      return PassedOver.Cause.NEWER_VERSION;
    }
    return unusable.contains(node) ? PassedOver.Cause.LAST_RESORT : PassedOver.Cause.MUST_RECOVER;
  }

  /** The last master, if it is a candidate that must recover, and standbys have its writes too. */
  private @Nullable Replica recoveringMaster() {
    ReplicaSet set = survey.set();
    return set != null
            && set.promoted()
            && set.required() > 0
            && candidates.contains(set.master())
            && survey.ofLastMaster() instanceof Condition.Usable
            && finalAnswer(set.master()).backlog() > 0
        ? set.master()
        : null;
  }

  /**
   * If this is the last master and must recover from a crash: the standbys that have every
   * acknowledged write and less to apply. None if writes would wait for that master anyway.
   */
  private List<Replica> soonerThan(Replica master) {
    if (!master.equals(recoveringMaster())) {
      return List.of();
    }
    List<Replica> standbys =
        survey.conditions().keySet().stream()
            .filter(node -> !node.equals(master) && isNearby(node))
            .filter(node -> survey.conditions().get(node) instanceof Condition.Usable)
            .toList();
    return standbys.stream()
        .filter(node -> survey.asCandidate(node) instanceof Condition.Usable)
        .filter(node -> !lastResort.contains(node) && !unusable.contains(node))
        .filter(node -> olderStandbys(node) <= olderStandbys(master))
        .filter(node -> finalAnswer(node).backlog() < finalAnswer(master).backlog())
        .filter(node -> takesWrites(node, standbys))
        .toList();
  }

  private boolean takesWrites(Replica master, List<Replica> replicas) {
    ReplicationPolicy policy = Objects.requireNonNull(heard.report(master)).policy();
    List<Replica> standbys =
        replicas.stream()
            .filter(node -> !node.equals(master))
            .filter(node -> Objects.requireNonNull(heard.report(node)).policy().mayAcknowledge())
            .toList();
    ZoneName zone = heard.zones().get(master);
    boolean lacksZone =
        policy.otherZone() == OtherZone.REQUIRE
            && zone != null
            && standbys.stream().allMatch(node -> zone.equals(heard.zones().get(node)));
    return !policy.blocks() || (standbys.size() >= policy.syncReplicas() && !lacksZone);
  }

  private Outcome named(Replica node, boolean patient) {
    Condition condition = acceptsLoss ? survey.asCandidate(node) : survey.asTarget(node);
    if (condition instanceof Condition.Pending && patient) {
      return awaits(node);
    }
    ReplicaSet set = survey.set();
    Replica last = set == null || set.master().equals(node) || acceptsLoss ? null : set.master();
    if (last != null && survey.ofLastMaster() instanceof Condition.Pending && patient) {
      return awaits(last);
    }
    Position position = start(node);
    boolean usable = condition instanceof Condition.Usable;
    if (position != null && candidates.contains(node) && (usable || acceptsLoss)) {
      return new Grant(node, position, !usable);
    }
    if (usable && patient && last != null && !Objects.requireNonNull(set).promoted()) {
      return awaits(node); // SAFETY D11: it is not ready before its status has seen the vacancy.
    }
    if (last == null || !(survey.ofLastMaster() instanceof Condition.Usable)) {
      return new Undo(condition, null);
    }
    if (candidates.contains(last)) {
      return new Undo(condition, last);
    }
    return patient ? awaits(last) : new Undo(condition, null);
  }

  private static Outcome awaits(Replica node) {
    return new Wait(new Blocker.Collecting(List.of(node.name())), WAIT_FOR_MOVE);
  }

  /** The highest candidate that passes the test; of equal ones, the first. */
  private @Nullable Replica best(Predicate<Replica> test, Comparator<Replica> order) {
    Comparator<Replica> full =
        Comparator.comparing((Replica node) -> !lastResort.contains(node)).thenComparing(order);
    Replica best = null;
    for (Replica node : candidates) {
      if (test.test(node) && (best == null || full.compare(node, best) > 0)) {
        best = node;
      }
    }
    return best;
  }

  /** Of two replicas with the same data, the one that has less to apply is master sooner. */
  private Comparator<Replica> byPosition() {
    return Comparator.comparing((Replica node) -> Objects.requireNonNull(answer(node)))
        .thenComparing(this::isNearby)
        .thenComparing(node -> finalAnswer(node).backlog(), Comparator.reverseOrder());
  }

  /**
   * How many standbys could not follow this node, because of their version (SAFETY Q11). The last
   * master does not count, or it would be preferred however often it fails.
   */
  private long olderStandbys(Replica node) {
    ReplicaSet set = survey.set();
    return heard.reports().entrySet().stream()
        .filter(other -> set == null || !other.getKey().equals(set.master()))
        .flatMap(other -> Stream.ofNullable(other.getValue().answer()))
        .filter(other -> other.version() > 0 && other.version() < finalAnswer(node).version())
        .count();
  }

  private ReplicaReport.FinalAnswer finalAnswer(Replica node) {
    return Objects.requireNonNull(Objects.requireNonNull(heard.report(node)).answer());
  }

  private Comparator<Replica> byLeastLoss() {
    Comparator<Replica> hasData =
        Comparator.comparing(node -> answer(node) == null || !estimate(node).isZero());
    Comparator<Replica> kept = hasData.thenComparing(node -> !isLeftBehind(node));
    Comparator<Replica> first =
        survey.outdated() ? kept.thenComparing(this::lineage) : kept.thenComparing(this::shared);
    return first
        .thenComparing(this::estimate)
        .thenComparing(node -> answer(node) != null)
        .thenComparing(node -> answer(node) == null ? lineage(node) : Epoch.NONE)
        .thenComparing(this::isNearby);
  }

  /** Whether it was a standby at a hand-back, and has followed nobody since (SAFETY D10). */
  private boolean isLeftBehind(Replica node) {
    return survey.set() == null
        && lineage(node).equals(Epoch.NONE)
        && Objects.requireNonNull(heard.report(node)).wiped();
  }

  private Epoch lineage(Replica node) {
    return Objects.requireNonNull(heard.report(node)).lineage();
  }

  /** How much of the current history it holds: a diverged replica only up to its limit. */
  private Position shared(Replica node) {
    if (survey.conditions().get(node) instanceof Condition.Diverged diverged) {
      return diverged.limit();
    }
    ReplicaSet set = survey.set();
    Position limit =
        set == null || answer(node) != null || node.equals(set.master())
            ? null
            : set.limit(lineage(node));
    return limit == null ? estimate(node) : estimate(node).min(limit);
  }

  /** Its final position, or without one the highest that it has had. */
  private Position estimate(Replica node) {
    ReplicaReport.FinalAnswer given = finalAnswer(node);
    return Objects.requireNonNullElse(
        given.position(), Objects.requireNonNullElse(given.reached(), Position.ZERO));
  }

  /** Where a grant to the node would start; null while it has not answered. */
  private @Nullable Position start(Replica node) {
    return survey.conditions().get(node) instanceof Condition.PositionFailed
        ? Position.ZERO
        : answer(node);
  }

  /** The final position that the node gave, usable or not; null if it gave none. */
  private @Nullable Position answer(Replica node) {
    ReplicaReport report = heard.report(node);
    ReplicaReport.FinalAnswer answer = report == null ? null : report.answer();
    return answer == null || survey.conditions().get(node) instanceof Condition.Pending
        ? null
        : answer.position();
  }

  private Blocker blocker() {
    LagLimit limit = limit();
    if (limit != null && survey.threshold() == null && survey.pending().isEmpty()) {
      return new Blocker.LagExceeded(limit, survey.entries());
    }
    if (survey.threshold() != null) {
      return new Blocker.NoneReady(
          survey.conditions().keySet().stream()
              .filter(node -> survey.asCandidate(node) instanceof Condition.Usable)
              .map(Replica::name)
              .toList());
    }
    if (survey.outdated()) {
      return new Blocker.Outdated(survey.entries());
    }
    List<Survey.Entry> missing = survey.missing();
    long pending = missing.stream().filter(e -> e.condition() instanceof Condition.Pending).count();
    ReplicaSet set = survey.set();
    if (set == null) {
      return pending == missing.size()
          ? new Blocker.Collecting(survey.pending())
          : new Blocker.FirstGrant(missing);
    }
    int answers = set.members().size() - missing.size();
    return answers + pending >= set.quorum() || survey.ofLastMaster() instanceof Condition.Pending
        ? new Blocker.Collecting(survey.pending())
        : new Blocker.TooFewAnswers(answers, set.quorum(), missing);
  }
}
