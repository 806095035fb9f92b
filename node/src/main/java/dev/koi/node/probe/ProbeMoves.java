package dev.koi.node.probe;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.ProbeVotes;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** On the leader: moves a group whose master its peers cannot use, if its services ask for that. */
public final class ProbeMoves {

  /** What drills have proven. */
  public interface Proofs {
    /** Ends the proof of the failover to this node. Returns false if it must be called again. */
    boolean withdraw(GroupName group, NodeName node, Moment now);
  }

  /** For how long the votes have stood against an undisturbed master, up to {@code counted}. */
  private record Suspicion(Epoch epoch, Duration lasted, Moment counted) {}

  private final Controller controller;
  private final Proofs proofs;
  private final Diary diary;
  private final SortedMap<GroupName, NodeName> disproven = new TreeMap<>();
  private final SortedMap<GroupName, Suspicion> suspected = new TreeMap<>();

  public ProbeMoves(Controller controller, Proofs proofs, Diary diary) {
    this.proofs = proofs;
    this.controller = controller;
    this.diary = diary;
  }

  /** With {@code paused}, as during a roll-out, nothing moves and the time begins anew. */
  public void step(Situation at, boolean paused) {
    disproven
        .entrySet()
        .removeIf(each -> proofs.withdraw(each.getKey(), each.getValue(), at.now()));
    if (paused
        || at.agreed().level() < FeatureLevel.DRILLS
        || (suspected.isEmpty() && !ProbeVotes.hasAny(at))) {
      suspected.clear();
      return;
    }
    at.agreed().groups().forEach((group, state) -> step(at, group, state.epoch()));
  }

  private void step(Situation at, GroupName group, Epoch epoch) {
    Peer successor = ProbeVotes.successor(at, group);
    Suspicion known = suspected.get(group);
    known = known != null && known.epoch().equals(epoch) ? known : null;
    if (known != null && ProbeVotes.isDisturbed(at, group)) {
      // If the time began anew, repeated disturbances would keep the group on this master.
      suspected.put(group, new Suspicion(epoch, known.lasted(), at.now()));
      return;
    }
    Duration lasted =
        known == null ? Duration.ZERO : known.lasted().plus(at.now().since(known.counted()));
    if (successor == null) {
      suspected.remove(group);
    } else if (lasted.compareTo(ProbeVotes.CONFIRMATION) < 0) {
      suspected.put(group, new Suspicion(epoch, lasted, at.now()));
    } else {
      suspected.remove(group);
      Holder holder = Objects.requireNonNull(at.agreed().group(group).holder());
      disproven.put(group, at.heard().nameOf(holder.node(), at.agreed()));
      String order = "move " + group + " " + successor.card().name();
      diary.note(new NodeReason.Ordered(order, "probe_failure", "its peers cannot use the master"));
      // The master serves nobody, so this is a failover and waits for nothing.
      controller.proposeUnprepared(new Change.Steered(group, false, successor.id()), at.now());
    }
  }
}
