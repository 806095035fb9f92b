package dev.koi.cli.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.EventsView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class EventsTest {

  private static final String OVER = ApiJson.write(Response.refused(Refusal.FAILED, "over"));

  @TempDir private Path folder;
  private String conf = "";

  @BeforeEach
  void aConfiguration() throws Exception {
    conf = folder.resolve("koi.conf").toString();
    Files.writeString(Path.of(conf), "node {\n  name a\n  run_dir " + folder + "\n}\n");
  }

  @Test
  void theOptionsSayWhichAreAskedFor() throws Exception {
    try (FakeDaemon daemon = new FakeDaemon(folder, List.of(answer("7-0")))) {
      Run run =
          Run.koi("-f", conf, "events", "b", "-n", "5", "--since", "10m", "--group", "default");
      assertThat(run).isEqualTo(new Run(0, "no events\n", ""));
      Request asked = ApiJson.request(daemon.question());
      assertThat(asked.command()).isEqualTo(Command.EVENTS);
      assertThat(asked.node()).isEqualTo("b");
      assertThat(asked.group()).isEqualTo("default");
      assertThat(asked.events()).isEqualTo(new EventsRequest(5, 600_000, null));
    }
  }

  @Test
  void whoFollowsGetsEachEventOnceWhicheverNodeAnswers() throws Exception {
    Queue<String> answers =
        new ArrayDeque<>(
            List.of(answer("7-2", "1", "2"), answer("7-2"), answer("9-3", "1", "2", "3"), OVER));
    try (FakeDaemon daemon = new FakeDaemon(folder, _ -> List.of(answers.remove()))) {
      Run run = Run.koi("-f", conf, "events", "-f", "-o", "json");
      assertThat(run.out().lines().limit(3).map(line -> line.replaceAll(".*\"id\":\"(.)\".*", "$1")))
          .containsExactly("1", "2", "3");
      assertThat(after(daemon)).isEqualTo("none");
      assertThat(after(daemon)).isEqualTo("7-2");
      assertThat(after(daemon)).isEqualTo("7-2");
      assertThat(after(daemon)).isEqualTo("9-3");
    }
  }

  @Test
  void otherCommandsTakeNoneOfTheseOptions() {
    assertThat(Run.koi("status", "--follow").code()).isEqualTo(2);
    assertThat(Run.koi("failures", "-n", "3").code()).isEqualTo(2);
    assertThat(Run.koi("events", "-n", "0").err()).contains("-n is a number from 1 to 1000, not '0'");
  }

  /** What was seen; who has seen something waits for more. */
  private static String after(FakeDaemon daemon) throws Exception {
    Request asked = ApiJson.request(daemon.question());
    String after = requireNonNull(asked.events()).after();
    assertThat(asked.timeoutMillis()).isEqualTo(after == null ? 0 : 10_000);
    return after == null ? "none" : after;
  }

  private static String answer(String mark, String... ids) {
    List<EventView> events =
        List.of(ids).stream()
            .map(
                id ->
                    new EventView(
                        1, id, Instant.EPOCH, 0, "a", "order", null, null, null, null, null, "why"))
            .toList();
    return ApiJson.write(Response.events(new EventsView(EventsView.VERSION, mark, events)));
  }
}
