package dev.koi.node.install;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.ConversionProcedure;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import dev.koi.services.FolderScan;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.template.DataFolder;
import dev.koi.services.template.NewService;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Refuses a change that would leave a database without its data, or give the data two servers. */
final class DataCheck {

  private static final String IN_TWO_STEPS =
      " To rename a service or change its group, remove it first, then add it with `data` set to"
          + " its old folder.";

  private static final int MAX_NOTE_BYTES = 8192;

  private final CopyPlan plan;

  /** The data folders of the services that were checked before, by their places. */
  private final Map<String, Path> planned = new TreeMap<>();

  private @Nullable Map<String, Path> installed;

  DataCheck(CopyPlan plan) {
    this.plan = plan;
  }

  /** Returns whether the service gets a data folder that it did not have. */
  boolean check(ServicePlan service, RenderedService wanted) throws TemplateException, IOException {
    NewService templated = wanted.templated();
    Path after =
        templated == null ? null : DataFolder.of(templated.template(), wanted.conf().options());
    if (after == null) {
      return false;
    }
    if (wanted.conf().options().replication() == null) {
      throw new TemplateException(
          "replicated: it must stay true, or a node with old data could become master");
    }
    Path before = installed().get(service.place());
    if (after.equals(before)
        || (before != null && Procedure.of(plan.target) instanceof ConversionProcedure)) {
      return false;
    }
    if (before != null
        && plan.target.mode() != Target.Mode.ROLL_OUT
        && (isUpgradeOf(after, before) || isUpgradeOf(before, after))) {
      return false; // The node was absent when a conversion ended or was taken back.
    }
    FormerDatabase.check(plan, service, wanted.template(), after, installed());
    if (before != null && isUpgradeOf(before, after) && Files.isDirectory(before)) {
      throw new TemplateException(
          ("data: `koi replica upgrade` has replaced %s by %s, and the old version would lack all"
                  + " later writes. Take this service's parameters from what `koi export` prints.")
              .formatted(after, before));
    }
    if (before != null && Files.isDirectory(before) && !FolderScan.list(before).isEmpty()) {
      throw new TemplateException(
          ("data: its data is in %1$s, and koi does not move it to %2$s. Do that node by node: `koi"
                  + " stop %3$s`, move the folder, `koi service set %4$s data=%2$s --node %3$s"
                  + " --group %5$s --cluster`, `koi start %3$s`.")
              .formatted(
                  before, after, plan.node.name(), service.change().service(), service.group()));
    }
    Map<String, Path> others = new TreeMap<>(installed());
    checkRemoved(service, wanted.template(), after, others);
    others.putAll(planned);
    for (Map.Entry<String, Path> other : others.entrySet()) {
      if (other.getValue().equals(after)) {
        throw new TemplateException(DataFolder.taken(after, other.getKey()));
      }
    }
    planned.put(service.place(), after);
    return true;
  }

  /** Whether the script {@code upgrade} has noted that one data folder replaces the other. */
  private static boolean isUpgradeOf(Path newer, Path older) throws IOException {
    Path note = Path.of(newer + ".koi", "predecessor");
    return Files.isRegularFile(note, LinkOption.NOFOLLOW_LINKS)
        && Files.size(note) < MAX_NOTE_BYTES
        && Files.readString(note).strip().equals(older.toString());
  }

  /** A service that the same change removes was probably renamed, or put into another group. */
  private void checkRemoved(
      ServicePlan service, String template, Path after, Map<String, Path> others)
      throws TemplateException {
    for (ServicePlan other : plan.services) {
      InstalledService removed =
          other.change().kind() == ServiceChange.Kind.REMOVE ? other.installed() : null;
      Path data = removed == null ? null : others.remove(other.place());
      // A node that catches up gets several changes as one, and the other nodes have the data.
      if (removed == null || data == null || plan.target.mode() != Target.Mode.ROLL_OUT) {
        continue;
      }
      if (data.equals(after)) {
        throw new TemplateException(DataFolder.taken(after, other.place()) + IN_TWO_STEPS);
      }
      if (service.installed() == null && removed.template().equals(template)) {
        throw new TemplateException(
            "data: it would not have the data of %s, which is in %s.".formatted(other.place(), data)
                + IN_TWO_STEPS);
      }
    }
  }

  /** The data folders of this node's services, also of local ones and of groups that go. */
  private Map<String, Path> installed() throws IOException {
    if (installed == null) {
      Map<GroupName, Path> groups = plan.node.folders(plan.node.running().configuration());
      groups.putAll(plan.folders);
      Map<String, Path> found = new TreeMap<>();
      for (Map.Entry<GroupName, Path> group : groups.entrySet()) {
        for (InstalledService service :
            InstalledService.in(group.getKey(), group.getValue()).values()) {
          Path data = DataFolder.ofInstalled(service.path());
          if (data != null) {
            found.put(group.getKey() + "/" + service.name(), data);
          }
        }
      }
      installed = found;
    }
    return installed;
  }
}
