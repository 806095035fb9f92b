package dev.koi.node.admin;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.elector.Situation;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.order.OrderType;
import dev.koi.node.admin.order.Plan;
import dev.koi.node.admin.order.Plans;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Orders on the leader: accepted or refused at once, answered when they are done. {@link Plans}
 * says what an order changes, and how to tell that it is done.
 */
public final class OrderHandler implements RequestHandler {

  private final ClusterView cluster;
  private final ClusterState state;
  private final Controller controller;
  private final Diary diary;
  private final Plans plans;
  private final List<Order> pending = new ArrayList<>();

  /**
   * An order that was accepted and is not done yet.
   *
   * @param until when the answer is given up; the order itself goes on
   */
  private record Order(
      Request request, OrderType type, Plan.Accepted plan, Moment until, Reply reply) {

    boolean replaces(Order earlier) {
      return type.equals(earlier.type)
          && type.canConflict(request.command())
          && type.canConflict(earlier.request.command())
          && type.replaces(plan, earlier.plan);
    }
  }

  public OrderHandler(ClusterView cluster, ClusterState state, Controller controller, Diary diary) {
    this.state = state;
    this.controller = controller;
    this.cluster = cluster;
    this.diary = diary;
    this.plans = new Plans(cluster);
  }

  @Override
  public Set<Command> commands() {
    return plans.commands();
  }

  @Override
  public void handle(Request request, Moment until, Moment now, Reply reply) {
    Situation at = cluster.situation(now);
    if (at == null || !mayPropose()) {
      reply.again();
      return;
    }
    switch (plans.plan(request, at)) {
      case Plan.Refused refused -> reply.with(refused.response());
      case Plan.Accepted plan -> {
        OrderType type = plans.typeOf(request.command());
        Order order = new Order(request, type, plan, until, reply);
        supersede(order);
        for (Change change : plan.changes()) {
          if (change instanceof Change.Released r) { // before: then it is still known by its name
            diary.note(
                new ElectorReason.Released(
                    r.group(), r.epoch(), r.incarnation().node(), r.proof()));
          }
          if (request.force()) {
            controller.proposeUnprepared(change, now);
          } else {
            controller.propose(change, now);
          }
        }
        diary.note(new NodeReason.Ordered(type.describe(request), request.by(), request.reason()));
        if (request.noWait()) {
          reply.with(Response.done("accepted: order " + type.describe(request)));
        } else {
          pending.add(order);
        }
      }
    }
  }

  /**
   * Answers what is done, and what is not done in time. With a store an order is agreed some time
   * after it is given; what is agreed before says nothing about it.
   */
  @Override
  public void step(Moment now) {
    for (Order order : List.copyOf(pending)) {
      if (!mayPropose() && Plans.mayBeRepeated(order.request())) {
        pending.remove(order);
        order.reply().again();
        continue;
      }
      Response response = cluster.leads() ? outcome(order, now) : lost();
      if (response != null) {
        pending.remove(order);
        order.reply().with(response);
      }
    }
  }

  /**
   * A leader that is passing the lead on drops every proposal. An order would then seem to be
   * agreed, because none of its changes is pending.
   */
  private boolean mayPropose() {
    ClusterView.StoreMember own = cluster.storeMember();
    return cluster.leads() && (own == null || !own.raft().isTransferringLead());
  }

  /** An order waits for its own changes, never for those of another group. */
  private @Nullable Response outcome(Order order, Moment now) {
    PendingChanges undecided = state.pending();
    boolean agreed = order.plan().changes().stream().noneMatch(undecided::blocks);
    Response done = agreed ? order.plan().completion().check(now) : null;
    if (done != null || now.isBefore(order.until())) {
      return done;
    }
    return cluster.isQuorateLeader(now) ? Outcomes.notInTime() : Outcomes.noQuorum();
  }

  @Override
  public boolean needsLeadership() {
    return !pending.isEmpty();
  }

  @Override
  public void close() {
    pending.forEach(order -> order.reply().with(Outcomes.stopping()));
    pending.clear();
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = atLatest;
    for (Order order : pending) {
      next = next.min(order.until());
    }
    return next;
  }

  private void supersede(Order later) {
    for (Order order : List.copyOf(pending)) {
      if (later.replaces(order)) {
        pending.remove(order);
        order
            .reply()
            .with(Response.refused(Refusal.SUPERSEDED, "a later command replaced this one"));
      }
    }
  }

  private static Response lost() {
    return Response.refused(
        Refusal.NO_LEADER,
        "the leader changed while this was done; koi status shows how far it is");
  }
}
