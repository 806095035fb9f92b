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
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the running systemd units that a change takes over, and starts them again. It blocks. */
final class RunningUnits {

  private RunningUnits() {}

  /** Adds them to the plan. One that koi already runs under another name is not taken over. */
  static void find(CopyPlan plan) {
    for (ServicePlan service : Systemctl.isAvailable() ? plan.services : List.<ServicePlan>of()) {
      RenderedService added = service.installed() == null ? service.wanted() : null;
      if (added == null || !(added.conf().options().type() instanceof ServiceType.Systemd type)) {
        continue;
      }
      ServiceName name = service.change().service();
      try {
        ServiceUnits units =
            ServiceUnits.find(service.group(), name, added.folder(), added.conf().options());
        for (String program : UnitQueries.missingPrograms(type.unit())) {
          plan.warnings.add(
              "%s cannot start without %s, which is missing unless the group mounts it"
                  .formatted(type.unit(), program));
        }
        List<String> active = active(units.units());
        if (active.isEmpty() || isManaged(plan.node, type, units)) {
          continue;
        }
        String starter = possibleStarter(plan, service.group(), active);
        if (starter != null) {
          plan.caution(
              "%s stays stopped if this change fails, unless service %s starts it"
                  .formatted(active.getFirst(), starter));
        } else {
          boolean masterOnly = units.kind() == ServiceUnits.Kind.MASTER_ONLY;
          plan.running.add(
              new RunningUnit(service.group(), name, plan.node.name(), active, masterOnly));
        }
      } catch (IOException e) {
        plan.caution("koi cannot tell whether %s runs: %s".formatted(type.unit(), e.getMessage()));
      }
    }
  }

  /** Without the job of a timer, which must not run an extra time. */
  private static List<String> active(List<UnitFacts> units) {
    return units.stream()
        .limit(units.getFirst().id().endsWith(".timer") ? 1 : units.size())
        .filter(
            unit ->
                unit.isActive()
                    || unit.activeState().equals("reloading")
                    || (unit.equals(units.getFirst()) && unit.activeState().equals("activating")))
        .map(UnitFacts::id)
        .toList();
  }

  private static boolean isManaged(LocalNode node, ServiceType.Systemd type, ServiceUnits units)
      throws IOException {
    for (var group : node.folders(node.running().configuration()).entrySet()) {
      for (InstalledService other :
          InstalledService.in(group.getKey(), group.getValue()).values()) {
        if (other.options().type() instanceof ServiceType.Systemd(String unit)
            && (unit.equals(type.unit())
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

  /** koi's drop-ins may still exist, but have no effect without the services' folders. */
  static void start(LocalNode node, List<RunningUnit> units, List<GroupChange> steps)
      throws IOException {
    Systemctl.start(
        units.stream()
            .filter(unit -> unit.node().equals(node.name()))
            .filter(unit -> steps.stream().anyMatch(step -> step.group().equals(unit.group())))
            .flatMap(unit -> unit.names().stream())
            .toList());
  }
}
