package dev.koi.node.notify;

import dev.koi.config.NotifyConfig;
import dev.koi.core.name.NodeName;
import dev.koi.node.api.InProcessRequests;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Journal;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.EventsView;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the cluster's events and queues them for the receivers, and runs {@link Alerting}.
 * Without destinations it has no thread.
 */
public final class Notifier implements AutoCloseable {

  /** Lets a failover's scripts have the processor before the hooks that tell of it. */
  private static final Duration PAUSE = Duration.ofMillis(200);

  private static final Duration LIMIT = Request.LONGEST_WATCH.plusSeconds(2);

  private record Plan(NotifyConfig config, String node) {}

  private record HookFolder(String name, String key) implements Destination {}

  private final InProcessRequests requests;
  private final DeliveryFailures failures;
  private final DeliveryFailures.Entry folderFailures;
  private final Journal journal;
  private final Instant started = Instant.now();
  private @Nullable ScheduledExecutorService thread;
  private volatile Plan plan = new Plan(NotifyConfig.OFF, "");

  // The rest belongs to the thread.
  private final Alerting alerting;
  private final Map<Receiver, DeliveryQueue> queues = new HashMap<>();
  private final SequencedSet<String> seen = new LinkedHashSet<>();
  private List<Hook> hooks = List.of();
  private @Nullable String folderError;
  private @Nullable String mark;

  public Notifier(InProcessRequests requests, DeliveryFailures failures, Journal journal) {
    this.requests = requests;
    this.failures = failures;
    this.folderFailures = failures.track(new HookFolder("the hooks", "notify.folder"));
    this.journal = journal;
    this.alerting = new Alerting(requests, failures, journal);
  }

  /** Returns at once. What happened before this node had a receiver is not sent. */
  public void configure(NotifyConfig config, NodeName node) {
    Instant since = plan.node().isEmpty() ? started : Instant.now();
    plan = new Plan(config, node.text());
    if (thread == null && config.isOn()) {
      var executor = new ScheduledThreadPoolExecutor(1, new BackgroundThreads("koi-events"));
      executor.setRemoveOnCancelPolicy(true);
      executor.execute(() -> follow(executor, since));
      thread = executor;
    } else if (thread != null) {
      thread.execute(this::updateReceivers);
    }
    ScheduledExecutorService executor = thread;
    if (executor != null) {
      executor.execute(() -> alerting.configure(config, node.text(), executor));
    }
  }

  private void follow(ScheduledExecutorService executor, Instant since) {
    long wait = mark == null ? 0 : Request.LONGEST_WATCH.toMillis();
    EventsRequest which = new EventsRequest(EventsRequest.MOST, 0, mark);
    Request request = Request.ofEvents(null, null, which, wait);
    var _ =
        requests
            .ask(request, LIMIT, executor)
            .thenAccept(line -> take(line, since))
            .whenComplete((_, failure) -> {
              if (failure != null) {
                journal.say(
                    Journal.Level.WARN, "Cannot read the events for notifications: " + failure);
              }
              var _ =
                  executor.schedule(
                      () -> follow(executor, since), PAUSE.toMillis(), TimeUnit.MILLISECONDS);
            });
  }

  /** Events repeat when the node that answers has changed or restarted; their ids tell. */
  private void take(String line, Instant since) {
    EventsView view;
    try {
      view = ApiJson.response(line).events();
    } catch (MalformedResponse e) {
      throw new IllegalStateException(e);
    }
    if (view == null) {
      return; // refused while the daemon restarts its services; the next question gets them
    }
    boolean first = mark == null;
    mark = view.mark();
    if (first || !view.events().isEmpty()) {
      updateReceivers();
    }
    for (EventView event : view.events()) {
      if (seen.add(event.id()) && !event.time().isBefore(since) && isWanted(event)) {
        queues.values().forEach(queue -> queue.add(event, plan.config().timeout()));
      }
    }
    while (seen.size() > 2 * EventsRequest.MOST) {
      seen.removeFirst();
    }
  }

  private boolean isWanted(EventView event) {
    List<String> kinds = plan.config().events();
    return (kinds.isEmpty() || kinds.contains(event.what()))
        && (!plan.config().ownOnly() || event.node().equals(plan.node()));
  }

  private void updateReceivers() {
    NotifyConfig config = plan.config();
    readFolder(config.folder());
    List<Receiver> wanted = Receiver.all(config, hooks);
    queues
        .entrySet()
        .removeIf(entry -> {
          boolean gone = !wanted.contains(entry.getKey());
          if (gone) {
            entry.getValue().close();
          }
          return gone;
        });
    for (Receiver receiver : wanted) {
      queues.computeIfAbsent(
          receiver,
          _ -> new DeliveryQueue(receiver, DeliveryQueue.Policy.DEFAULT, failures, journal));
    }
  }

  /** While the folder cannot be read, its hooks keep their queues. */
  private void readFolder(@Nullable String folder) {
    try {
      hooks = folder == null ? List.of() : Hook.in(Path.of(folder));
      folderError = null;
      folderFailures.succeeded();
    } catch (IOException e) {
      String error = "Cannot read the hooks in notify.folder: " + Words.of(e);
      if (!error.equals(folderError)) {
        journal.say(Journal.Level.ERROR, error);
      }
      folderError = error;
      folderFailures.failed(Words.of(e));
    }
  }

  @Override
  public void close() {
    ScheduledExecutorService executor = thread;
    if (executor != null) {
      executor.execute(() -> {
        queues.values().forEach(DeliveryQueue::close);
        alerting.close();
        executor.shutdownNow();
      });
    }
  }
}
