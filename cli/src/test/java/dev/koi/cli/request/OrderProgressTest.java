package dev.koi.cli.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceState;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.StatusView.Problem;
import dev.koi.wire.api.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrderProgressTest {

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final OrderProgress progress =
      new OrderProgress("recover", "b", new PrintStream(err, true, UTF_8));

  @Test
  void itNamesScriptAndNodeWhenTheyChangeAndRepeatsThemRarely() {
    progress.show(status("stop"), Duration.ofSeconds(2));
    progress.show(status("stop"), Duration.ofSeconds(3));
    progress.show(status("start"), Duration.ofSeconds(4));
    progress.show(status("start"), Duration.ofSeconds(19));
    assertThat(err.toString(UTF_8).lines())
        .containsExactly(
            "koi recover (2 s): waiting for nginx/stop on b",
            "koi recover (4 s): waiting for nginx/start on b",
            "koi recover (19 s): waiting for nginx/start on b");
  }

  @Test
  void itShowsTheProblemsOfItsNodeOnly() {
    Problem own = Problem.of(ProblemKind.UNCLASSIFIED_PROBLEM, "nginx/stop failed", "b", "fix it");
    progress.show(
        status(null, own, Problem.of(ProblemKind.UNCLASSIFIED_PROBLEM, "not heard", "c", null)),
        Duration.ofSeconds(2));
    assertThat(err.toString(UTF_8))
        .isEqualTo("koi recover (2 s): b: nginx/stop failed (next: fix it)\n");
  }

  @Test
  void aShortSilenceGetsNoAdvice() {
    Problem silent = Problem.of(ProblemKind.NODE_NOT_HEARD, "not heard", "b", "replace it");
    progress.show(status(NodeState.DISCONNECTED, null, silent), Duration.ofSeconds(2));
    progress.show(status(NodeState.DISCONNECTED, null, silent), Duration.ofSeconds(10));
    assertThat(err.toString(UTF_8).lines())
        .containsExactly(
            "koi recover (2 s): b: not heard",
            "koi recover (10 s): b: not heard (next: replace it)");
  }

  @Test
  void aLongWaitDoesNotRepeatItsList() {
    Response waiting =
        status(
            null,
            Problem.of(ProblemKind.UNCLASSIFIED_PROBLEM, "replay is paused", "b", "resume it"),
            Problem.of(ProblemKind.MOVE_WAITING, "db waits to move", null, "wait"));
    for (int second = 2; second < 40; second++) {
      progress.show(waiting, Duration.ofSeconds(second));
    }
    assertThat(err.toString(UTF_8).lines())
        .containsExactly(
            "koi recover (2 s): b: replay is paused (next: resume it)",
            "koi recover (2 s): db waits to move (next: wait)");
  }

  @Test
  void aMoveNamesOnlyWhatItWaitsFor() {
    new OrderProgress("move", null, new PrintStream(err, true, UTF_8))
        .show(
            status(
                null,
                Problem.of(ProblemKind.DRILL_FAILED, "a drill has failed", "b", null),
                Problem.of(ProblemKind.MOVE_WAITING, "db waits to move", null, null)),
            Duration.ofSeconds(2));
    assertThat(err.toString(UTF_8)).isEqualTo("koi move (2 s): db waits to move\n");
  }

  @Test
  void aRunningDemotionIsNamedOnce() {
    Problem demotion = Problem.of(ProblemKind.DEMOTION_RUNNING, "db waits", "b", "wait");
    progress.show(status("demote", demotion), Duration.ofSeconds(2));
    assertThat(err.toString(UTF_8)).isEqualTo("koi recover (2 s): waiting for nginx/demote on b\n");
  }

  @Test
  void aWaitForTheVerdictNamesItsCause() {
    Problem silent = Problem.of(ProblemKind.NODE_NOT_HEARD, "not heard", "c", null);
    assertThat(StatusWait.cause(status(null, silent))).isEqualTo("c: not heard");
    assertThat(StatusWait.cause(status(null))).isEqualTo("the verdict is DEGRADED");
  }

  @Test
  void itIsNotSilentWhenNothingRuns() {
    progress.show(status(null), Duration.ofSeconds(2));
    assertThat(err.toString(UTF_8)).contains("no script is running; b is Live");
  }

  @Test
  void nothingFollowsTheAnswer() {
    progress.close();
    assertThat(progress.show(status("stop"), Duration.ofSeconds(2))).isFalse();
    assertThat(err.size()).isZero();
  }

  private static Response status(String action, Problem... problems) {
    return status(NodeState.LIVE, action, problems);
  }

  private static Response status(NodeState state, String action, Problem... problems) {
    var service =
        new StatusView.Service(
            "default", "nginx", ServiceState.STOPPING, action, false, null, null);
    var node =
        new StatusView.Node(
            "b",
            "0b",
            true,
            true,
            state,
            null,
            0L,
            1L,
            "1",
            List.of(service),
            List.of(),
            List.of(),
            false,
            null,
            null,
            false);
    var electors = new StatusView.Electors(1, 1);
    return Response.status(
        new StatusView(
            1,
            13,
            "b",
            Verdict.DEGRADED,
            "b",
            1,
            electors,
            false,
            List.of(problems),
            List.of(),
            List.of(node),
            1,
            null,
            null));
  }
}
