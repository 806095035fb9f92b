package dev.koi.node.port;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ServerProcess;
import dev.koi.core.runner.Session;
import dev.koi.services.definition.Redaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Runs the services' scripts, each in a session of its own. */
public interface Scripts {

  /** As a command: koi-guard, which begins the scripts, and stays so when its file is replaced. */
  String LAUNCHER = "/proc/self/exe";

  /** As a label: the script's output is not logged. Its last lines are still reported. */
  String UNLOGGED = "unlogged";

  /** Begins a script; exactly one {@link Event.Ended} of this id follows. */
  void launch(Launch launch);

  /** Keeps the group's secrets out of the log, also for scripts that run already. Replaces earlier ones. */
  default void conceal(GroupName group, Redaction secrets) {}

  /** A service's files may have changed, so its next checks must run the scripts, and not use a channel. */
  default void changed(String folder) {}

  /** Looks at a server that has run for at least that long, and at what a check of it would need. */
  default ServerProcess.State lookAt(long pid, Duration age) {
    return ServerProcess.State.NOT_RUNNING;
  }

  /** Asks the script's process group to end (SIGTERM). Nothing happens if it ended already. */
  void terminate(long id);

  /** Kills everything that is left of these scripts' sessions, background children too (SIGKILL). */
  void kill(Set<Long> ids);

  /** Looks which of these scripts' sessions still have a process; {@link Event.Surveyed} follows. */
  void survey(Set<Long> ids, long ticket);

  /**
   * Looks once whether a process is left of what was promoted in an epoch, {@link Event.Left} follows.
   * Unlike a session's, the processes of a tree are found whatever they do.
   *
   * @param epoch {@link Epoch#NONE}: of all trees of the group but {@link Tree#EMERGENCY}
   * @param kill kill them too (SIGKILL), which takes effect soon: ask again
   */
  void left(GroupName group, Epoch epoch, boolean kill, long ticket);

  /**
   * A new map of the launches of which a process may live; null while a session is not known, as for a moment
   * after a launch. Always null where scripts cannot outlive this daemon in a successor's care.
   */
  default @Nullable SortedMap<Long, Session> sessions() {
    return null;
  }

  /** Makes a session of the predecessor's {@link #sessions} a launch that has ended. */
  default void adopt(long id, Session session) {
    throw new IllegalStateException("these scripts have no predecessor");
  }

  /**
   * Where a script runs (SAFETY G2).
   *
   * @param number for {@link Tree#PROMOTED} the epoch; for the others the epoch that is held, or
   *     without one the one after the last that is dead: what was ordered before a cut never begins after it
   */
  record Place(GroupName group, Tree tree, Epoch number) {}

  /** The process trees of a group. */
  enum Tree {
    /** All that is not begun by promote. */
    BASE,
    /** What promote began in one epoch. */
    PROMOTED,
    /** In place of the base tree, for services that a suspension does not freeze. */
    SHARED,
    /** What takes down. */
    EMERGENCY
  }

  /**
   * A script to begin.
   *
   * @param id drawn by the loop, never used twice in one run
   * @param command the executable and its arguments
   * @param folder where it runs
   * @param environment what is added to the daemon's own
   * @param label for the log: service and action
   * @param place null: unguarded, in no tree
   * @param reserved it takes something down, and may use the launcher's reserved capacity
   */
  record Launch(
      long id,
      List<String> command,
      String folder,
      Map<String, String> environment,
      String label,
      @Nullable Place place,
      boolean reserved) {

    /** One that takes nothing down. */
    public Launch(
        long id,
        List<String> command,
        String folder,
        Map<String, String> environment,
        String label,
        @Nullable Place place) {
      this(id, command, folder, environment, label, place, false);
    }

    public Launch {
      command = List.copyOf(command);
      environment = Map.copyOf(environment);
    }

    /** Without cgroups, a program that names no tree would be killed by the demotion of any group. */
    public static Launch ofNoGroup(
        long id, List<String> command, Map<String, String> environment, String label) {
      Map<String, String> marked = new HashMap<>(environment);
      marked.put("KOI_TREE", "-");
      return new Launch(id, command, "/", marked, label, null);
    }
  }
}
