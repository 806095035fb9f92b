package dev.koi.node.status;

import dev.koi.core.name.GroupName;

/** Says where to change a setting. An edit of koi.conf has no effect on what the definition has. */
final class SettingAdvice {

  private static final String DEFINITION = "the cluster definition, then run `koi apply`";

  private SettingAdvice() {}

  static String correctRunners(ClusterView cluster, GroupName group) {
    return isDefined(cluster, group)
        ? "correct `runners` in " + DEFINITION
        : "correct `runners` and run `koi reconfigure`";
  }

  /** For a group that a runner lacks. A defined group reaches every runner by itself. */
  static String addGroup(ClusterView cluster, GroupName group, String ifLocal) {
    return isDefined(cluster, group)
        ? "wait until the runners have installed the definition (see `koi config history`), or "
            + correctRunners(cluster, group)
        : ifLocal;
  }

  /** The place of the section {@code fence}, and the command that puts an edit into force. */
  static String fenceSection(ClusterView cluster) {
    return cluster.isDefined("fence")
        ? DEFINITION
        : "koi.conf on every elector, then run `koi reconfigure`";
  }

  private static boolean isDefined(ClusterView cluster, GroupName group) {
    return cluster.isDefined("group " + group);
  }
}
