package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.node.port.Clock;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whole daemons whose ports throw while a chosen class calls them. */
class ReadFaultsTest {

  private final ReplicaCluster cluster =
      new ReplicaCluster(3, new Shape.Replication(1, true, true, true));
  private final List<String> log = new ArrayList<>();
  private RolloutClient client;
  private String faulty = "";
  private boolean oracleSeesFaults;

  @BeforeEach
  void restartWithFaultyPorts() {
    cluster.recordsProblems = true;
    cluster.rewire = this::withFaults;
    cluster.stage.nodes().forEach(SimNode::crash);
    cluster.heal();
    cluster.pass(Duration.ofSeconds(5));
    client = new RolloutClient(cluster.stage, new Chance(1));
  }

  private Ports withFaults(Ports p) {
    Journal journal =
        new Journal() {
          @Override
          public void say(Level level, String text) {
            p.journal().say(level, text);
          }

          @Override
          public void fault(String text, Throwable cause) {
            Journal own = (_, line) -> log.add(line);
            (oracleSeesFaults ? p.journal() : own).fault(text, cause);
          }
        };
    return new Ports(
        failing(Clock.class, p.clock()),
        p.entropy(),
        p.datagrams(),
        p.names(),
        p.disk(),
        p.ledger(),
        p.scripts(),
        p.folders(),
        p.guards(),
        p.replies(),
        failing(ConfigFiles.class, p.files()),
        failing(Journal.class, journal),
        p.measurements(),
        p.handovers());
  }

  private <T> T failing(Class<T> port, T real) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (_, method, arguments) -> {
              if (!faulty.isEmpty() && StackWalker.getInstance().walk(this::isCalledByTheFaulty)) {
                throw new IllegalStateException("the password is injected");
              }
              return method.invoke(real, arguments);
            }));
  }

  private boolean isCalledByTheFaulty(Stream<StackWalker.StackFrame> frames) {
    return frames
        .map(StackWalker.StackFrame::getClassName)
        .takeWhile(name -> !name.endsWith(".ReadFaults"))
        .anyMatch(name -> name.endsWith(faulty));
  }

  private Response ask(Request request) {
    List<Response> answers = new ArrayList<>();
    client.ask(request, answers::add);
    cluster.await("an answer", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  @Test
  void aFaultInStatusFailsThatRequestAndRaisesANotice() {
    var before = cluster.replicaSet().epoch();
    faulty = ".StatusHandler";
    Response failed = ask(Request.of(Command.STATUS));
    assertThat(ask(Request.of(Command.STATUS)).refusal()).isEqualTo(Refusal.FAILED);
    faulty = "";

    assertThat(failed.refusal()).isEqualTo(Refusal.FAILED);
    assertThat(failed.message())
        .contains("`status`", "The daemon goes on")
        .doesNotContain("password");
    assertThat(log)
        .filteredOn(line -> line.startsWith("the request `status`"))
        .singleElement()
        .asString()
        .contains("injected", "StatusHandler.handle");
    cluster.write(20);
    cluster.pass(Duration.ofSeconds(3));
    assertThat(cluster.replicaSet().epoch()).isEqualTo(before);
    StatusView status = ask(Request.of(Command.STATUS)).status();
    assertThat(status.problems()).extracting(StatusView.Problem::code).contains("INTERNAL_ERROR");
    assertThat(status.verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void aNodeThatCannotFindItsProblemsIsNotOk() {
    faulty = ".OwnProblems";
    cluster.pass(Duration.ofSeconds(3));

    assertThat(ask(Request.of(Command.STATUS)).status().verdict()).isEqualTo(Verdict.DEGRADED);
    faulty = "";
    cluster.pass(Duration.ofSeconds(3));
    assertThat(ask(Request.of(Command.STATUS)).status().verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void aFaultInAnOrderLeavesTheEventLoopAndFailsTheSimulation() {
    faulty = ".OrderHandler";

    assertThatThrownBy(() -> ask(Request.maintenance(true))).hasMessageContaining("threw at");
    assertThat(log).isEmpty();
  }

  @Test
  void aFaultInAReadFailsTheSimulationToo() {
    oracleSeesFaults = true;
    faulty = ".StatusHandler";

    assertThatThrownBy(() -> ask(Request.of(Command.STATUS)))
        .hasMessageContaining("because of a defect in koi");
  }
}
