package dev.koi.node.install;

import dev.koi.core.rollout.ServiceChange;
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

  /** Adds what {@link #warnings} says of the services that go. */
  static void warn(CopyPlan plan) {
    for (ServicePlan service : Systemctl.isAvailable() ? plan.services : List.<ServicePlan>of()) {
      InstalledService removed = service.installed();
      if (removed == null || service.change().kind() != ServiceChange.Kind.REMOVE) {
        continue;
      }
      try {
        ServiceUnits units =
            ServiceUnits.find(service.group(), removed.name(), removed.path(), removed.options());
        warnings(units).forEach(text -> plan.warnings.add(service.place() + ": " + text));
      } catch (IOException e) {
        plan.warnings.add(service.place() + ": cannot ask systemd about it: " + e.getMessage());
      }
    }
  }

  /** A removal disables nothing, so it names the units that the next boot would start. */
  static List<String> warnings(ServiceUnits service) {
    return service.units().stream()
        .filter(unit -> service.kind() != Kind.OTHER_ROLE && unit.wanted())
        .map(unit ->
            "koi no longer blocks %s, so systemd may start it on each node, as at boot"
                .formatted(unit.id()))
        .toList();
  }
}
