package dev.koi.node.admin;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What other nodes passed on to this one. They repeat it until it is answered, and it is to be done once.
 *
 * <p>An order is remembered beyond its answer, which may be lost on the way. What is asked of the store is
 * remembered only while it waits: the store itself knows what it has done for whom, and people who write or
 * watch without a pause would leave no room for orders.
 */
final class Forwarded {

  /** How long an answer is remembered. */
  private static final Duration ANSWER_MEMORY = Duration.ofSeconds(30);

  static final int MOST_ORDERS = 256;
  static final int MOST_WAITING = 4_096;

  private final Map<Question, Order> orders = new HashMap<>();
  private final Set<Question> waiting = new HashSet<>();

  /** By whom, and which of his it is. */
  record Question(NodeId from, long id) {}

  /**
   * An order.
   *
   * @param answer null while it is worked on
   */
  private record Order(@Nullable String answer, Moment at) {}

  /** What was answered before; null: nothing, or it is not remembered. */
  @Nullable String answer(Question question) {
    Order order = orders.get(question);
    return order == null ? null : order.answer();
  }

  /**
   * It is here, perhaps once more.
   *
   * @return whether to work on it now: else that is being done, or there is no room until it is asked again
   */
  boolean begin(Question question, Request request, Moment now) {
    if (isOrder(request.command())) {
      return orders.size() < MOST_ORDERS && orders.putIfAbsent(question, new Order(null, now)) == null;
    }
    return !waits(request) || (waiting.size() < MOST_WAITING && waiting.add(question));
  }

  /** The steps of a roll-out are many, and can be repeated without harm. */
  private static boolean isOrder(Command command) {
    return command.changesTheCluster() && !command.isAboutKeys() && !command.isRepeatable();
  }

  /** The later pages of a watch are there already. */
  private static boolean waits(Request request) {
    boolean later = request.kv() != null && request.kv().after() != null;
    return request.command().changesTheCluster()
        || request.command() == Command.EVENTS
        || request.command() == Command.SIMULATE
        || (request.command() == Command.KV_WATCH && !later);
  }

  void answered(Question question, String answer, Moment now) {
    waiting.remove(question);
    orders.computeIfPresent(question, (_, _) -> new Order(answer, now));
  }

  /** Somebody else did it, and this is the answer. */
  void owes(Question question, String answer, Moment now) {
    orders.put(question, new Order(answer, now));
  }

  /** It is not done here after all: when it is asked again, it is new. */
  void forget(Question question) {
    waiting.remove(question);
    orders.remove(question);
  }

  void step(Moment now) {
    orders.values().removeIf(o -> o.answer() != null && now.since(o.at()).compareTo(ANSWER_MEMORY) > 0);
  }
}
