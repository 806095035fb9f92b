package dev.koi.wire.datagram;

import dev.koi.core.message.ClientPath;
import dev.koi.core.message.Evidence;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceProblem.Impact;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.Advice;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.LegacyProblems;
import dev.koi.core.problem.Severity;
import dev.koi.core.problem.Subjects;
import dev.koi.wire.proto.HealthProto;
import dev.koi.wire.proto.Proto;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Converts a node's health and the problems of its services to and from their wire format. */
final class HealthFields {

  private HealthFields() {}

  static HealthProto.NodeHealth health(NodeHealth health) {
    HealthProto.NodeHealth.Builder builder =
        HealthProto.NodeHealth.newBuilder()
            .addAllLimitations(health.limitations())
            .setUnsteady(health.unsteady());
    health.evidence().forEach(each -> builder.addEvidence(evidence(each)));
    for (Finding finding : health.findings()) {
      builder.addFindings(
          HealthProto.Finding.newBuilder()
              .setText(finding.text())
              .setNext(finding.next())
              .setValues(values(finding))
              .setEndangersFailover(finding.endangersFailover()));
    }
    return builder.build();
  }

  static NodeHealth health(HealthProto.NodeHealth health) {
    return new NodeHealth(
        health.getFindingsList().stream()
            .map(f ->
                f.hasValues()
                    ? finding(f.getValues(), f.getText(), f.getNext())
                        .noticeUnless(f.getEndangersFailover())
                    : LegacyProblems.ofNode(f.getText(), f.getNext(), f.getEndangersFailover()))
            .toList(),
        health.getLimitationsList(),
        health.getUnsteady(),
        health.getEvidenceList().stream().map(HealthFields::evidence).toList());
  }

  private static HealthProto.Evidence evidence(Evidence evidence) {
    return HealthProto.Evidence.newBuilder()
        .setKind(evidence.kind().name())
        .setGroup(Objects.toString(evidence.group(), ""))
        .setSubject(evidence.subject())
        .setEpoch(evidence.epoch().number())
        .setOutcome(evidence.outcome().name())
        .setHasPassed(evidence.passed() != null)
        .setPassedMillis(Objects.requireNonNullElse(evidence.passed(), Duration.ZERO).toMillis())
        .setExpiresMillis(evidence.expires().toMillis())
        .setDetail(evidence.detail())
        .addAllClients(evidence.clients().stream().map(HealthFields::path).toList())
        .build();
  }

  private static HealthProto.ClientPath path(ClientPath path) {
    return HealthProto.ClientPath.newBuilder()
        .setClient(path.client())
        .setAddress(path.address())
        .setPort(path.port())
        .build();
  }

  /** An outcome that this release does not know is no pass. */
  private static Evidence evidence(HealthProto.Evidence evidence) {
    return new Evidence(
        named(Evidence.Kind.values(), evidence.getKind(), Evidence.Kind.OTHER),
        GroupName.isLegal(evidence.getGroup()) ? new GroupName(evidence.getGroup()) : null,
        evidence.getSubject(),
        new Epoch(evidence.getEpoch()),
        named(Evidence.Outcome.values(), evidence.getOutcome(), Evidence.Outcome.FAILED),
        evidence.getHasPassed() ? Duration.ofMillis(evidence.getPassedMillis()) : null,
        Duration.ofMillis(evidence.getExpiresMillis()),
        evidence.getDetail(),
        evidence.getClientsList().stream()
            .map(each -> new ClientPath(each.getClient(), each.getAddress(), each.getPort()))
            .toList());
  }

  private static <E extends Enum<E>> E named(E[] values, String name, E unknown) {
    return Stream.of(values).filter(each -> each.name().equals(name)).findFirst().orElse(unknown);
  }

  static Proto.ServiceProblem problem(ServiceProblem problem) {
    return Proto.ServiceProblem.newBuilder()
        .setText(problem.text())
        .setAdvice(problem.advice())
        .setCannotDemote(problem.impact() == Impact.CANNOT_DEMOTE)
        .setBlocksFailover(problem.impact() == Impact.BLOCKS_FAILOVER)
        .setValues(values(problem.finding()))
        .setRepeatsAnother(problem.repeated())
        .build();
  }

  static List<ServiceProblem> problems(Proto.GroupReport report) {
    List<ServiceProblem> all = new ArrayList<>();
    for (Proto.ServiceProblem p : report.getProblemsList()) {
      all.add(read(p, impact(p), report.getProblemsList()));
    }
    report.getNoticesList().forEach(p -> all.add(read(p, Impact.NOTICE, report.getNoticesList())));
    return all;
  }

  private static Impact impact(Proto.ServiceProblem p) {
    if (p.getBlocksFailover()) {
      return Impact.BLOCKS_FAILOVER;
    }
    return p.getCannotDemote() ? Impact.CANNOT_DEMOTE : Impact.DEGRADED;
  }

  private static ServiceProblem read(
      Proto.ServiceProblem p, Impact impact, List<Proto.ServiceProblem> others) {
    if (p.hasValues()) {
      Finding finding = finding(p.getValues(), p.getText(), p.getAdvice());
      return new ServiceProblem(impact, finding, null, p.getRepeatsAnother());
    }
    boolean repeated =
        others.stream()
            .anyMatch(other ->
                impact(other) == impact(p) && LegacyProblems.repeats(p.getText(), other.getText()));
    return new ServiceProblem(
        impact, LegacyProblems.ofService(p.getText(), p.getAdvice()), null, repeated);
  }

  private static HealthProto.ProblemValues values(Finding finding) {
    Subjects about = finding.subjects();
    return HealthProto.ProblemValues.newBuilder()
        .setCode(finding.code())
        .setCritical(finding.severity() == Severity.CRITICAL)
        .setGroup(Objects.requireNonNullElse(about.group(), ""))
        .setService(Objects.requireNonNullElse(about.service(), ""))
        .addAllPeers(about.peers())
        .addAllCommands(finding.advice().commands())
        .setAsksForMove(finding.asksForMove())
        .build();
  }

  private static Finding finding(HealthProto.ProblemValues values, String text, String next) {
    return new Finding(
        values.getCode(),
        values.getCritical() ? Severity.CRITICAL : Severity.WARNING,
        new Subjects(
            values.getGroup().isEmpty() ? null : values.getGroup(),
            values.getService().isEmpty() ? null : values.getService(),
            values.getPeersList()),
        values.getAsksForMove(),
        text,
        new Advice(next, values.getCommandsList()));
  }
}
