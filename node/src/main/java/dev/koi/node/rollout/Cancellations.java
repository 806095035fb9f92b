package dev.koi.node.rollout;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;

/** The orders to cancel a roll-out. Each is answered once the store says that it has stopped. */
final class Cancellations {

  /** It names its roll-out, so that it cannot stop a later one. */
  private record Order(long rollout, Request request, Reply reply) {}

  private final List<Order> waiting = new ArrayList<>();

  void add(DefinitionLog log, Request request, Reply reply) {
    Rollout rollout = log.rollout();
    if (rollout == null || !rollout.isUnderWay()) {
      reply.with(Response.done("nothing to cancel: no roll-out or operation is running"));
    } else {
      waiting.add(new Order(rollout.id(), request, reply));
    }
  }

  void step(DefinitionStore store, RolloutDriver driver, Agreed agreed, Moment now) {
    for (Order order : List.copyOf(waiting)) {
      if (!driver.cancel(order.rollout(), order.request(), agreed, now)) {
        waiting.remove(order);
        order.reply().with(Response.done(DefinitionViews.outcome(store.log())));
      }
    }
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void close(Response why) {
    waiting.forEach(order -> order.reply().with(why));
    waiting.clear();
  }
}
