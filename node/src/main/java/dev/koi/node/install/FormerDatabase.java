package dev.koi.node.install;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.rollout.Target;
import dev.koi.node.real.RealDisk;
import dev.koi.node.state.Memory;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.StateCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Finds a database that would inherit the positions of another. Each node keeps them by group, and
 * takes lower ones for lost data, so that the group would get no master.
 */
final class FormerDatabase {

  private FormerDatabase() {}

  /**
   * Checks a service that gets this data folder.
   *
   * @param installed the data folders of the node's services, by their places
   */
  static void check(
      CopyPlan plan, ServicePlan service, String template, Path data, Map<String, Path> installed)
      throws TemplateException, IOException {
    GroupName group = service.group();
    if (plan.target.mode() != Target.Mode.ROLL_OUT || !hasHeldData(plan.node, group)) {
      return;
    }
    for (InstalledService former : InstalledService.in(group, service.groupFolder()).values()) {
      if (former.options().replication() == null) {
        continue;
      }
      Path formerData = installed.get(group + "/" + former.name());
      if (formerData == null || formerData.equals(data) || former.template().equals(template)) {
        return;
      }
      throw new TemplateException(
          ("the replica set of group %s belongs to its %s, so %s would get no master there. Put it"
                  + " into a group with a new name, such as `group %1$s2 { service %s { ... } }`.")
              .formatted(group, former.template(), template, service.change().service()));
    }
    if (!joinsAsRunner(plan.node, group)) {
      plan.caution(
          ("group %s has had a database, and may get no master until you run `koi elect --group"
                  + " %1$s --accept-data-loss`; put a different database into a new group")
              .formatted(group));
    }
  }

  /** Such a node follows the master that the group has. */
  private static boolean joinsAsRunner(LocalNode node, GroupName group) {
    var running = node.running().configuration();
    return running.groups().sections().containsKey(group)
        && !node.folders(running).containsKey(group);
  }

  private static boolean hasHeldData(LocalNode node, GroupName group) throws IOException {
    Path file = Path.of(node.running().configuration().node().stateDir(), Memory.FILE);
    byte[] saved = RealDisk.peek(file);
    try {
      DataRecord data = saved == null ? null : StateCodec.decode(saved).replicas().get(group);
      return data != null && !data.lineage().equals(Epoch.NONE);
    } catch (DamagedState e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }
}
