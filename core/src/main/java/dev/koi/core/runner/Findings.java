package dev.koi.core.runner;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the checks of a service have found, apart from its state.
 *
 * @param reported what its last status printed
 * @param facts the same
 * @param interruptions how often in a row it was found stopped, or no longer master, soon after the
 *     time before
 * @param stableAt when these are forgotten unless another follows; null if there was none
 * @param freezable whether its last status has found the server in the group's process trees
 * @param writesLocally whether its last status, with the present settings, has said so
 * @param lacks what its last status says that production still needs
 * @param certificate what its last status says that the server has loaded; null if nothing
 */
record Findings(
    List<ServiceProblem> reported,
    ReplicaFacts facts,
    int interruptions,
    @Nullable Moment stableAt,
    boolean freezable,
    boolean writesLocally,
    List<Lack> lacks,
    @Nullable String certificate,
    CheckEvidence evidence) {

  static final Findings NONE =
      new Findings(
          List.of(), ReplicaFacts.NONE, 0, null, false, false, List.of(), null, CheckEvidence.NONE);

  /** A single crash that a restart has cured is no lasting problem. */
  private static final int UNSTABLE_FROM = 3;

  private static final Duration MIN_STABLE_AFTER = Duration.ofSeconds(60);
  private static final int STABLE_AFTER_INTERVALS = 3;

  Findings {
    reported = List.copyOf(reported);
    lacks = List.copyOf(lacks);
  }

  Findings withReported(List<ServiceProblem> next, ReplicaFacts nextFacts, boolean inTrees) {
    return next.equals(reported) && nextFacts.equals(facts) && inTrees == freezable
        ? this
        : new Findings(
            next,
            nextFacts,
            interruptions,
            stableAt,
            inTrees,
            writesLocally,
            lacks,
            certificate,
            evidence);
  }

  Findings withLocalWrites(boolean next) {
    return next == writesLocally
        ? this
        : new Findings(
            reported,
            facts,
            interruptions,
            stableAt,
            freezable,
            next,
            lacks,
            certificate,
            evidence);
  }

  Findings withLacks(List<Lack> next) {
    return next.equals(lacks)
        ? this
        : new Findings(
            reported,
            facts,
            interruptions,
            stableAt,
            freezable,
            writesLocally,
            next,
            certificate,
            evidence);
  }

  Findings withCertificate(@Nullable String next) {
    return Objects.equals(next, certificate)
        ? this
        : new Findings(
            reported,
            facts,
            interruptions,
            stableAt,
            freezable,
            writesLocally,
            lacks,
            next,
            evidence);
  }

  Findings with(CheckEvidence next) {
    return next.equals(evidence)
        ? this
        : new Findings(
            reported,
            facts,
            interruptions,
            stableAt,
            freezable,
            writesLocally,
            lacks,
            certificate,
            next);
  }

  /** The service has stopped, or left the master's role, without an order. */
  Findings interrupted(Moment now, Duration statusInterval) {
    Duration intervals = statusInterval.multipliedBy(STABLE_AFTER_INTERVALS);
    Duration window = intervals.compareTo(MIN_STABLE_AFTER) > 0 ? intervals : MIN_STABLE_AFTER;
    int earlier = stableAt != null && now.isBefore(stableAt) ? interruptions : 0;
    return new Findings(
        reported,
        facts,
        Math.min(earlier + 1, UNSTABLE_FROM),
        now.plus(window),
        freezable,
        writesLocally,
        lacks,
        certificate,
        evidence);
  }

  /** Until when it counts as unstable; null if it does not. */
  @Nullable Moment unstableUntil(Moment now) {
    boolean unstable = interruptions >= UNSTABLE_FROM && stableAt != null && now.isBefore(stableAt);
    return unstable ? stableAt : null;
  }
}
