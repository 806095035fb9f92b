package dev.koi.node.install;

import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.RunningUnit;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.services.UnitQueries;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.units.ServiceUnits;
import dev.koi.services.units.Systemctl;
import dev.koi.services.units.UnitFacts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the running systemd units that a change takes over, and starts them again. It blocks. */
final class RunningUnits {

  private RunningUnits() {}

  /** Adds them to the plan. */
  static void find(CopyPlan plan) {
    for (ServicePlan service : Systemctl.isAvailable() ? plan.services : List.<ServicePlan>of()) {
      RenderedService wanted = service.wanted();
      if (wanted == null || !(wanted.conf().options().type() instanceof ServiceType.Systemd type)) {
        continue;
      }
      try {
        if (!getsUnit(service, type)) {
          continue;
        }
        ServiceUnits units =
            ServiceUnits.find(
                service.group(),
                service.change().service(),
                wanted.folder(),
                wanted.conf().options());
        for (String program : UnitQueries.missingPrograms(type.unit())) {
          plan.warnings.add(
              "%s cannot start without %s, which is missing unless the group mounts it"
                  .formatted(type.unit(), program));
        }
        note(plan, service, units, UnitQueries.runningJobs(type.unit()));
      } catch (IOException e) {
        plan.caution("koi cannot tell whether %s runs: %s".formatted(type.unit(), e.getMessage()));
      }
    }
  }

  /** Whether the service is new, or has had another unit or type. */
  static boolean getsUnit(ServicePlan service, ServiceType.Systemd type) throws IOException {
    InstalledService installed = service.installed();
    return installed == null || !installed.options().type().equals(type);
  }

  /** A unit that koi already runs under another name is not taken over. */
  static void note(CopyPlan plan, ServicePlan service, ServiceUnits units, List<String> runningJobs)
      throws IOException {
    if (isManaged(plan.node, units)) {
      return;
    }
    boolean masterOnly = units.kind() == ServiceUnits.Kind.MASTER_ONLY;
    for (String job : masterOnly ? runningJobs : List.<String>of()) {
      plan.caution(
          "taking over %s would interrupt the running job %s".formatted(units.named(), job));
    }
    List<String> active = active(units.units());
    if (active.isEmpty()) {
      return;
    }
    String starter = possibleStarter(plan, service.group(), active);
    if (starter != null) {
      plan.caution(
          "%s stays stopped if this change fails, unless service %s starts it"
              .formatted(active.getFirst(), starter));
    } else {
      ServiceName name = service.change().service();
      plan.running.add(
          new RunningUnit(service.group(), name, plan.node.name(), active, masterOnly));
    }
  }

  /** Without the job of a timer, which must not run an extra time. */
  private static List<String> active(List<UnitFacts> units) {
    return units.stream()
        .limit(units.getFirst().id().endsWith(".timer") ? 1 : units.size())
        .filter(unit ->
            unit.isActive()
                || unit.activeState().equals("reloading")
                || (unit.equals(units.getFirst()) && unit.activeState().equals("activating")))
        .map(UnitFacts::id)
        .toList();
  }

  private static boolean isManaged(LocalNode node, ServiceUnits units) throws IOException {
    for (var group : node.folders(node.running().configuration()).entrySet()) {
      for (InstalledService other :
          InstalledService.in(group.getKey(), group.getValue()).values()) {
        if (other.options().type() instanceof ServiceType.Systemd(String unit)
            && (unit.equals(units.named())
                || units.units().stream().anyMatch(one -> one.id().equals(unit)))) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * A service that may have started these units; null if there is none. After a failed change it
   * would start them on its master, which may be another node by then.
   */
  private static @Nullable String possibleStarter(CopyPlan plan, GroupName own, List<String> units)
      throws IOException {
    for (var group : plan.node.folders(plan.node.running().configuration()).entrySet()) {
      for (InstalledService other :
          InstalledService.in(group.getKey(), group.getValue()).values()) {
        String place = group.getKey() + "/" + other.name();
        boolean involved =
            group.getKey().equals(own)
                || plan.services.stream().anyMatch(each -> each.place().equals(place));
        if (mayStart(other, involved, units)) {
          return place;
        }
      }
    }
    return null;
  }

  /** A user's script or an agent counts if it is in the units' group, or changes with them. */
  static boolean mayStart(InstalledService service, boolean involved, List<String> units)
      throws IOException {
    ServiceOptions options = service.options();
    boolean foreign =
        options.type() instanceof ServiceType.Ocf
            || (options.type() instanceof ServiceType.Scripts && service.template().isEmpty());
    return (foreign && involved)
        || options.leftovers().stream().map(Leftover::name).anyMatch(units::contains);
  }

  /** Starts this node's units of the groups that have these steps. */
  static void start(LocalNode node, List<RunningUnit> units, List<GroupChange> steps)
      throws IOException {
    List<String> names = new ArrayList<>();
    for (RunningUnit unit : units) {
      if (unit.node().equals(node.name())
          && steps.stream().anyMatch(step -> step.group().equals(unit.group()))) {
        names.addAll(unit.names());
        // koi's drop-ins may still exist, and have an effect as long as the service's folder does.
        Path folder = node.folders(node.running().configuration()).get(unit.group());
        if (folder != null
            && InstalledService.in(unit.group(), folder).containsKey(unit.service())) {
          Systemctl.awaitUnblocked(unit.names());
        }
      }
    }
    Systemctl.start(names);
  }
}
