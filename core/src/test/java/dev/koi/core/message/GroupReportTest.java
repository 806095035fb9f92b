package dev.koi.core.message;

import static dev.koi.core.message.ReportBuilder.PG;
import static dev.koi.core.message.ReportBuilder.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Safeguards;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.ReplicaReport;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupReportTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final GroupDigests DIGESTS =
      new GroupDigests(
          1,
          2,
          List.of(new ServiceDigest(PG, false, 0, new TreeMap<>(), new TreeMap<>(), List.of())));

  private final GroupReport standby = report(_ -> {});

  @Test
  void whateverADecisionReadsMakesAReportDiffer() {
    List<Consumer<ReportBuilder>> changes =
        List.of(
            r -> r.group = GroupName.DEFAULT,
            r -> r.state = NodeState.LIVE,
            r -> r.highest = new Epoch(1),
            r -> r.dead = new Epoch(1),
            r -> r.holds(Held.Phase.GRANTED),
            r -> r.ready = false,
            r -> r.resting = true,
            r -> r.stray = true,
            r -> r.cleaning = true,
            r -> r.holdsApart = true,
            r -> r.sinceFailure = SECOND,
            r -> r.failures = List.of(new FailureNote(1, 0, "pg")),
            r -> r.hasProblem(ServiceProblem.Impact.NOTICE),
            r -> r.resources = List.of("/srv"),
            r -> r.digests = DIGESTS,
            r -> r.replicates(ReplicaReport.State.IDLE, 1),
            r -> r.services = List.of(),
            r -> r.services = service(PG, ServiceState.STOPPED, false),
            r -> r.services = service(PG, ServiceState.STARTED, true),
            r -> r.services = service(new ServiceName("web"), ServiceState.STARTED, false));
    for (Consumer<ReportBuilder> change : changes) {
      GroupReport changed = report(change);
      assertThat(changed.decidesLike(standby)).as("%s", changed).isFalse();
      assertThat(changed.decidesLike(report(change))).as("%s", changed).isTrue();
    }
  }

  @Test
  void agesPositionsAndRunningScriptsDoNot() {
    var checking =
        List.of(new ServiceReport(PG, ServiceState.STARTED, Action.STATUS, false, "fine"));
    assertThat(standby.decidesLike(standby)).isTrue();
    assertThat(report(r -> r.services = checking).decidesLike(standby)).isTrue();
    assertThat(standby.since(SECOND).decidesLike(standby.since(Duration.ZERO))).isTrue();
    assertThat(following(1).decidesLike(following(2))).isTrue();
  }

  @Test
  void withoutDetailsItKeepsWhatGrantsNeed() {
    GroupReport full =
        standby.with(DIGESTS).with(following(7).replica()).withResources(List.of("/srv"));
    GroupReport expected =
        report(r -> {
          r.services = List.of();
          r.replicates(ReplicaReport.State.FOLLOWING, 0);
          r.resources = List.of("/srv");
        });
    assertThat(full.withoutDetails()).isEqualTo(expected);
  }

  @Test
  void aProblemHasExactlyItsImpact() {
    GroupReport report = report(r -> r.hasProblem(ServiceProblem.Impact.CANNOT_DEMOTE));
    assertThat(Stream.of(ServiceProblem.Impact.values()).filter(report::has))
        .containsExactly(ServiceProblem.Impact.CANNOT_DEMOTE);
  }

  @Test
  void aNodesReportDiffersByItsGuardsAndItsGroupsButNotByItsNumber() {
    Message.Report report = new Message.Report(1, List.of(standby), Safeguards.NONE);
    assertThat(report.decidesLike(new Message.Report(2, List.of(standby), Safeguards.NONE)))
        .isTrue();
    assertThat(report.decidesLike(new Message.Report(1, List.of(standby), Safeguards.OFF)))
        .isFalse();
    assertThat(report.decidesLike(new Message.Report(1, List.of(), Safeguards.NONE))).isFalse();
    assertThat(report.decidesLike(null)).isFalse();
  }

  private static GroupReport following(long position) {
    return report(r -> r.replicates(ReplicaReport.State.FOLLOWING, position));
  }

  private static List<ServiceReport> service(ServiceName name, ServiceState state, boolean failed) {
    return List.of(new ServiceReport(name, state, null, failed, null));
  }
}
