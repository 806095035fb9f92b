package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.collect.PersistentMap;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.time.Moment;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What a leader decided.
 *
 * @param changes to propose, at most one for each group; once committed it decides again
 * @param reasons one for each change, and one for each group that waits
 * @param fitSince new values of {@link Leadership#fitSince(GroupName)}
 * @param replicaTimers the timers of replicated groups that have changed
 * @param rankingTimers likewise, of groups with ranking checks
 * @param preparations those that have changed; empty for one that has ended
 */
public record Decision(
    List<Change> changes,
    List<ElectorReason> reasons,
    SortedMap<GroupName, SortedMap<NodeId, Moment>> fitSince,
    SortedMap<GroupName, ReplicaTimers> replicaTimers,
    SortedMap<GroupName, RankingTimers> rankingTimers,
    SortedMap<GroupName, Optional<Preparation>> preparations) {

  public Decision {
    changes = List.copyOf(changes);
    reasons = List.copyOf(reasons);
    fitSince = PersistentMap.from(fitSince);
    replicaTimers = PersistentMap.from(replicaTimers);
    rankingTimers = PersistentMap.from(rankingTimers);
    preparations = PersistentMap.from(preparations);
  }
}
