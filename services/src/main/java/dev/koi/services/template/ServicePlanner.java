package dev.koi.services.template;

import dev.koi.config.info.Mistake;
import dev.koi.core.gateway.GatewayServices;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.FolderScan;
import dev.koi.services.NestedMounts;
import dev.koi.services.ServiceChecks;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceConflicts;
import dev.koi.services.ServiceMarker;
import dev.koi.services.TemplateStamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks a request for a new service against this node. It changes nothing. */
public final class ServicePlanner {

  /**
   * What the user asked for.
   *
   * @param name null: the template's
   * @param priority null: the template's
   * @param secretsFrom null: derive them
   */
  public record Request(
      Template template,
      List<String> arguments,
      String group,
      @Nullable String name,
      @Nullable Integer priority,
      @Nullable Path secretsFrom) {}

  private final GroupFolders groups;
  private final Path configurationFile;
  private final String koi;
  private final ProgramFinder programs;

  /** A planner that looks for programs as this environment does. */
  public ServicePlanner(
      GroupFolders groups, Path configurationFile, Map<String, String> environment) {
    this.groups = groups;
    this.configurationFile = configurationFile.toAbsolutePath().normalize();
    this.koi = environment.getOrDefault("KOI_CALLED", "koi");
    this.programs = new ProgramFinder(environment.getOrDefault("PATH", ""));
  }

  /** The service, ready to be written. */
  public NewService plan(Request request) throws TemplateException, IOException {
    if (request.template().hasData()) {
      refuseWithGateway(GatewayServices.replicationRefusal());
    }
    NewService service = render(request, folder(request, name(request)), Set.of());
    refuseSecond(request.template());
    request.template().refuseInGroup(installed(request.group()));
    requirePrograms(request.template());
    ServiceConf conf = ServiceConf.parse(ServiceConf.FILE_NAME, service.serviceConf());
    TemplateException.throwIfAny(conf.errors().stream().map(Mistake::text).toList());
    refuseConflicts(request.group(), conf);
    List<Mistake> contradictions =
        ServiceConflicts.withConfiguration(
            conf, new GroupName(request.group()), groups.configuration());
    TemplateException.throwIfAny(contradictions.stream().map(Mistake::text).toList());
    String guard = System.getProperty("koi.guard");
    List<Mistake> missing =
        new ServiceChecks(guard == null ? null : Path.of(guard)).all(conf, service.folder());
    TemplateException.throwIfAny(missing.stream().map(Mistake::text).toList());
    ServiceOptions options = conf.options();
    refuseTakenData(request.template(), options);
    Map<String, String> environment = new HashMap<>(options.environment());
    environment.putAll(checkVariables("check", service.group(), service.name(), options.user()));
    int priority = Objects.requireNonNullElse(request.priority(), request.template().priority());
    refuseHiddenMount(
        request.group(),
        List.of(
            GroupStorage.Member.of(service.name(), priority, request.template().name(), options)));
    environment.putAll(storageVariables(request.group(), priority, installed(request.group())));
    environment.put("KOI_LOCAL", "true");
    environment.putAll(options.settingsVariable());
    List<String> warnings = new ArrayList<>(check(request.template(), options.user(), environment));
    warnings.addAll(closedFolders(service.folder(), options.user()));
    return service.with(service.serviceConf(), options.user(), warnings);
  }

  /**
   * The service in this folder. Only its parameters are checked.
   *
   * @param provided files that are written with it, and that parameters may name
   */
  public NewService render(Request request, Path folder, Set<Path> provided)
      throws TemplateException, IOException {
    Template template = request.template();
    String name = name(request);
    Map<String, String> placeholders =
        Map.of(
            "%name", name,
            "%group", request.group(),
            "%node", groups.node().text(),
            "%folder", folder.toString(),
            "%run", Path.of(groups.configuration().node().runDir()).toAbsolutePath().toString(),
            "%conf", configurationFile.toString(),
            "%koi", koi);
    ValueChecker checker = new ValueChecker(programs, provided);
    ParameterValues values =
        ParameterValues.of(template, request.arguments(), placeholders, checker);
    String next =
        template.next() == null ? null : ParameterValues.expand(template.next(), placeholders);
    Map<String, String> secrets = new LinkedHashMap<>(secrets(request, name));
    secrets.putAll(
        ServiceSecrets.derive(groups.configuration().cluster(), "", "", values.clusterSecrets()));
    return new NewService(
        template,
        name,
        request.group(),
        folder,
        values.serviceConf(),
        null,
        secrets,
        values.folders(),
        List.of(),
        next);
  }

  /**
   * Whether this node has the service already.
   *
   * @throws TemplateException if it has another one of that name
   */
  public boolean exists(Request request) throws TemplateException, IOException {
    for (FolderScan.Service present : groups.services(request.group())) {
      if (!present.name().text().equals(name(request))) {
        continue;
      }
      NewService wanted = render(request, present.path(), Set.of());
      ServiceOptions options =
          ServiceConf.parse(ServiceConf.FILE_NAME, wanted.serviceConf()).options();
      int priority = Objects.requireNonNullElse(request.priority(), request.template().priority());
      String template = TemplateStamp.read(present.path()).map(TemplateStamp::template).orElse("");
      String other =
          !template.equals(request.template().name())
              ? "template"
              : !Objects.equals(present.priority(), priority)
                  ? "priority"
                  : ServiceConf.read(present.path()).options().equals(options)
                      ? null
                      : "service.conf";
      if (other != null) {
        throw new TemplateException(
            "The service %s exists with another %s: %s"
                .formatted(present.name(), other, present.path()));
      }
      return true;
    }
    return false;
  }

  /** The values that {@code KEY=VALUE} arguments give, by their keys. They are not checked. */
  public static Map<String, List<String>> parameters(Template template, List<String> arguments)
      throws TemplateException {
    return ParameterValues.given(template, arguments);
  }

  private static String name(Request request) {
    return Objects.requireNonNullElse(request.name(), request.template().name());
  }

  /** What a check gets beside the variables of service.conf. */
  public Map<String, String> checkVariables(
      String action, String group, String service, @Nullable String user) {
    Map<String, String> variables =
        new HashMap<>(GatewayServices.variables(groups.configuration().cluster().gateway()));
    variables.putAll(
        Map.of(
            "PATH", programs.path(),
            "KOI_ACTION", action,
            "KOI_SERVICE", service,
            "KOI_GROUP", group,
            "KOI_CLASS", groups.groupClass(group),
            "KOI_NODE", groups.node().text(),
            "KOI_USER", Objects.requireNonNullElse(user, System.getProperty("user.name"))));
    return variables;
  }

  /** The services that the group has on this node. */
  public List<GroupStorage.Member> installed(String group) throws TemplateException, IOException {
    return groups.services(group).stream().map(GroupStorage.Member::of).toList();
  }

  /** What tells the check of a service with this priority about the group's other services. */
  public Map<String, String> storageVariables(
      String group, @Nullable Integer priority, Collection<GroupStorage.Member> members) {
    return new GroupStorage(members)
        .checkVariables(
            priority, NestedMounts.declared(groups.configuration(), new GroupName(group)));
  }

  /** Runs the template's check, and returns its warnings. */
  public static List<String> check(
      Template template, @Nullable String user, Map<String, String> environment)
      throws TemplateException, IOException {
    ServicePaths.requireOwnState(user, environment);
    List<String> warnings = new ArrayList<>(ServicePaths.warnings(template, user, environment));
    warnings.addAll(TemplateCheck.run(template, user, environment));
    return warnings;
  }

  private Path folder(Request request, String name) throws TemplateException, IOException {
    if (!GroupName.isLegal(name) || !Character.isLetter(name.charAt(0))) {
      throw new TemplateException(
          "--name: expected a letter followed by letters, digits, '-' or '_', found '"
              + name
              + "'");
    }
    int priority = Objects.requireNonNullElse(request.priority(), request.template().priority());
    if (priority < 0 || priority > 99) {
      throw new TemplateException("--priority: expected a number from 0 to 99, found " + priority);
    }
    Path parent = groups.of(request.group());
    groups.requireRunner(request.group());
    for (FolderScan.Service service : groups.services(request.group())) {
      if (service.name().text().equals(name) && ServiceMarker.read(service.path()) != null) {
        throw new TemplateException(
            ("The service %1$s exists already, in the cluster definition. Choose another --name, or"
                    + " change it with `koi service set %1$s KEY=VALUE --cluster`.")
                .formatted(name));
      }
      if (service.name().text().equals(name)) {
        throw new TemplateException(
            ("The service %1$s exists already: %2$s. Choose another --name, edit its service.conf,"
                    + " or renew its scripts with `koi service refresh %1$s`.")
                .formatted(name, service.path()));
      }
    }
    return parent.resolve(String.format(Locale.ROOT, "%02d-%s", priority, name));
  }

  /** Refuses a template whose scripts call a program that is not installed. */
  public void requirePrograms(Template template) throws TemplateException, IOException {
    List<String> errors = new ArrayList<>();
    for (Template.Program program : template.programs()) {
      if (programs.find(program.name(), List.of()).isEmpty()) {
        errors.add(
            "%s needs the program '%s', which was not found; install it%s"
                .formatted(
                    template.name(),
                    program.name(),
                    ProgramFinder.installHint(program.debianPackage())));
      }
    }
    TemplateException.throwIfAny(errors);
  }

  /** Refuses a template that excludes one of the node's services. */
  public void refuseSecond(Template template) throws TemplateException, IOException {
    for (String group : template.onePerNode() ? groups.all().keySet() : Set.<String>of()) {
      for (GroupStorage.Member other : installed(group)) {
        template.refuseBeside(group + "/" + other.name(), other.template());
      }
    }
  }

  /** Refuses a service that does not fit the cluster, or the services that the node has. */
  public void refuseConflicts(String group, ServiceConf conf)
      throws TemplateException, IOException {
    refuseWithGateway(GatewayServices.refusal(conf.options()));
    if (conf.options().replication() != null && !groups.configuration().cluster().hasStore()) {
      throw new TemplateException(
          "A replicated service needs the store. Set cluster.electors on every node first.");
    }
    List<Mistake> conflicts = new ArrayList<>();
    NestedMounts mounts = new NestedMounts();
    for (String otherGroup : groups.all().keySet()) {
      GroupName owner = new GroupName(otherGroup);
      mounts.add(owner, NestedMounts.declared(groups.configuration(), owner));
      for (FolderScan.Service service : groups.services(otherGroup)) {
        mounts.add(owner, NestedMounts.of(service.conf().options()));
        Map<String, ServiceConf> other = Map.of(service.path().toString(), service.conf());
        conflicts.addAll(
            otherGroup.equals(group)
                ? ServiceConflicts.inGroup(conf, other)
                : ServiceConflicts.sharedResources(conf, other));
        if (conf.options().leftovers().stream()
            .anyMatch(service.conf().options().leftovers()::contains)) {
          throw new TemplateException(service.path() + " manages the same mount already.");
        }
      }
    }
    TemplateException.throwIfAny(conflicts.stream().map(Mistake::text).toList());
    TemplateException.throwIfAny(
        mounts.conflicts(new GroupName(group), NestedMounts.of(conf.options())).stream()
            .map(conflict -> conflict + "; " + NestedMounts.ADVICE)
            .toList());
  }

  /** Refuses new services with which one mount of the group would hide another. */
  public void refuseHiddenMount(String group, List<GroupStorage.Member> added)
      throws TemplateException, IOException {
    List<GroupStorage.Member> members = new ArrayList<>(installed(group));
    GroupStorage present = new GroupStorage(members);
    members.addAll(added);
    TemplateException.throwIfAny(present.hiddenIn(new GroupStorage(members)));
  }

  private void refuseWithGateway(@Nullable String refusal) throws TemplateException {
    if (refusal != null && groups.configuration().cluster().gateway() != null) {
      throw new TemplateException(refusal + "; " + GatewayServices.ADVICE);
    }
  }

  private void refuseTakenData(Template template, ServiceOptions options)
      throws TemplateException, IOException {
    Path data = DataFolder.of(template, options);
    for (String group : data == null ? Set.<String>of() : groups.all().keySet()) {
      for (FolderScan.Service service : groups.services(group)) {
        Path other = DataFolder.ofInstalled(service.path());
        if (other != null && other.equals(data)) {
          throw new TemplateException(DataFolder.taken(other, group + "/" + service.name()));
        }
      }
    }
  }

  /** Only a warning, because the user may get in through a group or an access control list. */
  public static List<String> closedFolders(Path folder, @Nullable String user) throws IOException {
    List<String> warnings = new ArrayList<>();
    for (Path above = folder.getParent();
        above != null && user != null && !user.equals("root");
        above = above.getParent()) {
      if (Files.exists(above)) {
        PosixFileAttributes attributes = Files.readAttributes(above, PosixFileAttributes.class);
        if (!attributes.permissions().contains(PosixFilePermission.OTHERS_EXECUTE)
            && !attributes.owner().equals(ValueChecker.principal(user))) {
          warnings.add(
              "User %1$s may be unable to reach the service's scripts. Allow it with: chmod o+x %2$s"
                  .formatted(user, above));
        }
      }
    }
    return warnings;
  }

  private Map<String, String> secrets(Request request, String name)
      throws TemplateException, IOException {
    List<String> names = request.template().secrets();
    if (request.secretsFrom() == null) {
      return ServiceSecrets.derive(groups.configuration().cluster(), request.group(), name, names);
    }
    if (names.isEmpty()) {
      throw new TemplateException(
          "--secrets-from: " + request.template().name() + " has no secrets");
    }
    return ServiceSecrets.read(request.secretsFrom(), names);
  }
}
