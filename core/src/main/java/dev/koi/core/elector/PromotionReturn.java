package dev.koi.core.elector;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the replicas that could take a group from a holder whose promotion still runs (SAFETY D11).
 * It reads the answers from before the grant, and only decides whether a recall is worth trying.
 */
public final class PromotionReturn {

  /** An ordinary promotion ends sooner than a return would. */
  private static final Duration SLOW = Duration.ofSeconds(10);

  private PromotionReturn() {}

  /**
   * Whether the promotion has not ended, and this node had all that the holder was granted with.
   */
  public static boolean isPossible(Situation at, GroupName name, @Nullable Peer peer) {
    return peer != null
        && answer(at, name, peer) != null
        && new Candidates(at).mayServeOnceVacant(peer, name, true);
  }

  /** The best such node that has nothing to apply, if the promotion is slow; otherwise null. */
  public static @Nullable Peer target(Situation at, GroupName name) {
    return isSlow(at, name) ? best(at, name) : null;
  }

  /** A node that could be that target if no node were drained; null if there is none. */
  public static @Nullable Peer drainedTarget(Situation at, GroupName name) {
    return isSlow(at, name)
        ? at.heard().reporting(name).stream()
            .filter(peer ->
                isCurrent(at, name, peer)
                    && new Candidates(at).mayServeOnceVacant(peer, name, false))
            .findFirst()
            .orElse(null)
        : null;
  }

  private static boolean isSlow(Situation at, GroupName name) {
    Moment slow = slowFrom(at, name);
    return slow != null && !at.now().isBefore(slow);
  }

  private static boolean isCurrent(Situation at, GroupName name, Peer peer) {
    ReplicaReport.FinalAnswer last = answer(at, name, peer);
    return last != null && last.backlog() == 0;
  }

  /** The {@link #target} however long the promotion has run. */
  public static @Nullable Peer best(Situation at, GroupName name) {
    Placement placement = new Placement(at, new PendingChanges());
    return at.heard().reporting(name).stream()
        .filter(peer -> isCurrent(at, name, peer) && isPossible(at, name, peer))
        .min(Comparator.comparingInt(peer -> placement.preference(name, peer)))
        .orElse(null);
  }

  /** From when the promotion counts as slow; null if none runs. */
  static @Nullable Moment slowFrom(Situation at, GroupName name) {
    Desk desk = at.leadership().desk(name, at.agreed().group(name));
    return desk == null || promoting(at, name) == null ? null : desk.applied().plus(SLOW);
  }

  private static ReplicaReport.@Nullable FinalAnswer answer(
      Situation at, GroupName name, Peer peer) {
    ReplicaSet set = promoting(at, name);
    ReplicaReport report = GroupReplicas.report(peer, name);
    if (set == null || report == null || report.wiped()) {
      return null;
    }
    ReplicaReport.FinalAnswer answer = report.answer();
    Position position = answer == null ? null : answer.position();
    Position limit = set.limit(report.lineage());
    return position != null
            && position.reaches(set.start())
            && (limit == null || limit.reaches(position))
        ? answer
        : null;
  }

  /** The set of a holder that is promoting existing data; otherwise null. */
  private static @Nullable ReplicaSet promoting(Situation at, GroupName name) {
    GroupState group = at.agreed().group(name);
    ReplicaSet set = group.replicas();
    if (set == null
        || set.promoted()
        || set.start().isZero()
        || !set.isOf(group.epoch())
        || group.holder() == null
        || group.recall() != null
        || at.agreed().maintenance(name)) {
      return null;
    }
    Peer holder = at.heard().peer(group.holder().incarnation());
    GroupReport report = holder == null ? null : holder.group(name);
    Held held = report == null ? null : report.held();
    return held != null
            && held.epoch().equals(group.epoch())
            && held.phase() == Held.Phase.PROMOTING
        ? set
        : null;
  }
}
