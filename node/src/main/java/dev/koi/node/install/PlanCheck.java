package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.info.Mistake;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Target;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.services.DeclaredScripts;
import dev.koi.services.FolderScan;
import dev.koi.services.LeaseGaps;
import dev.koi.services.NestedMounts;
import dev.koi.services.ServiceChecks;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceConflicts;
import dev.koi.services.SharedDisks;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.definition.ServiceDefinition;
import dev.koi.services.definition.ServiceScript;
import dev.koi.services.template.GroupStorage;
import dev.koi.services.template.NewService;
import dev.koi.services.template.ServicePaths;
import dev.koi.services.template.ServicePlanner;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateException;
import dev.koi.services.units.Systemctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests the services that a plan would write against this machine, in a folder of their own. */
final class PlanCheck {

  private static final String FOLDER = "check";
  private static final String VALIDATE = "validate";
  private static final String CAUTION = "KOI_CAUTION ";

  private final CopyPlan plan;
  private final ServicePlanner planner;
  private final ServiceChecks machine;
  private final DataCheck data;

  private PlanCheck(CopyPlan plan) {
    this.plan = plan;
    this.planner = plan.node.planner(plan.settings.configuration());
    this.machine = new ServiceChecks(plan.node.guard());
    this.data = new DataCheck(plan);
  }

  /** Adds what it finds to the plan's errors and warnings. */
  static void run(CopyPlan plan) throws IOException {
    // The line may be all that changes.
    if (plan.definition.hasNewDefaults() && plan.target.mode() == Target.Mode.ROLL_OUT) {
      new PlanCheck(plan).refuseUnfencedDisks();
    }
    if (plan.services.isEmpty() && plan.settings.reload() == NodePlan.Reload.NONE) {
      return;
    }
    Path root = plan.node.copyFolder().resolve(FOLDER);
    DurableFiles.deleteTree(root);
    DurableFiles.makeFolders(root);
    try {
      PlanCheck check = new PlanCheck(plan);
      for (ServicePlan service : plan.services) {
        RenderedService wanted = service.wanted();
        if (wanted != null && !service.change().kind().isPassive()) {
          try {
            check.service(service, wanted, root.resolve("service"));
          } catch (TemplateException e) {
            plan.error(service.place(), e);
          }
        }
      }
      check.conflicts();
      if (plan.errors.isEmpty()) {
        check.lostStorage();
      }
      if (plan.errors.isEmpty() && plan.target.mode() == Target.Mode.ROLL_OUT) {
        AddressReview.run(plan);
        ClientReview.run(plan);
        new PromiseReview(plan, check.machine).run();
        UnitRelease.warn(plan);
        RunningUnits.find(plan);
        plan.warnings.addAll(StallNotes.of(plan, check.machine, root.resolve("service")));
      }
    } catch (TemplateException e) {
      plan.error("", e);
    } finally {
      DurableFiles.deleteTree(root);
    }
  }

  private void service(ServicePlan service, RenderedService wanted, Path group)
      throws TemplateException, IOException {
    DurableFiles.deleteTree(group);
    Path staged = group.resolve(wanted.folder().getFileName());
    TemplateException.throwIfAny(
        machine.availability(wanted.conf()).stream().map(Mistake::text).toList());
    if (plan.target.mode() == Target.Mode.ROLL_OUT) {
      TemplateException.throwIfAny(machine.restartPolicies(wanted.conf().options()));
      if (wanted.conf().options().mayBeFrozen() && Systemctl.isAvailable()) {
        TemplateException.throwIfAny(
            machine.suspensionObstacles(wanted.conf().options()).stream()
                .map(cause -> "suspend: koi cannot freeze the unit, because " + cause)
                .toList());
      }
    }
    String user = wanted.conf().options().user();
    if (user != null && !ServiceChecks.hasUser(user)) {
      throw new TemplateException("user: there is no user " + user + " on this machine");
    }
    boolean newData = data.check(service, wanted);
    wanted.stage(staged);
    if (Files.isRegularFile(staged.resolve(ServiceOptions.IMPACT))
        && DeclaredScripts.declared(staged, wanted.conf().options()).impactTimeout().isZero()) {
      plan.warnings.add(service.place() + ": its script impact runs only with `impact_timeout`");
    }
    UnaryOperator<String> real =
        text -> text.replace(staged.toString(), wanted.folder().toString());
    try {
      TemplateException.throwIfAny(defects(group, staged));
      List<String> warnings = new ArrayList<>(ServicePlanner.closedFolders(wanted.folder(), user));
      NewService templated = wanted.templated();
      if (templated != null) {
        refuseSecond(service, templated.template());
        templated.template().refuseInGroup(resultingMembers(wanted.definition().group()));
        planner.requirePrograms(templated.template());
        // The action `check` expects a machine on which the service does not run yet.
        boolean first = newData || service.change().kind() == ServiceChange.Kind.ADD;
        if (first || templated.template().hasData()) {
          Map<String, String> variables =
              new HashMap<>(variables(first ? "check" : "change", wanted));
          wanted
              .conf()
              .options()
              .environment()
              .forEach((name, value) -> variables.put(name, staged(value, wanted, staged)));
          variables.putAll(wanted.conf().options().settingsVariable());
          warnings.addAll(ServicePlanner.check(templated.template(), user, variables));
        } else {
          warnings.addAll(
              ServicePaths.warnings(
                  templated.template(), user, wanted.conf().options().environment()));
        }
      }
      warnings.addAll(validate(service, wanted, staged));
      for (String warning : warnings.stream().map(real).toList()) {
        if (warning.startsWith(CAUTION)) {
          plan.caution(
              "service " + wanted.definition().name() + " " + warning.substring(CAUTION.length()));
        } else {
          plan.warnings.add(NodePlan.about(service.place(), warning));
        }
      }
    } catch (TemplateException e) {
      throw new TemplateException(real.apply(String.valueOf(e.getMessage())));
    }
  }

  private void refuseUnfencedDisks() throws IOException {
    Map<GroupName, List<ServiceDefinition>> byGroup =
        plan.definition.services(plan.node.name()).stream()
            .filter(service -> !SharedDisks.acceptsUnfenced(service.keys()))
            .collect(Collectors.groupingBy(ServiceDefinition::group));
    for (GroupName group : plan.folders.keySet()) {
      LeaseGaps gaps = new LeaseGaps(plan.settings.configuration(), group);
      if (gaps.protectsSharedDisks() || !byGroup.containsKey(group)) {
        continue;
      }
      Set<String> names =
          byGroup.get(group).stream().map(each -> each.name().text()).collect(Collectors.toSet());
      try {
        Collection<GroupStorage.Member> members = resultingMembers(group);
        GroupStorage storage = new GroupStorage(members);
        for (GroupStorage.Member member : members) {
          String disk = storage.sharedDisk(member);
          if (disk != null && names.contains(member.name())) {
            String consent = ". To take that risk, add `accept_unfenced true` to the service";
            plan.errors.add(
                new NodePlan.Finding(
                    group + "/" + member.name(), gaps.ofSharedDisk(disk) + consent));
          }
        }
      } catch (TemplateException e) {
        plan.error("", e);
      }
    }
  }

  private void refuseSecond(ServicePlan service, Template template)
      throws TemplateException, IOException {
    for (GroupName group : template.onePerNode() ? plan.folders.keySet() : Set.<GroupName>of()) {
      for (GroupStorage.Member other : resultingMembers(group)) {
        String place = group + "/" + other.name();
        if (!place.equals(service.place())) {
          template.refuseBeside(place, other.template());
        }
      }
    }
  }

  /** What the daemon would report of the folder. */
  private List<String> defects(Path group, Path staged) throws IOException {
    FolderScan scan = FolderScan.of(group);
    List<String> defects = new ArrayList<>();
    scan.problems().forEach(problem -> defects.add(problem.text()));
    for (FolderScan.Service found : scan.services()) {
      machine.installed(found.conf(), staged).errors().forEach(error -> defects.add(error.text()));
      found.slips().forEach(slip -> defects.add(slip.at().file() + ": " + slip.text()));
    }
    return defects;
  }

  /** Runs the service's own test of its files, and returns its warnings. */
  private List<String> validate(ServicePlan service, RenderedService wanted, Path staged)
      throws TemplateException, IOException {
    Path script = staged.resolve(VALIDATE);
    if (!Files.isExecutable(script)) {
      return List.of();
    }
    Map<String, String> variables = variables(VALIDATE, wanted);
    Set<String> changed = service.changedNames();
    if (changed != null) {
      variables.put("KOI_CHANGED", String.join("\n", changed));
    }
    variables.put("KOI_CATCH_UP", plan.target.mode() == Target.Mode.CATCH_UP ? "1" : "0");
    try {
      return new ServiceScript(plan.node.guard(), wanted.conf().options())
          .run(staged, VALIDATE, variables, value -> staged(value, wanted, staged));
    } catch (TemplateException e) {
      if (wanted.conf().options().role() != ServiceRole.MASTER) {
        throw e;
      }
      return String.valueOf(e.getMessage()).lines().toList(); // it may need what only a master has
    }
  }

  private Map<String, String> variables(String action, RenderedService wanted)
      throws TemplateException, IOException {
    ServiceDefinition service = wanted.definition();
    String group = service.group().text();
    Map<String, String> variables =
        new HashMap<>(
            planner.checkVariables(
                action, group, service.name().text(), wanted.conf().options().user()));
    variables.putAll(
        planner.storageVariables(
            group, wanted.member().priority(), resultingMembers(service.group())));
    return variables;
  }

  /** A service that stays as it is may use the device or mount of one that changes. */
  private void lostStorage() throws IOException {
    for (GroupName group : plan.services.stream().map(ServicePlan::group).distinct().toList()) {
      try {
        GroupStorage next = new GroupStorage(resultingMembers(group));
        GroupStorage present = new GroupStorage(installedMembers(group).values());
        present
            .hiddenIn(next)
            .forEach(text -> plan.errors.add(new NodePlan.Finding(group.text(), text)));
        for (var loss : present.lostIn(next)) {
          String text =
              "it uses %s, which %s would no longer provide. Change or remove %s as well"
                  .formatted(loss.path(), loss.provider(), loss.user());
          plan.errors.add(new NodePlan.Finding(group + "/" + loss.user(), text));
        }
      } catch (TemplateException e) {
        plan.error("", e);
      }
    }
  }

  private Map<ServiceName, GroupStorage.Member> installedMembers(GroupName group)
      throws IOException {
    Map<ServiceName, GroupStorage.Member> members = new TreeMap<>();
    Path folder = plan.folders.get(group);
    if (folder != null) {
      for (InstalledService service : InstalledService.in(group, folder).values()) {
        members.put(
            service.name(),
            GroupStorage.Member.of(
                service.name().text(), service.priority(), service.template(), service.options()));
      }
    }
    return members;
  }

  /** The services that the group would have after the change. */
  private Collection<GroupStorage.Member> resultingMembers(GroupName group)
      throws TemplateException, IOException {
    Map<ServiceName, GroupStorage.Member> members = installedMembers(group);
    for (ServicePlan service : plan.services) {
      RenderedService wanted = service.wanted();
      if (!service.group().equals(group)) {
        continue;
      }
      if (wanted != null) {
        members.put(service.change().service(), wanted.member());
      } else if (service.change().kind() == ServiceChange.Kind.REMOVE) {
        members.remove(service.change().service());
      }
    }
    return members.values();
  }

  /** Paths into the service's folder lead to the staged files. */
  private static String staged(String value, RenderedService wanted, Path staged) {
    return value.replace(wanted.folder() + "/", staged + "/");
  }

  /** Addresses, units, mounts and replication, among all services that the node would have. */
  private void conflicts() throws IOException {
    List<ServicePlan> written =
        plan.services.stream()
            .filter(service -> service.wanted() != null && !service.change().kind().isPassive())
            .toList();
    if (written.isEmpty()) {
      return;
    }
    Configuration configuration = plan.settings.configuration();
    Map<GroupName, Map<String, ServiceConf>> all = resultingServices();
    for (ServicePlan service : written) {
      ServiceConf conf = Objects.requireNonNull(service.wanted()).conf();
      List<Mistake> found =
          new ArrayList<>(ServiceConflicts.withConfiguration(conf, service.group(), configuration));
      NestedMounts mounts = new NestedMounts();
      all.forEach((group, confs) -> {
        Map<String, ServiceConf> others = new TreeMap<>(confs);
        others.remove(service.place());
        found.addAll(
            group.equals(service.group())
                ? ServiceConflicts.inGroup(conf, others)
                : ServiceConflicts.sharedResources(conf, others));
        mounts.add(group, NestedMounts.declared(configuration, group));
        others.values().forEach(other -> mounts.add(group, NestedMounts.of(other.options())));
      });
      Stream.concat(
              found.stream().map(Mistake::text),
              mounts.conflicts(service.group(), NestedMounts.of(conf.options())).stream())
          .forEach(text -> plan.errors.add(new NodePlan.Finding(service.place(), text)));
    }
  }

  private Map<GroupName, Map<String, ServiceConf>> resultingServices() throws IOException {
    Map<GroupName, Map<String, ServiceConf>> all = new TreeMap<>();
    for (Map.Entry<GroupName, Path> group : plan.folders.entrySet()) {
      Map<String, ServiceConf> confs = new TreeMap<>();
      for (InstalledService service :
          InstalledService.in(group.getKey(), group.getValue()).values()) {
        if (Files.isDirectory(service.path())) {
          confs.put(group.getKey() + "/" + service.name(), ServiceConf.read(service.path()));
        }
      }
      all.put(group.getKey(), confs);
    }
    for (ServicePlan service : plan.services) {
      Map<String, ServiceConf> confs = all.computeIfAbsent(service.group(), _ -> new TreeMap<>());
      RenderedService wanted = service.wanted();
      if (wanted != null) {
        confs.put(service.place(), wanted.conf());
      } else if (service.change().kind() == ServiceChange.Kind.REMOVE) {
        confs.remove(service.place());
      }
    }
    return all;
  }
}
