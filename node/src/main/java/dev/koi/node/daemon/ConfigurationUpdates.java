package dev.koi.node.daemon;

import dev.koi.core.time.Moment;
import dev.koi.node.links.Links;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Event;
import dev.koi.node.port.Reread;
import dev.koi.node.runner.GroupSupervisor;
import org.jspecify.annotations.Nullable;

/** Passes a configuration that {@link Reloading} has accepted to the components that use it. */
final class ConfigurationUpdates {

  private final ConfigFiles files;
  private final Links links;
  private final GroupSupervisor runner;
  private final Reloading reloading;
  private final Departure departure;

  ConfigurationUpdates(
      ConfigFiles files,
      Links links,
      GroupSupervisor runner,
      Reloading reloading,
      Departure departure) {
    this.files = files;
    this.links = links;
    this.runner = runner;
    this.reloading = reloading;
    this.departure = departure;
  }

  /** The files have been read. */
  void reread(Event.Reread result, Moment now) {
    apply(reloading.reread(result, now), now);
  }

  /** Continues a reload that has waited for its groups to be declared. */
  void step(Moment now) {
    while (reloading.canResume()) {
      apply(reloading.resume(now), now);
    }
  }

  private void apply(Reread.@Nullable Fresh fresh, Moment now) {
    if (fresh != null) {
      runner.reconfigured(now);
      links.keys(fresh.keys());
      files.taken(fresh);
    }
    if (reloading.restarts()) {
      departure.begin("the configuration has changed: restarting the services", now);
    }
  }
}
