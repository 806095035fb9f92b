package dev.koi.core.rollout;

import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.drill.DrillStep;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.DrillFault;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How it can be seen without another drill that the cause of a failure is gone. */
public final class DrillRepairs {

  private DrillRepairs() {}

  /** Whether a node whose promotion failed has become a healthy master since. */
  public static boolean isPromotedSince(Situation at, GroupName group, DrillResult result) {
    Peer master = new DrillAdmission(at, group).master();
    return step(result) == DrillStep.PROMOTE
        && master != null
        && master.card().name().equals(result.node())
        && at.agreed().group(group).epoch().isAfter(result.epoch())
        && GroupHealth.of(at, group, master).state() == GroupHealth.State.HEALTHY;
  }

  /** What repeats the checks of a standby; null if the failure is another, or they cannot run. */
  public static @Nullable Operation recheck(Situation at, GroupName group, DrillResult result) {
    DrillAdmission cluster = new DrillAdmission(at, group);
    Peer master = cluster.master();
    Peer standby = cluster.heard(result.node());
    if (!step(result).isHarmless()
        || master == null
        || standby == null
        || !cluster.standbys().contains(standby)
        || at.agreed().maintenance(group)) {
      return null;
    }
    NodeName from = master.card().name();
    NodeName to = result.node();
    Drill.Leg leg = new Drill.Leg(0, to, 1, DrillFault.MOVE, from, to, standby.id(), from, 0);
    Drill drill = Drill.asked(DrillFault.MOVE, Drill.Scope.FAILOVER, null);
    return Operation.ofDrill(group, to, drill.with(leg, Epoch.NONE).in(Drill.Stage.INSPECT));
  }

  private static DrillStep step(DrillResult result) {
    return Objects.requireNonNull(result.failure()).step();
  }
}
