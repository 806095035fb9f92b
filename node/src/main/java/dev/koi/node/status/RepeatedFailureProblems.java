package dev.koi.node.status;

import dev.koi.core.failover.FailedMasters;
import dev.koi.core.message.Failover;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.RepeatedFailures;
import dev.koi.core.rollout.Revision;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Groups;
import dev.koi.core.status.ProofStanding;
import dev.koi.node.events.FailoverRecorder;
import dev.koi.node.port.Clock;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the groups whose masters have failed, and describes them for status. */
record RepeatedFailureProblems(
    ClusterView cluster, Clock clock, FailoverRecorder failovers, Supplier<DefinitionLog> log) {
  /** The verdict, with these failures among its causes. */
  Assessment assess(Assessment.Facts facts, List<ProofStanding> proofs) {
    return Assessment.of(facts, find(facts).map(RepeatedFailures::group).toList(), proofs);
  }

  List<StatusView.Problem> problems(Assessment assessment, Assessment.Facts facts) {
    return Stream.concat(repeated(assessment, facts), single(facts)).toList();
  }

  private Stream<StatusView.Problem> repeated(Assessment assessment, Assessment.Facts facts) {
    return find(facts)
        .map(each ->
            finding(each)
                .noticeUnless(
                    assessment.causes().contains(new Assessment.Cause.KeepsFailing(each.group()))))
        .map(finding -> StatusView.Problem.of(null, finding));
  }

  private Stream<StatusView.Problem> single(Assessment.Facts facts) {
    Duration memory = cluster.self().configuration().time().failcountReset();
    return FailedMasters.find(failovers.assembled(), memory, clock.wall()).stream()
        .filter(each -> facts.groups().contains(each.group()) && looksRecovered(each))
        .map(each -> StatusView.Problem.of(each.from(), notice(each)));
  }

  /** Otherwise the node's own problem says more. */
  private boolean looksRecovered(Failover failover) {
    return cluster.heard().reporting(failover.group()).stream()
        .filter(peer -> peer.card().name().text().equals(failover.from()))
        .flatMap(peer -> Stream.ofNullable(peer.group(failover.group())))
        .anyMatch(report ->
            !report.services().isEmpty()
                && report.services().stream().noneMatch(each -> each.failed()));
  }

  private static Finding notice(Failover failover) {
    return ProblemKind.SERVICE_FAILED_AS_MASTER
        .of(
            "a service of %s failed when this node was last its master, and may fail again"
                .formatted(failover.group()),
            "remove the cause, which `koi logs --group %s --node %s` shows"
                .formatted(failover.group(), failover.from()))
        .inGroup(failover.group());
  }

  private Stream<RepeatedFailures> find(Assessment.Facts facts) {
    Duration memory = cluster.self().configuration().time().failcountReset();
    return RepeatedFailures.find(
            failovers.assembled(), log.get(), this::hasService, memory, clock.wall())
        .stream()
        .filter(each ->
            facts.groups().contains(each.group())
                && Groups.needsMaster(facts.agreed(), each.group()));
  }

  private boolean hasService(GroupName group, ServiceName service) {
    return cluster.heard().peers().values().stream()
        .flatMap(peer -> Stream.ofNullable(peer.group(group)))
        .flatMap(report -> report.services().stream())
        .anyMatch(each -> each.name().equals(service));
  }

  private static Finding finding(RepeatedFailures found) {
    Revision suspect = found.suspect();
    Revision wayBack = found.wayBack();
    String text =
        "%s has failed %d times%s. %s"
            .formatted(
                found.group(),
                found.failures().size(),
                suspect == null
                    ? ""
                    : " since revision %d (%s)".formatted(suspect.number(), suspect.summary()),
                found.failures().getFirst().why());
    String next = "remove the cause, which `koi failures %s` shows".formatted(found.group());
    // Going back to the empty definition would remove services that have been serving.
    if (wayBack != null && wayBack.pieces() > 0) {
      next =
          "run `koi config rollback %d` to take that revision back, or %s"
              .formatted(wayBack.number(), next);
    }
    long minutes = Math.ceilDiv(found.quiet().toSeconds(), 60);
    return ProblemKind.SERVICE_KEEPS_FAILING
        .of(
            text,
            next
                + "; this ends after "
                + minutes
                + " min without a failure, or with `koi restart SERVICE`")
        .inGroup(found.group());
  }
}
