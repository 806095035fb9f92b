package dev.koi.node.move;

import dev.koi.core.elector.Preparation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.message.PrepareAnswer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import dev.koi.node.probe.GroupProbes;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sends the requests of each {@link Preparation}: those of the leader's planned moves, and those of
 * this node's own shutdown, which needs no leader.
 */
public final class PrepareRequests {

  /** A shutdown waits no longer for successors that are silent, as when all nodes shut down. */
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(5);

  /** This limits {@code prepare_timeout}, so that the services have most of the unit's time. */
  private static final Duration LONGEST_AT_SHUTDOWN = Duration.ofMinutes(5);

  private static final Duration REPEAT = Duration.ofMillis(200);

  private record Sent(NodeId to, Message.PrepareRequest request) {}

  private final ClusterView cluster;
  private final Controller controller;
  private final GroupProbes probes;
  private final PrepareAgent agent;
  private final Post post;
  private final Diary diary;
  private final SortedMap<GroupName, Preparation> ofShutdown = new TreeMap<>();

  /** When a successor that is ready, or may become so, last answered during the shutdown. */
  private final Map<GroupName, Moment> successorHeard = new HashMap<>();

  private final Map<Sent, Moment> recent = new HashMap<>();

  public PrepareRequests(
      ClusterView cluster,
      Controller controller,
      GroupProbes probes,
      PrepareAgent agent,
      Post post,
      Diary diary) {
    this.cluster = cluster;
    this.controller = controller;
    this.probes = probes;
    this.agent = agent;
    this.post = post;
    this.diary = diary;
  }

  public void step(Moment now) {
    recent.values().removeIf(sent -> now.since(sent).compareTo(REPEAT) >= 0);
    controller.preparations().forEach((group, move) -> send(group, move, now));
    ofShutdown.forEach((group, move) -> send(group, move, now));
  }

  private void send(GroupName group, Preparation move, Moment now) {
    // A node keeps one attempt for each sender, so a leader that shuts down asks only for that.
    Preparation current = ofShutdown.getOrDefault(group, move);
    var request =
        new Message.PrepareRequest(group, cluster.agreed().group(group).epoch(), current.attempt());
    for (NodeId node : current.asked(now)) {
      if (recent.putIfAbsent(new Sent(node, request), now) == null) {
        post.to(node, request, now);
      }
    }
  }

  public void replied(NodeId from, Message.PrepareReply reply, Moment now) {
    controller.prepared(from, reply);
    ofShutdown.computeIfPresent(reply.group(), (_, move) -> move.answered(from, reply));
    Preparation move = ofShutdown.get(reply.group());
    if (move != null
        && move.successors().contains(from)
        && reply.answer().state() != PrepareAnswer.State.FAILED) {
      successorHeard.put(reply.group(), now);
    }
  }

  /** Begins to prepare the groups that this node is about to give up. */
  public void beginShutdown(Moment now) {
    for (GroupName group : probes.preparingMasters()) {
      List<NodeId> standbys = standbys(group, now);
      if (!standbys.isEmpty()) {
        ofShutdown.put(
            group,
            Preparation.begin(Preparation.Origin.RULE, cluster.self().id(), now)
                .among(standbys, node -> hasScript(group, node)));
      }
    }
  }

  /** Only electors get reports, so another node knows its standbys from the replica set alone. */
  private List<NodeId> standbys(GroupName group, Moment now) {
    ReplicaSet set = cluster.agreed().group(group).replicas();
    if (!cluster.self().isElector() && set != null) {
      return set.sync().standbys().stream().map(Replica::id).toList();
    }
    List<NodeId> standbys = new ArrayList<>();
    for (Peer peer : cluster.heard().freshReporting(group, now, cluster.self().patience())) {
      GroupReport report = peer.group(group);
      if (report != null
          && report.ready()
          && report.held() == null
          && !cluster.agreed().spec().drained().contains(peer.id())) {
        standbys.add(peer.id());
      }
    }
    return List.copyOf(standbys);
  }

  private boolean hasScript(GroupName group, NodeId node) {
    Peer peer = cluster.heard().peer(node);
    GroupReport report = peer == null ? null : peer.group(group);
    return report == null || report.prepareTimeout().isPositive();
  }

  /**
   * Returns whether the services may stop now; from then on no script {@code prepare} runs here.
   */
  public boolean finishShutdown(Moment now) {
    ofShutdown
        .keySet()
        .removeIf(group -> !probes.isMaster(group) || cluster.agreed().maintenance(group));
    if (ofShutdown.entrySet().stream().anyMatch(e -> isAwaited(e.getKey(), e.getValue(), now))) {
      return false;
    }
    ofShutdown.forEach((group, move) -> {
      if (!move.isComplete(now)) {
        diary.warn(
            "Stopping the master of %s although %s %s"
                .formatted(group, cluster.nameOf(move.cause().node()), move.cause().words()));
      }
    });
    ofShutdown.clear();
    agent.close();
    return true;
  }

  private boolean isAwaited(GroupName group, Preparation move, Moment now) {
    Duration waited = now.since(move.since());
    Duration silence = now.since(successorHeard.getOrDefault(group, move.since()));
    return !move.isComplete(now)
        && !move.hasFailed()
        && silence.compareTo(LONGEST_SILENCE) < 0
        && waited.compareTo(LONGEST_AT_SHUTDOWN) < 0
        && probes.preparing(group).stream()
            .anyMatch(service -> waited.compareTo(service.options().prepareTimeout()) < 0);
  }
}
