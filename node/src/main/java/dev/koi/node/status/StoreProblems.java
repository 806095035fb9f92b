package dev.koi.node.status;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.PairView;
import dev.koi.core.raft.RaftState;
import dev.koi.core.reason.English;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.recovery.LaterStores;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView.StoreMember;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.StatusView.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What is not well with the store. People mostly see the leader's list, whoever they ask; so it also says
 * what it knows of the others: a member with a full disk is silent in the store, and heard as a node.
 */
final class StoreProblems {

  /** A member that is busy, or is being sent a snapshot, is heard sooner. */
  private static final Duration SILENT = Duration.ofSeconds(3);

  private final ClusterView cluster;

  StoreProblems(ClusterView cluster) {
    this.cluster = cluster;
  }

  /** Read each time: it changes when a node joins. */
  private List<NodeName> listed() {
    return cluster.self().configuration().cluster().electors();
  }

  List<Problem> list(Moment now) {
    if (listed().isEmpty()) {
      return List.of();
    }
    List<Problem> problems = new ArrayList<>(BackendProblems.of(cluster, now));
    String name = cluster.self().settings().name().text();
    FoundingReason waits = cluster.foundingWait();
    if (waits != null) {
      problems.add(Problem.of(
          ProblemKind.STORE_NOT_FOUNDED, English.of(waits, NodeId::toString), name, next(waits)));
    }
    StoreMember member = cluster.storeMember();
    Members members = member == null ? Members.NOBODY : member.raft().members();
    if (member != null && !members.voters().isEmpty()) {
      differs(members, problems);
      if (!members.pair().isSet()) { // a pair has advice of its own
        unheard(members, problems, now);
      }
    }
    if (member != null && member.leads()) {
      silent(member, problems, now);
      outsiders(member, problems, now);
    }
    return problems;
  }

  private static String next(FoundingReason reason) {
    return switch (reason) {
      case FoundingReason.Missing _ ->
          "start koinode there; else see node.name, node.elector and cluster.electors";
      case FoundingReason.NotYetAgreed _ -> "write the same cluster.electors on every node";
      case FoundingReason.NamedTwice _ -> "give each node its own node.name";
      case FoundingReason.NotListed _ ->
          "put it into cluster.electors on every node, or give it 'elector false'";
      case FoundingReason.TwoClusters _ ->
          "two clusters were made one, or share a key: give one another cluster.id, or empty its stores";
      case FoundingReason.Founded _, FoundingReason.Joining _ -> "wait a few seconds";
    };
  }

  private void differs(Members members, List<Problem> problems) {
    SortedSet<NodeName> voters = new TreeSet<>(members.electors());
    if (!voters.equals(new TreeSet<>(listed()))) {
      problems.add(
          Problem.of(
              ProblemKind.STORE_SETTINGS_DIFFER,
              "cluster.electors lists " + words(listed()) + ", and the members that vote are "
                  + words(voters),
              cluster.self().settings().name().text(),
              "koi member list shows the voters; list the same nodes in koi.conf"));
    }
  }

  /** Those whom this node has never heard, so that no line of the nodes speaks of them. */
  private void unheard(Members members, List<Problem> problems, Moment now) {
    // The members change only through a leader with a quorum.
    boolean quorate = cluster.isQuorateLeader(now);
    for (MemberId voter : members.voters()) {
      String name = voter.name().text();
      if (cluster.heard().named(name).isEmpty()) {
        problems.add(
            Problem.of(
                ProblemKind.NODE_NOT_HEARD,
                "not heard: a voting member of the store",
                name,
                "start koinode there" + (quorate ? removal(name) : "")));
      }
    }
    for (NodeName learner : unknownLearners(cluster)) {
      problems.add(
          Problem.of(
              ProblemKind.NODE_NOT_HEARD,
              "not heard: a member of the store without a vote",
              learner.text(),
              "check its machine and the network to it" + (quorate ? removal(learner.text()) : "")));
    }
  }

  /** A distant copy must not drop out of status because its link has been down for long. */
  static List<NodeName> unknownLearners(ClusterView cluster) {
    StoreMember member = cluster.storeMember();
    if (member == null
        || member.raft().members().pair().isSet()
        || cluster.agreed().level() < FeatureLevel.DISTANT_NODES) {
      return List.of();
    }
    return member.raft().members().learners().stream()
        .map(MemberId::name)
        .filter(name -> cluster.heard().called(name).isEmpty())
        .toList();
  }

  private static String removal(String name) {
    return "; if it is gone for good, run `koi member remove " + name + "`";
  }

  private void silent(StoreMember member, List<Problem> problems, Moment now) {
    for (Peer peer : cluster.heard().fresh(now, cluster.self().patience())) {
      MemberId id = member(peer, member);
      if (id != null && isSilent(id, member, cluster, now) && !cluster.isDeaf(peer, now)) {
        problems.add(
            Problem.of(
                ProblemKind.STORE_MEMBER_FAILED,
                "it takes no part in the store, and is heard",
                peer.card().name().text(),
                "see its log: its disk is probably full or has failed"));
      }
    }
  }

  /** As far as this node knows, which is nothing unless it leads. */
  private static boolean isSilent(MemberId id, StoreMember ours, ClusterView cluster, Moment now) {
    RaftState.Follower follower = ours.raft().follower(id, now);
    // With slow heartbeats, the regular time between two answers is longer than SILENT.
    return follower != null
        && follower.silent().compareTo(SILENT) > 0
        && follower.silent().compareTo(cluster.self().patience()) > 0;
  }

  private static @Nullable MemberId member(Peer peer, StoreMember ours) {
    Seat seat = peer.heartbeat().seat();
    if (seat == null || !ours.cluster().equals(seat.home())) {
      return null;
    }
    MemberId id = new MemberId(peer.card().name(), seat.member());
    return ours.raft().members().has(id) ? id : null;
  }

  /** Electors that are heard and are no members: someone thinks that they count. */
  private void outsiders(StoreMember member, List<Problem> problems, Moment now) {
    for (Peer peer : cluster.heard().freshElectors(now, cluster.self().patience())) {
      String name = peer.card().name().text();
      Seat seat = peer.heartbeat().seat();
      if (seat != null && seat.etcd()) {
        continue; // BackendProblems names it
      }
      if (seat == null) {
        problems.add(
            Problem.of(
                ProblemKind.STORE_SETTINGS_DIFFER,
                "this elector keeps no store, and has no vote",
                name,
                "write cluster.electors there as on the others, or 'elector false'"));
      } else if (seat.home() != null && !member.cluster().equals(seat.home())) {
        problems.add(
            DistantProblems.ofAnotherStore(cluster, peer, now).orElseGet(() -> ofAnotherStore(peer)));
      } else if (seat.home() != null && member(peer, member) == null && !isReturning(peer, member)) {
        problems.add(
            Problem.of(
                ProblemKind.STORE_NOT_MEMBER,
                "this elector is no member of the store, and has no vote",
                name,
                "koi member add " + name + ", or give it 'elector false'")
                .advising(List.of("koi member add " + name)));
      }
    }
  }

  /** The other node of a pair becomes a member again by itself. */
  private static boolean isReturning(Peer peer, StoreMember ours) {
    Members members = ours.raft().members();
    return members.pair().isSet() && members.electors().contains(peer.card().name());
  }

  /** After a restore or a forced cluster, it is the earlier store that must be given up. */
  private Problem ofAnotherStore(Peer peer) {
    String name = peer.card().name().text();
    Epoch own = HighWater.of(cluster.agreed()).epoch();
    boolean later = LaterStores.isOfLaterGeneration(peer.card().highWater().epoch(), own);
    String rejoinHere =
        "if that one was restored or forced, run `koi rejoin` here and on each other voter of this store";
    String rejoinThere =
        "give it the cluster.id of its own, or run `koi rejoin` there: then it joins this one";
    if (later && cluster.agreed().groups().values().stream().allMatch(group -> group.holder() == null)) {
      return Problem.of(
          ProblemKind.STORE_FOREIGN, "this elector belongs to a later store, " + peer.home(), name,
          rejoinHere);
    }
    String next = later ? rejoinHere + "; otherwise " + rejoinThere : rejoinThere;
    return Problem.of(
        ProblemKind.STORE_FOREIGN, "this elector belongs to another store, " + peer.home(), name, next);
  }

  /** Whether the node votes in the store of which this node is a member. */
  static boolean isVoter(Peer peer, ClusterView cluster) {
    StoreMember ours = cluster.storeMember();
    if (ours == null) {
      return false;
    }
    MemberId id = peer.id().equals(cluster.self().id()) ? ours.id() : member(peer, ours);
    return id != null && ours.raft().members().isVoter(id);
  }

  /** How many voters there are, and how many are there as such; null while this node knows none. */
  static StatusView.@Nullable Electors voters(ClusterView cluster, Moment now) {
    StoreMember member = cluster.storeMember();
    if (member == null || member.raft().members().voters().isEmpty()) {
      return null;
    }
    Members members = member.raft().members();
    Set<MemberId> heard = new HashSet<>();
    if (members.isVoter(member.id())) {
      heard.add(member.id());
    }
    for (Peer peer : cluster.heard().fresh(now, cluster.self().patience())) {
      MemberId id = member(peer, member);
      if (id != null && members.isVoter(id) && !isSilent(id, member, cluster, now)) {
        heard.add(id);
      }
    }
    if (members.pair().isSet()) {
      // The peer could take over only once its token is committed (SAFETY P4).
      PairView view = PairView.of(member.id(), member.raft());
      boolean ready = !member.leads() || (view.isCommitted() && view.latest().tokens().size() == 2);
      return new StatusView.Electors(2, ready ? Math.max(1, heard.size()) : 1);
    }
    return new StatusView.Electors(members.voters().size(), heard.size());
  }

  private static String words(Collection<NodeName> names) {
    return names.stream().map(NodeName::text).collect(Collectors.joining(", "));
  }
}
