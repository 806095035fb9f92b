package dev.koi.node.drill;

import dev.koi.config.Configuration;
import dev.koi.config.FenceAgent;
import dev.koi.core.drill.DrillProofs;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.status.DefinitionFindings;
import dev.koi.wire.api.ProofView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Words what drills have proven, for status. */
public final class DrillViews {

  private DrillViews() {}

  public static List<ProofView> proofs(DrillProofs proofs, Situation at, GroupName group) {
    return proofs.standings(at, group).stream()
        .map(each -> ProofView.of(each.result(), each.state()))
        .toList();
  }

  public static List<Finding> findings(DrillProofs proofs, Situation at, GroupName group) {
    List<Finding> findings = new ArrayList<>();
    List<DrillProofs.Standing> standings = proofs.standings(at, group);
    for (DrillProofs.Standing each : standings) {
      DrillResult result = each.result();
      DrillResult.Failure failure = result.failure();
      if (failure != null) {
        String next =
            failure.step().isHarmless()
                ? "correct that; koi checks it again every 30 s"
                : "correct that, and run `koi drill %s%s`"
                    .formatted(group, result.isOfBackup() ? " --only backup" : "");
        if (failure.step().connects()) {
          next += "; if the service was only slow, raise its `probe_timeout`";
        }
        findings.add(DefinitionFindings.failedDrill(group, result.words(), next));
      }
    }
    String next = "run `koi drill " + group + "`";
    if (standings.stream().anyMatch(each -> each.state() == DrillProofs.State.OLD)) {
      long days = Duration.ofMillis(proofs.maxAgeMillis()).toDays();
      String text = "a proof of %s is older than %d days".formatted(group, days);
      findings.add(ProblemKind.DRILL_OUTDATED.of(text, next).inGroup(group));
    }
    if (standings.stream().anyMatch(each -> each.state() == DrillProofs.State.CHANGED)) {
      String text = "the services or machines of " + group + " have changed since a drill";
      findings.add(ProblemKind.DRILL_OUTDATED.of(text, next).inGroup(group));
    }
    return findings;
  }

  /** Why the node would not come back by itself after it was fenced; null if it would. */
  public static @Nullable String fenceObstacle(Configuration.@Nullable Fence fence, NodeName node) {
    FenceAgent agent = fence == null ? null : fence.agents().get(node);
    if (fence == null || !fence.covers(node)) {
      return "the leader has no fence agent for " + node;
    }
    if (agent == null) {
      return "koi cannot know whether fence.command switches %s on again".formatted(node);
    }
    return agent.action().equals("reboot") || fence.disk(node) != null
        ? null
        : "with `action off`, a person would have to switch %s on again".formatted(node);
  }
}
