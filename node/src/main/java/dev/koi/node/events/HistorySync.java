package dev.koi.node.events;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Failover;
import dev.koi.core.message.Message.HistoryReply;
import dev.koi.core.message.Message.HistoryRequest;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.wire.datagram.HistoryCodec;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Fetches the failovers that this elector has missed: from each other elector when it is first
 * heard, has restarted, or is heard again after a silence.
 */
public final class HistorySync {

  private static final Duration AGAIN = Duration.ofSeconds(1);

  /** Events are repeated until they arrive, so a short silence loses none. */
  private static final Duration LONG_SILENCE = Duration.ofSeconds(10);

  private final Self self;
  private final Post post;
  private final FailoverRecorder recorder;
  private final Map<NodeId, Source> sources = new HashMap<>();

  /** One run of another elector. */
  private static final class Source {
    private final long start;
    private Moment heard;
    private Moment due;
    private String after = "";
    private boolean done;

    private Source(long start, Moment now) {
      this.start = start;
      this.heard = now;
      this.due = now;
    }
  }

  public HistorySync(Self self, Post post, FailoverRecorder recorder) {
    this.self = self;
    this.post = post;
    this.recorder = recorder;
  }

  public void step(List<Peer> electors, Moment now) {
    for (Peer peer : electors) {
      if (!self.isElector()
          || peer.id().equals(self.id())
          || !peer.card().supports(FeatureLevel.GROUPS)) {
        continue;
      }
      long start = peer.card().incarnation().start();
      Source source = sources.get(peer.id());
      if (source == null
          || source.start != start
          || now.since(source.heard).compareTo(LONG_SILENCE) > 0) {
        source = new Source(start, now);
        sources.put(peer.id(), source);
      }
      source.heard = now;
      if (!source.done && !now.isBefore(source.due)) {
        ask(peer.id(), source, now);
      }
    }
  }

  private void ask(NodeId node, Source source, Moment now) {
    source.due = now.plus(AGAIN);
    List<Long> known = recorder.history().entries().stream().map(Failover::digest).toList();
    post.toBehindLeases(node, new HistoryRequest(source.after, known), now);
  }

  public void requested(NodeId from, HistoryRequest request, Moment now) {
    Set<Long> known = new HashSet<>(request.known());
    List<Failover> missing =
        recorder.history().entries().stream()
            .filter(entry ->
                !known.contains(entry.digest()) && entry.id().compareTo(request.after()) > 0)
            .sorted(Comparator.comparing(Failover::id))
            .toList();
    post.toBehindLeases(
        from, new HistoryReply(request.after(), HistoryCodec.oneReply(missing)), now);
  }

  public void replied(NodeId from, HistoryReply reply, Moment now) {
    Source source = sources.get(from);
    if (source == null || source.done || !source.after.equals(reply.after())) {
      return;
    }
    source.done = reply.entries().isEmpty();
    if (!source.done) {
      recorder.merge(reply.entries(), now);
      source.after = reply.entries().getLast().id();
      ask(from, source, now);
    }
  }
}
