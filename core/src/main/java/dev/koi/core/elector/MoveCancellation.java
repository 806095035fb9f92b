package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@code koi cancel} does to a move. It is an ordinary order that names another master.
 *
 * @param to the master that stays, or the node that gets the group back
 * @param from the node that was to become master
 * @param interrupts whether that node's promotion has begun
 */
public record MoveCancellation(GroupName group, NodeId to, NodeId from, boolean interrupts) {

  /**
   * One for each ordered move that is being prepared, and for each slow promotion with a way back.
   */
  public static List<MoveCancellation> all(Situation at) {
    List<MoveCancellation> all = new ArrayList<>();
    at.agreed()
        .groups()
        .forEach((name, group) -> {
          Holder holder = group.holder();
          Peer back = PromotionReturn.target(at, name);
          if (holder != null && back != null) {
            all.add(new MoveCancellation(name, back.id(), holder.node(), true));
          } else if (holder != null
              && group.target() != null
              && PrepareRules.running(at, name) != null) {
            all.add(new MoveCancellation(name, holder.node(), group.target(), false));
          }
        });
    return all;
  }

  public Change.Steered order() {
    return new Change.Steered(group, false, to);
  }

  /** Once its order is agreed: whether the group has a master that stays. */
  public boolean hasEnded(Situation at) {
    GroupState state = at.agreed().group(group);
    return state.holder() != null
        && state.recall() == null
        && !to.equals(state.target())
        && (state.replicas() == null || state.replicas().promoted());
  }

  /** Names what is stopped. */
  public String words(Situation at) {
    String planned = to.equals(from) ? "the demotion of %s on %s" : "the move of %s to %s";
    return (interrupts ? "the promotion of %s on %s" : planned)
        .formatted(group, at.heard().nameOf(from, at.agreed()));
  }
}
