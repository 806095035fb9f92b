package dev.koi.node.runner;

import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.ServiceWatches;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts and ends the watchers that {@link ServiceWatches} asks for. */
final class ServiceWatchers {

  /** Launch ids of watchers: above those of scripts, below those that remove leftovers. */
  private static final long FIRST = 1L << 37;

  /** A watcher that keeps ending although the checks pass must not become a busy loop. */
  private static final int MAX_STARTS = 5;

  private static final Duration STARTS_WITHIN = Duration.ofSeconds(1);

  private record Watcher(long id, List<String> command) {}

  private record Starts(int count, Moment since) {}

  private final Scripts scripts;
  private final Map<ServiceName, Watcher> running = new TreeMap<>();
  private final Map<ServiceName, Starts> starts = new TreeMap<>();
  private long lastId = FIRST;

  ServiceWatchers(Scripts scripts) {
    this.scripts = scripts;
  }

  /**
   * Brings the watchers in line with the services.
   *
   * @param place the process tree for a new one; null: none
   */
  void update(RunnerState services, Supplier<Scripts.@Nullable Place> place, Moment now) {
    Map<ServiceName, ServiceWatches.Watch> wanted = ServiceWatches.of(services);
    for (ServiceName name : List.copyOf(running.keySet())) {
      Watcher watcher = running.get(name);
      ServiceWatches.Watch watch = wanted.get(name);
      if (watcher != null && (watch == null || !watch.command().equals(watcher.command()))) {
        scripts.terminate(watcher.id());
        running.remove(name);
      }
    }
    starts.keySet().retainAll(wanted.keySet());
    wanted.forEach((name, watch) -> {
      if (watch.mayStart() && !running.containsKey(name) && countStart(name, now)) {
        running.put(name, new Watcher(++lastId, watch.command()));
        scripts.launch(
            new Scripts.Launch(
                lastId, watch.command(), "/", Map.of(), name + " watch", place.get()));
      }
    });
  }

  /** Ends all of them, so that the next update starts new ones. */
  void restart() {
    running.values().forEach(watcher -> scripts.terminate(watcher.id()));
    running.clear();
  }

  private boolean countStart(ServiceName name, Moment now) {
    Starts before = starts.get(name);
    if (before == null || now.since(before.since()).compareTo(STARTS_WITHIN) >= 0) {
      starts.put(name, new Starts(1, now));
      return true;
    }
    starts.put(name, new Starts(Math.min(before.count(), MAX_STARTS) + 1, before.since()));
    return before.count() < MAX_STARTS;
  }

  /** The service whose watcher has ended by itself with this launch; null for any other launch. */
  @Nullable ServiceName ended(long launch) {
    for (Map.Entry<ServiceName, Watcher> entry : running.entrySet()) {
      if (entry.getValue().id() == launch) {
        ServiceName name = entry.getKey();
        running.remove(name);
        return name;
      }
    }
    return null;
  }
}
