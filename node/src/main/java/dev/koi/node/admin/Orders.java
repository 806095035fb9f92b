package dev.koi.node.admin;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ElectionSide;
import dev.koi.node.events.Diary;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Orders on the leader: accepted or refused at once, answered when they are done. What an order is to
 * change is {@link Plans}' business, whether it is done {@link Outcomes}'.
 */
public final class Orders implements RequestHandler {

  private final ClusterView cluster;
  private final ElectionSide election;
  private final Diary diary;
  private final Plans plans;
  private final Outcomes outcomes;
  private final List<Order> pending = new ArrayList<>();

  public Orders(ClusterView cluster, ElectionSide election, Diary diary) {
    this.election = election;
    this.cluster = cluster;
    this.diary = diary;
    this.plans = new Plans(cluster);
    this.outcomes = new Outcomes(cluster);
  }

  @Override
  public Set<Command> commands() {
    return Set.of(
        Command.PROMOTE, Command.DEMOTE, Command.ELECT, Command.START, Command.STOP, Command.RECOVER,
        Command.CONFIRM_DEAD, Command.MAINTENANCE);
  }

  @Override
  public void handle(Request request, Moment until, Moment now, Reply reply) {
    Consumer<Response> answer = reply::with;
    Agreed agreed = cluster.agreed();
    if (agreed.maintenance() && request.command() != Command.MAINTENANCE) {
      answer.accept(
          Response.refused(
              Refusal.MAINTENANCE,
              "the cluster is in maintenance and no script runs: koi maintenance off comes first"));
      return;
    }
    switch (plans.plan(request, now)) {
      case Plan.Refused refused -> answer.accept(refused.response());
      case Plan.Accepted plan -> {
        Order order = new Order(request, plan, until, answer);
        supersede(order);
        for (Change change : plan.changes()) {
          if (change instanceof Change.Released r) { // before: then it is still known by its name
            diary.note(
                new ElectorReason.Released(r.group(), r.epoch(), r.incarnation().node(), r.proof()));
          }
          election.commit(change, now);
        }
        diary.note(new NodeReason.Ordered(words(request), request.by(), request.reason()));
        if (request.noWait()) {
          answer.accept(Response.done("accepted: order " + words(request)));
        } else {
          pending.add(order);
        }
      }
    }
  }

  /**
   * Answers what is done, and what is not done in time. With a store an order is agreed some time after it
   * is given; what is agreed before says nothing about it.
   */
  @Override
  public void step(Moment now) {
    boolean settled = election.agreement().isSettled();
    for (Order order : List.copyOf(pending)) {
      boolean leads = cluster.leads();
      if (leads && !settled && now.isBefore(order.until())) {
        continue;
      }
      Response response = leads ? outcomes.outcome(order, now) : lost();
      if (response != null) {
        pending.remove(order);
        order.answer().accept(response);
      }
    }
  }

  @Override
  public void close() {
    pending.forEach(order -> order.answer().accept(Outcomes.stopping()));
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
      if (order.isReplacedBy(later)) {
        pending.remove(order);
        order
            .answer()
            .accept(Response.refused(Refusal.SUPERSEDED, "a later order took this one's place"));
      }
    }
  }

  private static Response lost() {
    return Response.refused(
        Refusal.NO_LEADER, "the leader changed while this was done; koi status shows how far it is");
  }

  private static String words(Request request) {
    String node = request.node() == null ? "" : " " + request.node();
    String on = request.on() == null ? "" : request.on() ? " on" : " off";
    return request.command().word() + node + on;
  }

  /** How long an answer waits unless it is told otherwise: the scripts' budget and 10 s. */
  static Duration budget(Self self, Command command) {
    var service = self.configuration().service();
    Duration scripts =
        switch (command) {
          default -> Duration.ZERO;
          case PROMOTE, DEMOTE, ELECT -> service.demoteTimeout().plus(service.promoteTimeout());
          case STOP -> service.demoteTimeout().plus(service.stopTimeout());
          case START -> service.startTimeout();
          case RECOVER -> service.stopTimeout().plus(service.startTimeout());
          // An inside that begins anew demotes and stops first.
          case RECONFIGURE ->
              service.demoteTimeout().plus(service.stopTimeout()).plus(self.electorWait());
        };
    return scripts.plus(Duration.ofSeconds(10));
  }
}
