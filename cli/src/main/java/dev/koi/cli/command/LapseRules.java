package dev.koi.cli.command;

import dev.koi.config.Configuration;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.SuspensionRole;
import dev.koi.services.LapseOutlook;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says of each group whether a lapse of its lease suspends or demotes it, and why (SAFETY S1). */
final class LapseRules {

  private final Configuration configuration;
  private final Map<String, List<String>> groupsByRule = new LinkedHashMap<>();
  private boolean anySuspended;

  LapseRules(Configuration configuration) {
    this.configuration = configuration;
  }

  /** Adds a group with its services. */
  void add(GroupName group, Collection<LapseOutlook.Member> services) {
    String obstacle = new LapseOutlook(configuration, group, List.copyOf(services)).obstacle();
    if (obstacle != null) {
      addRule(group, "demoted, because " + obstacle);
      return;
    }
    anySuspended = true;
    List<String> effects = services.stream().map(each -> effect(each.spec())).toList();
    addRule(group, "suspended (" + String.join(", ", effects) + ")");
  }

  private static String effect(ServiceSpec spec) {
    return spec.name()
        + switch (SuspensionRole.of(spec)) {
          case UNAFFECTED -> " keeps running";
          case ADDRESS -> " is removed";
          case DATABASE -> " is frozen if koi has started it";
          case DECLARED -> " is frozen";
          case DECLARED_UNIT -> " is frozen unless its status has a notice";
          case TURNED_OFF, HAS_LEFTOVER, NEEDS_DEMOTE -> " is demoted";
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
