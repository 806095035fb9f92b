package dev.koi.node.runner;

import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that one step of a roll-out runs beside a service's usual ones, such as {@code
 * reload}.
 */
final class StepScripts {
  /** Above the launch ids of the services' scripts, and below those of watchers. */
  private static final long FIRST_LAUNCH = 1L << 36;

  private static final Duration COPY_TIMEOUT = Duration.ofHours(24);

  /**
   * Where and with what they are started.
   *
   * @param variables those of the group
   * @param number unique for this launch
   */
  record Context(
      RunnerSettings settings,
      Map<String, String> variables,
      Scripts.@Nullable Place place,
      long number) {}

  private record Run(ServiceName service, String script, Duration limit, Moment deadline) {}

  private final GroupName group;
  private final Scripts scripts;
  private final Map<Long, Run> running = new TreeMap<>();
  private boolean launched;
  private @Nullable String progress;
  private @Nullable String failure;

  StepScripts(GroupName group, Scripts scripts) {
    this.group = group;
    this.scripts = scripts;
  }

  /** One that copies data has its own time-out; any other has that of {@code start}. */
  void launch(ServiceSpec service, String script, Context at, Moment now) {
    List<String> command =
        service.options().type() instanceof ServiceType.Systemd systemd
            ? List.of("/usr/bin/env", "systemctl", script, "--", systemd.unit())
            : service.asUser(List.of(service.folder() + "/" + script));
    Map<String, String> environment = new TreeMap<>(at.settings().environment());
    environment.putAll(service.environment());
    environment.putAll(at.variables());
    environment.put("KOI_SERVICE", service.name().text());
    environment.put("KOI_ACTION", script);
    Duration limit =
        List.of("backup", "restore", "prune", "upgrade").contains(script)
            ? service.options().timeout(script, COPY_TIMEOUT)
            : service.options().timeout(Action.START.word(), at.settings().timeout(Action.START));
    launched = true;
    long id = FIRST_LAUNCH + at.number();
    running.put(id, new Run(service.name(), script, limit, now.plus(limit)));
    scripts.launch(
        new Scripts.Launch(
            id, command, service.folder(), environment, service.name() + " " + script, at.place()));
  }

  /** The service whose script this launch was; null if it was none. */
  @Nullable ServiceName ended(long launch, Ending.Report report) {
    Run run = running.remove(launch);
    if (run == null) {
      return null;
    }
    String how =
        switch (report.ending()) {
          case Ending.Exited(int code) -> code == 0 ? null : "exited with " + code;
          case Ending.Signalled(int signal) -> "was ended by signal " + signal;
          case Ending.NotBegun(String why) -> "could not be run: " + why;
        };
    if (how != null) {
      fail(
          run,
          how + (report.lastLines().isEmpty() ? "" : ": " + String.join(" ", report.lastLines())));
    }
    progress = null;
    return run.service();
  }

  void progressed(long launch, String text, Moment now) {
    Run run = running.get(launch);
    if (run != null) {
      progress = text;
      running.put(launch, new Run(run.service(), run.script(), run.limit(), now.plus(run.limit())));
    }
  }

  /** Kills those that are over their time. */
  void expire(Moment now) {
    kill(run -> !now.isBefore(run.deadline()), "did not end in time");
  }

  void interrupt() {
    kill(_ -> true, "was interrupted");
  }

  private void kill(Predicate<Run> which, String why) {
    for (Map.Entry<Long, Run> entry :
        running.isEmpty() ? List.<Map.Entry<Long, Run>>of() : new TreeMap<>(running).entrySet()) {
      if (which.test(entry.getValue())) {
        scripts.kill(Set.of(entry.getKey()));
        running.remove(entry.getKey());
        fail(entry.getValue(), why);
      }
    }
  }

  private void fail(Run run, String how) {
    failure = "%s/%s: %s %s".formatted(group, run.service(), run.script(), how);
  }

  boolean hasLaunched() {
    return launched;
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  @Nullable String progress() {
    return progress;
  }

  @Nullable String failure() {
    return failure;
  }
}
