package dev.koi.node.install;

import dev.koi.config.file.DurableFiles;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.services.NestedMounts;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceUser;
import dev.koi.services.definition.ServiceScript;
import dev.koi.services.template.GroupStorage;
import dev.koi.services.template.ServicePlanner;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateCheck;
import dev.koi.services.template.TemplateException;
import dev.koi.services.units.ServiceUnits;
import dev.koi.services.units.Systemctl;
import dev.koi.services.units.UnitBlock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hands one stopped service back to the system on this node. Until its folder is moved, koi can go
 * on with it after a failure; it is started only afterwards.
 */
final class HandBack {
  private static final String SCRIPT = "hand-back";
  private static final Path UNITS = UnitBlock.UNIT_FOLDER;

  /** A program that rejects its files usually ends within this time. */
  private static final Duration TRIAL = Duration.ofSeconds(1);

  private final LocalNode node;
  private final GroupName group;
  private final InstalledService service;
  private final ServiceOptions options;
  private final NodeName keeper;
  private final KeptFolder kept;
  private final Path place;
  private final ServicePlanner planner;
  private final HandBackReport report = new HandBackReport();

  /** Without it nothing is changed, and the report says what would be. */
  private final boolean applies;

  private final List<List<String>> starts = new ArrayList<>();
  private @Nullable String startedUnit;

  private HandBack(
      LocalNode node, GroupName group, InstalledService service, NodeName keeper, boolean applies)
      throws IOException {
    this.node = node;
    this.group = group;
    this.service = service;
    this.options = service.options();
    this.keeper = keeper;
    this.applies = applies;
    this.kept = new KeptFolder(node, group, service.name());
    this.place = kept.placeFor(service.path());
    this.planner = node.planner(node.running().configuration());
  }

  /** With {@code check}, its warnings are the report of what would be done, or of what was. */
  static NodePlan plan(LocalNode node, Target target, boolean check) throws IOException {
    Operation operation = Objects.requireNonNull(target.operation());
    ServiceName name = Objects.requireNonNull(operation.service());
    List<GroupChange> changes = new ArrayList<>();
    List<NodePlan.Finding> errors = new ArrayList<>();
    List<String> reports = new ArrayList<>();
    for (GroupName group : node.folders(node.running().configuration()).keySet()) {
      if (operation.group() != null && !operation.group().equals(group)) {
        continue;
      }
      InstalledService service = find(node, group, name);
      Path record = new KeptFolder(node, group, name).report();
      if (service == null) {
        if (check && Files.exists(record)) {
          reports.add(HandBackReport.shortened(Files.readString(record), record));
        }
        continue;
      }
      changes.add(
          new GroupChange(
              group,
              List.of(
                  new ServiceChange(
                      name,
                      ServiceChange.Kind.HAND_BACK,
                      InstalledService.scope(service.options())))));
      try {
        if (operation.node() == null) {
          throw new TemplateException("no node reports it yet; see `koi status`");
        } else if (check) {
          reports.add(
              HandBackReport.shortened(
                  new HandBack(node, group, service, operation.node(), false).preview(), record));
        } else if (service.marker() != null) {
          throw new TemplateException(
              "it still belongs to the cluster definition; run the command again");
        }
      } catch (TemplateException e) {
        errors.add(new NodePlan.Finding(group + "/" + name, String.valueOf(e.getMessage())));
      }
    }
    return new NodePlan(
        0,
        NodePlan.Reload.NONE,
        List.of(),
        changes,
        errors,
        reports,
        List.of(),
        null,
        List.of(),
        List.of());
  }

  static void carryOut(LocalNode node, Target target) throws IOException {
    Operation operation = Objects.requireNonNull(target.operation());
    GroupName group = Objects.requireNonNull(operation.group());
    InstalledService service = find(node, group, Objects.requireNonNull(operation.service()));
    if (service == null) {
      throw new IOException("the folder of " + operation.service() + " was removed meanwhile");
    }
    try {
      new HandBack(node, group, service, Objects.requireNonNull(operation.node()), true).apply();
    } catch (TemplateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static @Nullable InstalledService find(LocalNode node, GroupName group, ServiceName name)
      throws IOException {
    Path folder = node.folders(node.running().configuration()).get(group);
    return folder == null ? null : InstalledService.in(group, folder.toAbsolutePath()).get(name);
  }

  private String preview() throws IOException, TemplateException {
    prepare();
    starts.forEach(command -> report.steps.add("run: " + HandBackReport.typed(command)));
    return report.text("koi will:");
  }

  private void apply() throws IOException, TemplateException {
    KeptFolder.link(service.path(), place);
    prepare();
    saveReport();
    KeptFolder.move(service.path(), place);
    try {
      while (!starts.isEmpty()) {
        run(starts.getFirst());
        report.steps.add("run: " + HandBackReport.typed(starts.removeFirst()));
      }
      if (startedUnit != null) {
        requireActive(startedUnit);
      }
    } catch (TemplateException | IOException e) {
      report.left.addFirst("it did not start: " + e.getMessage());
      throw new IOException(
          service.name() + " has left koi, but did not start: " + e.getMessage(), e);
    } finally {
      saveReport();
    }
  }

  /** The commands that have not run are the user's, in case this daemon ends now. */
  private void saveReport() throws IOException {
    List<String> open =
        starts.stream().map(command -> "run: " + HandBackReport.typed(command)).toList();
    report.left.addAll(open);
    DurableFiles.write(kept.report(), report.text("Done:"), DurableFiles.PRIVATE);
    report.left.removeAll(open);
  }

  private void prepare() throws IOException, TemplateException {
    if (Files.isDirectory(service.path())) {
      TemplateException.throwIfAny(
          ServiceConf.read(service.path()).errors().stream().map(Object::toString).toList());
    }
    List<GroupStorage.Member> members = planner.installed(group.text());
    GroupStorage.Member self =
        GroupStorage.Member.of(
            service.name().text(), service.priority(), service.template(), options);
    String users = names(members.stream().filter(other -> mayUseStorage(other, self)));
    if (!users.isEmpty()) {
      throw new TemplateException(
          "first hand back the services that may use its storage: " + users);
    }
    report.steps.add("stop " + service.name());
    StandaloneStart start = startOfType();
    if (runsHere()) {
      planStart(start);
    }
    if (hasSystemd()) {
      disableOtherUnits(start);
    }
    report.steps.add("move its folder to " + place);
    String storage = names(members.stream().filter(other -> mayUseStorage(self, other)));
    if (!storage.isEmpty()) {
      starts.forEach(command ->
          report.left.add(
              "when %s is handed back and available, run: %s"
                  .formatted(storage, HandBackReport.typed(command))));
      starts.clear();
      startedUnit = null;
    }
    String others = names(members.stream().filter(other -> !other.name().equals(self.name())));
    if (!others.isEmpty() && node.name().equals(keeper)) {
      report.left.add(
          "koi can still move these to another node; hand back those that belong with it: "
              + others);
    }
  }

  /** Once the folder is moved, koi's drop-ins no longer keep them from starting at boot. */
  private void disableOtherUnits(StandaloneStart start) throws IOException, TemplateException {
    ServiceUnits units = ServiceUnits.find(group, service.name(), service.path(), options);
    UnitRelease release = UnitRelease.of(units, runsHere(), startedUnit);
    Set<String> unwanted = new TreeSet<>(release.disable());
    if (!runsHere() && start.unit() != null && start.enables() && units.named().isEmpty()) {
      unwanted.add(start.unit());
    }
    for (String unit : unwanted) {
      List<String> disable = List.of("systemctl", "disable", unit);
      report.steps.add("run: " + HandBackReport.typed(disable));
      if (applies) {
        run(disable);
      }
    }
    for (String unit : release.generated()) {
      report.left.add(unit + " now starts at boot here; remove WantedBy= from its source file");
    }
  }

  private static String names(Stream<GroupStorage.Member> members) {
    return members.map(GroupStorage.Member::name).collect(Collectors.joining(", "));
  }

  private static boolean mayUseStorage(GroupStorage.Member user, GroupStorage.Member provider) {
    ServiceType type = user.options().type();
    return (!provider.devices().isEmpty() || !NestedMounts.of(provider.options()).isEmpty())
        && !(type instanceof ServiceType.Vip || type instanceof ServiceType.Link)
        && provider.priority() != null
        && user.priority() != null
        && provider.priority() < user.priority();
  }

  /** It goes on where it ran. One that koi promotes goes on only where it was promoted. */
  private boolean runsHere() {
    boolean everywhere = options.type() instanceof ServiceType.Scripts;
    boolean master = node.name().equals(keeper);
    return switch (Objects.requireNonNullElse(
        options.role(), everywhere ? ServiceRole.ANY : ServiceRole.MASTER)) {
      case MASTER -> master;
      case STANDBY -> !master;
      case ANY ->
          master
              || (options.replication() == null
                  && !Files.exists(service.path().resolve("promote")));
    };
  }

  private StandaloneStart startOfType() throws IOException, TemplateException {
    return switch (options.type()) {
      case ServiceType.Scripts _ -> runScript();
      case ServiceType.Systemd systemd -> StandaloneStart.ofUnit(systemd.unit());
      case ServiceType.Run program ->
          StandaloneStart.ofCommand(program.command().stream().map(this::moved).toList());
      case ServiceType.Link _ -> StandaloneStart.NONE;
      case ServiceType.Ocf ocf ->
          leaveStart("the agent " + ocf.agent() + " needs a cluster manager");
      case ServiceType.Vip vip -> {
        if (runsHere()) {
          run(List.of("ip", "-Version")); // koi itself needs no iproute2, so it may be missing
          starts.addAll(PlainAddresses.commands(vip));
          report.left.add(
              "put the same into the network configuration, or the next boot removes it");
        }
        yield StandaloneStart.NONE;
      }
    };
  }

  private StandaloneStart leaveStart(String why) {
    if (runsHere()) {
      report.left.add("start it yourself: " + why);
    }
    return StandaloneStart.NONE;
  }

  private StandaloneStart runScript() throws IOException, TemplateException {
    String template = service.template();
    if (!Files.isExecutable(service.path().resolve(SCRIPT))) {
      if (!template.isEmpty()) {
        throw new TemplateException(
            "its scripts are outdated: run `koi service refresh %s --group %s` there"
                .formatted(service.name(), group));
      }
      return leaveStart("it has no script `hand-back` (docs/how-to/leaving.md)");
    }
    Path folder = applies ? place : service.path();
    Map<String, String> variables =
        new HashMap<>(
            planner.checkVariables(SCRIPT, group.text(), service.name().text(), options.user()));
    variables.put("KOI_HAND_BACK", applies ? "apply" : "check");
    variables.put("KOI_MASTER", keeper.text());
    variables.put("PWD", folder.toString()); // or a shell resolves the link
    List<String> lines =
        new ServiceScript(node.guard(), options)
            .run(folder, SCRIPT, variables, applies ? this::moved : UnaryOperator.identity());
    String allowed = template.isEmpty() ? service.name().text() : template;
    StandaloneStart start =
        StandaloneStart.read(
            lines.stream().map(this::moved).toList(),
            options.user() == null ? null : allowed,
            report);
    if (!template.isEmpty() && start.command().isEmpty() && runsHere()) {
      Set<String> own = new TreeSet<>(options.environment().keySet());
      TemplateCatalog.named(template)
          .parameters()
          .forEach(parameter -> own.remove(String.valueOf(parameter.variable())));
      if (!own.isEmpty()) {
        report.left.add(
            "set these variables of its service.conf again, if it needs them: "
                + String.join(", ", own));
      }
    }
    return start;
  }

  private String moved(String text) {
    return text.replace(service.path() + "/", place + "/");
  }

  private void planStart(StandaloneStart start) throws IOException, TemplateException {
    String unit = start.unit();
    if (unit == null && start.command().isEmpty()) {
      return;
    }
    if (!hasSystemd()) {
      report.left.add(
          "koinode cannot use systemd here, so start this%s: %s"
              .formatted(
                  options.user() == null ? "" : " as " + options.user(),
                  unit == null ? HandBackReport.typed(start.command()) : unit));
      return;
    }
    unit = unit == null ? writeUnit(start) : unit;
    if (applies) {
      run(List.of("systemctl", "daemon-reload"));
    }
    starts.add(
        start.enables() && !Systemctl.show(unit).isGenerated()
            ? List.of("systemctl", "enable", "--now", unit)
            : List.of("systemctl", "start", unit));
    startedUnit = unit;
  }

  private String writeUnit(StandaloneStart start) throws IOException, TemplateException {
    String unit = kept.unit();
    Path file = UNITS.resolve(unit);
    if (Files.exists(file) && !Files.readString(file).startsWith(StandaloneUnit.HEADER)) {
      throw new TemplateException(file + " is in the way of its unit; move it away");
    }
    if (applies) {
      Path variables = Path.of(place + ".env");
      DurableFiles.write(
          variables,
          moved(StandaloneUnit.environment(options.environment())),
          DurableFiles.PRIVATE);
      DurableFiles.write(
          file,
          StandaloneUnit.text(
              start.command(), options.user(), start.stopSignal(), place, variables),
          DurableFiles.PUBLIC);
    }
    report.steps.add("write " + file);
    return unit;
  }

  private static boolean hasSystemd() {
    return Systemctl.isAvailable() && Files.isWritable(UNITS);
  }

  private static void requireActive(String unit) throws IOException, TemplateException {
    try {
      Thread.sleep(TRIAL);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the check of " + unit + " was interrupted");
    }
    if (!run(List.of("systemctl", "show", "--value", "-p", "ActiveState", unit))
        .contains("active")) {
      throw new TemplateException("see `journalctl -u " + unit + "`");
    }
  }

  static List<String> run(List<String> command) throws IOException, TemplateException {
    List<String> searched = Stream.concat(Stream.of("/usr/bin/env"), command.stream()).toList();
    return TemplateCheck.run(
        ServiceUser.named(null).process(searched, Map.of()),
        Path.of("/"),
        HandBackReport.typed(command));
  }
}
