package dev.koi.node.install;

import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.service.ServiceType;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.units.ServiceUnits;
import dev.koi.services.units.ServiceUnits.Kind;
import dev.koi.services.units.Systemctl;
import dev.koi.services.units.UnitFacts;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a hand-back must do about the units that koi no longer blocks afterwards, so that the next
 * boot starts no second copy of the service.
 *
 * @param disable the units that koi disables
 * @param generated those that start at boot, and that only a change of their source disables
 */
record UnitRelease(List<String> disable, List<String> generated) {

  /**
   * Decides for one node.
   *
   * @param runsHere whether the service goes on here
   * @param successor the unit that then runs it; null if none does
   */
  static UnitRelease of(ServiceUnits service, boolean runsHere, @Nullable String successor) {
    // With type systemd, the other units are the successor's triggers and parts.
    List<UnitFacts> unwanted =
        service.units().stream()
            .filter(
                unit -> !runsHere || (service.named().isEmpty() && !unit.id().equals(successor)))
            .toList();
    return new UnitRelease(
        unwanted.stream().filter(UnitFacts::isEnabled).map(UnitFacts::id).toList(),
        unwanted.stream()
            .filter(unit -> unit.isGenerated() && unit.wanted())
            .map(UnitFacts::id)
            .toList());
  }

  /** Adds what {@link #warnings} says of the services that come or go. */
  static void warn(CopyPlan plan) {
    for (ServicePlan service : Systemctl.isAvailable() ? plan.services : List.<ServicePlan>of()) {
      ServiceChange.Kind change = service.change().kind();
      InstalledService removed = change == ServiceChange.Kind.REMOVE ? service.installed() : null;
      RenderedService added = change == ServiceChange.Kind.ADD ? service.wanted() : null;
      ServiceName name = service.change().service();
      try {
        ServiceUnits units;
        if (removed != null) {
          units = ServiceUnits.find(service.group(), name, removed.path(), removed.options());
        } else if (added != null && added.conf().options().type() instanceof ServiceType.Systemd) {
          units = ServiceUnits.find(service.group(), name, added.folder(), added.conf().options());
        } else {
          continue;
        }
        warnings(change, units).forEach(text -> plan.warnings.add(service.place() + ": " + text));
      } catch (IOException e) {
        plan.warnings.add(service.place() + ": cannot ask systemd about it: " + e.getMessage());
      }
    }
  }

  /**
   * A removal disables nothing, so it names the units that the next boot would start. It also
   * starts nothing, so an addition names the running unit that would stay stopped if it is taken
   * back.
   */
  static List<String> warnings(ServiceChange.Kind change, ServiceUnits service) {
    if (change == ServiceChange.Kind.ADD) {
      return service.units().stream()
          .limit(1)
          .filter(UnitFacts::isActive)
          .map(
              unit ->
                  "koi takes over the running "
                      + unit.id()
                      + ". If this change fails, the unit stays stopped until you start it")
          .toList();
    }
    return service.units().stream()
        .filter(unit -> service.kind() != Kind.OTHER_ROLE && unit.wanted())
        .map(
            unit ->
                "koi no longer blocks %s, so systemd may start it on each node, as at boot"
                    .formatted(unit.id()))
        .toList();
  }
}
