package dev.koi.node.admin;

import dev.koi.core.message.Message.Answer;
import dev.koi.core.message.Message.Ask;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * On an elector: passes a runner's request on to another runner, and the answer back. The asker
 * repeats its request until it is answered, so nothing is repeated here.
 */
final class RequestRelay {

  /** How long after its last repetition a request is remembered. */
  private static final Duration KEPT = Duration.ofSeconds(5);

  private static final int MAX_OPEN = 4_096;

  private final Post post;
  private final Map<Long, Open> open = new HashMap<>();

  private record Open(NodeId asker, Moment at) {}

  RequestRelay(Post post) {
    this.post = post;
  }

  void forward(NodeId asker, NodeId target, Ask ask, Moment now) {
    if (open.size() < MAX_OPEN || open.containsKey(ask.id())) {
      open.put(ask.id(), new Open(asker, now));
      post.to(target, ask, now);
    }
  }

  /** Ignores an answer to a request that was not relayed. */
  void answer(Answer answer, Moment now) {
    Open request = open.remove(answer.id());
    if (request != null) {
      post.to(request.asker(), answer, now);
    }
  }

  void step(Moment now) {
    open.values().removeIf(request -> now.since(request.at()).compareTo(KEPT) > 0);
  }
}
