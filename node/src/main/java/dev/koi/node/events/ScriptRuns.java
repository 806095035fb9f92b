package dev.koi.node.events;

import dev.koi.core.event.What;
import dev.koi.core.message.EventDetail.ScriptRun;
import dev.koi.core.message.Happening;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.TimerStamps;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Times the scripts that take part in a failover. They travel with the group's next event of a
 * promotion, demotion or failure, and are no events themselves.
 */
public final class ScriptRuns {

  static final int MOST_OF_ONE_EVENT = 12;

  private static final Set<String> CARRIERS =
      Set.of(
          What.PROMOTED.word(),
          What.DEMOTED.word(),
          What.SCRIPT_FAILED.word(),
          What.UNCONFIRMED.word());

  private record Launch(GroupName group, long id) {}

  private record Begun(ServiceName service, String action, Moment at) {}

  private record Finished(Begun begun, Duration took, Ending.Report report) {}

  private final Map<Launch, Begun> running = new HashMap<>();
  private final Map<GroupName, List<Finished>> finished = new HashMap<>();

  public void began(GroupName group, long id, ServiceName service, String action, Moment now) {
    running.put(new Launch(group, id), new Begun(service, action, now));
  }

  /** The group has left this node, so no event will take the scripts that stopped it. */
  public void forget(GroupName group) {
    finished.remove(group);
  }

  /** A script that was not announced with {@link #began} is ignored. */
  public void ended(GroupName group, long id, Ending.Report report, Moment now) {
    Begun begun = running.remove(new Launch(group, id));
    if (begun != null) {
      List<Finished> runs = finished.computeIfAbsent(group, _ -> new ArrayList<>());
      runs.add(new Finished(begun, now.since(begun.at()), report));
      if (runs.size() > MOST_OF_ONE_EVENT) {
        runs.removeFirst();
      }
    }
  }

  /**
   * The event, with the scripts that have ended since the last one if it is of a kind that takes
   * them.
   */
  public Happening attachedTo(Happening event, Clock clock) {
    List<Finished> runs =
        CARRIERS.contains(event.what()) ? finished.remove(event.subject().group()) : null;
    if (runs == null) {
      return event;
    }
    Moment now = clock.now();
    return event.with(event.detail().with(runs.stream().map(run -> view(run, now)).toList()));
  }

  private static ScriptRun view(Finished run, Moment now) {
    List<String> lines =
        run.report().lastLines().stream()
            .filter(line -> !line.startsWith(TimerStamps.KEYWORD))
            .toList();
    boolean failed = !run.report().ending().equals(new Ending.Exited(0));
    String output =
        failed ? EndingWords.of(run.report()) : lines.isEmpty() ? null : lines.getLast();
    Begun begun = run.begun();
    return new ScriptRun(
        begun.service().text(), begun.action(), now.since(begun.at()), run.took(), failed, output);
  }
}
