package dev.koi.node.install;

import dev.koi.config.info.Entries;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.RunningUnit;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.TakenAddress;
import dev.koi.core.rollout.Target;
import dev.koi.node.port.DefinitionCopy;
import dev.koi.services.ServiceMarker;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.ServiceDefinition;
import dev.koi.services.definition.ServiceRenderer;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All that this node has to do to have a definition. */
final class CopyPlan {

  private static final int MAX_NOTES = 20;
  private static final int MAX_NOTE_CHARS = 600;

  final LocalNode node;
  final Target target;
  final Definition definition;
  final CopyState state;
  final SettingsPlan settings;
  final List<ServicePlan> services = new ArrayList<>();
  final List<NodePlan.Finding> errors = new ArrayList<>();
  final List<String> warnings = new ArrayList<>();
  final List<TakenAddress> taken = new ArrayList<>();
  final List<RunningUnit> running = new ArrayList<>();

  /** Of the groups that the node runs with the new settings. */
  final SortedMap<GroupName, Path> folders;

  /** Those that the definition has a section for. */
  final Set<GroupName> definedGroups;

  /** Whose services have been changed for this target. */
  final SortedSet<GroupName> changed = new TreeSet<>();

  private final List<String> weakenings = new ArrayList<>();
  private int cautions;

  /** Compares the groups that pass the filter. */
  CopyPlan(LocalNode node, Target target, Definition definition, Predicate<GroupName> filter)
      throws IOException {
    this.node = node;
    this.target = target;
    this.definition = definition;
    this.state = CopyState.read(node.copyFolder());
    this.settings = SettingsPlan.of(node, definition);
    this.folders = node.folders(settings.configuration());
    this.definedGroups =
        Entries.all(definition.entries(), "group").stream()
            .map(group -> new GroupName(Entries.text(group)))
            .collect(Collectors.toSet());
    settings.errors().forEach(error -> errors.add(new NodePlan.Finding("", error)));
    warnings.addAll(settings.warnings());
    if (!errors.isEmpty()) {
      return;
    }
    Map<GroupName, List<ServiceDefinition>> wanted =
        definition.services(node.name()).stream()
            .filter(service -> folders.containsKey(service.group()))
            .collect(Collectors.groupingBy(ServiceDefinition::group));
    SortedMap<GroupName, Path> all = new TreeMap<>(state.folders());
    all.putAll(folders);
    ServiceRenderer renderer = new ServiceRenderer(node.planner(settings.configuration()));
    for (Map.Entry<GroupName, Path> group : all.entrySet()) {
      // A removed group's folder may be another group's by now.
      boolean reused =
          !folders.containsKey(group.getKey()) && folders.containsValue(group.getValue());
      if (filter.test(group.getKey()) && !reused) {
        compare(
            group.getKey(),
            group.getValue(),
            wanted.getOrDefault(group.getKey(), List.of()),
            renderer);
      }
    }
    for (ServicePlan service : services) {
      warnings.addAll(service.savedEdits());
    }
    weakenings.addAll(Weakenings.of(this));
    weakenings.forEach(this::caution);
  }

  /** Adds a warning to ask about. These come first, so that a long list does not lose them. */
  void caution(String text) {
    warnings.add(cautions++, NodePlan.CAUTION + text);
  }

  private void compare(
      GroupName group, Path folder, List<ServiceDefinition> wanted, ServiceRenderer renderer)
      throws IOException {
    Map<ServiceName, InstalledService> installed = InstalledService.in(group, folder);
    for (InstalledService service : installed.values()) {
      ServiceMarker marker = service.marker();
      if (marker != null && target.token() != 0 && marker.operation() == target.token()) {
        changed.add(group);
      }
    }
    boolean takesScripts = node.running().stated().takesClusterScripts();
    for (ServiceDefinition service : wanted) {
      InstalledService present = installed.remove(service.name());
      if (!takesScripts && !service.isPlainAddress()) {
        warnings.add(
            "node.cluster_scripts is false, so %s is not installed or changed"
                .formatted(service.place()));
        continue;
      }
      try {
        if (present == null) {
          new KeptFolder(node, group, service.name()).refuseIfHandedBack();
        }
        boolean repair = target.mode() == Target.Mode.ROLL_OUT;
        Stream.ofNullable(ServicePlan.of(node, service, folder, present, renderer, repair))
            .forEach(services::add);
      } catch (TemplateException e) {
        error(service.place(), e);
      }
    }
    for (InstalledService left : installed.values()) {
      if (left.marker() != null) {
        services.add(ServicePlan.ofRemoved(group, folder, left, target));
      }
    }
  }

  void error(String place, TemplateException causes) {
    String.valueOf(causes.getMessage())
        .lines()
        .forEach(line -> errors.add(new NodePlan.Finding(place, line)));
  }

  List<GroupChange> groups() {
    Map<GroupName, List<ServiceChange>> byGroup = new TreeMap<>();
    services.forEach(service ->
        byGroup.computeIfAbsent(service.group(), _ -> new ArrayList<>()).add(service.change()));
    return byGroup.entrySet().stream().map(e -> new GroupChange(e.getKey(), e.getValue())).toList();
  }

  /** The result, with messages that fit into an answer and hold no secret. */
  DefinitionCopy.Planned planned(UnaryOperator<String> redactor) {
    UnaryOperator<String> shown =
        text -> {
          String safe = redactor.apply(text);
          return safe.codePointCount(0, safe.length()) <= MAX_NOTE_CHARS
              ? safe
              : safe.substring(0, safe.offsetByCodePoints(0, MAX_NOTE_CHARS)) + "...";
        };
    NodePlan plan =
        new NodePlan(
            state.revision(),
            settings.reload(),
            settings.keys(),
            groups(),
            errors.stream()
                .limit(MAX_NOTES)
                .map(error -> new NodePlan.Finding(error.place(), shown.apply(error.text())))
                .toList(),
            warnings.stream().distinct().limit(MAX_NOTES).map(shown).toList(),
            taken.stream().limit(MAX_NOTES).toList(),
            null,
            running,
            weakenings.stream().limit(MAX_NOTES).map(shown).toList());
    boolean reloads = settings.reload() != NodePlan.Reload.NONE;
    return new DefinitionCopy.Planned(
        plan, List.copyOf(changed), reloads ? settings.configuration().groups() : null);
  }
}
