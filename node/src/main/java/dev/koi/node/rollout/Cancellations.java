package dev.koi.node.rollout;

import dev.koi.core.elector.MoveCancellation;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutStep;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.Outcomes;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The orders to cancel. Each is answered once the store says that the roll-out has stopped, and the
 * groups whose moves it has stopped have a master.
 */
final class Cancellations {

  /** It names its roll-out, if one ran, so that it cannot stop a later one. */
  private record Order(
      @Nullable Long rollout,
      List<MoveCancellation> moves,
      Request request,
      Moment until,
      Reply reply) {}

  private final ClusterState state;
  private final Controller controller;
  private final Diary diary;
  private final List<Order> waiting = new ArrayList<>();

  Cancellations(ClusterState state, Controller controller, Diary diary) {
    this.state = state;
    this.controller = controller;
    this.diary = diary;
  }

  void add(
      DefinitionLog log,
      RolloutDriver driver,
      Request request,
      Moment until,
      Moment now,
      Reply reply) {
    Rollout rollout = log.rollout();
    Long running = rollout == null || !rollout.isUnderWay() ? null : Long.valueOf(rollout.id());
    List<MoveCancellation> moves = cancelMoves(log, driver, request, now);
    if (running == null && moves.isEmpty()) {
      reply.with(Response.done("nothing to cancel: no roll-out or operation is running"));
    } else {
      waiting.add(new Order(running, moves, request, until, reply));
    }
  }

  /**
   * Returns the moves and promotions that it has ordered to stop. While a roll-out runs, only its
   * groups are meant.
   */
  List<MoveCancellation> cancelMoves(
      DefinitionLog log, RolloutDriver driver, Request request, Moment now) {
    Situation at = state.situation(now);
    List<MoveCancellation> moves =
        new ArrayList<>(at == null ? List.of() : MoveCancellation.all(at));
    Rollout rollout = log.rollout();
    if (rollout != null && rollout.phase() == Rollout.Phase.RUNNING) {
      List<RolloutStep> steps = driver.steps(rollout);
      moves.removeIf(move -> steps.stream().noneMatch(step -> move.group().equals(step.group())));
    }
    for (MoveCancellation move : moves) {
      String order = "move " + move.group() + " " + state.nameOf(move.to());
      diary.note(
          new NodeReason.Ordered(
              order, request.by(), Objects.requireNonNullElse(request.reason(), "koi cancel")));
      controller.propose(move.order(), now);
    }
    return moves;
  }

  void step(DefinitionStore store, RolloutDriver driver, Situation at) {
    for (Order order : List.copyOf(waiting)) {
      if (order.rollout() != null
          && driver.cancel(order.rollout(), order.request(), at.agreed(), at.now())) {
        continue;
      }
      boolean ended =
          order.moves().stream()
              .allMatch(move ->
                  !state.pending().blocks(move.group())
                      && (order.request().noWait() || move.hasEnded(at)));
      if (ended || !at.now().isBefore(order.until())) {
        waiting.remove(order);
        order.reply().with(ended ? outcome(order, store.log(), at) : Outcomes.notInTime());
      }
    }
  }

  private Response outcome(Order order, DefinitionLog log, Situation at) {
    List<String> lines = new ArrayList<>();
    if (order.rollout() != null) {
      lines.add(DefinitionViews.outcome(log));
    }
    for (MoveCancellation move : order.moves()) {
      if (!move.hasEnded(at)) {
        lines.add(move.words(at) + " is being stopped");
        continue;
      }
      NodeId master = Objects.requireNonNull(at.agreed().group(move.group()).holder()).node();
      lines.add(
          "%s %s, and %s is master"
              .formatted(
                  move.words(at),
                  master.equals(move.from()) ? "has ended" : "was stopped",
                  state.nameOf(master)));
    }
    return Response.done(String.join("\n", lines));
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void close(Response why) {
    waiting.forEach(order -> order.reply().with(why));
    waiting.clear();
  }
}
