package dev.koi.node.admin;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message.Answer;
import dev.koi.core.message.Message.Ask;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the names of the cluster's runners. A node that may not hear them all asks the leader for
 * them.
 */
final class RunnerNames {

  private static final Duration RESEND = Duration.ofMillis(200);

  private final ClusterView cluster;
  private final Post post;
  private final Map<Long, Consumer<Set<NodeName>>> waiting = new HashMap<>();
  private Moment nextSend;

  RunnerNames(ClusterView cluster, Post post) {
    this.cluster = cluster;
    this.post = post;
    this.nextSend = cluster.self().began();
  }

  /** Calls {@code then} at once or when the leader has answered; {@code id} is random. */
  void find(long id, Consumer<Set<NodeName>> then, Moment now) {
    if (cluster.hearsElectorsOnly() || cluster.mayMissRunners()) {
      waiting.put(id, then);
      nextSend = now;
    } else {
      then.accept(withHeard(new LinkedHashSet<>()));
    }
  }

  /** Gives up; returns whether the names were still awaited. */
  boolean cancel(long id) {
    return waiting.remove(id) != null;
  }

  /** Returns whether it answers a request of this class. */
  boolean answered(Answer answer) throws MalformedResponse {
    if (!waiting.containsKey(answer.id())) {
      return false;
    }
    LocalView leaders = ApiJson.response(answer.response()).local();
    if (leaders == null) {
      throw new MalformedResponse("the leader did not list the nodes");
    }
    Set<NodeName> names = new LinkedHashSet<>();
    leaders.nodes().forEach(name -> names.add(new NodeName(name)));
    waiting.remove(answer.id()).accept(withHeard(names));
    return true;
  }

  void step(Moment now) {
    if (waiting.isEmpty() || now.isBefore(nextSend)) {
      return;
    }
    nextSend = now.plus(RESEND);
    NodeId leader = cluster.leader();
    if (leader != null) {
      String request = ApiJson.write(Request.of(Command.LOCAL));
      waiting.keySet().forEach(id -> post.to(leader, new Ask(id, request), now));
    }
  }

  Moment nextWake(Moment atLatest) {
    return waiting.isEmpty() ? atLatest : atLatest.min(nextSend);
  }

  /** A node that is not heard here is no elector, and so a runner. */
  private Set<NodeName> withHeard(Set<NodeName> names) {
    for (Peer peer : cluster.heard().peers().values()) {
      if (!peer.card().runner()) {
        names.remove(peer.card().name());
      }
    }
    for (Peer peer : cluster.heard().peers().values()) {
      if (peer.card().runner()) {
        names.add(peer.card().name());
      }
    }
    return names;
  }
}
