package dev.koi.node.metrics;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ServerProcess;
import dev.koi.core.runner.Session;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Scripts;
import dev.koi.services.definition.Redaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Measures how long the scripts of services run. Only the event loop calls it. */
public final class TimedScripts implements Scripts {

  private record Running(String group, String service, String action, long startNanos) {}

  private final Scripts scripts;
  private final Measurements measurements;
  private final Map<Long, Running> running = new HashMap<>();

  public TimedScripts(Scripts scripts, Measurements measurements) {
    this.scripts = scripts;
    this.measurements = measurements;
  }

  @Override
  public void launch(Launch launch) {
    String group = launch.environment().get("KOI_GROUP");
    String service = launch.environment().get("KOI_SERVICE");
    String action = launch.environment().get("KOI_ACTION");
    if (group != null && service != null && action != null) {
      running.put(launch.id(), new Running(group, service, action, System.nanoTime()));
    }
    scripts.launch(launch);
  }

  public void ended(long id) {
    Running run = running.remove(id);
    if (run != null) {
      Duration took = Duration.ofNanos(System.nanoTime() - run.startNanos());
      measurements.record(
          new Measurements.ScriptRun(run.group(), run.service(), run.action(), took));
    }
  }

  @Override
  public @Nullable SortedMap<Long, Session> sessions() {
    return scripts.sessions();
  }

  @Override
  public void adopt(long id, Session session) {
    scripts.adopt(id, session);
  }

  @Override
  public void conceal(GroupName group, Redaction secrets) {
    scripts.conceal(group, secrets);
  }

  @Override
  public void changed(String folder) {
    scripts.changed(folder);
  }

  @Override
  public ServerProcess.State lookAt(long pid, Duration age) {
    return scripts.lookAt(pid, age);
  }

  @Override
  public void terminate(long id) {
    scripts.terminate(id);
  }

  @Override
  public void kill(Set<Long> ids) {
    scripts.kill(ids);
  }

  @Override
  public void survey(Set<Long> ids, long ticket) {
    scripts.survey(ids, ticket);
  }

  @Override
  public void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
    scripts.left(group, epoch, kill, ticket);
  }
}
