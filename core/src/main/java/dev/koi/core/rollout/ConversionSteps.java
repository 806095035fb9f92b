package dev.koi.core.rollout;

import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the steps of a conversion, and what they mean for the clients. */
final class ConversionSteps {

  private ConversionSteps() {}

  static List<RolloutStep> plan(Operation operation) {
    Upgrade upgrade = Objects.requireNonNull(operation.upgrade());
    NodeName node = Objects.requireNonNull(operation.node());
    return Stream.of(
            "prepare version " + upgrade.to() + " on all nodes",
            "pause the poolers, and stop the group",
            upgrade.link() ? "convert the data" : "convert a copy of the data",
            "promote version " + upgrade.to(),
            "complete the upgrade, while the clients go on",
            "wait until the standbys are copied")
        .map(action -> new RolloutStep(node, operation.group(), action, RolloutStep.State.WAITING))
        .toList();
  }

  /** The steps, as far as they are. */
  static List<RolloutStep> of(RolloutTurn turn, boolean finished) {
    Operation operation = Objects.requireNonNull(turn.target.operation());
    GroupName group = Objects.requireNonNull(operation.group());
    NodeName name = Objects.requireNonNull(operation.node());
    RolloutTurn.Node node = turn.named(name);
    int current =
        switch (Objects.requireNonNull(operation.upgrade()).stage()) {
          case DESCRIBE, NODES, PREPARE -> 0;
          case STOP -> 1;
          case CONVERT -> 2;
          case GRANT, WITHDRAW, FOLLOW -> 3;
          case FINISH -> node == null || node.plan().change(group) != null ? 4 : 5;
        };
    boolean absent = turn.undecided.stream().noneMatch(peer -> peer.card().name().equals(name));
    String own = node != null ? node.progress().note() : absent ? "waiting for " + name : null;
    String note = current == 5 ? turn.problemBeside(name, group).orElse(own) : own;
    return RolloutStep.asFarAs(plan(operation), finished ? Integer.MAX_VALUE : current, note);
  }

  /** What the user must agree to. */
  static List<String> interruptions(Situation at, Operation operation, Collection<NodePlan> plans) {
    Upgrade upgrade = Objects.requireNonNull(operation.upgrade());
    GroupName group = Objects.requireNonNull(operation.group());
    List<UpgradeOffer> offers =
        plans.stream().flatMap(plan -> Stream.ofNullable(plan.upgrade())).toList();
    UpgradeOffer master =
        offers.stream()
            .filter(offer -> offer.node().equals(operation.node()))
            .findFirst()
            .orElse(null);
    List<String> texts = new ArrayList<>();
    texts.add(
        "group %s stops %s%s"
            .formatted(
                group,
                lasting(master == null ? null : master.pauseSeconds()),
                upgrade.link()
                    ? ""
                    : ", in which all data is copied, because no standby is current"));
    if (plans.stream().filter(plan -> plan.change(group) != null).count() > 1) {
      texts.add(
          "only %s has current data until a standby is copied, %s%s"
              .formatted(
                  operation.node(),
                  lasting(master == null ? null : master.copySeconds()),
                  blocks(at, group)
                      ? ", and writes wait that long, as `without_standbys block` demands"
                      : ""));
    }
    return texts;
  }

  private static boolean blocks(Situation at, GroupName group) {
    for (Peer peer : at.heard().reporting(group)) {
      GroupReport report = peer.group(group);
      ReplicaReport replica = report == null ? null : report.replica();
      if (replica != null && at.agreed().group(group).isHeldBy(peer.id())) {
        return replica.policy().blocks();
      }
    }
    return false;
  }

  private static String lasting(@Nullable Long seconds) {
    if (seconds == null) {
      return "for an unknown time";
    }
    return "for about " + (seconds < 120 ? seconds + " s" : Math.ceilDiv(seconds, 60) + " min");
  }
}
