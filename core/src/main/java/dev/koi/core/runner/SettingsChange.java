package dev.koi.core.runner;

import dev.koi.core.runner.ServiceSetup.Fitness;
import dev.koi.core.service.ServiceOptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an edited service.conf applies. A service is taken down with the settings that
 * brought it up: a demote with another address or data directory would succeed, and leave the old
 * one promoted.
 */
final class SettingsChange {

  private SettingsChange() {}

  /** What a known service is from now on, given what its folder holds. */
  static ServiceSpec merge(ServiceRun service, ServiceSpec found) {
    ServiceSpec known = service.spec();
    if (!known.setup().isRunnable()) {
      return found;
    }
    boolean fit = found.setup().fitness() == Fitness.FIT;
    if (fit && (controlsTheSame(known, found) || isRepair(service, found))) {
      return found;
    }
    TypeAdapter adapter = known.setup().adapter();
    boolean plainScripts =
        adapter == null && found.setup().adapter() == null && !found.scripts().isEmpty();
    return new ServiceSpec(
        found.name(),
        found.priority(),
        plainScripts ? found.single() : known.single(),
        plainScripts ? found.folder() : known.folder(),
        plainScripts ? found.scripts() : known.scripts(),
        found.disabled(),
        known.adapter(),
        known.options(),
        new ServiceSetup(
            adapter,
            fit ? Fitness.FIT : Fitness.LAST_GOOD,
            fit ? found : null,
            found.setup().groupVariables(),
            found.setup().reloadedVariables()));
  }

  /** An edit after a demote or stop has failed applies at once, as a replaced script does. */
  private static boolean isRepair(ServiceRun service, ServiceSpec found) {
    Promotion promotion = service.promotion();
    boolean stuck = promotion == null ? stopFailed(service) : promotion.doubtful();
    return stuck && !found.equals(service.spec().setup().pending());
  }

  private static boolean stopFailed(ServiceRun service) {
    return service.phase() instanceof Phase.Failed failed && failed.dirty();
  }

  /** Whether it is to be stopped now, so that it starts again with its new settings. */
  static boolean needsRestart(ServiceRun service) {
    return service.spec().setup().pending() != null
        && service.promotion() == null
        && !service.isStray();
  }

  /** A service that is down, with its new settings if it has any. */
  static ServiceRun applied(ServiceRun service) {
    ServiceSpec pending = service.spec().setup().pending();
    return pending != null && !stopFailed(service) && service.promotion() == null
        ? service.with(pending, service.gone())
        : service;
  }

  private static boolean controlsTheSame(ServiceSpec known, ServiceSpec found) {
    ServiceOptions before = known.options();
    ServiceOptions after = found.options();
    List<String> reloaded = found.setup().reloadedVariables();
    return before.type().runsLike(after.type())
        && (before.mayBeFrozen() || !after.mayBeFrozen()) // it may run outside the frozen trees
        && Objects.equals(before.user(), after.user())
        && without(reloaded, before.environment()).equals(without(reloaded, after.environment()))
        && controlsTheSame(known.setup().adapter(), found.setup().adapter());
  }

  private static Map<String, String> without(List<String> names, Map<String, String> variables) {
    Map<String, String> others = new TreeMap<>(variables);
    names.forEach(others::remove);
    return others;
  }

  private static boolean controlsTheSame(
      @Nullable TypeAdapter before, @Nullable TypeAdapter after) {
    if (before == null || after == null) {
      return before == null && after == null;
    }
    return before.role() == after.role()
        && before.promotable() == after.promotable()
        && before.target().equals(after.target())
        && after.files().keySet().containsAll(before.files().keySet());
  }
}
