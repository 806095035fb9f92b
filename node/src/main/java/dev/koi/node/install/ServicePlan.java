package dev.koi.node.install;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.FolderScan;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceFile;
import dev.koi.services.ServiceMarker;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.definition.ServiceDefinition;
import dev.koi.services.definition.ServiceRenderer;
import dev.koi.services.template.ServiceRefresh;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What is to be done with one service on this node.
 *
 * @param installed null if it is added
 * @param wanted null if it is removed or released
 * @param files null if no existing folder has files replaced or dropped
 */
record ServicePlan(
    GroupName group,
    Path groupFolder,
    ServiceChange change,
    @Nullable InstalledService installed,
    @Nullable RenderedService wanted,
    @Nullable FileChanges files) {

  /** Where a removed service's own files wait. They are put back when it is added again. */
  static Path leftBy(Path groupFolder, ServiceName service) {
    return groupFolder.resolve(FolderScan.REMOVED_PREFIX + service);
  }

  String place() {
    return group + "/" + change.service();
  }

  /**
   * The variables, settings and files that the definition changes; null if the service is new to it
   * on this node, or gets another user.
   */
  @Nullable Set<String> changedNames() throws IOException {
    ServiceMarker marker = installed == null ? null : installed.marker();
    if (installed == null || marker == null || wanted == null) {
      return null;
    }
    ServiceOptions before = installed.options();
    ServiceOptions after = wanted.conf().options();
    if (!Objects.equals(before.user(), after.user())) {
      return null;
    }
    Map<String, String> hashes = new TreeMap<>();
    wanted.files().forEach((name, file) -> hashes.put(name, file.hash()));
    Set<String> names = differingKeys(marker.files(), hashes);
    names.remove(ServiceConf.FILE_NAME);
    names.addAll(differingKeys(before.environment(), after.environment()));
    differingKeys(before.settings(), after.settings()).forEach(key -> names.add("settings." + key));
    return names;
  }

  /** Says where each file that was edited on this node is saved before it is replaced. */
  List<String> savedEdits() throws IOException {
    ServiceMarker marker = installed == null ? null : installed.marker();
    if (marker == null || wanted == null || files == null) {
      return List.of();
    }
    List<String> notes = new ArrayList<>();
    for (String name : marker.editedIn(files.folder)) {
      Path file = files.folder.resolve(name);
      ServiceFile next = wanted.files().get(name);
      boolean replaced =
          next == null
              ? files.dropped.contains(name)
              : !next.hash().equals(ServiceFile.hashAt(file));
      if (replaced && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        Path copy = wanted.folder().resolve(name).resolveSibling(ServiceRefresh.backupName(file));
        notes.add(
            "%s: this undoes an edit of %s; the edited file is saved as %s"
                .formatted(place(), name, copy));
      }
    }
    return List.copyOf(notes);
  }

  private static Set<String> differingKeys(Map<String, String> one, Map<String, String> other) {
    Set<String> keys = new TreeSet<>(one.keySet());
    keys.addAll(other.keySet());
    keys.removeIf(key -> Objects.equals(one.get(key), other.get(key)));
    return keys;
  }

  /**
   * Compares a service of the definition with what is installed.
   *
   * @param repair whether files that were edited on this node count as a difference
   * @return null if there is nothing to do
   */
  static @Nullable ServicePlan of(
      LocalNode node,
      ServiceDefinition service,
      Path groupFolder,
      @Nullable InstalledService installed,
      ServiceRenderer renderer,
      boolean repair)
      throws TemplateException, IOException {
    ServiceMarker marker = installed == null ? null : installed.marker();
    if (installed != null
        && marker != null
        && marker.spec().equals(service.hash())
        && (!repair || marker.editedIn(installed.path()).isEmpty())) {
      return null;
    }
    Integer priority = ServiceRenderer.priority(service);
    String prefix = priority == null ? "" : String.format(Locale.ROOT, "%02d-", priority);
    Path folder =
        installed != null && Objects.equals(installed.priority(), priority)
            ? installed.path()
            : groupFolder.resolve(prefix + service.name());
    RenderedService wanted =
        renderer.render(service, folder, marker == null ? Map.of() : marker.programs());
    ServiceOptions options = wanted.conf().options();
    ServiceOptions before = installed == null ? ServiceOptions.DEFAULT : installed.options();
    boolean shared =
        installed != null && marker != null && changesSharedValue(marker, installed, wanted);
    ServiceChange.Kind kind =
        installed == null
            ? ServiceChange.Kind.ADD
            : marker == null
                ? adoption(installed, wanted)
                : shared ? ServiceChange.Kind.RESTART : kind(node, installed, marker, wanted);
    ServiceChange.Scope scope =
        shared || (before.replication() == null) != (options.replication() == null)
            ? ServiceChange.Scope.ALL_NODES
            : InstalledService.scope(before) == ServiceChange.Scope.GROUP
                ? ServiceChange.Scope.GROUP
                : InstalledService.scope(options);
    if ((installed == null || !installed.path().equals(folder))
        && Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new TemplateException(folder + " is in the way of the service's folder; move it away");
    }
    Path present = installed == null ? leftBy(groupFolder, service.name()) : installed.path();
    FileChanges files =
        kind != ServiceChange.Kind.ADOPT && Files.isDirectory(present, LinkOption.NOFOLLOW_LINKS)
            ? FileChanges.of(present, installed, wanted)
            : null;
    return new ServicePlan(
        service.group(),
        groupFolder,
        new ServiceChange(service.name(), kind, scope)
            .runningOnMasterOnly(
                installed != null
                    && installed.isMasterOnly(installed.options())
                    && installed.isMasterOnly(options)),
        installed,
        wanted,
        files);
  }

  /** For a service that the definition no longer has. A rollback gives an adopted one back. */
  static ServicePlan ofRemoved(
      GroupName group, Path groupFolder, InstalledService installed, Target target)
      throws IOException {
    ServiceOptions options = installed.options();
    ServiceChange change =
        target.origin() < Objects.requireNonNull(installed.marker()).adopted()
                || (group + "/" + installed.name()).equals(target.options().keepsLocal())
            ? new ServiceChange(
                installed.name(), ServiceChange.Kind.RELEASE, ServiceChange.Scope.SERVICE)
            : new ServiceChange(
                installed.name(),
                ServiceChange.Kind.REMOVE,
                options.replication() == null
                    ? InstalledService.scope(options)
                    : ServiceChange.Scope.ALL_NODES);
    FileChanges files =
        change.kind() == ServiceChange.Kind.REMOVE ? FileChanges.ofRemoved(installed) : null;
    return new ServicePlan(group, groupFolder, change, installed, null, files);
  }

  /** Whether a changed standby could no longer follow a master that is not changed yet. */
  private static boolean changesSharedValue(
      ServiceMarker marker, InstalledService installed, RenderedService wanted) throws IOException {
    if (wanted.templated() == null) {
      return false;
    }
    Template template = wanted.templated().template();
    Map<String, String> before = installed.options().environment();
    Map<String, String> after = wanted.conf().options().environment();
    for (String name : template.shared()) {
      ServiceFile file = wanted.files().get(name);
      if (file == null
          ? marker.files().containsKey(name)
          : !file.hash().equals(ServiceFile.hashAt(installed.path().resolve(name)))) {
        return true;
      }
    }
    return template.parameters().stream()
        .filter(parameter -> template.shared().contains(parameter.name()))
        .map(parameter -> String.valueOf(parameter.variable()))
        .anyMatch(variable -> !Objects.equals(before.get(variable), after.get(variable)));
  }

  private static ServiceChange.Kind adoption(InstalledService local, RenderedService wanted)
      throws TemplateException, IOException {
    List<String> differences =
        !Files.isDirectory(local.path(), LinkOption.NOFOLLOW_LINKS)
            ? List.of("it is no folder")
            : local.path().equals(wanted.folder()) ? wanted.differences() : List.of("priority");
    if (differences.isEmpty()) {
      return ServiceChange.Kind.ADOPT;
    }
    throw new TemplateException(
        ("it is also a local service, %s, and differs from that: %s. Start from `koi export"
                + " --local`, or stop the node and move that folder away")
            .formatted(local.path(), String.join(", ", differences)));
  }

  private static ServiceChange.Kind kind(
      LocalNode node, InstalledService installed, ServiceMarker marker, RenderedService wanted)
      throws IOException {
    ServiceConf present = ServiceConf.read(installed.path());
    ServiceOptions before = present.options();
    ServiceOptions after = wanted.conf().options();
    Set<String> variables = differingKeys(before.environment(), after.environment());
    // Each status reads it. A reload would reach the master only after the standbys are copied.
    variables.remove("AWAIT_RESTORE");
    boolean restart =
        !installed.path().equals(wanted.folder())
            || !installed.template().equals(wanted.template())
            || !present.errors().isEmpty()
            || !before.type().runsLike(after.type())
            || !Objects.equals(before.user(), after.user())
            || !TemplateCatalog.reloadedVariables(wanted.template()).containsAll(variables)
            || before.role() != after.role()
            || !Objects.equals(before.dependencies().login(), after.dependencies().login())
            || (after.mayBeFrozen() && !before.mayBeFrozen())
            || (before.replication() == null) != (after.replication() == null);
    // A ranking check starts nothing, so its next run is all that new files need.
    boolean checksOnly = !restart && before.ranksOnly() && after.ranksOnly();
    Set<String> settings = differingKeys(before.settings(), after.settings());
    boolean data = !variables.isEmpty() || !settings.isEmpty();
    boolean reloads = installed.reloadsSettings(settings);
    Set<String> names = new TreeSet<>(marker.files().keySet());
    names.addAll(wanted.files().keySet());
    names.remove(ServiceConf.FILE_NAME);
    for (String name : names) {
      ServiceFile file = wanted.files().get(name);
      String hash = ServiceFile.hashAt(installed.path().resolve(name));
      if (!hash.equals(file == null ? "" : file.hash())) {
        data = true;
        reloads = false;
        restart |=
            (file != null && file.isCode(name)) || !(hash.isEmpty() || hash.startsWith("data"));
      }
    }
    if (checksOnly && data) {
      return ServiceChange.Kind.UPDATE;
    }
    if (restart || (data && !reloads && !installed.appliesFilesByReload(node))) {
      return ServiceChange.Kind.RESTART;
    }
    boolean same =
        before.equals(after) && !marker.editedIn(installed.path()).contains(ServiceConf.FILE_NAME);
    return data
        ? ServiceChange.Kind.RELOAD
        : same ? ServiceChange.Kind.KEEP : ServiceChange.Kind.UPDATE;
  }
}
