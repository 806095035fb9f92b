package dev.koi.core.status;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.DependencyObstacle.Cause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether applications may use a service, by what its master has reported to the leader. */
public final class Usability {

  private static final List<String> AWAITS_RESTORE =
      List.of("DATABASE_AWAITS_RESTORE", "POSTGRESQL_STANZA_FOREIGN");

  private Usability() {}

  /** Why they may not; null if they may. */
  public static @Nullable Cause obstacle(Situation at, Dependency wanted) {
    GroupName group = wanted.place().group();
    GroupState state = at.agreed().group(group);
    Holder holder = state.holder();
    if (holder == null) {
      return Cause.NO_MASTER;
    }
    Peer master = at.heard().peer(holder.incarnation());
    GroupReport report = master == null ? null : master.group(group);
    if (at.agreed().maintenance(group)) {
      // No status runs, so the last one stands. The master may serve on without its daemon.
      return report == null || !report.resting() ? null : obstacle(report, wanted);
    }
    Held held = report == null ? null : report.held();
    if (master == null
        || report == null
        || held == null
        || !master.isFresh(at.now(), at.settings().patience())
        || !held.epoch().equals(state.epoch())
        || held.phase() != Held.Phase.PROMOTED) {
      return Cause.NO_MASTER;
    }
    if (state.recall() != null || held.continuity() != Held.Continuity.STEADY) {
      return Cause.INTERRUPTED;
    }
    return obstacle(report, wanted);
  }

  private static @Nullable Cause obstacle(GroupReport report, Dependency wanted) {
    ServiceName name = wanted.place().service();
    ServiceReport service =
        report.services().stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElse(null);
    if (service == null) {
      return Cause.NO_SUCH_SERVICE;
    }
    if (report.waits(name) && report.has(ProblemKind.SERVICE_AWAITS_RESTORE)) {
      return Cause.AWAITS_RESTORE;
    }
    if (report.waits(name) || service.failed() || service.state() != ServiceState.PROMOTED) {
      return Cause.NOT_RUNNING;
    }
    if (wanted.token() == null) {
      return null;
    }
    String token = report.replica() == null ? null : report.replica().facts().usable();
    if (token == null) {
      return report.problems().stream().anyMatch(p -> AWAITS_RESTORE.contains(p.finding().code()))
          ? Cause.AWAITS_RESTORE
          : Cause.NOT_READY;
    }
    return wanted.token().equals(Dependency.ANY_TOKEN) || wanted.token().equals(token)
        ? null
        : Cause.OTHER_LOGIN;
  }
}
