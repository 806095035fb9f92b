package dev.koi.node.notify;

import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Journal;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.MalformedRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Posts the present alerts to one Alertmanager: when they change, after a failure, and regularly,
 * because Alertmanager forgets them at a restart. An empty list is posted too, so that a wrong URL
 * shows early.
 */
final class AlertSender implements Destination, AutoCloseable {

  private static final String PATH = "/api/v2/alerts";
  private static final String KOI_ALERTS = "filter=alertname%3D~%22Koi.*%22";
  private static final int MAX_LIST_BYTES = 1 << 20;
  private static final Duration RESEND = Duration.ofSeconds(30);

  /** All alerts of a cluster at one time. */
  record Batch(String cluster, List<Alert> alerts, Duration timeout) {}

  private final URI url;
  private final DeliveryFailures.Entry failures;
  private final Journal journal;
  private final BlockingQueue<Batch> latest = new ArrayBlockingQueue<>(1);
  private final Thread thread;

  // The rest belongs to the thread.
  private @Nullable Batch delivered;
  private long deliveredAt;
  private @Nullable String failure;

  AlertSender(URI url, DeliveryFailures failures, Journal journal) {
    this.url = endpoint(url);
    this.failures = failures.track(this);
    this.journal = journal;
    this.thread = new BackgroundThreads("koi-alerts").newThread(this::run);
    thread.start();
  }

  /** Takes Alertmanager's address with or without the path of its API. */
  static URI endpoint(URI url) {
    String path = url.getRawPath().replaceFirst("/+$", "");
    return URI.create(
        url.getScheme()
            + "://"
            + url.getRawAuthority()
            + (path.endsWith(PATH) ? path : path + PATH)
            + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
  }

  @Override
  public String name() {
    return name(url);
  }

  static String name(URI url) {
    return "Alertmanager on " + JsonPost.host(url);
  }

  /** Makes one attempt, and returns if it succeeded. */
  static void post(URI endpoint, Batch batch) throws IOException {
    JsonPost.send(endpoint, json(batch, Instant.now()), Map.of(), batch.timeout()).check();
  }

  @Override
  public String key() {
    return "notify.alertmanager";
  }

  /** Never waits: it replaces a batch that was not sent yet. Only one thread calls it. */
  void offer(Batch batch) {
    latest.clear();
    latest.add(batch);
  }

  private void run() {
    try {
      while (true) {
        Batch batch = latest.take();
        if (!batch.equals(delivered) || System.nanoTime() - deliveredAt >= RESEND.toNanos()) {
          send(batch);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  private void send(Batch batch) {
    try {
      post(url, withoutKnownEnds(batch));
    } catch (IOException e) {
      String cause = JsonPost.cause(e);
      if (!cause.equals(failure)) {
        journal.say(
            Journal.Level.WARN,
            "Cannot send alerts to " + name() + ": " + cause + ". Trying again");
      }
      failures.failed(cause);
      failure = cause;
      delivered = null;
      return;
    }
    if (failure != null) {
      journal.say(Journal.Level.INFO, name() + " takes alerts again");
    }
    failures.succeeded();
    failure = null;
    delivered = batch;
    deliveredAt = System.nanoTime();
  }

  /**
   * Leaves out the resolution of an alert that does not fire there. It would open that alert's
   * group, and the next notification would wait for {@code group_interval} instead of {@code
   * group_wait}.
   */
  private Batch withoutKnownEnds(Batch batch) throws IOException {
    if (batch.alerts().stream().allMatch(alert -> alert.resolvedAt() == null)) {
      return batch;
    }
    URI list = URI.create(url + (url.getRawQuery() == null ? "?" : "&") + KOI_ALERTS);
    Set<Object> firing = labelSets(JsonPost.get(list, MAX_LIST_BYTES, batch.timeout()));
    if (firing == null) {
      return batch;
    }
    List<Alert> needed = new ArrayList<>(batch.alerts());
    needed.removeIf(alert -> alert.resolvedAt() != null && !firing.contains(labels(batch, alert)));
    return new Batch(batch.cluster(), needed, batch.timeout());
  }

  /** The labels of each alert in an answer; null if it is no list, as from a proxy for posts. */
  static @Nullable Set<Object> labelSets(@Nullable String answer) {
    Object parsed;
    try {
      parsed = JsonObjects.read("{\"alerts\":" + answer + "}").get("alerts");
    } catch (MalformedRequest _) {
      return null;
    }
    if (!(parsed instanceof List<?> alerts)) {
      return null;
    }
    Set<Object> found = new HashSet<>();
    for (Object alert : alerts) {
      if (alert instanceof Map<?, ?> fields && fields.get("labels") instanceof Map<?, ?> labels) {
        found.add(labels);
      }
    }
    return found;
  }

  private static Map<String, String> labels(Batch batch, Alert alert) {
    Map<String, String> labels = new TreeMap<>(alert.id().labels());
    labels.put("alertname", alert.id().rule().alertName());
    labels.put("severity", alert.id().rule().severity());
    labels.put("cluster", batch.cluster());
    return labels;
  }

  private static byte[] json(Batch batch, Instant now) {
    List<String> objects = new ArrayList<>();
    for (Alert alert : batch.alerts()) {
      AlertRule rule = alert.id().rule();
      Instant end = Objects.requireNonNullElse(alert.resolvedAt(), now.plus(rule.lifetime()));
      Map<String, Object> object =
          Map.of(
              "labels", labels(batch, alert),
              "annotations",
                  Map.of(
                      "summary", alert.text().summary(), "description", alert.text().description()),
              "startsAt", alert.startsAt().toString(),
              "endsAt", end.toString());
      objects.add(new String(JsonObjects.write(object), StandardCharsets.UTF_8));
    }
    return ("[" + String.join(",", objects) + "]").getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    failures.close();
    thread.interrupt();
  }
}
