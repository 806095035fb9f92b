package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * That a service may be promoted: from the instant its promote may run until its demotion is
 * confirmed (SAFETY, Words).
 *
 * @param epoch under which; {@link Epoch#NONE} when it was not this run that promoted it
 * @param scripts that were there then: exactly these must be demoted (SAFETY R5)
 * @param sessions launches of which no process may live before the demotion is confirmed
 * @param bare neither promote nor demote was there: nothing to undo, nothing to confirm
 * @param doubtful an attempt to demote it has failed for good
 * @param demote what came of the last demote, where that matters for a service without a usable stop
 * @param obstacle the last reason why its demotion was not confirmed, null if none is known
 */
record Promotion(
    Epoch epoch,
    Map<Action, Script> scripts,
    Set<Long> sessions,
    boolean bare,
    boolean doubtful,
    DemoteResult demote,
    @Nullable Obstacle obstacle) {

  enum DemoteResult {
    /** It has not ended yet, or it ran and failed. */
    OPEN,
    /** It could not be run, so nothing was undone. */
    NOT_RUN,
    /** It was killed, and a process of it may still wait for a disk. */
    KILLED,
    /** It ended with 0 in a clean-up or after a cut. */
    SUCCEEDED,
  }

  /** For the administrator: "stop", "failed", "exit code 1". */
  record Obstacle(Action action, String verb, String detail) {}

  Promotion {
    EnumMap<Action, Script> sorted = new EnumMap<>(Action.class);
    sorted.putAll(scripts);
    scripts = Collections.unmodifiableMap(sorted);
    sessions = Collections.unmodifiableSet(new TreeSet<>(sessions));
  }

  /** By a promote of this run. */
  static Promotion begun(Epoch epoch, ServiceSpec spec) {
    Map<Action, Script> scripts = spec.scripts();
    boolean bare = !scripts.containsKey(Action.PROMOTE) && !scripts.containsKey(Action.DEMOTE);
    return new Promotion(epoch, scripts, Set.of(), bare, false, DemoteResult.OPEN, null);
  }

  /** By nobody knows whom: an earlier run, or a person. */
  static Promotion unknown(ServiceSpec spec) {
    return new Promotion(Epoch.NONE, spec.scripts(), Set.of(), false, false, DemoteResult.OPEN, null);
  }

  Promotion withSessions(Set<Long> more) {
    Set<Long> all = new TreeSet<>(sessions);
    all.addAll(more);
    return new Promotion(epoch, scripts, all, bare, doubtful, demote, obstacle);
  }

  /** None of them has a process any more, and so none ever will. */
  Promotion withoutSessions() {
    return new Promotion(epoch, scripts, Set.of(), bare, doubtful, demote, obstacle);
  }

  Promotion with(DemoteResult result) {
    return new Promotion(epoch, scripts, sessions, bare, doubtful, result, obstacle);
  }

  Promotion with(Obstacle next) {
    return new Promotion(epoch, scripts, sessions, bare, doubtful, demote, next);
  }

  Promotion inDoubt() {
    return new Promotion(epoch, scripts, sessions, bare, true, demote, obstacle);
  }

  /** Whether the scripts are the very ones that were noted. */
  boolean noted(ServiceSpec spec) {
    return spec.scripts().keySet().equals(scripts.keySet())
        && spec.scripts().entrySet().stream().allMatch(e -> noted(e.getKey(), e.getValue()));
  }

  /** Whether this is the very script that was noted; its path may have changed with its priority. */
  boolean noted(Action action, Script script) {
    Script then = scripts.get(action);
    return then != null
        && then.device() == script.device()
        && then.inode() == script.inode()
        && then.hash().equals(script.hash());
  }
}
