package dev.koi.core.replication;

import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** What is wrong with the replication of a group that has a master. */
public sealed interface Risk {

  /** A node that has the service, or is a member, is no working standby. */
  record StandbyUnusable(NodeName node, Condition condition) implements Risk {}

  /**
   * The master waits for more standbys than are following.
   *
   * @param mayContinue whether its policy already lets it go on without them
   */
  record WritesBlocked(int following, int needed, boolean mayContinue) implements Risk {}

  /** With {@code other_zone require}: no standby outside the master's zone is following. */
  record NoRemoteStandby(ZoneName zone) implements Risk {}

  /** Writes are known to be on fewer standbys than {@code sync_replicas} asks for. */
  record Unprotected(int required, int wanted) implements Risk {}

  /**
   * If the master were lost now, too few members would answer.
   *
   * @param missing the members that would not
   */
  record NoFailover(int following, int needed, List<NodeName> missing) implements Risk {}

  /** Replication is asynchronous, and no standby that could be promoted is within the limit. */
  record LagExceeded(long max) implements Risk {}

  /** Every standby that could take over has a backlog, which a promotion must apply first. */
  record SlowFailover(List<NodeName> standbys) implements Risk {
    private static final long LIMIT_SECONDS = 60;

    /** Judges the possible successors. A lag that is not known counts as a short one. */
    public static Optional<Risk> of(SortedMap<Replica, ReplicaReport> successors) {
      boolean slow =
          successors.values().stream()
              .allMatch(
                  report -> Objects.requireNonNullElse(report.lagSeconds(), 0L) > LIMIT_SECONDS);
      return slow && !successors.isEmpty()
          ? Optional.of(new SlowFailover(successors.keySet().stream().map(Replica::name).toList()))
          : Optional.empty();
    }
  }

  /** All risks of a set whose master is promoted. */
  static List<Risk> of(ReplicaSet set, HeardReplicas heard) {
    List<Risk> risks = new ArrayList<>();
    SortedSet<Replica> nodes = new TreeSet<>(set.members());
    nodes.addAll(heard.reports().keySet());
    nodes.remove(set.master());
    List<NodeName> missing = new ArrayList<>();
    int acknowledging = 0;
    LagLimit limit = set.lagLimit();
    boolean current = false;
    boolean unknown = false;
    for (Replica node : nodes) {
      Condition condition = heard.standby(node, set.epoch());
      if (condition instanceof Condition.Usable) {
        acknowledging += set.sync().standbys().contains(node) ? 1 : 0;
        ReplicaReport report = Objects.requireNonNull(heard.report(node));
        Long lag = set.sync().standbys().contains(node) ? report.lag() : null;
        current |= limit != null && limit.master() != null && lag != null && lag <= limit.max();
      } else {
        risks.add(new StandbyUnusable(node.name(), condition));
        unknown |= condition instanceof Condition.Pending && set.sync().standbys().contains(node);
        if (set.members().contains(node)) {
          missing.add(node.name());
        }
      }
    }
    ReplicaReport master = heard.report(set.master());
    int wanted = master == null ? Math.max(1, set.sync().count()) : master.policy().syncReplicas();
    // If the master has no position either, the fault is the script's, and writes may well go on.
    boolean undecided = unknown && master != null && master.position() == null;
    if (acknowledging < set.sync().count() && !undecided) {
      ZoneStandbys zones = ZoneStandbys.of(set.master(), heard);
      risks.add(
          zones != null && zones.lacksRequiredStandby(set.epoch())
              ? new NoRemoteStandby(zones.zone())
              : new WritesBlocked(
                  acknowledging, set.sync().count(), master != null && !master.policy().blocks()));
    }
    if (set.required() < wanted) {
      risks.add(new Unprotected(set.required(), wanted));
    }
    if (limit != null && !current) {
      risks.add(new LagExceeded(limit.max()));
    }
    int following = set.members().size() - 1 - missing.size();
    if (set.required() > 0 && following < set.quorum()) {
      risks.add(new NoFailover(following, set.quorum(), missing));
    }
    return risks;
  }
}
