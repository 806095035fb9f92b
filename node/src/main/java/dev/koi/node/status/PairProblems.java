package dev.koi.node.status;

import dev.koi.core.gateway.GatewayPhrases;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.NodeHealth.Finding;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.pair.PairGroups;
import dev.koi.core.pair.PairPhrases;
import dev.koi.core.raft.PairView;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Relates the findings of a pair to the other problems, so that a lost peer is one problem. */
public final class PairProblems {
  private final ClusterView cluster;
  private final HealthMonitor health;

  public PairProblems(ClusterView cluster, HealthMonitor health) {
    this.cluster = cluster;
    this.health = health;
  }

  /** Why the other node of a fenced pair would not fence {@code lost}; one sentence each. */
  public List<String> whyNotFenced(NodeName lost, Moment now) {
    if (cluster.storeTiebreak() == Tiebreak.FENCE
        && PairGroups.maintenanceForbidsFence(cluster.agreed(), lost)) {
      return List.of("koi does not fence in maintenance.");
    }
    return againstFencing(lost, now).stream()
        .map(each -> "On " + each.node() + ": " + each.text() + ".")
        .toList();
  }

  /** The groups that the other node of a gateway pair could not run without {@code lost}. */
  public Predicate<GroupName> needsPeer(NodeId lost, Moment now) {
    if (cluster.self().configuration().cluster().gateway() == null) {
      return _ -> false;
    }
    List<Finding> findings =
        cluster.heard().freshElectors(now, cluster.self().patience()).stream()
            .filter(other -> !other.id().equals(lost))
            .flatMap(other -> health.of(other, now).findings().stream())
            .toList();
    return group -> findings.stream().anyMatch(f -> GatewayPhrases.needsPeer(group, f.text()));
  }

  /** What the other node of a fenced pair reports against fencing {@code lost}. */
  public List<Problem> againstFencing(NodeName lost, Moment now) {
    List<Problem> found = new ArrayList<>();
    if (cluster.storeTiebreak() == Tiebreak.FENCE
        && (lost.equals(self()) || lost.equals(peer(cluster)))) {
      for (Peer other : cluster.heard().freshElectors(now, cluster.self().patience())) {
        NodeName name = other.card().name();
        health.of(other, now).findings().stream()
            .filter(each -> !name.equals(lost) && PairPhrases.preventsFence(lost, each.text()))
            .forEach(each -> found.add(HealthProblems.problem(name.text(), each)));
      }
    }
    return found;
  }

  /** Present while this node can commit nothing because its peer is silent. */
  Optional<Problem> waiting(Moment now) {
    NodeName peer = peer(cluster);
    if (peer == null) {
      return Optional.empty();
    }
    return health.ownFindings(now).stream()
        .filter(each -> PairPhrases.waitsFor(peer, each.text()))
        .findFirst()
        .map(each -> HealthProblems.problem(self().text(), each));
  }

  /** A fence that has failed says the same as the tests of its agent and device. */
  static void removeRepeated(List<Finding> own, ClusterView cluster) {
    NodeName peer = peer(cluster);
    if (peer != null
        && own.stream()
            .map(Finding::text)
            .anyMatch(t -> PairPhrases.waitsFor(peer, t) && t.contains(PairPhrases.AGENT_FAILED))) {
      own.removeIf(each -> PairPhrases.preventsFence(peer, each.text()));
    }
  }

  /**
   * Puts the lost contact with the peer first, and what follows from it behind it. The effects lose
   * their advice, which assumes that orders can be committed or that the peer is down.
   *
   * @param ordered by {@link ProblemOrder}
   */
  List<Problem> causeFirst(List<Problem> ordered, Moment now) {
    NodeName peer = peer(cluster);
    if (peer == null) {
      return ordered;
    }
    Problem cause =
        ordered.stream()
            .filter(p -> peer.text().equals(p.node()) && p.text().startsWith(ProblemList.DEAF))
            .findFirst()
            .or(() -> waiting(now))
            .orElse(null);
    if (cause == null) {
      return ordered;
    }
    List<Problem> all = new ArrayList<>(List.of(cause));
    List<Problem> unrelated = new ArrayList<>();
    boolean follows = false;
    for (Problem each : ordered) {
      if (!each.effect()) {
        follows = each.equals(cause) || (!each.notice() && isEffect(each, peer, now));
      }
      if (!follows) {
        unrelated.add(each);
      } else if (!each.equals(cause)) {
        all.add(new Problem(each.text(), each.node(), each.since(), null).asEffect());
      }
    }
    all.addAll(unrelated);
    return all;
  }

  private boolean isEffect(Problem problem, NodeName peer, Moment now) {
    String text = problem.text();
    if (peer.text().equals(problem.node())) {
      return PairPhrases.waitsFor(self(), text)
          || cluster.heard().called(peer).stream()
              .noneMatch(node -> node.isFresh(now, cluster.self().patience()));
    }
    return text.equals(ProblemList.NO_LEADER)
        || text.startsWith(PairPhrases.ALONE)
        || PairPhrases.waitsFor(peer, text);
  }

  private NodeName self() {
    return cluster.self().settings().name();
  }

  private static @Nullable NodeName peer(ClusterView cluster) {
    ClusterView.StoreMember member = cluster.storeMember();
    PairView view = member == null ? null : PairView.of(member.id(), member.raft());
    MemberId peer = view != null && view.isActive() ? view.peer() : null;
    return peer == null ? null : peer.name();
  }
}
