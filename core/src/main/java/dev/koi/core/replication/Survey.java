package dev.koi.core.replication;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The final positions of a group without a master, and what they prove. Each acknowledged write is
 * on {@code required + 1} members, so any {@link ReplicaSet#quorum} of members includes one that
 * holds it. All usable positions lie in one history, so a replica at or above the highest of a
 * quorum holds every such write.
 *
 * @param set null before the first grant, and if the agreed set is outdated
 * @param outdated replicas have had masters that the agreed state does not know, as after a restore
 * @param conditions of the members and of all heard replicas
 * @param absent before the first grant: the other nodes that may have data and must answer
 * @param threshold the lowest position known to include every acknowledged write; null if none is
 *     known
 * @param hasQuorum whether the threshold is proven without relying on the last master alone
 */
public record Survey(
    @Nullable ReplicaSet set,
    boolean outdated,
    SortedMap<Replica, Condition> conditions,
    SortedMap<NodeName, Condition> absent,
    @Nullable Position threshold,
    boolean hasQuorum) {

  /** A node and its condition. */
  public record Entry(NodeName node, Condition condition) {}

  /**
   * Evaluates the answers.
   *
   * @param vacancy the epoch that has ended; answers for another one do not count
   * @param expected the nodes without a report that a first grant waits for
   * @param superseded a later store is known to have had a master of the group
   */
  public static Survey of(
      @Nullable ReplicaSet agreed,
      Epoch vacancy,
      HeardReplicas heard,
      SortedMap<NodeName, Condition> expected,
      boolean superseded) {
    Epoch known = agreed == null ? Epoch.NONE : agreed.epoch();
    boolean outdated =
        superseded
            || (agreed != null && !agreed.isOf(vacancy))
            || heard.reports().values().stream()
                .anyMatch(report -> report.lineage().isAfter(known));
    SortedMap<Replica, Condition> conditions = new TreeMap<>();
    heard.reports().forEach((node, report) -> conditions.put(node, answer(report, vacancy)));
    if (outdated) {
      return new Survey(null, true, conditions, new TreeMap<>(), null, false);
    }
    return agreed == null ? first(heard, conditions, expected) : next(agreed, heard, conditions);
  }

  private static Condition answer(ReplicaReport report, Epoch vacancy) {
    ReplicaReport.FinalAnswer answer = report.answer();
    if (answer == null || !answer.vacancy().equals(vacancy)) {
      return new Condition.Pending();
    }
    Position position = answer.position();
    return position == null ? new Condition.PositionFailed() : new Condition.Usable(position);
  }

  /** Nothing is known about existing data, so everyone must answer and only the highest will do. */
  private static Survey first(
      HeardReplicas heard,
      SortedMap<Replica, Condition> conditions,
      SortedMap<NodeName, Condition> expected) {
    List<Position> answers = usable(conditions.values());
    boolean complete =
        expected.isEmpty() && !answers.isEmpty() && answers.size() == conditions.size();
    if (!complete) {
      return new Survey(null, false, conditions, expected, null, false);
    }
    // SAFETY D10: a copy that was left behind is never chosen, and must not be ahead of the others.
    Position highest = answers.getLast();
    for (var entry : heard.reports().entrySet()) {
      if (entry.getValue().wiped()
          && conditions.get(entry.getKey()) instanceof Condition.Usable(Position position)) {
        conditions.put(entry.getKey(), new Condition.Wiped(position));
      }
    }
    return usable(conditions.values()).contains(highest)
        ? new Survey(null, false, conditions, expected, highest, true)
        : new Survey(null, true, conditions, expected, null, false);
  }

  private static Survey next(
      ReplicaSet set, HeardReplicas heard, SortedMap<Replica, Condition> conditions) {
    boolean hasData =
        !set.start().isZero() || usable(conditions.values()).stream().anyMatch(p -> !p.isZero());
    for (var entry : heard.reports().entrySet()) {
      if (conditions.get(entry.getKey()) instanceof Condition.Usable(Position position)) {
        conditions.put(
            entry.getKey(), check(set, entry.getKey(), entry.getValue(), position, hasData));
      }
    }
    // Every replica got its data from the last master, so a master that is behind one has lost
    // data.
    Position ofMaster = null;
    if (conditions.get(set.master()) instanceof Condition.Usable(Position position)) {
      Position highest =
          usable(conditions.values()).getLast().max(leftBehind(set, heard, conditions));
      if (position.reaches(set.start().max(highest))) {
        ofMaster = position;
      } else {
        conditions.put(set.master(), new Condition.Wiped(position));
      }
    }
    List<Condition> ofMembers = new ArrayList<>();
    for (Replica member : set.members()) {
      Condition without =
          heard.isHeard(member) ? new Condition.NotReplicated() : new Condition.NotHeard();
      ofMembers.add(conditions.computeIfAbsent(member, _ -> without));
    }
    List<Position> answers = usable(ofMembers);
    boolean hasQuorum = answers.size() >= set.quorum();
    Position threshold = hasQuorum ? answers.get(set.quorum() - 1) : ofMaster;
    return new Survey(set, false, conditions, new TreeMap<>(), threshold, hasQuorum);
  }

  /** SAFETY D10: the highest former standby, if the master has forgotten its high-water mark. */
  private static Position leftBehind(
      ReplicaSet set, HeardReplicas heard, SortedMap<Replica, Condition> conditions) {
    Position highest = Position.ZERO;
    ReplicaReport master = heard.report(set.master());
    if (master != null && master.lineage().equals(Epoch.NONE)) {
      for (var entry : heard.reports().entrySet()) {
        if (entry.getValue().lineage().equals(Epoch.NONE)
            && conditions.get(entry.getKey()) instanceof Condition.Wiped(Position position)) {
          highest = highest.max(position);
        }
      }
    }
    return highest;
  }

  private static Condition check(
      ReplicaSet set, Replica node, ReplicaReport report, Position position, boolean hasData) {
    if (report.wiped() || (position.isZero() && hasData)) {
      return new Condition.Wiped(position);
    }
    // The last master's data is the history of its epoch, even if its promote did not finish.
    Position limit = node.equals(set.master()) ? null : set.limit(report.lineage());
    return limit != null && position.isAfter(limit)
        ? new Condition.Diverged(position, limit)
        : new Condition.Usable(position);
  }

  /** Lowest first. */
  private static List<Position> usable(Collection<Condition> conditions) {
    List<Position> positions = new ArrayList<>();
    for (Condition condition : conditions) {
      if (condition instanceof Condition.Usable(Position position)) {
        positions.add(position);
      }
    }
    Collections.sort(positions);
    return positions;
  }

  /** Whether this node could be granted the group without losing an acknowledged write. */
  public Condition asCandidate(Replica node) {
    return against(node, threshold);
  }

  /**
   * Whether the group could be moved to this node, which also needs all that the last master has.
   */
  public Condition asTarget(Replica node) {
    return against(
        node,
        threshold != null && ofLastMaster() instanceof Condition.Usable(Position all)
            ? all
            : threshold);
  }

  private Condition against(Replica node, @Nullable Position needed) {
    Condition condition = conditions.getOrDefault(node, new Condition.NotReplicated());
    if (!(condition instanceof Condition.Usable(Position position))) {
      return condition;
    }
    if (needed == null) {
      return new Condition.Unverified(position);
    }
    return position.reaches(needed) ? condition : new Condition.Behind(position, needed);
  }

  /** Null without a set. */
  public @Nullable Condition ofLastMaster() {
    return set == null ? null : conditions.get(set.master());
  }

  /** The nodes whose answer is still to come. */
  public List<NodeName> pending() {
    return entries().stream()
        .filter(entry -> entry.condition() instanceof Condition.Pending)
        .map(Entry::node)
        .toList();
  }

  /** The condition of every node, those in {@code absent} last. */
  public List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    conditions.forEach((node, condition) -> entries.add(new Entry(node.name(), condition)));
    absent.forEach((node, condition) -> entries.add(new Entry(node, condition)));
    return entries;
  }

  /** The nodes whose answer would count, and that have given none that is usable. */
  public List<Entry> missing() {
    List<Entry> missing = new ArrayList<>();
    conditions.forEach((node, condition) -> {
      if (!(condition instanceof Condition.Usable)
          && (set == null || set.members().contains(node))) {
        missing.add(new Entry(node.name(), condition));
      }
    });
    absent.forEach((node, condition) -> missing.add(new Entry(node, condition)));
    return missing;
  }
}
