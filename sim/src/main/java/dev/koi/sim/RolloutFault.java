package dev.koi.sim;

import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A fault that the cluster has before a command is given, and until its roll-out has ended. */
final class RolloutFault {

  private final List<SimNode> nodes;

  /** The standby on which the group's service fails; null if the certificate has expired. */
  final @Nullable SimNode broken;

  private RolloutFault(List<SimNode> nodes, @Nullable SimNode broken) {
    this.nodes = nodes;
    this.broken = broken;
  }

  /** No standby can connect to a master until that has other files. */
  static RolloutFault expiredCertificate(Stage stage) {
    stage.nodes().forEach(node -> copy(node).expired = copy(node).files(GroupName.DEFAULT));
    return new RolloutFault(stage.nodes(), null);
  }

  /** No change helps this standby. */
  static RolloutFault brokenStandby(SimNode standby, GroupName group) {
    copy(standby).broken = group;
    return new RolloutFault(List.of(standby), standby);
  }

  /** Begins one with which a good change can succeed; null if this world has none. */
  static @Nullable RolloutFault draw(Stage stage, boolean replicated, Chance own) {
    GroupName group = replicated ? GroupName.DEFAULT : RolloutShape.NAMED;
    List<SimNode> standbys =
        stage.nodes().stream()
            .filter(node -> node.isRunner() && node != stage.master(group))
            .toList();
    if (replicated) {
      return expiredCertificate(stage);
    }
    return standbys.size() < 2 ? null : brokenStandby(own.pick(standbys), group);
  }

  void end() {
    for (SimNode node : nodes) {
      copy(node).expired = null;
      copy(node).broken = null;
    }
  }

  private static SimCopy copy(SimNode node) {
    return Objects.requireNonNull(node.installation().copy);
  }
}
