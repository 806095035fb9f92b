package dev.koi.node.notify;

import dev.koi.config.Configuration;
import dev.koi.config.Durations;
import dev.koi.config.NotifyConfig;
import dev.koi.node.log.Words;
import dev.koi.node.metrics.Scrapes;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.wire.api.AlertTestView;
import dev.koi.wire.api.AlertTestView.Attempt;
import dev.koi.wire.api.EventView;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends one test alert to each of a node's receivers, with the code that sends the real ones. */
public final class TestAlert {

  private static final String EVENT = "test";
  private static final String TEXT =
      "This is a test alert from `koi alert test`. Nothing is wrong.";
  private static final Duration LIMIT = AlertTestView.LONGEST_WAIT;

  private interface Delivery {
    void attempt() throws IOException, InterruptedException;
  }

  private record Running(String receiver, FutureTask<Boolean> task) {}

  private final List<Running> running = new ArrayList<>();

  private TestAlert() {}

  /** A folder without a hook is no receiver. It blocks. */
  public static boolean hasReceiver(NotifyConfig config) {
    if (!config.alertmanagers().isEmpty() || !Receiver.all(config, List.of()).isEmpty()) {
      return true;
    }
    try {
      return !hooks(config).isEmpty();
    } catch (IOException _) {
      return false; // The notifier reports that folder.
    }
  }

  /** Makes one attempt for each receiver, all at once, and waits for their answers. */
  public static AlertTestView send(Configuration configuration, String node, Scrapes scrapes)
      throws InterruptedException {
    NotifyConfig config = configuration.notifications();
    Instant now = Instant.now();
    TestAlert test = new TestAlert();
    List<Attempt> attempts = new ArrayList<>();
    List<Hook> hooks = List.of();
    try {
      hooks = hooks(config);
    } catch (IOException e) {
      attempts.add(new Attempt(node, "the hooks in " + config.folder(), Words.of(e)));
    }
    String id = EVENT + "-" + UUID.randomUUID();
    EventView event =
        new EventView(
            EventView.VERSION, id, now, 0, node, EVENT, null, null, null, null, null, TEXT);
    for (Receiver receiver : Receiver.all(config, hooks)) {
      test.begin(receiver.name(), () -> receiver.deliver(event, config.timeout()));
    }
    Alert alert =
        new Alert(
            new Alert.Id(AlertRule.TEST, Map.of("node", node)),
            new Alert.Text("Test alert from " + node, TEXT),
            now,
            null);
    String cluster =
        Objects.requireNonNullElse(
            config.clusterName(), String.valueOf(configuration.cluster().id()));
    var batch = new AlertSender.Batch(cluster, List.of(alert), config.timeout());
    for (URI url : config.alertmanagers()) {
      test.begin(AlertSender.name(url), () -> AlertSender.post(AlertSender.endpoint(url), batch));
    }
    if (scrapes.isRegular()) {
      test.begin(
          "the scraper of its metrics",
          () -> {
            if (!scrapes.test(LIMIT.minusSeconds(1))) {
              throw new IOException("it has stopped reading /metrics");
            }
          });
    }
    long deadline = System.nanoTime() + LIMIT.toNanos();
    for (Running each : test.running) {
      attempts.add(outcome(node, each, deadline));
    }
    return new AlertTestView(AlertTestView.VERSION, attempts);
  }

  private static List<Hook> hooks(NotifyConfig config) throws IOException {
    return config.folder() == null ? List.of() : Hook.in(Path.of(config.folder()));
  }

  private void begin(String receiver, Delivery delivery) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          delivery.attempt();
          return true;
        });
    running.add(new Running(receiver, task));
    new BackgroundThreads("koi-delivery").newThread(task).start();
  }

  private static Attempt outcome(String node, Running each, long deadline)
      throws InterruptedException {
    try {
      each.task().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      return new Attempt(node, each.receiver(), null);
    } catch (TimeoutException _) {
      each.task().cancel(true);
      return new Attempt(node, each.receiver(), "no answer within " + Durations.text(LIMIT));
    } catch (ExecutionException e) {
      // Only a holder of the cluster key can ask, so a hook's output is shown too.
      String cause =
          e.getCause() instanceof IOException io
              ? JsonPost.cause(io)
              : String.valueOf(e.getCause());
      return new Attempt(node, each.receiver(), cause);
    }
  }
}
