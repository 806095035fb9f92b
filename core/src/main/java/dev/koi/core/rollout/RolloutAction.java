package dev.koi.core.rollout;

import dev.koi.core.agreed.Change;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the leader does next for a roll-out. */
public sealed interface RolloutAction {

  /**
   * A node does one step of its plan.
   *
   * @param group null: the settings
   * @param onMaster it may do so although it holds the group
   */
  record Install(NodeId node, @Nullable GroupName group, boolean onMaster)
      implements RolloutAction {}

  /** A group is moved, or enters or leaves manual mode. */
  record Steer(Change.Steered change) implements RolloutAction {}

  /** A group's replica set becomes outdated before a restore. */
  record Outdate(Change.ReplicasChanged change) implements RolloutAction {}

  /** The next stage of the operation is stored. */
  record Advance(Operation next) implements RolloutAction {}

  /** The holds are stored. Nothing more is decided until then. */
  record Hold(Holds holds) implements RolloutAction {}

  /** The units that are still to be started are stored, with what has become of the others. */
  record ReturnUnits(UnitTakeover next, List<String> outcomes) implements RolloutAction {}

  /** The roll-out stops. */
  record Fail(RolloutFailure why) implements RolloutAction {}

  /** Every node that is heard is done. */
  record Finish() implements RolloutAction {}
}
