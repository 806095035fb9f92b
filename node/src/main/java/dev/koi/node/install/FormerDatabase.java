package dev.koi.node.install;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import dev.koi.node.real.RealDisk;
import dev.koi.node.state.Memory;
import dev.koi.services.template.DataFolder;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.StateCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds a database that would inherit the positions of another. Each node keeps them by group, and
 * takes lower ones for lost data, so that the group would get no master.
 */
final class FormerDatabase {

  /** The lineage, the template and the data folder. */
  private static final int NOTE_LINES = 3;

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
    if (plan.target.mode() != Target.Mode.ROLL_OUT) {
      return;
    }
    Epoch lineage = lineage(plan.node, group);
    if (lineage.equals(Epoch.NONE)) {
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
      throw refusal(service, template, "its " + former.template());
    }
    if (joinsAsRunner(plan.node, group)) {
      return;
    }
    Path file = noteFile(plan.node, group);
    List<String> note = Files.exists(file) ? Files.readAllLines(file) : List.of();
    // With another lineage, the group has had a database since, of which there is no note.
    if (note.size() == NOTE_LINES
        && note.get(0).equals(Long.toString(lineage.number()))
        && !note.get(1).equals(template)
        && !note.get(2).equals(data.toString())) {
      throw refusal(service, template, "its former " + note.get(1));
    }
    plan.caution(
        ("group %s has had a database, and may get no master until you run `koi elect --group"
                + " %1$s --accept-data-loss`; put a different database into a new group")
            .formatted(group));
  }

  private static TemplateException refusal(ServicePlan service, String template, String owner) {
    return new TemplateException(
        ("the replica set of group %s belongs to %s, so %s would get no master there. Put it"
                + " into a group with a new name, such as `group %1$s2 { service %s { ... } }`.")
            .formatted(service.group(), owner, template, service.change().service()));
  }

  /** Says which database the positions of the group belong to, after that has been removed. */
  static Path noteFile(LocalNode node, GroupName group) {
    return node.copyFolder().resolve("former-database-of-" + group);
  }

  /** The text of that file; null unless this removes a template's database that has held data. */
  static @Nullable String note(LocalNode node, ServicePlan service) throws IOException {
    InstalledService removed = service.installed();
    if (removed == null
        || service.change().kind() != ServiceChange.Kind.REMOVE
        || service.change().scope() != ServiceChange.Scope.ALL_NODES) {
      return null;
    }
    Epoch lineage = lineage(node, service.group());
    Path data = lineage.equals(Epoch.NONE) ? null : DataFolder.ofInstalled(removed.path());
    return data == null ? null : lineage.number() + "\n" + removed.template() + "\n" + data + "\n";
  }

  /** Such a node follows the master that the group has. */
  private static boolean joinsAsRunner(LocalNode node, GroupName group) {
    var running = node.running().configuration();
    return running.groups().sections().containsKey(group)
        && !node.folders(running).containsKey(group);
  }

  /** {@link Epoch#NONE} if this node has never held data of the group. */
  private static Epoch lineage(LocalNode node, GroupName group) throws IOException {
    Path file = Path.of(node.running().configuration().node().stateDir(), Memory.FILE);
    byte[] saved = RealDisk.peek(file);
    try {
      DataRecord data = saved == null ? null : StateCodec.decode(saved).replicas().get(group);
      return data == null ? Epoch.NONE : data.lineage();
    } catch (DamagedState e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }
}
