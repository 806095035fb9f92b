package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.config.file.DurableFiles;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.services.FolderScan;
import dev.koi.services.LapseOutlook;
import dev.koi.services.LapseOutlook.Member;
import dev.koi.services.ServiceChecks;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.template.TemplateException;
import dev.koi.services.units.Systemctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Says what a short stall will do to a group after a change, and how to avoid that. It blocks. */
final class StallNotes {

  /** A group with a longer lease outlasts the stalls of an ordinary day. */
  private static final Duration SHORT_LEASE = Duration.ofSeconds(2);

  private final CopyPlan plan;
  private final ServiceChecks machine;
  private final List<String> notes = new ArrayList<>();

  private StallNotes(CopyPlan plan, ServiceChecks machine) {
    this.plan = plan;
    this.machine = machine;
  }

  /** {@code scratch} is a folder that it may replace. */
  static List<String> of(CopyPlan plan, ServiceChecks machine, Path scratch)
      throws TemplateException, IOException {
    StallNotes all = new StallNotes(plan, machine);
    for (Map.Entry<GroupName, Path> group : plan.folders.entrySet()) {
      all.compare(group.getKey(), group.getValue(), scratch);
    }
    return all.notes;
  }

  private void compare(GroupName group, Path folder, Path scratch)
      throws TemplateException, IOException {
    List<ServicePlan> changes =
        plan.services.stream().filter(service -> service.group().equals(group)).toList();
    if (changes.isEmpty() && plan.settings.reload() == NodePlan.Reload.NONE) {
      return;
    }
    Map<ServiceName, Member> installed = members(folder);
    Map<ServiceName, Member> next = new TreeMap<>(installed);
    for (ServicePlan service : changes) {
      RenderedService wanted = service.wanted();
      next.remove(service.change().service());
      if (wanted != null) {
        DurableFiles.deleteTree(scratch);
        wanted.stage(scratch.resolve(wanted.folder().getFileName()));
        next.putAll(members(scratch));
      }
    }
    Configuration running = plan.node.running().configuration();
    var before = new LapseOutlook(running, group, List.copyOf(installed.values()));
    var after = new LapseOutlook(plan.settings.configuration(), group, List.copyOf(next.values()));
    if (before.obstacle() == null && after.obstacle() != null && !next.isEmpty()) {
      note(
          "this ends the suspensions of group %s, because %s. A stall of %d ms then stops it"
              .formatted(group, after.obstacle(), lease(group).toMillis()));
    }
    for (Member member : next.values()) {
      Member old = installed.get(member.spec().name());
      if (old == null && member.isApplication()) {
        noteNewApplication(member, after);
      }
      if (old == null || !old.spec().options().mayBeFrozen()) {
        noteWatchdog(member.spec().options());
      }
    }
  }

  private Map<ServiceName, Member> members(Path folder) throws IOException {
    Map<ServiceName, Member> members = new TreeMap<>();
    for (FolderScan.Service service :
        Files.isDirectory(folder)
            ? FolderScan.of(folder).services()
            : List.<FolderScan.Service>of()) {
      boolean promotable =
          service.conf().options().type() instanceof ServiceType.Ocf
              && machine.installed(service.conf(), service.path()).promotable();
      members.put(service.name(), Member.of(service, promotable));
    }
    return members;
  }

  private void noteNewApplication(Member member, LapseOutlook outlook) throws IOException {
    ServiceName name = member.spec().name();
    ServiceOptions options = member.spec().options();
    GroupName group = outlook.group();
    long lease = lease(group).toMillis();
    String obstacle = outlook.obstacle();
    if (obstacle == null || lease >= SHORT_LEASE.toMillis()) {
      return;
    }
    String everywhere =
        options.type() instanceof ServiceType.Systemd
            ? "If it may run on all nodes at once, give it `role any`. "
            : "";
    String advice =
        everywhere + "`profile relaxed` in the group outlasts stalls, and fails over later";
    boolean helps = outlook.lackingTheKey().contains(name);
    if (helps && (!Systemctl.isAvailable() || machine.suspensionObstacles(options).isEmpty())) {
      note(
          ("a stall of %d ms stops %s and all of group %s. With `suspend true` it is frozen and"
                  + " resumes instead, but a replaced master is then killed without its stop. %s")
              .formatted(lease, name, group, advice));
    } else if (options.mayBeFrozen()) {
      note(
          "`suspend true` of %s has no effect in group %s, because %s"
              .formatted(name, group, obstacle));
    } else if (options.suspend() == null && !(options.type() instanceof ServiceType.Run)) {
      note(
          "koi cannot suspend %s, so a stall of %d ms stops all of group %s. %s"
              .formatted(name, lease, group, advice));
    }
  }

  private void noteWatchdog(ServiceOptions options) throws IOException {
    if (options.mayBeFrozen()
        && options.type() instanceof ServiceType.Systemd(String unit)
        && Systemctl.isAvailable()) {
      Systemctl.shortWatchdog(unit)
          .ifPresent(setting ->
              note(
                  "%s has %s, so systemd may end it if a suspension lasts half that long"
                      .formatted(unit, setting)));
    }
  }

  private Duration lease(GroupName group) {
    Configuration configuration = plan.settings.configuration();
    GroupConfig section = configuration.groups().sections().get(group);
    return (section == null ? configuration.time().lease() : section.lease()).soft();
  }

  private void note(String text) {
    notes.add(NodePlan.NOTE + text);
  }
}
