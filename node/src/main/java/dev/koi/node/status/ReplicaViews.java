package dev.koi.node.status;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.Completeness;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Succession;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.ReplicationView;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the replicas of a group for status. */
final class ReplicaViews {

  private final GroupReplicas replicas;
  private final GroupState state;
  private final Phase phase;
  private final @Nullable ReplicaSet set;

  /** The leader's view of a group without a master; otherwise null. */
  private final @Nullable Succession forced;

  private ReplicaViews(
      GroupReplicas replicas, GroupState state, Phase phase, @Nullable Succession forced) {
    this.forced = forced;
    this.phase = phase;
    this.replicas = replicas;
    this.state = state;
    this.set = state.replicas();
  }

  /** Null if the group is not replicated. */
  static @Nullable ReplicationView of(
      ClusterView cluster, GroupName name, Phase phase, Moment now) {
    GroupReplicas replicas =
        GroupReplicas.of(name, cluster.agreed(), cluster.heard(), cluster.self().patience(), now);
    return replicas == null
        ? null
        : new ReplicaViews(
                replicas, cluster.agreed().group(name), phase, forced(cluster, name, now))
            .view();
  }

  /** The choice that {@code koi elect --accept-data-loss} would lead to. */
  private static @Nullable Succession forced(ClusterView cluster, GroupName name, Moment now) {
    Situation at = cluster.agreed().group(name).holder() == null ? cluster.situation(now) : null;
    GroupReplicas replicas = at == null ? null : GroupReplicas.of(name, at);
    if (at == null || replicas == null) {
      return null;
    }
    Candidates candidates = new Candidates(at);
    List<Replica> ready =
        replicas.heard().reports().keySet().stream()
            .filter(node ->
                Candidates.mayServe(
                    candidates.fitnessApartFromData(at.heard().peer(node.id()), name)))
            .toList();
    return new Succession(replicas.survey(), replicas.heard(), ready, Set.of(), null, true);
  }

  private ReplicationView view() {
    SortedSet<Replica> nodes = new TreeSet<>(replicas.heard().reports().keySet());
    if (set == null) {
      return new ReplicationView(
          null, 0, 0, 0, nodes.stream().map(this::node).toList(), null, null, null);
    }
    nodes.addAll(set.members());
    ReplicaReport master = replicas.heard().report(set.master());
    return new ReplicationView(
        master == null ? null : (Integer) master.policy().syncReplicas(),
        set.sync().count(),
        set.required(),
        set.quorum(),
        nodes.stream().map(this::node).toList(),
        set.lagLimit() == null ? null : Long.valueOf(set.lagLimit().max()),
        facts(ReplicaFacts::lastBackup)
            .max(Comparator.naturalOrder())
            .map(TimeUnit.SECONDS::toMillis)
            .orElse(null),
        facts(ReplicaFacts::archiverFailing).reduce(Boolean::logicalOr).orElse(null));
  }

  /** Of the replicas that state it. */
  private <T> Stream<T> facts(Function<ReplicaFacts, @Nullable T> fact) {
    return replicas.heard().reports().values().stream()
        .flatMap(report -> Stream.ofNullable(fact.apply(report.facts())));
  }

  private ReplicationView.Node node(Replica node) {
    ReplicaReport report = replicas.heard().report(node);
    Position position = report == null ? null : report.position();
    Long lag = null;
    String word;
    if (state.holder() == null) {
      Condition condition =
          replicas.survey().conditions().getOrDefault(node, new Condition.NotHeard());
      position = position(condition);
      word = word(condition, "answered");
    } else if (report != null && state.isHeldBy(node.id()) && !isGivenUp()) {
      word = report.isMasterOf(state.epoch()) ? "master" : "promoting";
    } else {
      Condition condition = replicas.heard().standby(node, state.epoch());
      word = word(condition, "following");
      ReplicaReport master = set == null ? null : replicas.heard().report(set.master());
      if (condition instanceof Condition.Usable usable
          && master != null
          && master.position() != null) {
        lag = usable.position().lagBehind(master.position());
      }
    }
    Completeness known = forced == null ? null : Completeness.of(node, forced.survey(), set);
    boolean chosen =
        forced != null
            && forced.decide(Succession.WAIT_FOR_MOVE) instanceof Succession.Grant grant
            && grant.to().equals(node);
    return new ReplicationView.Node(
        node.name().text(),
        word,
        set != null && set.members().contains(node),
        set != null && set.sync().count() > 0 && set.sync().standbys().contains(node),
        position == null ? null : position.toString(),
        lag,
        report == null ? null : report.facts().restartPending(),
        report == null ? null : report.facts().setAside(),
        known == null ? null : known.word(),
        chosen ? Boolean.TRUE : null,
        report == null || state.holder() == null ? null : report.lagSeconds());
  }

  private boolean isGivenUp() {
    return phase == Phase.WAITING || phase == Phase.DEMOTING;
  }

  private static @Nullable Position position(Condition condition) {
    return switch (condition) {
      case Condition.Usable c -> c.position();
      case Condition.Behind c -> c.position();
      case Condition.Unverified c -> c.position();
      case Condition.Wiped c -> c.position();
      case Condition.Diverged c -> c.position();
      case Condition.NotHeard _, Condition.NotReplicated _, Condition.Unsupported _ -> null;
      case Condition.Pending _, Condition.PositionFailed _, Condition.NotFollowing _ -> null;
      case Condition.CutOff _ -> null;
    };
  }

  private static String word(Condition condition, String ifUsable) {
    return switch (condition) {
      case Condition.Usable _, Condition.Behind _, Condition.Unverified _ -> ifUsable;
      case Condition.NotHeard _ -> "not-heard";
      case Condition.CutOff _ -> "not-following";
      case Condition.NotReplicated _, Condition.Unsupported _ -> "no-service";
      case Condition.Pending _, Condition.PositionFailed _ -> "no-position";
      case Condition.Wiped _ -> "wiped";
      case Condition.Diverged _ -> "diverged";
      case Condition.NotFollowing c ->
          switch (c.state()) {
            case JOINING -> "joining";
            case FOLLOW_FAILED -> "follow-failed";
            case IDLE, FOLLOWING, MASTER -> "not-following";
          };
    };
  }
}
