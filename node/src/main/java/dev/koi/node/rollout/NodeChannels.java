package dev.koi.node.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.NodeProgress;
import dev.koi.core.rollout.RolloutAction;
import dev.koi.core.rollout.Target;
import dev.koi.core.time.Moment;
import dev.koi.node.base.PeerAnswer;
import dev.koi.node.base.PeerCalls;
import dev.koi.node.base.PeerRequest;
import dev.koi.node.base.Self;
import dev.koi.node.port.Entropy;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.NodeAnswer;
import dev.koi.wire.api.NodeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The leader's exchange with every node that is heard, about one target. */
final class NodeChannels {

  private static final Duration RESEND = Duration.ofMillis(300);

  /** Until a node that could not catch up tries again. */
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** Requests at a time: each may carry a piece of the bundle. */
  private static final int MAX_IN_FLIGHT = 32;

  /** In one request. */
  private static final int MAX_STARTS = 100;

  /** What the requests of one term share. {@code answered} is told the time of each answer. */
  record Sender(
      Self self,
      PeerCalls calls,
      Entropy entropy,
      long term,
      LongSupplier sequence,
      Consumer<Moment> answered) {}

  private static final class Channel {
    private final Incarnation run;
    private final List<NodeRequest.Start> starts = new ArrayList<>();
    private NodeProgress progress = NodeProgress.UNKNOWN;
    private int need;
    private PeerCalls.@Nullable Call<?> inFlight;

    /** How many of the starts the request in flight carries. */
    private int carried;

    private Moment sent;
    private boolean refused;
    private boolean fresh;

    Channel(Incarnation run, int need, Moment now) {
      this.run = run;
      this.need = need;
      this.sent = now;
    }
  }

  private final NodeRequest.Kind kind;
  private final Target target;
  private final Bundle bundle;
  private final Sender sender;
  private final SortedMap<NodeId, Channel> channels = new TreeMap<>();

  NodeChannels(NodeRequest.Kind kind, Target target, Bundle bundle, Sender sender) {
    this.kind = kind;
    this.target = target;
    this.bundle = bundle;
    this.sender = sender;
  }

  /** Follows the nodes that are heard. One that has restarted is asked anew. */
  void update(Heard heard, Moment now) {
    channels.keySet().removeIf(id -> heard.peer(id) == null);
    for (Peer peer : heard.peers().values()) {
      Channel channel = channels.get(peer.id());
      if (!peer.card().supports(FeatureLevel.DEFINITION)) {
        channels.remove(peer.id());
        continue;
      }
      if (channel == null || !channel.run.equals(peer.card().incarnation())) {
        // Nobody has a proposed bundle yet; of any other, the node says what it lacks.
        int need = kind == NodeRequest.Kind.CHECK && target.pieces() > 0 ? 0 : -1;
        channel = new Channel(peer.card().incarnation(), need, now);
        channels.put(peer.id(), channel);
      }
      channel.fresh = peer.isFresh(now, sender.self().patience());
    }
  }

  /**
   * Of each node that is heard. A step that was ordered counts as running until the node answers.
   */
  Map<NodeId, NodeProgress> progress() {
    Map<NodeId, NodeProgress> all = new TreeMap<>();
    channels.forEach((id, channel) -> {
      NodeProgress progress = channel.progress;
      for (NodeRequest.Start start : channel.starts) {
        progress = progress.started(start.group());
      }
      if (channel.fresh) {
        all.put(id, progress);
      }
    });
    return all;
  }

  void start(RolloutAction.Install step) {
    Objects.requireNonNull(channels.get(step.node()))
        .starts
        .add(new NodeRequest.Start(step.group(), step.onMaster()));
  }

  /** Sends what is due, and returns whether an answer is awaited. */
  boolean send(Moment now) {
    long inFlight = channels.values().stream().filter(c -> c.fresh && c.inFlight != null).count();
    for (Map.Entry<NodeId, Channel> entry : channels.entrySet()) {
      Channel channel = entry.getValue();
      if (!channel.fresh) {
        continue;
      }
      Duration silence = now.since(channel.sent);
      boolean replan =
          target.mode() == Target.Mode.CATCH_UP
              && channel.progress.obstacle() != null
              && silence.compareTo(RETRY) >= 0;
      boolean wanted = channel.progress.isBusy() || !channel.starts.isEmpty() || replan;
      PeerCalls.Call<?> ask = channel.inFlight;
      if (ask == null
          ? wanted
              && inFlight < MAX_IN_FLIGHT
              && (!channel.refused || silence.compareTo(RESEND) >= 0)
          : channel.need < 0 && channel.carried == 0 && !channel.starts.isEmpty()) {
        inFlight += ask == null ? 1 : 0;
        request(entry.getKey(), channel, replan, now);
      } else if (ask != null && silence.compareTo(RESEND) >= 0) {
        channel.sent = now;
        ask.repeat(now);
      }
    }
    return inFlight > 0
        || channels.values().stream()
            .anyMatch(c -> c.fresh && (c.progress.isBusy() || !c.starts.isEmpty()));
  }

  private void request(NodeId node, Channel channel, boolean replan, Moment now) {
    if (channel.inFlight != null) {
      channel.inFlight.cancel();
    }
    boolean uploads = channel.need >= 0 && channel.need < bundle.pieces().size();
    channel.carried = uploads ? 0 : Math.min(channel.starts.size(), MAX_STARTS);
    NodeRequest request =
        new NodeRequest(
            kind,
            sender.self().id().toString(),
            sender.term(),
            sender.sequence().getAsLong(),
            target,
            channel.need,
            uploads ? bundle.pieces().get(channel.need) : null,
            channel.starts.subList(0, channel.carried),
            replan);
    var typed =
        PeerRequest.of(Command.DEFINITION_NODE, NodeRequest.class, request, NodeAnswer.class);
    channel.sent = now;
    channel.inFlight =
        sender.calls().askOnce(node, typed, now, (answer, at) -> take(channel, answer, at));
  }

  /** Whether the node has begun none of its steps, as while it still gives up a lease. */
  private static boolean hasDeclined(Channel channel, NodeProgress answered) {
    return channel.carried > 0
        && !answered.isBusy()
        && Objects.equals(answered.plan(), channel.progress.plan());
  }

  private void take(Channel channel, PeerAnswer<NodeAnswer> result, Moment now) {
    channel.inFlight = null;
    NodeAnswer answer = result.value();
    if (answer != null) {
      channel.refused = hasDeclined(channel, answer.progress());
      channel.need = answer.need();
      channel.progress = answer.progress();
      channel.starts.subList(0, channel.carried).clear();
    } else if (result.outcome() == PeerAnswer.Outcome.UNREADABLE) {
      channel.starts.clear();
      channel.progress = NodeProgress.of(NodePlan.refused(0, result.why()));
    } else {
      channel.refused = true;
    }
    channel.carried = 0;
    if (result.outcome() != PeerAnswer.Outcome.TIMED_OUT) {
      sender.answered().accept(now);
    }
  }
}
