package dev.koi.sim.fleet;

import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders;
import dev.koi.node.port.Scripts;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One service in each named group. Its scripts succeed at once, and log as {@code bench/stamp.c}
 * does.
 */
final class MemoryScripts implements Scripts, Folders {

  private static final Ending.Report SUCCESS = new Ending.Report(new Ending.Exited(0), List.of());

  private final NodeName node;
  private final Consumer<Event> inbox;
  private final PrintStream log;

  MemoryScripts(NodeName node, Consumer<Event> inbox, PrintStream log) {
    this.node = node;
    this.inbox = inbox;
    this.log = log;
  }

  /** Logs that an action began and ended now. */
  void record(String action, String epoch) {
    Instant now = Instant.now();
    String prefix =
        String.format(
            Locale.ROOT, "%d.%09d %s bench %s", now.getEpochSecond(), now.getNano(), node, action);
    log.print(prefix + "-begins " + epoch + "\n" + prefix + "-ends " + epoch + "\n");
  }

  @Override
  public void launch(Launch launch) {
    String action = String.valueOf(Path.of(launch.command().getFirst()).getFileName());
    record(action, launch.environment().getOrDefault("KOI_EPOCH", "-"));
    inbox.accept(new Event.Ended(launch.id(), SUCCESS));
  }

  @Override
  public void terminate(long id) {}

  @Override
  public void kill(Set<Long> ids) {}

  @Override
  public void survey(Set<Long> ids, long ticket) {
    inbox.accept(new Event.Surveyed(ticket, Set.of()));
  }

  @Override
  public void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
    inbox.accept(new Event.Left(ticket, false));
  }

  @Override
  public void watch(GroupName group, Source source) {
    if (group.equals(GroupName.DEFAULT)) {
      inbox.accept(new Event.Found(group, List.of(), List.of(), List.of()));
      return;
    }
    String folder = source.folder() + "/1-" + group;
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    for (Action action : List.of(Action.START, Action.STOP, Action.PROMOTE, Action.DEMOTE)) {
      scripts.put(action, new Script(folder + "/" + action.word(), 1, 1, "00"));
    }
    ServiceSpec service =
        new ServiceSpec(new ServiceName(group.toString()), 1, false, folder, scripts, false);
    inbox.accept(new Event.Found(group, List.of(service), List.of(), List.of()));
  }

  @Override
  public void readPackage(long ticket, GroupName group, String folder, Set<NodeName> nodes) {
    inbox.accept(
        new Event.PackageRead(ticket, group, null, "a light runner has no packages", true));
  }

  @Override
  public void unwatch(GroupName group) {}
}
