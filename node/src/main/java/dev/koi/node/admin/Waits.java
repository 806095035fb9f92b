package dev.koi.node.admin;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.message.GroupReport;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.order.Plans;
import dev.koi.node.base.Self;
import dev.koi.node.quorum.StoreTrouble;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.EtcdProblems;
import dev.koi.node.status.EventList;
import dev.koi.node.status.LostQuorum;
import dev.koi.wire.api.Access;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Command.AnsweredBy;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How long a question waits for whom it was passed on to, and what is said when nobody answered. */
final class Waits {

  /** A status waits this long for the leader before this node shows its own view. */
  private static final Duration STATUS_PATIENCE = Duration.ofMillis(400);

  /** Only the leader can show the definition, and a large one comes in many pages. */
  private static final Duration DEFINITION_PATIENCE = Duration.ofSeconds(5);

  /** A read of the store waits this long for a leader, or less if it says so: one is elected sooner. */
  private static final Duration STORE_PATIENCE = Duration.ofSeconds(5);

  private final ClusterView cluster;
  private final Plans plans;

  Waits(ClusterView cluster) {
    this.cluster = cluster;
    this.plans = new Plans(cluster);
  }

  Duration patience(Request request) {
    if (request.command() == Command.KV_WATCH) {
      return Request.LONGEST_WATCH.plus(reads(request));
    }
    if (StoreDesk.isFor(request) && !request.command().changesTheCluster()) {
      return reads(request);
    }
    if (request.command() == Command.EVENTS && cluster.leader() != null) {
      return EventList.patience(request).plus(STATUS_PATIENCE);
    }
    if (request.command() == Command.SIMULATE && cluster.leader() != null) {
      return ExplainHandler.waitForServices(request).plus(STATUS_PATIENCE);
    }
    if (request.command() == Command.EXPORT || request.command() == Command.CONFIG_HISTORY) {
      return DEFINITION_PATIENCE;
    }
    if (request.command().access() == Access.READ) {
      return STATUS_PATIENCE;
    }
    return request.timeoutMillis() > 0
        ? Duration.ofMillis(request.timeoutMillis())
        : budget(request);
  }

  /** How long an order's answer waits unless it is told otherwise: the scripts' budget and 10 s. */
  private Duration budget(Request request) {
    Self self = cluster.self();
    Command command = request.command();
    Configuration.Service service = self.configuration().service();
    Duration scripts =
        switch (command) {
          case PACKAGE_STOP, PACKAGE_REMOVE -> service.demoteTimeout().plus(service.stopTimeout());
          case CANCEL -> service.demoteTimeout().plus(service.promoteTimeout());
          case PACKAGE_RUN -> service.stopTimeout().plus(service.startTimeout());
          // A reload that restarts the services demotes and stops them first.
          case RECONFIGURE -> service.demoteTimeout().plus(service.stopTimeout()).plus(self.electorWait());
          default ->
              plans.commands().contains(command)
                  ? plans.typeOf(command).scriptBudget(command, service)
                  : Duration.ZERO;
        };
    Duration packages = scripts.isZero() ? scripts : packageBudget(request.group());
    boolean moves = command == Command.MOVE || command == Command.PROMOTE || command == Command.DRAIN;
    Duration preparing = moves ? prepareBudget(request.group()) : Duration.ZERO;
    return scripts.plus(packages).plus(preparing).plus(Duration.ofSeconds(10));
  }

  private Duration prepareBudget(@Nullable String group) {
    return cluster.heard().peers().values().stream()
        .flatMap(peer -> Groups.reports(peer).stream())
        .filter(report -> group == null || report.group().text().equals(group))
        .map(GroupReport::prepareTimeout)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** A control script has time-outs of its own, which its lease covers: once to stop, once to start. */
  private Duration packageBudget(@Nullable String group) {
    return cluster.agreed().spec().groups().entrySet().stream()
        .filter(entry -> group == null || entry.getKey().text().equals(group))
        .map(Map.Entry::getValue)
        .filter(spec -> spec.type() == GroupSpec.Type.PACKAGE && !spec.removed())
        .map(spec -> spec.timing().electorWait().multipliedBy(2))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private Response withoutEtcd(Request request, @Nullable StoreTrouble trouble) {
    Finding cause =
        trouble == null
            ? ProblemKind.ETCD_UNAVAILABLE.of(
                "no leader answered through etcd in time", "run `koi status` on an elector")
            : EtcdProblems.finding(trouble, cluster.self().configuration().cluster().etcd());
    return Response.refused(
        cluster.leader() == null ? Refusal.NO_LEADER : Refusal.NO_QUORUM,
        cause.text()
            + (request.command().changesTheCluster() ? "; it may be done yet" : "")
            + "\nnext: "
            + cause.next());
  }

  private static Duration reads(Request request) {
    Duration asked = Duration.ofMillis(request.timeoutMillis());
    return asked.isZero() || asked.compareTo(STORE_PATIENCE) > 0 ? STORE_PATIENCE : asked;
  }

  Response unanswered(Request request, Moment now) {
    if (cluster.usesEtcd() && request.command().answeredBy() != AnsweredBy.NODE) {
      StoreTrouble trouble = cluster.storeTrouble(now);
      if (trouble != null || StoreDesk.isFor(request)) {
        return withoutEtcd(request, trouble);
      }
    }
    if (request.command() == Command.MEMBER_PROMOTE && cluster.leader() != null) {
      return Response.refused(
          Refusal.FAILED,
          "in time %s neither had everything nor a vote; koi member list shows how far it is, and whether"
                  .formatted(request.node())
              + " it is heard\nnext: promote it once it has caught up");
    }
    if (StoreDesk.isFor(request)) {
      return Response.refused(
          cluster.leader() == null ? Refusal.NO_LEADER : Refusal.NO_QUORUM,
          "too few members of the store answered in time; "
              + (request.command().changesTheCluster() ? "it may be done yet" : "nothing is known for sure")
              + " (koi status says who is not heard)");
    }
    if (request.command().answeredBy() == AnsweredBy.NODE) {
      return Response.refused(
          Refusal.NOT_IN_TIME, request.node() + " did not answer in time; it may go on");
    }
    String next = "\nnext: " + LostQuorum.advice(cluster, now);
    if (cluster.leads()) {
      return Response.refused(
          Refusal.NO_QUORUM, "too few electors were heard in time; nothing is changed" + next);
    }
    return cluster.leader() == null
        ? Response.refused(Refusal.NO_LEADER, "no leader is heard" + next)
        : Response.refused(Refusal.NOT_IN_TIME, "the leader did not answer in time; it may go on");
  }
}
