package dev.koi.core.runner;

import dev.koi.core.guard.Leftover;
import dev.koi.core.message.Action;
import dev.koi.core.service.NetworkArguments;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps the six actions to what a service's type and role need, as commands of {@code koi-guard
 * service} (guard/README.md).
 *
 * @param promotable it has a promote and a demote of its own
 * @param target the path of an OCF agent, or the lock file of a program; else empty
 * @param files the scripts in its folder
 * @param advised the time-outs that its OCF agent advises, by the agent's action
 */
public record TypeAdapter(
    ServiceRole role,
    boolean promotable,
    String target,
    Map<Action, Script> files,
    Map<Action, Duration> advised) {

  /** koi-guard, when the launcher or a guard runs the command. */
  static final String GUARD = "/proc/self/exe";

  private static final String NONE = "-";
  private static final int NOT_RUN = 127;

  public TypeAdapter {
    EnumMap<Action, Script> sorted = new EnumMap<>(Action.class);
    sorted.putAll(files);
    files = Collections.unmodifiableMap(sorted);
    advised = Collections.unmodifiableMap(new TreeMap<>(advised));
  }

  /**
   * The adapter of a service; null for scripts that run on every node.
   *
   * @param promotableAgent whether its OCF agent offers promote and demote
   */
  static @Nullable TypeAdapter of(
      ServiceOptions options,
      Map<Action, Script> files,
      boolean promotableAgent,
      String target,
      Map<Action, Duration> advised) {
    boolean scripts = options.type() instanceof ServiceType.Scripts;
    boolean everywhere = scripts || promotableAgent || options.type() instanceof ServiceType.Link;
    ServiceRole role =
        Objects.requireNonNullElse(
            options.role(), everywhere ? ServiceRole.ANY : ServiceRole.MASTER);
    if (scripts && role == ServiceRole.ANY) {
      return null;
    }
    boolean promotable =
        scripts ? files.containsKey(Action.PROMOTE) : promotableAgent && role == ServiceRole.ANY;
    return new TypeAdapter(role, promotable, target, files, advised);
  }

  /** The actions that the runner sees, each with the file that stands for it. */
  Map<Action, Script> scripts(ServiceType type, String folder) {
    Script builtIn =
        new Script(folder + "/service.conf", 0, 0, Integer.toHexString(identity(type).hashCode()));
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    for (Action action : Action.values()) {
      List<Action> steps = steps(type, action);
      if (action == Action.FAILED || type instanceof ServiceType.Scripts) {
        steps.stream()
            .filter(files::containsKey)
            .findFirst()
            .ifPresent(s -> scripts.put(action, files.get(s)));
      } else if (!steps.isEmpty()) {
        scripts.put(action, builtIn);
      }
    }
    if (role == ServiceRole.STANDBY) {
      // Together they have the service started again after a demotion.
      scripts.put(Action.DEMOTE, builtIn);
      scripts.putIfAbsent(Action.STATUS, builtIn);
    }
    return scripts;
  }

  /** What should be the same on every node; an interface or a parameter may differ. */
  private String identity(ServiceType type) {
    return role.word()
        + switch (type) {
          case ServiceType.Scripts _ -> "";
          case ServiceType.Vip vip ->
              String.join(" ", vip.addresses().stream().map(VipAddress::cidr).sorted().toList());
          case ServiceType.Link link -> link.word();
          case ServiceType.Run run -> run.command().getFirst();
          case ServiceType.Systemd systemd -> systemd.unit();
          case ServiceType.Ocf ocf -> ocf.provider() + ":" + ocf.agent();
        };
  }

  /** What the service does for an action of the runner. */
  private List<Action> steps(ServiceType type, Action action) {
    if (type instanceof ServiceType.Link) {
      return action == Action.STATUS || action == Action.FAILED ? List.of(action) : List.of();
    }
    boolean scripts = type instanceof ServiceType.Scripts;
    return switch (action) {
      case START -> role == ServiceRole.MASTER ? List.of() : List.of(action);
      case STOP, STATUS, FAILED -> List.of(action);
      case PROMOTE ->
          switch (role) {
            case MASTER -> scripts ? List.of(Action.START, Action.PROMOTE) : List.of(Action.START);
            case STANDBY -> List.of(Action.STOP);
            case ANY -> promotable ? List.of(action) : List.of();
          };
      case DEMOTE ->
          switch (role) {
            case MASTER -> scripts ? List.of(Action.DEMOTE, Action.STOP) : List.of(Action.STOP);
            case STANDBY -> List.of();
            case ANY -> promotable ? List.of(action) : List.of();
          };
    };
  }

  /**
   * A promote that starts or stops the service, and a demote that stops it, have the time of that
   * step. What an agent advises for the step extends the group's time-out.
   */
  Duration timeout(ServiceOptions options, Action action, RunnerSettings group) {
    boolean starts = action == Action.PROMOTE && role == ServiceRole.MASTER;
    Duration usual = group.timeout(starts ? Action.START : action);
    for (Action step : steps(options.type(), action)) {
      Duration wanted = advised.getOrDefault(step, usual);
      usual = wanted.compareTo(usual) > 0 ? wanted : usual;
    }
    if (starts) {
      return options.timeout("start", usual);
    }
    boolean stops = action == (role == ServiceRole.STANDBY ? Action.PROMOTE : Action.DEMOTE);
    return stops && role != ServiceRole.ANY ? options.timeout("stop", usual) : usual;
  }

  /**
   * The command of an action other than {@code failed}.
   *
   * @param resumed it has not been checked since maintenance, in which it may have been stopped on
   *     purpose
   */
  List<String> command(
      ServiceSpec spec,
      Action action,
      PackageAdapter.Role node,
      boolean resumed,
      Duration timeout) {
    ServiceType type = spec.options().type();
    if (type instanceof ServiceType.Vip vip) {
      // The master needs all addresses and routes. Anywhere else, one of them means promoted
      // (SAFETY R5).
      boolean needsAll =
          action == Action.STATUS && node == PackageAdapter.Role.OWNER && !vip.isOnePlainAddress();
      return guard(NetworkArguments.of(vip, needsAll ? "monitor" : action.word()));
    }
    if (type instanceof ServiceType.Link link) {
      return action == Action.STATUS ? guard(NetworkArguments.of(link, "status")) : exit(0);
    }
    boolean scripts = type instanceof ServiceType.Scripts;
    List<Action> steps =
        steps(type, action).stream().filter(s -> !scripts || files.containsKey(s)).toList();
    if (action == Action.STATUS) {
      return status(spec, node, resumed, timeout);
    }
    if (steps.isEmpty() && action == Action.DEMOTE && role == ServiceRole.MASTER) {
      return exit(NOT_RUN); // its scripts were there at promote, and are gone
    }
    boolean neverStarted =
        scripts && role == ServiceRole.MASTER && node == PackageAdapter.Role.STANDBY;
    if (steps.isEmpty() || (action == Action.STOP && neverStarted)) {
      return exit(0);
    }
    List<String> command = service(spec, steps.getFirst().word(), timeout, NONE, steps);
    return steps.getFirst() == Action.START ? permitted(type, command) : command;
  }

  private List<String> status(
      ServiceSpec spec, PackageAdapter.Role node, boolean resumed, Duration timeout) {
    boolean scripts = spec.options().type() instanceof ServiceType.Scripts;
    if (role == ServiceRole.STANDBY && node == PackageAdapter.Role.SUSPECT && !resumed) {
      return exit(StatusRule.STOPPED); // promote has stopped it, and it may start again
    }
    if (scripts && !files.containsKey(Action.STATUS)) {
      return exit(0);
    }
    boolean owner = node == PackageAdapter.Role.OWNER;
    boolean shouldRun =
        switch (role) {
          case MASTER -> owner;
          case STANDBY -> node == PackageAdapter.Role.STANDBY;
          case ANY -> node != PackageAdapter.Role.SUSPECT;
        };
    boolean monitor = shouldRun && !resumed;
    String codes = scripts ? scriptCodes(owner, monitor) : builtInCodes(owner, monitor);
    List<String> command =
        service(spec, monitor ? "monitor" : "probe", timeout, codes, List.of(Action.STATUS));
    return shouldRun ? permitted(spec.options().type(), command) : command;
  }

  /** Says that a unit may run on this node. Every other command for it blocks its start again. */
  private List<String> permitted(ServiceType type, List<String> command) {
    return type instanceof ServiceType.Systemd
        ? Stream.concat(command.stream(), Stream.of(role.word())).toList()
        : command;
  }

  /**
   * Where it should be down, a script's failure says that it is: {@code pgrep} is a status script.
   */
  private String scriptCodes(boolean owner, boolean monitor) {
    if (role == ServiceRole.STANDBY) {
      return owner ? "90=91,92=90,*=90" : "90=91";
    }
    return (promotable ? "" : "91=90,") + (monitor ? "92=1" : "92=91,*=91");
  }

  /**
   * From the states of guard/service/types.h: 95 is unavailable, 96 failed and perhaps promoted.
   */
  private String builtInCodes(boolean owner, boolean monitor) {
    String running =
        switch (role) {
          case MASTER -> "91=90,";
          case STANDBY -> "90=91,";
          case ANY -> promotable ? "" : "90=0,91=0,";
        };
    if (monitor) {
      return running + "92=1,95=1,96=1";
    }
    return running
        + switch (role) {
          case MASTER -> "92=91,95=93,96=90";
          case STANDBY -> owner ? "92=90,95=90,96=91" : "95=92,96=1";
          case ANY -> promotable ? "95=92,96=90" : "95=92,96=1";
        };
  }

  /** A command that ends when the service may have failed; null if its type has none. */
  @Nullable List<String> watch(ServiceSpec spec) {
    return switch (spec.options().type()) {
      case ServiceType.Vip vip -> guard(NetworkArguments.of(vip, "watch"));
      case ServiceType.Link link ->
          link.interfaces().isEmpty() ? null : guard(NetworkArguments.of(link, "watch"));
      case ServiceType.Run _ -> service(spec, "watch", Duration.ZERO, NONE, List.of());
      case ServiceType.Scripts _, ServiceType.Systemd _, ServiceType.Ocf _ -> null;
    };
  }

  /**
   * The variables of the OCF resource agent API, a virtual IP's probe time, and those of a unit.
   */
  Map<String, String> environment(ServiceSpec spec, RunnerSettings group) {
    Map<String, String> variables = new TreeMap<>();
    if (spec.options().type() instanceof ServiceType.Vip vip && vip.probeTime() != null) {
      variables.put("KOI_VIP_PROBE_MS", Long.toString(vip.probeTime().toMillis()));
    }
    if (SuspensionRole.frozenUnit(spec.options()) != null) {
      variables.put("KOI_SUSPEND", "1");
    }
    List<String> containers =
        spec.options().leftovers().stream()
            .filter(leftover -> leftover.kind() == Leftover.Kind.DOCKER)
            .map(leftover -> leftover.name().substring(Leftover.DOCKER.length()))
            .toList();
    if (role == ServiceRole.MASTER && !containers.isEmpty()) {
      variables.put("KOI_DOCKER", String.join(" ", containers));
    }
    if (spec.options().type() instanceof ServiceType.Ocf ocf) {
      variables.put(
          "OCF_ROOT", target.substring(0, Math.max(0, target.lastIndexOf("/resource.d/"))));
      variables.put("OCF_RA_VERSION_MAJOR", "1");
      variables.put("OCF_RA_VERSION_MINOR", "1");
      variables.put("OCF_RESOURCE_PROVIDER", ocf.provider());
      variables.put("OCF_RESOURCE_TYPE", ocf.agent());
      variables.put("OCF_RESOURCE_INSTANCE", group.group() + "." + spec.name());
      variables.put(
          "OCF_EXIT_REASON_PREFIX", "KOI_REPORT "); // so that status shows the agent's reason
      variables.put(
          "OCF_RESKEY_CRM_meta_interval", Long.toString(spec.statusInterval(group).toMillis()));
      if (promotable) {
        variables.put("OCF_RESKEY_CRM_meta_promotable", "true");
        variables.put("OCF_RESKEY_CRM_meta_promoted_max", "1");
        variables.put("OCF_RESKEY_CRM_meta_master_max", "1");
      }
      ocf.params().forEach((name, value) -> variables.put("OCF_RESKEY_" + name, value));
    }
    return variables;
  }

  private List<String> service(
      ServiceSpec spec, String verb, Duration timeout, String codes, List<Action> steps) {
    ServiceType type = spec.options().type();
    String user = Objects.requireNonNullElse(spec.options().user(), NONE);
    String millis = Long.toString(timeout.toMillis());
    List<String> command =
        new ArrayList<>(List.of(GUARD, "service", verb, millis, user, codes, type.word()));
    switch (type) {
      case ServiceType.Scripts _ ->
          steps.forEach(step -> command.add(Objects.requireNonNull(files.get(step)).path()));
      case ServiceType.Run run -> {
        command.addAll(List.of(target, spec.folder()));
        command.addAll(run.command());
      }
      case ServiceType.Systemd systemd -> command.add(systemd.unit());
      case ServiceType.Ocf _ -> command.add(target);
      case ServiceType.Vip _, ServiceType.Link _ ->
          throw new IllegalArgumentException("type " + type.word() + " has commands of its own");
    }
    return command;
  }

  static List<String> guard(List<String> arguments) {
    return Stream.concat(Stream.of(GUARD), arguments.stream()).toList();
  }

  private static List<String> exit(int code) {
    return List.of(GUARD, "service", "exit", Integer.toString(code));
  }
}
