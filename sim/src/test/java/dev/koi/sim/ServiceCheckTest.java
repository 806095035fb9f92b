package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.TakenAddress;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.port.Event;
import dev.koi.services.ServiceConf;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.EvidenceView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests what the leader makes of the nodes' checks of addresses and services. */
class ServiceCheckTest {

  private static final String VIP = "type vip\naddress 10.9.0.100\nleftover 10.9.0.100";

  private final ReplicaCluster cluster =
      new ReplicaCluster(3, new Shape.Replication(1, false, true, false));
  private final RolloutClient client = new RolloutClient(cluster.stage, new Chance(1));
  private final SimProbes probes = cluster.installRollouts(client);
  private final String home = cluster.master();
  private final String standby = home.equals("a") ? "b" : "a";
  private long changes;

  private <T> T answer(Consumer<Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    question.accept(answers::add);
    cluster.await("the leader answers", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  private Response ask(Request request) {
    return answer(then -> client.ask(request, then));
  }

  /** Gives each node the services s0, s1 and so on, which have these settings and no scripts. */
  private void add(String... settings) {
    for (SimNode node : cluster.stage.nodes()) {
      List<ServiceSpec> specs = new ArrayList<>(node.scripts().specs());
      for (int i = 0; i < settings.length; i++) {
        specs.add(
            new ServiceSpec(new ServiceName("s" + i), 90, false, "/s" + i, Map.of(), false)
                .with(ServiceConf.parse("service.conf", settings[i]).options()));
      }
      node.tell(new Event.Found(GroupName.DEFAULT, specs, List.of(), List.of()));
    }
    cluster.pass(Duration.ofSeconds(1));
  }

  private List<ChangeAnswer.Note> errorsWithTaken(String address) {
    return previewWithTaken(address).errors();
  }

  private ChangeAnswer previewWithTaken(String address) {
    cluster.node(standby).installation().copy.taken =
        List.of(new TakenAddress(GroupName.DEFAULT, new ServiceName("vip"), address, "in use"));
    var request =
        new ChangeRequest(
            ChangeRequest.Intent.PREVIEW,
            ++changes,
            0,
            -1,
            Bundle.EMPTY.id(),
            0,
            0,
            null,
            "",
            null,
            RolloutOptions.DEFAULT,
            ChangeRequest.ANY);
    return answer(then -> client.change(request, Bundle.EMPTY, then));
  }

  private StatusView status() {
    return Objects.requireNonNull(ask(Request.of(Command.STATUS)).status());
  }

  @Test
  void aStandbyThatWouldFailAMoveEndsOkAndMovesNothing() {
    add(VIP);
    cluster.pass(Duration.ofSeconds(10));
    assertThat(status().verdict()).isEqualTo(Verdict.OK);

    probes.unfit.add(standby);
    cluster.pass(Duration.ofSeconds(125));

    assertThat(status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(status().problems())
        .filteredOn(each -> each.is(ProblemKind.PROOF_MISSING))
        .extracting(each -> each.node() + ": " + each.text())
        .containsExactly(
            standby + ": no proof that it could take over default: a locale is missing");
    assertThat(cluster.master()).isEqualTo(home);

    probes.unfit.clear();
    cluster.pass(Duration.ofSeconds(11));
    assertThat(status().verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void aMasterThatNoClientHasUsedIsNeverOk() {
    probes.unusable.add(home);
    add(VIP, "probe \"tcp 80\"\nprobe_interval 1h");

    for (int i = 0; i < 30; i++) {
      assertThat(status().verdict()).isEqualTo(Verdict.DEGRADED);
      cluster.pass(Duration.ofSeconds(1));
    }

    probes.unusable.clear();
    cluster.pass(Duration.ofSeconds(4));
    assertThat(status().verdict()).isEqualTo(Verdict.OK);
    assertThat(status().evidence())
        .filteredOn(each -> each.kind().equals("client") && each.state().equals("proven"))
        .extracting(EvidenceView::claim)
        .contains("the master of default serves a new client at 10.9.0.100");
  }

  @Test
  void anAddressInUseStopsNoMaster() {
    add(VIP);
    probes.unfit.add(standby);
    assertThat(ask(Request.about(Command.PROMOTE, standby)).message())
        .contains(home + " stays master");

    assertThat(errorsWithTaken("10.9.0.77"))
        .map(ChangeAnswer.Note::place)
        .containsExactly("default/vip");
    assertThat(errorsWithTaken("10.9.0.100")).as("the cluster's own address").isEmpty();
    assertThat(previewWithTaken("10.9.0.100").warnings()).isEmpty();
  }

  @Test
  void aGroupThatIsKeptWithoutAMasterMayGetAnAddressInUse() {
    ask(Request.of(Command.DEMOTE));
    assertThat(errorsWithTaken("10.9.0.77")).isEmpty();
    assertThat(previewWithTaken("10.9.0.77").warnings()).isNotEmpty();
  }

  @Test
  void anUnusableMasterNamesOneOfSeveralServices() {
    probes.unusable.add(home);
    add("probe_interval 1s", "probe_interval 1s");
    cluster.pass(Duration.ofSeconds(5));
    assertThat(ask(Request.of(Command.STATUS)).status().problems())
        .filteredOn(problem -> problem.is(ProblemKind.MASTER_UNUSABLE))
        .isNotEmpty()
        .allMatch(problem -> "s1".equals(problem.service()), "names the service");
  }

  @Test
  void theHintAboutServiceConfIsInTheAnswerButNotInTheEvent() {
    client.askOnly(cluster.node(home));
    assertThat(ask(Request.of(Command.RECONFIGURE)).message()).contains("\nAn edited service.conf");
    cluster.pass(Duration.ofSeconds(1));
    var all = new EventsRequest(EventsRequest.MOST, 0, null);
    var events =
        new Request(1, Command.EVENTS, null, null, null, false, false, 0, null, null, all, null);
    assertThat(ask(events).events().toString())
        .contains("is unchanged")
        .doesNotContain("An edited");
  }
}
