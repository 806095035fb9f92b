package dev.koi.node.port;

import dev.koi.config.GroupsConfig;
import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.Target;
import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.Bundle;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of the cluster definition: its settings, and the folders of its services. The
 * jobs end in the order of the calls.
 */
public interface DefinitionCopy {

  /**
   * Finds what it takes to reach the target, and changes nothing.
   *
   * @param check also test the changed services against this machine
   */
  void plan(Job<Result> job, Target target, Bundle bundle, boolean check);

  /** Writes these parts of a plan: all of them or none, also across a power cut. */
  void install(
      Job<Result> job, Target target, Bundle bundle, boolean settings, List<GroupChange> groups);

  /** Describes this node's own settings and services as a definition. */
  void export(Job<Result> job);

  /**
   * Has the group's replicated service list its backups. That may hang, so it alone is done beside
   * the other calls.
   *
   * @param group null: the only one whose service can
   */
  void listBackups(Job<Result> job, @Nullable String group);

  /** What came of a call. */
  sealed interface Result {}

  /**
   * A plan.
   *
   * @param changed the groups whose services an earlier run has changed for this target
   * @param groups those of the new settings; null unless the settings change
   */
  record Planned(NodePlan plan, List<GroupName> changed, @Nullable GroupsConfig groups)
      implements Result {}

  /** The files are on disk. */
  record Installed() implements Result {}

  /** The node's definition, and what it leaves out. */
  record Exported(Bundle bundle, List<String> warnings) implements Result {}

  /** The backups. */
  record Listed(BackupsView view) implements Result {}

  /** The call could not be carried out. */
  record Failed(String why) implements Result {}
}
