package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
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
 */
public record ServiceSpec(
    ServiceName name,
    @Nullable Integer priority,
    boolean single,
    String folder,
    Map<Action, Script> scripts,
    boolean disabled,
    @Nullable PackageAdapter adapter,
    ServiceOptions options) {

  /** A service without a service.conf. */
  public ServiceSpec(
      ServiceName name,
      @Nullable Integer priority,
      boolean single,
      String folder,
      Map<Action, Script> scripts,
      boolean disabled,
      @Nullable PackageAdapter adapter) {
    this(name, priority, single, folder, scripts, disabled, adapter, ServiceOptions.DEFAULT);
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
    return new ServiceSpec(name, priority, single, folder, scripts, disabled, adapter, other);
  }

  List<String> command(Script script, Action action, PackageAdapter.Role role) {
    if (adapter != null) {
      return adapter.command(script, action, role);
    }
    return single ? List.of(script.path(), action.word()) : List.of(script.path());
  }
}
