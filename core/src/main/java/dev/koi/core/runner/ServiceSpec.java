package dev.koi.core.runner;

import dev.koi.core.guard.Leftover;
import dev.koi.core.message.Action;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSetup.Fitness;
import dev.koi.core.service.ImpliedLeftovers;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipRoute;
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
 * A service as its folder describes it.
 *
 * @param priority lower goes first on start and promote; null: waits for nobody
 * @param single one executable that gets the action as its first argument, instead of a folder
 * @param folder where its scripts run
 * @param scripts those that are there, see {@link Script#executable}; an absent one succeeds at once
 * @param disabled a file named {@code disabled} is there: it is stopped and its node counts as failed
 * @param adapter of a package: it runs the control script
 * @param options from its service.conf
 * @param setup what follows from them on this node
 */
public record ServiceSpec(
    ServiceName name,
    @Nullable Integer priority,
    boolean single,
    String folder,
    Map<Action, Script> scripts,
    boolean disabled,
    @Nullable PackageAdapter adapter,
    ServiceOptions options,
    ServiceSetup setup) {

  /** Begins the name of a folder with the copy from which a removed service is stopped. */
  public static final String COPY_PREFIX = ".removed..copy-";

  /** Stands for every action of a service whose settings are not known. 127: it did not run. */
  private static final List<String> REFUSAL =
      List.of("/bin/sh", "-c", "echo 'not run: its service.conf cannot be used' >&2; exit 127");

  /** A service without a service.conf. */
  public ServiceSpec(
      ServiceName name,
      @Nullable Integer priority,
      boolean single,
      String folder,
      Map<Action, Script> scripts,
      boolean disabled,
      @Nullable PackageAdapter adapter) {
    this(
        name, priority, single, folder, scripts, disabled, adapter, ServiceOptions.DEFAULT,
        ServiceSetup.PLAIN);
  }

  /** A service that is no package. */
  public ServiceSpec(
      ServiceName name,
      @Nullable Integer priority,
      boolean single,
      String folder,
      Map<Action, Script> scripts,
      boolean disabled) {
    this(name, priority, single, folder, scripts, disabled, null);
  }

  public ServiceSpec {
    EnumMap<Action, Script> sorted = new EnumMap<>(Action.class);
    sorted.putAll(scripts);
    scripts = Collections.unmodifiableMap(sorted);
  }

  /** The same with the settings of a service.conf. */
  public ServiceSpec with(ServiceOptions other) {
    return new ServiceSpec(name, priority, single, folder, scripts, disabled, adapter, other, setup);
  }

  /** The same with other scripts. */
  public ServiceSpec withScripts(Map<Action, Script> other) {
    return new ServiceSpec(name, priority, single, folder, other, disabled, adapter, options, setup);
  }

  /**
   * A service as its folder was read, with the actions that its type and role give it.
   *
   * @param promotableAgent whether its OCF agent offers promote and demote
   * @param target see {@link TypeAdapter}
   */
  public ServiceSpec adapted(boolean promotableAgent, String target) {
    return adapted(promotableAgent, target, Map.of());
  }

  /** The same for an agent that advises time-outs. */
  public ServiceSpec adapted(boolean promotableAgent, String target, Map<Action, Duration> advised) {
    TypeAdapter types = TypeAdapter.of(options, scripts, promotableAgent, target, advised);
    return types == null
        ? this
        : with(types.scripts(options.type(), folder), new ServiceSetup(types, Fitness.FIT, null));
  }

  /** The same with settings that cannot be used on this node. */
  public ServiceSpec unusable() {
    return with(Map.of(), new ServiceSetup(null, Fitness.UNUSABLE, null));
  }

  /** The same with these {@link ServiceSetup#groupVariables}. */
  public ServiceSpec withGroupVariables(Map<String, String> variables) {
    return withVariables(variables, setup.reloadedVariables());
  }

  /** The same with these {@link ServiceSetup#reloadedVariables}. */
  public ServiceSpec withReloadedVariables(List<String> names) {
    return withVariables(setup.groupVariables(), names);
  }

  private ServiceSpec withVariables(Map<String, String> group, List<String> reloaded) {
    return with(
        scripts, new ServiceSetup(setup.adapter(), setup.fitness(), setup.pending(), group, reloaded));
  }

  private ServiceSpec with(Map<Action, Script> actions, ServiceSetup next) {
    return new ServiceSpec(name, priority, single, folder, actions, disabled, adapter, options, next);
  }

  /** Whether its scripts are those of a copy, because its own folder was removed. */
  boolean isCopy() {
    return scripts.values().stream().anyMatch(script -> script.path().contains("/" + COPY_PREFIX));
  }

  /** Whether its actions need koi-guard. */
  public boolean needsGuard() {
    return setup.adapter() != null || options.user() != null;
  }

  /** What its promote leaves on the machine. */
  public List<Leftover> leftovers() {
    List<Leftover> implied = setup.isRunnable() ? ImpliedLeftovers.of(options) : List.of();
    Stream<Leftover> routes = routes().stream().map(VipRoute::leftover);
    return Stream.concat(Stream.concat(resources().stream(), routes), implied.stream()).distinct().toList();
  }

  /** The routes that its promote adds. They are no resources, because every node has its own tables. */
  public List<VipRoute> routes() {
    boolean runs = setup.adapter() != null;
    return runs && options.type() instanceof ServiceType.Vip vip ? vip.routes() : List.of();
  }

  /** The leftovers that no other group may have: what its service.conf names, its addresses, its unit. */
  public List<Leftover> resources() {
    List<Leftover> all = new ArrayList<>(setup.isRunnable() ? options.leftovers() : List.of());
    TypeAdapter types = setup.adapter();
    if (types != null && options.type() instanceof ServiceType.Vip vip) {
      vip.addresses().forEach(address -> all.add(address.leftover()));
    } else if (types != null
        && types.role() == ServiceRole.MASTER
        && options.type() instanceof ServiceType.Systemd systemd) {
      all.add(Leftover.named(systemd.unit()));
    }
    return all;
  }

  /** A script's command, run as the service's user. */
  public List<String> asUser(List<String> command) {
    String user = options.user();
    return user == null
        ? command
        : Stream.concat(Stream.of(TypeAdapter.GUARD, "as", user), command.stream()).toList();
  }

  /**
   * The variables of its service.conf, for a command of {@link #asUser}. With a user they travel under other
   * names, which koi-guard changes back once it is no longer root.
   */
  public Map<String, String> environment() {
    String prefix = options.user() == null ? "" : "KOI_ENV_";
    Map<String, String> variables = new TreeMap<>(options.settingsVariable());
    variables.putAll(setup.groupVariables());
    Duration probing = options.probing().interval();
    if (probing != null) {
      variables.put("KOI_PROBE_INTERVAL_MS", Long.toString(probing.toMillis()));
    }
    if (options.dependencies().login() != null) {
      variables.put("KOI_LOGIN", "1"); // a DATABASE_URL without it is only inherited
    }
    options.environment().forEach((variable, value) -> variables.put(prefix + variable, value));
    return variables;
  }

  /** The variables of its group, its type and its service.conf. */
  Map<String, String> environment(RunnerSettings group) {
    Map<String, String> variables = new TreeMap<>(group.environment());
    variables.putAll(environment());
    TypeAdapter types = setup.adapter();
    if (types != null) {
      variables.putAll(types.environment(this, group));
    }
    return variables;
  }

  Duration timeout(Action action, RunnerSettings group) {
    TypeAdapter types = setup.adapter();
    Duration usual = types == null ? group.timeout(action) : types.timeout(options, action, group);
    return options.timeout(action.word(), usual);
  }

  Duration statusInterval(RunnerSettings group) {
    return Objects.requireNonNullElse(options.statusInterval(), group.statusInterval());
  }

  /** A built-in type does not need its folder, so it is still taken down after that was removed. */
  String workingDir(Action action) {
    return options.type() instanceof ServiceType.Scripts || action == Action.FAILED ? folder : "/";
  }

  List<String> command(
      Script script, Action action, PackageAdapter.Role role, boolean resumed, Duration timeout) {
    TypeAdapter types = setup.adapter();
    if (!setup.isRunnable()) {
      return REFUSAL;
    }
    if (types != null && action != Action.FAILED) {
      return types.command(this, action, role, resumed, timeout);
    }
    if (adapter != null) {
      return adapter.command(script, action, role);
    }
    return asUser(single ? List.of(script.path(), action.word()) : List.of(script.path()));
  }
}
