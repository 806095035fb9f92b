package dev.koi.node.admin;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.elector.Situation;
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
import dev.koi.wire.config.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Orders on the leader: accepted or refused at once, answered when they are done. {@link Plans} says
 * what an order changes, and how to tell that it is done.
 */
public final class Orders implements RequestHandler {

  private final ClusterView cluster;
  private final ElectionSide election;
  private final Diary diary;
  private final Plans plans;
  private final List<Order> pending = new ArrayList<>();

  public Orders(ClusterView cluster, ElectionSide election, Diary diary) {
    this.election = election;
    this.cluster = cluster;
    this.diary = diary;
    this.plans = new Plans(cluster);
  }

  @Override
  public Set<Command> commands() {
    return Set.of(
        Command.PROMOTE, Command.DEMOTE, Command.ELECT, Command.START, Command.STOP, Command.RECOVER,
        Command.CONFIRM_DEAD, Command.MAINTENANCE, Command.MOVE, Command.DRAIN, Command.UNDRAIN,
        Command.REPLICA_FORGET);
  }

  @Override
  public void handle(Request request, Moment until, Moment now, Reply reply) {
    Consumer<Response> answer = reply::with;
    Situation at = cluster.situation(now);
    if (at == null) {
      reply.again();
      return;
    }
    switch (plans.plan(request, at)) {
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
    for (Order order : List.copyOf(pending)) {
      Response response = cluster.leads() ? outcome(order, now) : lost();
      if (response != null) {
        pending.remove(order);
        order.answer().accept(response);
      }
    }
  }

  /** An order waits for its own changes, never for those of another group. */
  private @Nullable Response outcome(Order order, Moment now) {
    PendingChanges undecided = election.agreement().pending();
    boolean agreed = order.plan().changes().stream().noneMatch(undecided::blocks);
    Response done = agreed ? order.plan().completion().check(now) : null;
    if (done != null || now.isBefore(order.until())) {
      return done;
    }
    return cluster.isQuorateLeader(now) ? Outcomes.notInTime() : Outcomes.noQuorum();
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
            .accept(Response.refused(Refusal.SUPERSEDED, "a later command replaced this one"));
      }
    }
  }

  private static Response lost() {
    return Response.refused(
        Refusal.NO_LEADER, "the leader changed while this was done; koi status shows how far it is");
  }

  private static String words(Request request) {
    return wordsWithoutFlags(request) + (request.acceptDataLoss() ? " --accept-data-loss" : "");
  }

  private static String wordsWithoutFlags(Request request) {
    String node = request.node() == null ? "" : " " + request.node();
    String on = request.on() == null ? "" : request.on() ? " on" : " off";
    String group = request.group() == null ? "" : " " + request.group();
    if (request.command().needsGroup()) {
      return request.command().word() + group + node;
    }
    String scope = group.isEmpty() ? "" : " --group" + group;
    if (request.command() != Command.MAINTENANCE) {
      return request.command().word() + node + scope;
    }
    String duration =
        request.forMillis() == 0 ? "" : " --for " + Durations.text(Duration.ofMillis(request.forMillis()));
    return request.command().word() + on + scope + (node.isEmpty() ? "" : " --node" + node) + duration;
  }

  /** How long an answer waits unless it is told otherwise: the scripts' budget and 10 s. */
  static Duration budget(ClusterView cluster, Request request) {
    Self self = cluster.self();
    Command command = request.command();
    var service = self.configuration().service();
    Duration scripts =
        switch (command) {
          default -> Duration.ZERO;
          case PROMOTE, MOVE, DRAIN, DEMOTE, ELECT ->
              service.demoteTimeout().plus(service.promoteTimeout());
          case STOP, PACKAGE_STOP, PACKAGE_REMOVE -> service.demoteTimeout().plus(service.stopTimeout());
          case START -> service.startTimeout();
          case RECOVER, PACKAGE_RUN -> service.stopTimeout().plus(service.startTimeout());
          // An inside that begins anew demotes and stops first.
          case RECONFIGURE ->
              service.demoteTimeout().plus(service.stopTimeout()).plus(self.electorWait());
        };
    Duration packages = scripts.isZero() ? scripts : packageBudget(cluster, request.group());
    return scripts.plus(packages).plus(Duration.ofSeconds(10));
  }

  /** A control script has time-outs of its own, which its lease covers: once to stop, once to start. */
  private static Duration packageBudget(ClusterView cluster, @Nullable String group) {
    return cluster.agreed().spec().groups().entrySet().stream()
        .filter(entry -> group == null || entry.getKey().text().equals(group))
        .map(Map.Entry::getValue)
        .filter(spec -> spec.type() == GroupSpec.Type.PACKAGE && !spec.removed())
        .map(spec -> spec.timing().electorWait().multipliedBy(2))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }
}
