package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.service.BackupSchedule;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.StandbyOf;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.template.TemplateCatalog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the promises that a change weakens. Templates declare those of their own programs. */
final class Weakenings {

  private final List<String> found = new ArrayList<>();

  private Weakenings() {}

  /** Each is a clause that says what is lost. */
  static List<String> of(CopyPlan plan) throws IOException {
    Weakenings all = new Weakenings();
    all.settings(plan.node.running().configuration(), plan.settings.configuration());
    for (ServicePlan service : plan.services) {
      InstalledService installed = service.installed();
      RenderedService wanted = service.wanted();
      if (installed != null && wanted != null) {
        String name = "service " + service.place().replaceFirst("^default/", "") + " ";
        ofService(installed.template(), installed.options(), wanted.conf().options())
            .forEach(text -> all.found.add(name + text));
      }
    }
    return all.found;
  }

  static List<String> ofService(String template, ServiceOptions before, ServiceOptions after) {
    Weakenings all = new Weakenings();
    ServiceOptions.Replicated was = before.replication();
    ServiceOptions.Replicated next = after.replication();
    if (was != null && next != null) {
      all.replication(was, next);
    }
    all.note(was != null && next == null, "is no longer replicated");
    all.note(!before.ranksOnly() && after.ranksOnly(), "no longer causes a failover when it fails");
    all.note(
        readLag(after.standbyOf()) > readLag(before.standbyOf()),
        "may run beside a standby that lags more (max_lag)");
    TemplateCatalog.cautions(template)
        .forEach(caution -> all.note(caution.appliesTo(before, after), caution.text()));
    return all.found;
  }

  private static long readLag(@Nullable StandbyOf tie) {
    return tie == null ? Long.MAX_VALUE : Objects.requireNonNullElse(tie.maxLag(), Long.MAX_VALUE);
  }

  private void replication(ServiceOptions.Replicated was, ServiceOptions.Replicated next) {
    note(
        next.syncReplicas() < was.syncReplicas(),
        next.syncReplicas() == 0
            ? "becomes asynchronous, so a failover can lose acknowledged writes"
            : "keeps a write on fewer standbys (sync_replicas %d instead of %d)"
                .formatted(next.syncReplicas(), was.syncReplicas()));
    Long lag = was.maxFailoverLag();
    Long nextLag = next.maxFailoverLag();
    note(
        lag != null && nextLag != null && nextLag > lag,
        "can lose more writes in a failover (max_failover_lag)");
    note(
        was.blockWithoutStandbys() && !next.blockWithoutStandbys(),
        "accepts writes while it has no standby (without_standbys)");
    note(
        was.otherZone() == OtherZone.REQUIRE && next.otherZone() == OtherZone.PREFER,
        "accepts writes while no other zone has a standby (other_zone)");
    note(
        was.otherZone() != OtherZone.OFF && next.otherZone() == OtherZone.OFF,
        "no longer waits for a standby in another zone (other_zone)");
    note(
        was.promotable() && !next.promotable(),
        "has fewer nodes that can become master (promotable)");
    note(
        was.synchronous() && !next.synchronous(),
        "has fewer nodes that acknowledge writes (synchronous)");
    BackupSchedule backups = was.backups();
    BackupSchedule nextBackups = next.backups();
    note(backups != null && nextBackups == null, "gets no more scheduled backups");
    note(
        backups != null
            && nextBackups != null
            && nextBackups.interval().compareTo(backups.interval()) > 0,
        "gets its backups less often");
  }

  private void settings(Configuration before, Configuration after) {
    groupClass(GroupName.DEFAULT, before.time().lease().kind(), after.time().lease().kind());
    before
        .groups()
        .sections()
        .forEach((group, was) -> {
          GroupConfig next = after.groups().sections().get(group);
          if (next != null) {
            groupClass(group, was.lease().kind(), next.lease().kind());
          }
        });
    Configuration.Fence fence = before.fence();
    Configuration.Fence nextFence = after.fence();
    note(fence != null && nextFence == null, "no node can be fenced any more");
    if (fence != null && nextFence != null && nextFence.command().isEmpty()) {
      for (NodeName node : new TreeSet<>(fence.agents().keySet())) {
        note(!nextFence.agents().containsKey(node), node + " can no longer be fenced");
      }
    }
    note(
        before.api().tlsCert() != null
            && after.api().tlsCert() == null
            && !after.api().listen().isEmpty(),
        "the HTTP API no longer uses TLS");
  }

  private void groupClass(GroupName group, GroupClass was, GroupClass next) {
    note(
        !next.isAtLeast(was),
        "group %s gets the weaker class %s instead of %s"
            .formatted(group, next.word(), was.word()));
  }

  private void note(boolean weakens, String text) {
    if (weakens && !found.contains(text)) {
      found.add(text);
    }
  }
}
