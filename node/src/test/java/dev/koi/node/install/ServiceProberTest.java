package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.impact.ImpactQuestion.Occasion;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.node.port.Event;
import dev.koi.node.port.ImpactCall;
import dev.koi.node.port.Job;
import dev.koi.services.ServiceConf;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceProberTest {

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

  @TempDir Path folder;

  private ProbeCall call(ProbeCall.Step step, String conf) {
    ServiceOptions options = ServiceConf.parse("service.conf", conf).options();
    var service = new ProbeCall.Service(new ServiceName("db"), folder.toString(), options);
    return new ProbeCall(GroupName.DEFAULT, List.of(service), step, "127.0.0.1", "s", 7, "");
  }

  private ProbeCall.Result run(ProbeCall call) throws InterruptedException {
    try (ServiceProber prober = new ServiceProber(() -> new NodeName("a"), folder, events::add)) {
      prober.run(new Job<>(1), call);
      return (ProbeCall.Result) ((Event.JobEnded) events.take()).result();
    }
  }

  /** A link, since a file that was just written may still be open in a process that was forked. */
  private void script(String name, String text) throws IOException {
    Files.writeString(folder.resolve(name + ".sh"), text);
    Files.createSymbolicLink(
        folder.resolve(name), Path.of("src/test/resources/run-sibling").toAbsolutePath());
  }

  @Test
  void aServiceWithoutAProbeIsNotProbed() throws InterruptedException {
    assertThat(run(call(ProbeCall.Step.USE, "")))
        .isEqualTo(new ProbeCall.Result(null, false, false, null, null));
  }

  @Test
  void aScriptCanSayThatThereIsNothingToProbe() throws Exception {
    script("probe", "echo KOI_UNPROBED it listens on loopback");
    assertThat(run(call(ProbeCall.Step.USE, "")))
        .isEqualTo(
            new ProbeCall.Result(null, false, false, null, null)
                .withUnprobed("db: it listens on loopback"));
  }

  @Test
  void aWriteCountsAlthoughTheScriptThenFails() throws Exception {
    script(
        "probe",
        "echo KOI_WRITTEN; echo \"$KOI_PROBE $KOI_PROBE_SERIES $KOI_PROBE_NUMBER\"; exit 3");
    assertThat(run(call(ProbeCall.Step.USE, "probe_timeout 10m")))
        .isEqualTo(
            new ProbeCall.Result("db: use s 7", true, true, null, null).of(new ServiceName("db")));
  }

  @Test
  void theScriptCanForbidAFailoverAlthoughAPortIsProbed() throws Exception {
    script("probe", "echo $KOI_PROBE $KOI_DRILL_RETURN; exit 1");
    String conf = "probe \"tcp 5432\"";
    assertThat(run(call(ProbeCall.Step.ALLOW, conf)).failure()).isEqualTo("db: allow");
    assertThat(run(call(ProbeCall.Step.ALLOW_RETURN, conf)).failure()).isEqualTo("db: allow 1");
  }

  @Test
  void aScriptThatHangsIsEnded() throws Exception {
    script("probe", "exec sleep 600");
    assertThat(run(call(ProbeCall.Step.USE, "probe_timeout 50ms")).failure())
        .isEqualTo("db: its script probe did not end within 50ms");
  }

  @Test
  void aRestoreThatFailsIsDiscarded() throws Exception {
    script(
        "copy",
        "echo $KOI_COPY >>steps; [ $KOI_COPY = discard ] || { echo \"$KOI_DRILL_QUERY\"; exit 1;"
            + " }");
    assertThat(
            run(call(ProbeCall.Step.VERIFY, "replicated true\ndrill_query \"SELECT $1\""))
                .failure())
        .isEqualTo("db: SELECT $1");
    assertThat(Files.readAllLines(folder.resolve("steps"))).containsExactly("verify", "discard");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "HTTP/1.1 204 No Content |",
        "HTTP/1.0 302 Found      |",
        "HTTP/1.1 503 Busy       | answers /health with status 503",
        "SSH-2.0-OpenSSH_9.2     | does not answer with plain HTTP",
      })
  void anHttpProbeSaysWhereThePathEnds(String answer, String cause) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      FutureTask<String> failure =
          new FutureTask<>(() ->
              PortProbe.failure(
                  "127.0.0.1", server.getLocalPort(), "/health", Duration.ofMinutes(10)));
      Thread.ofPlatform().start(failure);
      try (Socket client = server.accept()) {
        var request =
            new BufferedReader(
                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
        assertThat(request.readLine()).isEqualTo("GET /health HTTP/1.1");
        client.getOutputStream().write((answer + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
        assertThat(failure.get())
            .matches(found -> cause == null ? found == null : found.endsWith(cause));
      }
    }
  }

  @Test
  void aDaemonMayCrashOnlyIfSystemdStartsItAgain() {
    List<String> unit = List.of("MainPID=7", "Restart=on-failure", "UnitFileState=disabled");
    assertThat(Supervision.judge("koinode.service", unit, 7, false)).isNull();
    assertThat(Supervision.judge("koinode.service", unit, 7, true)).contains("systemctl enable");
    assertThat(Supervision.judge("ssh.service", unit, 8, false)).contains("KOI_SUPERVISED=1");
    assertThat(Supervision.judge("koinode.service", List.of("MainPID=7", "Restart=no"), 7, false))
        .contains("Restart=on-failure");
  }

  @Test
  void aDaemonWithoutGuardsMustNotCrash() throws IOException {
    Map<String, String> supervised = Map.of("KOI_SUPERVISED", "1");
    assertThat(Supervision.obstacle(supervised, false, false)).contains("node.guard is off");
    assertThat(Supervision.obstacle(supervised, true, false)).isNull();
  }

  @Test
  void theNextDaemonDiscardsTheCopyOfAnUnfinishedRestore() throws Exception {
    script("copy", "echo $KOI_COPY >>steps; [ -e works ] || { echo busy; exit 1; }");
    assertThat(run(call(ProbeCall.Step.VERIFY, "replicated true")).failure()).contains("be left");
    List<String> warnings = new ArrayList<>();
    try (ServiceProber next = new ServiceProber(() -> new NodeName("a"), folder, events::add)) {
      assertThat(next.tryDiscardLeftovers(warnings::add)).isFalse();
      Files.createFile(folder.resolve("works"));
      assertThat(next.tryDiscardLeftovers(warnings::add)).isTrue();
      assertThat(run(call(ProbeCall.Step.VERIFY, "replicated true")).failure()).isNull();
      assertThat(next.tryDiscardLeftovers(warnings::add)).isTrue();
    }
    assertThat(warnings).singleElement().asString().endsWith("busy");
    assertThat(Files.readAllLines(folder.resolve("steps")))
        .containsExactly("verify", "discard", "discard", "discard", "verify");
  }

  private List<String> impacts(String conf) throws InterruptedException {
    var question = new ImpactQuestion(new NodeName("a"), GroupName.DEFAULT, Occasion.MOVE);
    try (ServiceProber prober = new ServiceProber(question::node, folder, events::add)) {
      prober.assess(
          new Job<>(1),
          new ImpactCall(question, call(ProbeCall.Step.USE, conf).services(), true, List.of()));
      List<?> found = (List<?>) ((Event.JobEnded) events.take()).result();
      return found.stream().map(each -> ((Impact) each).words()).toList();
    }
  }

  @Test
  void theScriptImpactRunsOnlyIfDeclaredAndItsAnswersOutlastItsFailure() throws Exception {
    script(
        "impact",
        "echo KOI_BUSY a job; echo KOI_LOSES $KOI_IMPACT $KOI_IS_PROMOTED; echo Broken.; exit 1");
    assertThat(impacts("")).containsExactly("koi does not know what data db on a would lose");
    assertThat(impacts("impact_timeout 14s"))
        .containsExactly(
            "db on a would lose move 1",
            "db on a would interrupt a job",
            "db on a cannot say what it would lose: Broken");
  }

  @Test
  void aMissingOrHangingScriptImpactIsNoAnswer() throws Exception {
    assertThat(impacts("impact_timeout 50ms"))
        .singleElement()
        .asString()
        .endsWith("impact is missing or not executable");
    script("impact", "exec sleep 600");
    assertThat(impacts("impact_timeout 50ms"))
        .containsExactly(
            "db on a cannot say what it would lose: its script impact did not end within 50ms");
  }

  @Test
  void aMistypedLineDoesNotMeanThatNothingIsLost() throws Exception {
    script("impact", "echo Looking; echo KOI_LOSE the orders");
    assertThat(impacts("impact_timeout 14s"))
        .singleElement()
        .asString()
        .endsWith("unknown line KOI_LOSE the orders");
  }
}
