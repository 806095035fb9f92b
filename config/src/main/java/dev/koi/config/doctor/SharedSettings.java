package dev.koi.config.doctor;

import dev.koi.config.Configuration;
import dev.koi.config.Durations;
import dev.koi.config.TiebreakChoice;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.wire.api.NodeFacts.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The settings that should be the same on all nodes. None of them is a secret. */
public final class SharedSettings {

  /** Only the two electors of a fenced pair report it. */
  static final String FENCE_DELAY = "fence.delay";

  private final List<Item> items = new ArrayList<>();

  private SharedSettings() {}

  public static List<Item> of(Configuration configuration) {
    SharedSettings all = new SharedSettings();
    Configuration.Cluster cluster = configuration.cluster();
    all.add(
        "", "cluster.electors", cluster.electors().stream().map(String::valueOf).sorted().toList());
    all.add("", "cluster.quorum", cluster.hasStore() ? null : cluster.quorum());
    if (cluster.tiebreak() != Tiebreak.NONE) { // older nodes do not report it
      all.add("", "cluster.tiebreak", TiebreakChoice.of(cluster).text());
    }
    Configuration.Fence fence = configuration.fence();
    if (fence != null && cluster.tiebreak() == Tiebreak.FENCE && configuration.node().elector()) {
      all.add("", FENCE_DELAY, fence.delay());
    }
    Configuration.Time time = configuration.time();
    all.lease("", "time.", time.lease());
    all.add("", "time.heartbeat_interval", time.heartbeat());
    all.add("", "time.election_timeout", time.election().shortest());
    all.add("", "time.status_interval", time.statusInterval());
    all.add("", "time.elector_startup_tolerance", time.startupTolerance());
    all.add("", "time.initial_promotion_delay", time.initialPromotionDelay());
    all.add("", "time.auto_recover_time", time.autoRecoverTime());
    all.add("", "time.failcount_reset", time.failcountReset());
    all.add("", "time.failure_promotion_timeout", time.failurePromotionTimeout());
    if (configuration.node().runner()) {
      all.services(configuration);
    }
    configuration
        .groups()
        .named()
        .forEach((name, group) -> {
          all.lease(name.text(), "", group.lease());
          all.add(name.text(), "class", group.lease().kind().word());
          all.add(name.text(), "type", group.type().name().toLowerCase(Locale.ROOT));
          all.add(
              name.text(),
              "runners",
              group.runners().stream().map(String::valueOf).sorted().toList());
          all.add(name.text(), "prefer", group.prefer());
          if (group.preferZone() != null) {
            all.add(name.text(), "prefer_zone", group.preferZone());
          }
          if (!group.apartFrom().isEmpty()) {
            all.add(name.text(), "apart_from", group.apartFrom());
          }
          all.add(name.text(), "failback", group.failback());
          all.add(name.text(), "leftovers", group.spec().resources());
        });
    return List.copyOf(all.items);
  }

  /** Listed under the group default, so that only runners are compared. */
  private void services(Configuration configuration) {
    Configuration.Service service = configuration.service();
    add("default", "class", configuration.time().lease().kind().word());
    add("default", "service.start_timeout", service.startTimeout());
    add("default", "service.stop_timeout", service.stopTimeout());
    add("default", "service.status_timeout", service.statusTimeout());
    add("default", "service.promote_timeout", service.promoteTimeout());
    add("default", "service.demote_timeout", service.demoteTimeout());
    add("default", "service.failed_timeout", service.failedTimeout());
    boolean limited = service.autoRecover() != RunnerSettings.Recovery.UNLIMITED;
    add("default", "service.auto_recover", limited ? service.autoRecover() : "no limit");
  }

  private void lease(String group, String prefix, Timing lease) {
    add(group, prefix + "renew_interval", lease.renew());
    add(group, prefix + "lease_soft", lease.soft());
    add(group, prefix + "lease_hard", lease.hard());
    add(group, prefix + "guard_budget", lease.budget());
  }

  private void add(String group, String name, @Nullable Object value) {
    String text =
        value instanceof Duration duration ? Durations.text(duration) : String.valueOf(value);
    items.add(new Item(group, name, value == null ? "not set" : text));
  }
}
