package dev.koi.core.runner;

import dev.koi.core.message.Action;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the control script of a package as a service, through {@code koi-guard package}
 * (guard/service/package.c).
 *
 * @param program the command of koi-guard
 */
public record PackageAdapter(String program, PackageParameters parameters) {

  /** The actions that a package has. */
  public static final List<Action> ACTIONS =
      List.of(Action.PROMOTE, Action.DEMOTE, Action.STATUS, Action.STOP);

  /** The adapter's exit code for a {@code status} of 3 or more. */
  static final int CRITICAL = 94;

  /** The adapter keeps the script's time-outs itself, and needs this long to kill it and say so. */
  private static final Duration MARGIN = Duration.ofSeconds(5);

  /** What this node is to the package when an action runs. */
  enum Role {
    /** It holds the package and wants to keep it. */
    OWNER,
    /** The package may be up here, and must not be. */
    SUSPECT,
    /**
     * As in lite-raft, a stand-by does not call the script: its status may look at shared
     * resources.
     */
    STANDBY,
  }

  List<String> command(Script script, Action action, Role role) {
    String verb =
        switch (action) {
          case PROMOTE -> "start";
          case DEMOTE -> "stop";
          case STOP -> role == Role.STANDBY ? "nothing" : "stop";
          case STATUS ->
              switch (role) {
                case OWNER -> "monitor";
                case SUSPECT -> "probe";
                case STANDBY -> "standby";
              };
          case START, FAILED ->
              throw new IllegalArgumentException("a package has no " + action.word());
        };
    return List.of(
        program,
        "package",
        verb,
        script.path(),
        millis(parameters.timeout()),
        millis(parameters.startTimeout()),
        millis(parameters.stopTimeout()),
        millis(parameters.pace()));
  }

  /** The group's settings with the script's own time-outs and pace. */
  RunnerSettings settings(RunnerSettings group) {
    Duration timeout = parameters.timeout();
    Duration stop = parameters.stopTimeout();
    Map<Action, Duration> timeouts = new EnumMap<>(group.timeouts());
    // status, stop, fence and perhaps an unknown verb, start
    timeouts.put(
        Action.PROMOTE,
        timeout.multipliedBy(3).plus(stop).plus(parameters.startTimeout()).plus(MARGIN));
    // the first call, the time for which it may stay degraded, the last call
    timeouts.put(Action.STATUS, timeout.multipliedBy(3).plus(MARGIN));
    timeouts.put(Action.DEMOTE, stop);
    timeouts.put(Action.STOP, stop);
    return new RunnerSettings(
        group.group(),
        timeouts,
        parameters.pace(),
        group.recovery(),
        group.killGrace(),
        group.environment());
  }

  private static String millis(Duration duration) {
    return Long.toString(duration.toMillis());
  }
}
