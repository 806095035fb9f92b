package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One step of a roll-out, for people.
 *
 * @param group null: the node's settings
 * @param action such as {@code restart nginx}
 * @param note what its script has last reported as its progress, or what is amiss after its end;
 *     null if nothing
 */
public record RolloutStep(
    NodeName node, @Nullable GroupName group, String action, State state, @Nullable String note) {
  public RolloutStep(NodeName node, @Nullable GroupName group, String action, State state) {
    this(node, group, action, state, null);
  }

  /** How far it is. */
  public enum State {
    WAITING,
    RUNNING,
    /** It is done, and the node has not been healthy for long enough yet. */
    CHECKING,
    DONE,
    FAILED,
    /** A restart or reload has ended without this node. */
    SKIPPED;

    /** As the API says it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public boolean hasEnded() {
    return state == State.DONE || state == State.FAILED;
  }

  RolloutStep noting(@Nullable String progress) {
    return new RolloutStep(node, group, action, state, progress);
  }

  RolloutStep in(State next) {
    return new RolloutStep(node, group, action, next);
  }

  /** These steps of one sequence while the one with this index runs. */
  static List<RolloutStep> asFarAs(List<RolloutStep> plan, int current, @Nullable String note) {
    List<RolloutStep> steps = new ArrayList<>();
    for (RolloutStep step : plan) {
      int index = steps.size();
      steps.add(
          index < current
              ? step.in(State.DONE)
              : index == current ? step.in(State.RUNNING).noting(note) : step);
    }
    return steps;
  }
}
