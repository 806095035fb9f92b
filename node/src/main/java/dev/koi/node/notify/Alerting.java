package dev.koi.node.notify;

import dev.koi.config.NotifyConfig;
import dev.koi.node.api.InProcessRequests;
import dev.koi.node.port.Journal;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Reads the status regularly, and gives the resulting alerts to the senders. An alert is a state
 * and not an event: it can be resolved by another node than the one that fired it. All of this runs
 * on one thread.
 */
final class Alerting implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final InProcessRequests requests;
  private final DeliveryFailures failures;
  private final Journal journal;
  private final Map<URI, AlertSender> senders = new HashMap<>();
  private AlertTracker tracker = new AlertTracker();
  private NotifyConfig config = NotifyConfig.OFF;
  private String node = "";
  private boolean polling;

  Alerting(InProcessRequests requests, DeliveryFailures failures, Journal journal) {
    this.requests = requests;
    this.failures = failures;
    this.journal = journal;
  }

  void configure(NotifyConfig next, String name, ScheduledExecutorService thread) {
    config = next;
    node = name;
    for (URI url : List.copyOf(senders.keySet())) {
      if (!next.alertmanagers().contains(url)) {
        Objects.requireNonNull(senders.remove(url)).close();
      }
    }
    for (URI url : next.alertmanagers()) {
      senders.computeIfAbsent(url, _ -> new AlertSender(url, failures, journal));
    }
    if (!polling) {
      poll(thread);
    }
  }

  private void poll(ScheduledExecutorService thread) {
    polling = !senders.isEmpty();
    if (!polling) {
      tracker = new AlertTracker();
      return;
    }
    var _ =
        requests
            .ask(Request.of(Command.STATUS).summarized(), LIMIT, thread)
            .thenAccept(this::take)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                journal.say(Journal.Level.WARN, "Cannot read the status for alerts: " + failure);
              }
              var _ =
                  thread.schedule(() -> poll(thread), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            });
  }

  private void take(String line) {
    StatusView status;
    try {
      status = ApiJson.response(line).status();
    } catch (MalformedResponse e) {
      throw new IllegalStateException(e);
    }
    if (status == null) {
      return; // refused while the daemon restarts its services; the next question gets it
    }
    var batch =
        new AlertSender.Batch(
            Objects.requireNonNullElse(config.clusterName(), String.valueOf(status.cluster())),
            tracker.update(AlertConditions.of(status, node), Instant.now()),
            config.timeout());
    senders.values().forEach(sender -> sender.offer(batch));
  }

  @Override
  public void close() {
    senders.values().forEach(AlertSender::close);
  }
}
