package dev.koi.core.rollout;

import static dev.koi.core.rollout.RolloutCluster.option;
import static dev.koi.core.rollout.RolloutCluster.value;
import static java.util.stream.Collectors.toSet;

import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillProgress;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.drill.DrillStep;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.service.DrillFault;
import dev.koi.core.status.Assessment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The drills of a {@link RolloutCluster}. A node does its part at once unless a line says
 * otherwise, and a master answers every fault by a release.
 *
 * <pre>
 *   drill FAULT [group=G] [node=b] [scope=S] [closes=MS] [tiebreak=T] [etcd] [stays-off]
 *   part b STAGE working|forgotten|absent|unprobed|done
 *   part b STAGE failed|refused STEP
 * </pre>
 */
final class PlayedDrill {

  private final Map<String, String[]> parts = new HashMap<>();

  static ReplicaOperations.Outcome resolve(String[] w, Situation at) {
    String group = option(w, "group");
    String node = option(w, "node");
    String closes = option(w, "closes");
    Drill drill =
        Drill.asked(
            value(DrillFault.class, w[1]),
            value(Drill.Scope.class, Objects.requireNonNullElse(option(w, "scope"), "all")),
            closes == null
                ? null
                : new Drill.Schedule(0, at.wallMillis() + Long.parseLong(closes), 0));
    Operation asked =
        Operation.ofDrill(
            group == null ? null : new GroupName(group),
            node == null ? null : new NodeName(node),
            drill);
    return DrillAdmission.resolve(asked, at, facts(w, at));
  }

  private static DrillAdmission.Facts facts(String[] w, Situation at) {
    Set<NodeId> voting = at.heard().electors().stream().map(Peer::id).collect(toSet());
    int heard = at.heard().freshElectors(at.now(), at.settings().patience()).size();
    Tiebreak tiebreak =
        value(Tiebreak.class, Objects.requireNonNullElse(option(w, "tiebreak"), "none"));
    return new DrillAdmission.Facts(
        new Assessment.Electors(
            voting.size(), heard, voting.size() / 2 + 1, false, true, true, voting, tiebreak),
        List.of(w).contains("etcd"),
        node -> List.of(w).contains("stays-off") ? node + " would stay off" : null);
  }

  void direct(String[] w) {
    parts.put(w[1] + value(Drill.Stage.class, w[2]), w);
  }

  DrillProgress progress(String node, Drill drill) {
    String[] w = parts.get(node + drill.stage());
    String state = w == null ? "done" : w[3];
    return switch (state) {
      case "absent" -> null;
      case "done" -> done(new DrillResult.Measure(1_250, true, 7, null));
      case "unprobed" -> done(new DrillResult.Measure(0, false, 0, null));
      default ->
          new DrillProgress(
              value(DrillProgress.State.class, state),
              false,
              null,
              w.length > 4
                  ? new DrillResult.Failure(value(DrillStep.class, w[4]), "exit code 1")
                  : null);
    };
  }

  private static DrillProgress done(DrillResult.Measure measure) {
    return new DrillProgress(DrillProgress.State.DONE, false, measure, null);
  }

  /** The drill as it is stored after the failure. */
  static Drill after(Drill drill, RolloutFailure why) {
    return why instanceof RolloutFailure.DrillFailed(DrillResult result)
        ? drill.failed(result)
        : drill.stopped(((RolloutFailure.DrillStopped) why).returns());
  }

  /** What each result of the drill is bound to. */
  static List<String> proofs(Operation operation, Heard heard) {
    return operation.drill().results().stream()
        .map(result -> {
          Peer peer = heard.called(result.node()).getFirst();
          return Map.of(
                      DrillResult.fingerprint(peer, operation.group()), "the services of ",
                      DrillResult.machineFingerprint(peer, operation.group()), "the machine ")
                  .getOrDefault(result.service(), "nothing of ")
              + result.node();
        })
        .toList();
  }

  static String words(Drill drill) {
    Drill.Leg leg = drill.leg();
    if (leg == null
        || (drill.stage() != Drill.Stage.INSPECT && drill.stage() != Drill.Stage.BACK)) {
      return drill.stage().toString();
    }
    return "%s: failover %d from %s to %s by %s, attempt %d, observed by %s"
        .formatted(
            drill.stage(),
            leg.number(),
            leg.from(),
            leg.to(),
            leg.fault().word(),
            leg.attempt(),
            leg.observer());
  }
}
