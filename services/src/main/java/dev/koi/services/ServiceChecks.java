package dev.koi.services;

import dev.koi.config.Closest;
import dev.koi.config.info.Mistake;
import dev.koi.core.guard.Leftover;
import dev.koi.core.message.Action;
import dev.koi.core.service.NetworkArguments;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import dev.koi.core.service.VipRoute;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a service.conf against this machine, and changes nothing. The methods block; an instance
 * is for one thread, and asks an agent for its meta-data again only when its file has changed.
 */
public final class ServiceChecks {

  private static final String OCF_ROOT = "/usr/lib/ocf";
  private static final String DEFAULT_PATH = "/bin:/usr/bin";

  /**
   * What was found.
   *
   * @param errors why the service cannot run here
   * @param agent the file of its OCF agent; null for other types
   * @param promotable whether that agent offers promote and demote
   * @param timeouts those that the agent advises
   */
  public record Installed(
      List<Mistake> errors,
      @Nullable Path agent,
      boolean promotable,
      Map<Action, Duration> timeouts) {

    Installed(List<Mistake> errors) {
      this(errors, null, false, Map.of());
    }
  }

  private record KnownAgent(FileTime modified, OcfAgent agent) {}

  private final @Nullable Path guard;
  private final Map<Path, KnownAgent> agents = new HashMap<>();

  /** With the path of koi-guard; without it, an address is not checked against the interfaces. */
  public ServiceChecks(@Nullable Path guard) {
    this.guard = guard;
  }

  /**
   * Every reason why a service would not run here: errors in the file, a missing user, program,
   * agent, unit or interface, and an address that cannot be used.
   *
   * @param folder the service's; it need not exist yet, unless the command is a file in it
   */
  public List<Mistake> all(ServiceConf conf, Path folder) {
    List<Mistake> errors = new ArrayList<>(installed(conf, folder).errors());
    errors.addAll(availability(conf));
    return errors;
  }

  /** Errors in the file, and a missing user, program or agent. */
  public Installed installed(ServiceConf conf, Path folder) {
    List<Mistake> errors = new ArrayList<>(conf.errors());
    if (!errors.isEmpty()) {
      return new Installed(errors);
    }
    ServiceOptions options = conf.options();
    String user = options.user();
    if (user != null) {
      userError(user).forEach(text -> errors.add(conf.mistake("user", text)));
    }
    if (options.type() instanceof ServiceType.Run run) {
      programError(run.command().getFirst(), folder, variable(options, "PATH", DEFAULT_PATH))
          .forEach(text -> errors.add(conf.mistake("command", text)));
    }
    return errors.isEmpty() && options.type() instanceof ServiceType.Ocf ocf
        ? agent(conf, ocf, errors)
        : new Installed(errors);
  }

  /**
   * What can change at any time, and what the service's status therefore checks: its unit or
   * interface.
   */
  public List<Mistake> availability(ServiceConf conf) {
    ServiceType type = conf.options().type();
    if (!conf.errors().isEmpty()) {
      return List.of();
    }
    return switch (type) {
      case ServiceType.Vip vip ->
          networkError(NetworkArguments.of(vip, "check")).map(t -> locate(conf, vip, t)).toList();
      case ServiceType.Link link ->
          networkError(NetworkArguments.of(link, "check")).map(t -> locate(conf, link, t)).toList();
      case ServiceType.Systemd systemd ->
          unitError(systemd.unit()).map(text -> conf.mistake("unit", text)).toList();
      case ServiceType.Scripts _, ServiceType.Run _, ServiceType.Ocf _ -> List.of();
    };
  }

  /** A sentence for each of the service's containers that Docker would start by itself. */
  public List<String> restartPolicies(ServiceOptions options) throws IOException {
    List<String> names =
        options.leftovers().stream()
            .filter(leftover -> leftover.kind() == Leftover.Kind.DOCKER)
            .map(leftover -> leftover.name().substring(Leftover.DOCKER.length()))
            .toList();
    if (guard == null || names.isEmpty()) {
      return List.of();
    }
    List<String> command =
        new ArrayList<>(List.of(guard.toString(), "service", "restart-policies"));
    command.addAll(names);
    return CommandOutput.of(command, Map.of()).errors().lines().toList();
  }

  /** Why a suspension could not freeze the unit, by what systemd says of it (SAFETY S8). */
  public List<String> suspensionObstacles(ServiceOptions options) throws IOException {
    if (guard == null || !(options.type() instanceof ServiceType.Systemd(String unit))) {
      return List.of();
    }
    CommandOutput answer =
        CommandOutput.of(List.of(guard.toString(), "service", "suspendable", unit), Map.of());
    return answer.exitCode() == 0 ? List.of() : List.of(answer.cause());
  }

  /** koi-guard begins its message with the address or route that it is about. */
  private static Mistake locate(ServiceConf conf, ServiceType.Vip vip, String text) {
    for (VipAddress address : vip.addresses()) {
      if (text.startsWith(address.cidr() + ": ")) {
        return conf.mistake("address", address.key(), text);
      }
    }
    for (VipRoute route : vip.routes()) {
      if (text.startsWith("route " + route.text() + ": ")) {
        return conf.mistake("route", route.key(), text.substring("route ".length()));
      }
    }
    return conf.mistake("address", text);
  }

  private static Mistake locate(ServiceConf conf, ServiceType.Link link, String text) {
    for (String line : link.lines()) {
      if (text.startsWith(line + ": ")) {
        String[] words = line.split(" ", 2);
        return conf.mistake(words[0], words[1], text.substring(words[0].length() + 1));
      }
    }
    return conf.mistake("type", text);
  }

  /** Whether this machine has the user. */
  public static boolean hasUser(String user) {
    return userError(user).findAny().isEmpty();
  }

  private static Stream<String> userError(String user) {
    try {
      FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(user);
      return Stream.empty();
    } catch (UserPrincipalNotFoundException _) {
      return Stream.of("there is no user " + user + " on this machine");
    } catch (IOException e) {
      return Stream.of("cannot look up " + user + ": " + e.getMessage());
    }
  }

  private static Stream<String> programError(String program, Path folder, String searchPath) {
    try {
      if (!program.contains("/")) {
        boolean found =
            Stream.of(searchPath.split(":", -1))
                .map(entry -> folder.resolve(entry).resolve(program))
                .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
        return found
            ? Stream.empty()
            : Stream.of(program + " is not installed: it is not in " + searchPath);
      }
      Path file = folder.resolve(program);
      ScriptFile inspected = ScriptFile.inspect(file);
      if (inspected == null) {
        return Stream.of(file + " is not installed: no such file");
      }
      Defect defect = inspected.defect();
      return defect == null
          ? Stream.empty()
          : Stream.of(file + " cannot be run: " + defect.cause());
    } catch (IOException | InvalidPathException e) {
      return Stream.of("cannot inspect " + program + ": " + e.getMessage());
    }
  }

  private Installed agent(ServiceConf conf, ServiceType.Ocf ocf, List<Mistake> errors) {
    String name = ocf.provider() + ":" + ocf.agent();
    try {
      Path root = Path.of(variable(conf.options(), "OCF_ROOT", OCF_ROOT));
      Path file =
          root.resolve("resource.d").resolve(ocf.provider()).resolve(ocf.agent()).toAbsolutePath();
      String refusal = refusal(file);
      if (refusal == null) {
        OcfAgent agent = metaData(file, root, conf.options().user());
        String key = conf.positions().containsKey("params") ? "params" : "agent";
        agent.check(ocf.params()).forEach(text -> errors.add(conf.mistake(key, name + " " + text)));
        return new Installed(errors, file, agent.promotable(), agent.timeouts());
      }
      errors.add(conf.mistake("agent", name + " " + refusal));
    } catch (IOException | InvalidPathException e) {
      errors.add(
          conf.mistake("agent", "cannot read the meta-data of " + name + ": " + e.getMessage()));
    }
    return new Installed(errors);
  }

  private static @Nullable String refusal(Path agent) throws IOException {
    if (!Files.isRegularFile(agent) || !Files.isExecutable(agent)) {
      return "is not installed: there is no executable " + agent + installHint(agent);
    }
    SortedSet<String> tools = OcfAgent.pacemakerTools(agent);
    return tools.isEmpty()
        ? null
        : "is refused: it calls %s, which only Pacemaker provides; see `koi service templates`"
            .formatted(String.join(", ", tools));
  }

  private static String installHint(Path agent) throws IOException {
    Path provider = Objects.requireNonNull(agent.getParent());
    if (!Files.isDirectory(provider)) {
      return provider.endsWith("heartbeat") ? "; install the package resource-agents" : "";
    }
    Map<String, String> names = new HashMap<>();
    try (Stream<Path> files = Files.list(provider)) {
      files
          .map(f -> f.getFileName().toString())
          .forEach(name -> names.put(name.toLowerCase(Locale.ROOT), name));
    }
    return Closest.to(agent.getFileName().toString(), names.keySet().stream().sorted())
        .map(names::get)
        .filter(meant -> !agent.endsWith(meant))
        .map(meant -> "; did you mean '" + meant + "'?")
        .orElse("");
  }

  private OcfAgent metaData(Path file, Path root, @Nullable String user) throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    KnownAgent known = agents.get(file);
    if (known == null || !known.modified().equals(modified)) {
      known = new KnownAgent(modified, OcfAgent.read(file, root, new ServiceUser(guard, user)));
      agents.put(file, known);
    }
    return known.agent();
  }

  /**
   * Whether systemd can reload the unit, which it cannot without {@code ExecReload=}.
   *
   * @param environment its {@code PATH} finds systemctl
   * @throws IOException if systemd cannot be asked
   */
  public static boolean canReloadUnit(String unit, Map<String, String> environment)
      throws IOException {
    return hasProperty(unit, "CanReload", "yes", environment);
  }

  /**
   * Whether the unit tells systemd when it has reloaded. Any other {@code ExecReload=} may only
   * send a signal, and succeed although the program keeps its old configuration.
   */
  public static boolean confirmsReload(String unit, Map<String, String> environment)
      throws IOException {
    return hasProperty(unit, "Type", "notify-reload", environment);
  }

  private static boolean hasProperty(
      String unit, String name, String value, Map<String, String> environment) throws IOException {
    List<String> command =
        List.of("/usr/bin/env", "systemctl", "show", "--property=" + name, "--", unit);
    CommandOutput shown = CommandOutput.of(command, environment);
    if (shown.exitCode() != 0) {
      throw new IOException("systemctl cannot show " + unit + ": " + shown.cause());
    }
    return shown.out().lines().anyMatch((name + "=" + value)::equals);
  }

  private static Stream<String> unitError(String unit) {
    try {
      CommandOutput shown =
          CommandOutput.of(
              List.of("systemctl", "show", "--property=LoadState", "--", unit), Map.of());
      if (shown.exitCode() != 0) {
        return Stream.of("systemctl cannot show " + unit + ": " + shown.cause());
      }
      String state =
          shown
              .out()
              .lines()
              .filter(line -> line.startsWith("LoadState="))
              .findFirst()
              .orElse("=unknown");
      return switch (state.substring(state.indexOf('=') + 1)) {
        case "loaded" -> Stream.empty();
        case "not-found" -> Stream.of(unit + " is not installed");
        case "masked" -> Stream.of(unit + " is masked; run `systemctl unmask " + unit + "`");
        default ->
            Stream.of(unit + " is not loaded (" + state + "); see `systemctl status " + unit + "`");
      };
    } catch (IOException e) {
      return Stream.of("cannot run systemctl: " + e.getMessage());
    }
  }

  private Stream<String> networkError(List<String> arguments) {
    if (guard == null) {
      return Stream.empty();
    }
    List<String> command = Stream.concat(Stream.of(guard.toString()), arguments.stream()).toList();
    try {
      CommandOutput checked = CommandOutput.of(command, Map.of());
      return checked.exitCode() == 0 ? Stream.empty() : Stream.of(checked.cause());
    } catch (IOException e) {
      return Stream.of("cannot run koi-guard to check it: " + e.getMessage());
    }
  }

  private static String variable(ServiceOptions options, String name, String otherwise) {
    return options
        .environment()
        .getOrDefault(name, Objects.requireNonNullElse(System.getenv(name), otherwise));
  }
}
