package dev.koi.node.start;

import dev.koi.config.WitnessLayout;
import dev.koi.node.log.Words;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Journal.Level;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Keeps one elector running for each cluster in the folder of a witness. One thread calls it. */
final class WitnessHost {

  private final WitnessLayout layout;
  private final Options options;
  private final Logging.Open log;
  private final Journal journal;

  /** Also read by an elector that reloads its configuration. */
  private final Map<String, HostedCluster> clusters = new ConcurrentSkipListMap<>();

  private @Nullable String unreadable;

  WitnessHost(WitnessLayout layout, Options options, Logging.Open log, Journal journal) {
    this.layout = layout;
    this.options = options;
    this.log = log;
    this.journal = journal;
  }

  /** Starts and stops electors as the folder says, and starts those again that are due. */
  void reconcile() {
    clusters.values().forEach(HostedCluster::observe);
    List<String> wanted = wanted();
    if (wanted == null) {
      return;
    }
    for (HostedCluster cluster : List.copyOf(clusters.values())) {
      if (!wanted.contains(cluster.name())) {
        cluster.stop("the cluster is disabled or removed on this witness");
        if (cluster.isOver()) {
          clusters.remove(cluster.name());
        }
      }
    }
    for (String name : wanted) {
      clusters.computeIfAbsent(
          name,
          _ ->
              new HostedCluster(
                  name, layout.configuration(name), options, log, journal, this::conflict));
    }
    List<HostedCluster> due = clusters.values().stream().filter(HostedCluster::isDue).toList();
    due.forEach(HostedCluster::prepare);
    due.forEach(this::start);
  }

  /** Null if the folder cannot be read, which is no reason to take a vote from any cluster. */
  private @Nullable List<String> wanted() {
    try {
      List<String> names = layout.clusters();
      unreadable = null;
      return names.stream().filter(name -> !Files.exists(layout.disabled(name))).toList();
    } catch (IOException e) {
      String why = Words.of(e);
      if (!why.equals(unreadable)) {
        unreadable = why;
        journal.say(Level.ERROR, "Cannot look for added or removed clusters: " + why);
      }
      return null;
    }
  }

  private void start(HostedCluster cluster) {
    long running = clusters.values().stream().filter(other -> !other.isOver()).count();
    if (running < WitnessLayout.MAX_CLUSTERS) {
      cluster.start();
    } else {
      cluster.refuse("a witness serves at most " + WitnessLayout.MAX_CLUSTERS + " clusters");
    }
  }

  /**
   * Neither of two folders of one cluster starts, because one may be an outdated copy of the
   * other's votes. An elector that runs already goes on.
   */
  private @Nullable String conflict(HostedCluster cluster, Reread.Fresh plan) {
    for (HostedCluster other : clusters.values()) {
      Reread.Fresh its = other.configuration();
      if (!other.equals(cluster) && its != null && WitnessRules.isSameCluster(plan, its)) {
        return "%s and %s belong to the same cluster, in which a witness has one vote; remove one of them"
            .formatted(layout.folder(cluster.name()), layout.folder(other.name()));
      }
    }
    return null;
  }

  /** Running electors read their configuration again, and stopped ones are tried at once. */
  void reload(String why) {
    clusters.values().forEach(cluster -> cluster.reload(why));
  }

  /**
   * Answers {@code koi witness}, whose request {@code status} names a cluster as its group. Done
   * means that the elector runs.
   */
  Response answer(Request request) {
    String name = request.group();
    if (request.command() != Command.STATUS || name == null) {
      return Response.refused(
          Refusal.MALFORMED, "this is the socket of a witness; use `koi witness list`");
    }
    HostedCluster cluster = clusters.get(name);
    if (cluster == null) {
      return Response.refused(Refusal.UNKNOWN_GROUP, "no elector runs for " + name);
    }
    if (cluster.isServing()) {
      return Response.done("the elector runs");
    }
    String failure = cluster.failure();
    return failure == null
        ? Response.refused(Refusal.NOT_IN_TIME, "the elector is starting or stopping")
        : Response.refused(Refusal.FAILED, failure);
  }

  /** Tells all electors to stop, and returns the clusters of those that have not ended yet. */
  List<String> stop(String why) {
    clusters.values().forEach(cluster -> cluster.stop(why));
    return clusters.values().stream().filter(c -> !c.hasEnded()).map(HostedCluster::name).toList();
  }
}
