package dev.koi.node.http;

import dev.koi.config.Configuration;
import dev.koi.config.text.LagAmounts;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What load balancers ask. Each answer comes from this node's event loop, and is 200 or 503. */
final class HealthChecks {

  private static final Duration LIMIT = Duration.ofSeconds(1);

  private final DaemonClient daemon;
  private final GroupName patroniGroup;

  /** A master stays one while its event loop stalls for less than its lease. */
  private final Duration roleLimit;

  HealthChecks(DaemonClient daemon, Configuration configuration) {
    this.daemon = daemon;
    this.patroniGroup = configuration.api().patroniGroup();
    this.roleLimit =
        Stream.concat(
                Stream.of(LIMIT, configuration.time().lease().soft()),
                configuration.groups().sections().values().stream().map(g -> g.lease().soft()))
            .max(Comparator.naturalOrder())
            .orElseThrow();
  }

  CompletableFuture<HttpAnswer> live() {
    return ask(Request.of(Command.LOCAL).summarized(), LIMIT, _ -> HttpAnswer.text(200, "live"));
  }

  CompletableFuture<HttpAnswer> ready() {
    return ask(
        Request.of(Command.LOCAL).summarized(),
        LIMIT,
        local -> {
          if (local.leader() == null) {
            return HttpAnswer.text(503, "This node hears no leader.");
          }
          return local.seen() < local.quorum()
              ? HttpAnswer.text(503, "This node hears too few electors for a quorum.")
              : HttpAnswer.text(200, "ready");
        });
  }

  /**
   * Whether this node has the role, {@link LeaseView#MASTER} or {@link LeaseView#STANDBY}, in the
   * group.
   *
   * @param maxLag how far a standby may be behind its master; null: any distance
   */
  CompletableFuture<HttpAnswer> hasRole(String group, String role, @Nullable String maxLag) {
    Long limit;
    try {
      limit =
          maxLag == null || !role.equals(LeaseView.STANDBY)
              ? null
              : Long.valueOf(LagAmounts.parse(maxLag));
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedFuture(HttpAnswer.text(400, "max_lag: " + e.getMessage()));
    }
    if (!GroupName.isLegal(group)) {
      return CompletableFuture.completedFuture(
          HttpAnswer.text(503, "No group can have this name."));
    }
    return ask(
        Request.ofGroup(Command.LOCAL, group, null),
        roleLimit,
        local -> {
          LeaseView lease = local.lease();
          if (lease == null || !role.equals(lease.role())) {
            return HttpAnswer.text(503, "This node is not a " + role + " of " + group + ".");
          }
          Long lag = lease.lag();
          if (limit == null || (lag != null && lag <= limit)) {
            return HttpAnswer.text(200, role);
          }
          return HttpAnswer.text(
              503,
              lag == null
                  ? "The lag of this standby is not known."
                  : "The lag of this standby is " + lag + ".");
        });
  }

  CompletableFuture<HttpAnswer> patroni(
      PatroniRoutes.Route route, Map<String, List<String>> query) {
    return daemon
        .read(Request.ofGroup(Command.LOCAL, patroniGroup.text(), null), roleLimit)
        .thenApply(answer -> {
          LocalView local = answer.response().local();
          if (local == null) {
            return PatroniRoutes.answer(false, PatroniRoutes.Database.UNKNOWN);
          }
          boolean hearsLeader = local.leader() != null && local.seen() >= local.quorum();
          var database = PatroniRoutes.Database.of(local.lease(), hearsLeader);
          return PatroniRoutes.answer(PatroniRoutes.passes(route, query, database), database);
        });
  }

  private CompletableFuture<HttpAnswer> ask(
      Request request, Duration limit, Function<LocalView, HttpAnswer> judge) {
    return daemon
        .read(request, limit)
        .thenApply(answer -> {
          LocalView local = answer.response().local();
          return local == null
              ? HttpAnswer.text(503, String.valueOf(answer.response().message()))
              : judge.apply(local);
        });
  }
}
