package dev.koi.node.daemon;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.runner.GroupSupervisor;
import java.util.Map;

/**
 * What a daemon believes, for those who watch it: a simulation's invariants, a test.
 *
 * @param answered for each group the epoch of which this runner got a LEASE and which it still holds
 * @param evaluations how often the worker of any group was evaluated
 */
public record Inspection(
    Card card,
    Claim claim,
    Agreed agreed,
    Heard heard,
    Map<GroupName, Epoch> answered,
    long evaluations) {

  public Inspection {
    answered = Map.copyOf(answered);
  }

  static Inspection of(Self self, ClusterState state, GroupSupervisor runner, Moment now) {
    Agreed agreed = state.agreed();
    return new Inspection(
        self.card(HighWater.of(agreed), now), state.claim(now), agreed, state.heard(),
        runner.answered(), runner.evaluations());
  }
}
