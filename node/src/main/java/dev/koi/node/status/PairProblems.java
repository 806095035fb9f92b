package dev.koi.node.status;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.pair.PairGroups;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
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
    return group ->
        findings.stream()
            .anyMatch(f ->
                f.is(ProblemKind.GATEWAY_SILENT)
                    || (f.is(ProblemKind.GATEWAY_NO_ADDRESS) && f.isAbout(group)));
  }

  /** What the other node of a fenced pair reports against fencing {@code lost}. */
  public List<Problem> againstFencing(NodeName lost, Moment now) {
    List<Problem> found = new ArrayList<>();
    if (cluster.storeTiebreak() == Tiebreak.FENCE
        && (lost.equals(self()) || lost.equals(peer(cluster)))) {
      for (Peer other : cluster.heard().freshElectors(now, cluster.self().patience())) {
        NodeName name = other.card().name();
        health.of(other, now).findings().stream()
            .filter(each -> !name.equals(lost) && preventsFence(lost, each))
            .forEach(each -> found.add(Problem.of(name.text(), each)));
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
        .map(each -> Problem.of(self().text(), each))
        .filter(each -> waitsFor(peer, each))
        .findFirst();
  }

  /** A fence that has failed says the same as the tests of its agent and device. */
  static void removeRepeated(List<Finding> own, ClusterView cluster) {
    NodeName peer = peer(cluster);
    if (peer != null
        && own.stream()
            .anyMatch(each -> each.is(ProblemKind.PAIR_FENCE_FAILED) && each.isAbout(peer))) {
      own.removeIf(each -> preventsFence(peer, each));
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
            .filter(p -> peer.text().equals(p.node()) && p.is(ProblemKind.NODE_CANNOT_RECEIVE))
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
        all.add(each.reworded(each.text(), null, List.of()).asEffect());
      }
    }
    all.addAll(unrelated);
    return all;
  }

  private boolean isEffect(Problem problem, NodeName peer, Moment now) {

    if (peer.text().equals(problem.node())) {
      return waitsFor(self(), problem)
          || cluster.heard().called(peer).stream()
              .noneMatch(node -> node.isFresh(now, cluster.self().patience()));
    }
    return problem.is(ProblemKind.NO_LEADER)
        || problem.is(ProblemKind.PAIR_ALONE)
        || waitsFor(peer, problem);
  }

  /** Whether the problem's node can decide nothing without the silent peer. */
  private static boolean waitsFor(NodeName peer, Problem problem) {
    return (problem.is(ProblemKind.PAIR_PEER_SILENT) || problem.is(ProblemKind.PAIR_FENCE_FAILED))
        && problem.peers().contains(peer.text());
  }

  private static boolean preventsFence(NodeName peer, Finding finding) {
    boolean namesTargets =
        finding.is(ProblemKind.FENCE_DEVICE_FAILING) || finding.is(ProblemKind.PAIR_CANNOT_FENCE);
    return namesTargets ? finding.isAbout(peer) : finding.is(ProblemKind.FENCE_AGENT_UNUSABLE);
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
