package dev.koi.node.http;

import dev.koi.node.metrics.MeasurementQueue;
import dev.koi.node.metrics.Metrics;
import dev.koi.node.metrics.Scrapes;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.FailoversView;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.LossView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.SimulationView;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Answers {@code /metrics}. */
final class MetricsRoute {

  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final long DRAIN_SECONDS = 1;

  /** A failover may reach the history this much later than the status. */
  private static final Duration HISTORY_DELAY = Duration.ofSeconds(5);

  private final DaemonClient daemon;
  private final MeasurementQueue measurements;
  private final Scrapes readers;
  private final Metrics metrics = new Metrics();
  private final SharedRounds<String, HttpAnswer.Whole> scrapes;
  private List<String> counted = List.of();
  private Instant readHistoryUntil = Instant.MIN;
  private boolean historyIsCounted;

  MetricsRoute(
      DaemonClient daemon,
      MeasurementQueue measurements,
      Scrapes readers,
      ScheduledExecutorService thread) {
    this.readers = readers;
    this.daemon = daemon;
    this.measurements = measurements;
    this.scrapes = new SharedRounds<>(thread, answer -> answer.body().length);
    var _ =
        thread.scheduleWithFixedDelay(this::drain, DRAIN_SECONDS, DRAIN_SECONDS, TimeUnit.SECONDS);
  }

  private void drain() {
    measurements.drainTo(metrics::record);
    if (metrics.needsPruning()) {
      var _ = scrapes.get("metrics", this::collect);
    }
  }

  CompletableFuture<HttpAnswer> scrape() {
    boolean withTest = readers.isTesting();
    return scrapes
        .get("metrics", this::collect)
        .thenApply(answer -> {
          if (answer.status() == 200) {
            readers.served(withTest);
          }
          return answer;
        });
  }

  private CompletableFuture<HttpAnswer.Whole> collect() {
    CompletableFuture<DaemonAnswer> own = daemon.ask(Request.of(Command.LOCAL).summarized(), LIMIT);
    return daemon
        .ask(Request.of(Command.STATUS).summarized(), LIMIT)
        .thenCompose(status ->
            countFailovers(status)
                .thenCompose(_ -> own)
                .thenCompose(local -> complete(status, local)));
  }

  /** The history is large, so it is read only when an epoch or a master has changed. */
  private CompletableFuture<?> countFailovers(DaemonAnswer answer) {
    StatusView status = answer.response().status();
    List<String> masters =
        status == null
            ? counted
            : status.groups().stream().map(g -> g.epoch() + " " + g.phase()).toList();
    if (!masters.equals(counted)) {
      counted = masters;
      readHistoryUntil = Instant.now().plus(HISTORY_DELAY);
    } else if (historyIsCounted) {
      return CompletableFuture.completedFuture(answer);
    }
    boolean last = Instant.now().isAfter(readHistoryUntil);
    ExplainRequest which =
        new ExplainRequest(Math.min(ExplainRequest.MOST, 50 + masters.size()), null);
    return daemon
        .ask(Request.ofExplain(Command.FAILOVERS, null, null, which), LIMIT)
        .thenAccept(reply -> {
          FailoversView history = reply.response().failovers();
          historyIsCounted = last && history != null;
          if (history != null) {
            metrics.record(history);
          }
        });
  }

  private CompletableFuture<HttpAnswer.Whole> complete(DaemonAnswer answer, DaemonAnswer own) {
    LocalView self = own.response().local();
    StatusView status = answer.response().status();
    if (status == null || self == null) {
      return CompletableFuture.completedFuture(HttpAnswer.text(503, "The daemon does not answer."));
    }
    List<LeaseView> leases = new ArrayList<>();
    CompletableFuture<?>[] asked =
        status.groups().stream()
            .filter(group ->
                self.name().equals(group.master()) || self.name().equals(group.lastHolder()))
            .map(group -> daemon.ask(Request.ofGroup(Command.LOCAL, group.name(), null), LIMIT))
            .map(local -> local.thenAccept(reply -> addLease(reply, leases)))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(asked)
        .thenCombine(
            self.name().equals(status.leader())
                ? losses()
                : CompletableFuture.completedFuture(List.<LossView>of()),
            (_, losses) -> {
              drain();
              metrics.setTestAlert(readers.isTesting());
              return new HttpAnswer.Whole(
                  200,
                  Metrics.CONTENT_TYPE,
                  metrics.text(self.name(), status, leases, losses, Instant.now()),
                  Map.of());
            });
  }

  /**
   * Only the leader serves these, so that its work does not grow with the nodes that are scraped.
   */
  private CompletableFuture<List<LossView>> losses() {
    ExplainRequest all = new ExplainRequest(null, ExplainRequest.ALL);
    return daemon
        .ask(Request.ofExplain(Command.SIMULATE, null, null, all), LIMIT)
        .thenApply(answer -> {
          SimulationView view = answer.response().simulate();
          return view == null ? List.of() : view.losses();
        });
  }

  private static void addLease(DaemonAnswer answer, List<LeaseView> leases) {
    LocalView local = answer.response().local();
    if (local != null && local.lease() != null) {
      leases.add(local.lease());
    }
  }
}
