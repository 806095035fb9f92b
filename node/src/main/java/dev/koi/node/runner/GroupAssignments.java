package dev.koi.node.runner;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Traces;
import dev.koi.core.gateway.GatewayServices;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Action;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.node.guarding.GuardedGroup;
import dev.koi.node.port.Folders.Source;
import dev.koi.node.runner.GroupAssignment.Conflict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Derives from this node's koi.conf and the replicated settings which groups it runs, and how. */
record GroupAssignments(NodeName node, Configuration configuration, ClusterSpec spec) {

  private static final Duration KILL_GRACE = Duration.ofSeconds(1);

  /** Why the replicated settings keep the group off this node; null if they do not. */
  @Nullable String exclusion(GroupName group) {
    GroupSpec declared = spec.groups().get(group);
    if (declared == null || (declared.removed() && group.equals(GroupName.DEFAULT))) {
      return null;
    }
    if (declared.removed()) {
      return "group " + group + " was removed";
    }
    return declared.allows(node) ? null : "this node is not among the runners of " + group;
  }

  /** The services folder of {@code service.folder}. */
  GroupAssignment ofDefault() {
    Configuration.Service service = configuration.service();
    GroupConfig section = configuration.groups().sections().get(GroupName.DEFAULT);
    GroupAssignment flat =
        section != null
            ? ofSection(GroupName.DEFAULT, section)
            : new GroupAssignment(
                new Source(GroupSpec.Type.SCRIPT, service.folder(), service.workingDir(), runDir()),
                settings(GroupName.DEFAULT, configuration.time().statusInterval()),
                guarded(configuration.node().guards().leftovers(), configuration.time().lease()),
                false,
                conflict(GroupName.DEFAULT, configuration.node().guards().leftovers()));
    return new GroupAssignment(
        flat.source(), flat.settings(), flat.guarded(), hasNamedGroups(), flat.conflict());
  }

  private boolean hasNamedGroups() {
    return spec.level() >= FeatureLevel.GROUPS
        && (configuration.groups().sections().keySet().stream().anyMatch(GroupAssignments::isNamed)
            || spec.groups().keySet().stream()
                .anyMatch(name -> isNamed(name) && spec.isDeclared(name)));
  }

  static boolean isNamed(GroupName group) {
    return !group.equals(GroupName.DEFAULT);
  }

  /** The digest of the group's section in koi.conf; unknown if it has none. */
  long settingsDigest(GroupName group) {
    GroupConfig section = configuration.groups().sections().get(group);
    return section == null ? GroupDigests.UNKNOWN : GroupDigests.ofSettings(section.spec());
  }

  /** A named group; null if this node has nothing to run for it. */
  @Nullable GroupAssignment ofNamed(GroupName group) {
    if (!configuration.node().runner()) {
      return null;
    }
    GroupConfig section = configuration.groups().sections().get(group);
    if (section != null) {
      return ofSection(group, section);
    }
    GroupSpec declared = spec.group(group);
    if (declared == null || declared.origin() != GroupSpec.Origin.COMMAND) {
      return null;
    }
    return withoutSection(
        group, source(declared.type(), configuration.groups().packageFolder()), true);
  }

  /** A named group as an earlier run recorded it, whatever koi.conf says now (SAFETY R7). */
  GroupAssignment recorded(GroupName group, Traces traces) {
    GroupAssignment configured = ofNamed(group);
    String folder = traces.folder();
    if (folder == null) {
      return configured == null ? withoutServices(group) : configured;
    }
    Source source = source(traces.type(), folder);
    return configured != null && source.equals(configured.source())
        ? configured
        : withoutSection(group, source, false);
  }

  /** For a group that this node cannot run, but of which it has an epoch to end. */
  GroupAssignment withoutServices(GroupName group) {
    return withoutSection(group, null, false);
  }

  private GroupAssignment ofSection(GroupName group, GroupConfig section) {
    return new GroupAssignment(
        source(section.type(), section.folder()),
        settings(group, section.statusInterval()),
        guarded(section.leftovers(), section.leaseFromScript() ? null : section.lease()),
        false,
        conflict(group, section));
  }

  /**
   * The leader checks the class of {@code default} by itself: the node reports what it asks for.
   */
  private @Nullable Conflict conflict(GroupName group, GroupConfig section) {
    Conflict leftovers = conflict(group, section.leftovers());
    GroupSpec declared = spec.group(group);
    GroupClass asked = section.lease().kind();
    if (leftovers != null
        || declared == null
        || !isNamed(group)
        || declared.timing().kind().isAtLeast(asked)) {
      return leftovers;
    }
    String text =
        "Not a candidate for %s: koi.conf here asks for class %s, and the cluster's settings have %s"
            .formatted(group, asked.word(), declared.timing().kind().word());
    String advice = "write the same class on every node, then run `koi reconfigure`";
    return new Conflict(
        ServiceProblem.of(ProblemKind.GROUP_SETTINGS_CONFLICT.of(text, advice)), false);
  }

  /**
   * The leader keeps each resource in one group by the replicated settings (SAFETY E10). It cannot
   * protect a resource that only this node's file gives to the group.
   */
  private @Nullable Conflict conflict(GroupName group, List<Leftover> leftovers) {
    if (!hasNamedGroups()) {
      return null; // as at level 1, where the files of the nodes may differ
    }
    for (Leftover leftover : leftovers) {
      if (!belongsTo(group, leftover.key())) {
        return new Conflict(
            ServiceProblem.of(
                ProblemKind.GROUP_SETTINGS_CONFLICT.of(
                    "Not a candidate for %s: koi.conf here gives it %s, and the cluster's settings do not"
                        .formatted(group, leftover),
                    "write the same leftovers on every node, then run `koi reconfigure`")),
            true);
      }
    }
    return null;
  }

  private boolean belongsTo(GroupName group, String resource) {
    GroupSpec declared = spec.groups().get(group);
    return declared != null
        ? !declared.removed() && declared.resources().contains(resource)
        : spec.groups().values().stream()
            .allMatch(g -> g.removed() || !g.resources().contains(resource));
  }

  private GroupAssignment withoutSection(
      GroupName group, @Nullable Source source, boolean optional) {
    RunnerSettings settings = settings(group, configuration.time().statusInterval());
    return new GroupAssignment(source, settings, guarded(List.of(), null), optional, null);
  }

  /**
   * Single executables run in their group's folder, unless {@code service.workingdir} is another
   * place.
   */
  private Source source(GroupSpec.Type type, String folder) {
    Configuration.Service service = configuration.service();
    boolean elsewhere =
        type == GroupSpec.Type.SCRIPT && !service.workingDir().equals(service.folder());
    return new Source(type, folder, elsewhere ? service.workingDir() : folder, runDir());
  }

  private String runDir() {
    return configuration.node().runDir();
  }

  private GuardedGroup guarded(List<Leftover> leftovers, @Nullable Timing lease) {
    return new GuardedGroup(leftovers, configuration.service().demoteTimeout(), lease);
  }

  private RunnerSettings settings(GroupName group, Duration statusInterval) {
    Configuration.Service service = configuration.service();
    Configuration.Time time = configuration.time();
    Map<Action, Duration> timeouts =
        Map.of(
            Action.START, service.startTimeout(),
            Action.STOP, service.stopTimeout(),
            Action.STATUS, service.statusTimeout(),
            Action.PROMOTE, service.promoteTimeout(),
            Action.DEMOTE, service.demoteTimeout(),
            Action.FAILED, service.failedTimeout());
    RunnerSettings.Recovery recovery =
        new RunnerSettings.Recovery(
            service.autoRecover(),
            time.autoRecoverTime(),
            service.autoRecoverWaitFactor(),
            time.failcountReset());
    Map<String, String> environment =
        new TreeMap<>(GatewayServices.variables(configuration.cluster().gateway()));
    environment.put("KOI_NODE", node.text());
    return new RunnerSettings(group, timeouts, statusInterval, recovery, KILL_GRACE, environment);
  }
}
