package dev.koi.cli.command;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.SuspensionRole;
import dev.koi.services.DatabaseTemplates;
import dev.koi.services.FolderScan;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Says of each group whether a lapse of its lease suspends or demotes it, and why (SAFETY S1). */
final class LapseRules {

  private final Configuration configuration;
  private final Map<String, List<String>> groupsByRule = new LinkedHashMap<>();
  private boolean anySuspended;

  LapseRules(Configuration configuration) {
    this.configuration = configuration;
  }

  /** The service as the daemon would run it. */
  static ServiceSpec spec(FolderScan.Service service, boolean promotableAgent) {
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    service
        .scripts()
        .forEach((action, file) -> scripts.put(action, Script.whatever(file.path().toString())));
    ServiceSpec spec =
        new ServiceSpec(
            service.name(),
            service.priority(),
            service.single(),
            service.path().toString(),
            scripts,
            service.disabled());
    return spec.with(DatabaseTemplates.marked(service.path(), service.conf().options()))
        .adapted(promotableAgent, "");
  }

  /** Adds a group with its services, by their names. */
  void add(GroupName group, Map<String, ServiceSpec> services) {
    String obstacle = settingsObstacle(group);
    List<String> effects = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    services.forEach(
        (service, spec) -> {
          switch (SuspensionRole.of(spec)) {
            case UNAFFECTED -> effects.add(service + " keeps running");
            case ADDRESS -> effects.add(service + " is removed");
            case DATABASE -> effects.add(service + " is frozen if koi has started it");
            case DECLARED -> effects.add(service + " is frozen");
            case TURNED_OFF -> obstacles.add(service + " has `suspend false`");
            case HAS_LEFTOVER ->
                obstacles.add(service + " has " + leftover(spec) + ", which koi cannot suspend");
            case NEEDS_DEMOTE -> obstacles.add(service + " is not known to be safe to freeze");
          }
        });
    if (obstacle != null || !obstacles.isEmpty()) {
      addRule(group, "demoted, because " + (obstacle == null ? obstacles.getFirst() : obstacle));
    } else if (services.isEmpty()) {
      addRule(group, "demoted, because it has no service");
    } else {
      anySuspended = true;
      addRule(group, "suspended (" + String.join(", ", effects) + ")");
    }
  }

  /** Names the first leftover that a suspension cannot remove and restore. */
  private static String leftover(ServiceSpec spec) {
    Leftover first =
        spec.leftovers().stream().filter(each -> !each.isOfVip()).findFirst().orElseThrow();
    return switch (first.kind()) {
      case ADDRESS -> "the address " + first;
      case ROUTE -> "the route " + first;
      case UNIT -> "the systemd unit " + first;
      case MOUNT -> "the mount " + first;
      case DOCKER -> "the container " + first.name().substring(Leftover.DOCKER.length());
    };
  }

  void addPackage(GroupName group) {
    addRule(group, "demoted, because a package cannot be frozen");
  }

  void addUnchecked(GroupName group) {
    addRule(group, "not known, because a service.conf is faulty or unreadable");
  }

  private void addRule(GroupName group, String rule) {
    groupsByRule.computeIfAbsent(rule, _ -> new ArrayList<>()).add(group.text());
  }

  private @Nullable String settingsObstacle(GroupName group) {
    GroupConfig section = configuration.groups().sections().get(group);
    Configuration.Guards guards = configuration.node().guards();
    GroupClass kind = (section == null ? configuration.time().lease() : section.lease()).kind();
    if (!configuration.cluster().allowsSuspension()) {
      return "a suspension needs koi's own store without a tiebreak";
    }
    if (!guards.on()) {
      return "the guards are off";
    }
    if (kind != GroupClass.GRACEFUL) {
      return "the class is " + kind.word();
    }
    return (section == null ? guards.leftovers() : section.leftovers()).isEmpty()
        ? null
        : "the group has leftovers";
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    groupsByRule.forEach(
        (rule, groups) -> lines.add("  " + String.join(", ", groups) + ": " + rule));
    if (!lines.isEmpty()) {
      lines.addFirst("when a master's lease lapses:");
    }
    if (anySuspended) {
      lines.add(
          "  without a writable cgroup v2, or before `koi upgrade finalize`, every group is"
              + " demoted");
    }
    return lines;
  }
}
