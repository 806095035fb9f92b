package dev.koi.node.admin;

import dev.koi.core.elector.DistantNodes;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.join.JoinedNode;
import dev.koi.core.message.Seat;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.MembersChange;
import dev.koi.core.recovery.StoreTakeover;
import dev.koi.core.store.Command;
import dev.koi.core.store.Outcome;
import dev.koi.core.time.Moment;
import dev.koi.node.consensus.Fate;
import dev.koi.node.events.Diary;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.raft.Member;
import dev.koi.node.status.ClusterView;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * On the leader: makes a node that joined a learner, then a voter, and forgets members that were
 * removed. A distant node stays a learner, or becomes one again (SAFETY C1).
 */
final class MemberAdmission {

  private final ClusterView cluster;
  private final Diary diary;
  private boolean writing;

  MemberAdmission(ClusterView cluster, Diary diary) {
    this.cluster = cluster;
    this.diary = diary;
  }

  /** A change that the consensus refuses for now is tried again at the next call. */
  void step(Member member, Moment now) {
    if (!member.leads() || writing) {
      return;
    }
    JoinRecords records = new JoinRecords(member.state().store());
    List<NodeName> pending = records.pending();
    for (NodeName name : pending) {
      admit(name, member, now);
    }
    withdrawVotes(member, pending);
    Set<NodeName> names = member.memberNames();
    for (JoinedNode node : records.nodes()) {
      if (node.voter() && !names.contains(node.name()) && !pending.contains(node.name())) {
        record(member, JoinRecords.forget(node.name()));
      }
    }
  }

  /**
   * Keeps what was heard of a takeover, until that node is heard in this store again (SAFETY C4).
   */
  void recordTakeover(Member member, Moment now) {
    if (!member.leads() || writing) {
      return;
    }
    StoreTakeover recorded = StoreTakeover.recordedIn(member.state().store());
    if (recorded != null) {
      Peer peer = cluster.heard().peer(recorded.id());
      if (peer != null
          && peer.isFresh(now, cluster.self().patience())
          && member.cluster().equals(peer.home())) {
        record(member, StoreTakeover.forget());
      }
    } else if (hearsDistantStranger(member)) {
      Situation at = cluster.situation(now);
      StoreTakeover heard = at == null ? null : DistantNodes.takeover(at);
      if (heard != null) {
        record(member, heard.record());
      }
    }
  }

  private boolean hearsDistantStranger(Member member) {
    for (Peer peer : cluster.heard().electors()) {
      if (peer.card().distant() && !member.cluster().equals(peer.home())) {
        return true;
      }
    }
    return false;
  }

  private void admit(NodeName name, Member member, Moment now) {
    Peer peer = cluster.heard().named(name.text()).orElse(null);
    Seat seat = peer == null ? null : peer.heartbeat().seat();
    if (peer == null
        || seat == null
        || !peer.isFresh(now, cluster.self().patience())
        || !member.cluster().equals(seat.home())
        || !peer.card().supports(member.requiredLevel())) {
      return;
    }
    MemberId id = new MemberId(name, seat.member());
    Members members = member.raft().members();
    Set<NodeName> names = member.memberNames();
    boolean distant = peer.card().distant();
    if (distant && members.isVoter(id)) {
      if (isMainSiteComplete(new JoinRecords(member.state().store()).pending())) {
        // It is still pending, so it returns as a learner.
        member.consensus().change(new MembersChange.Remove(id), _ -> {}, now);
      }
    } else if (distant ? members.isLearner(id) : members.isVoter(id)) {
      record(member, JoinRecords.clearPending(name));
    } else if (members.isLearner(id)) {
      Situation at = cluster.situation(now);
      if (at == null ? !cluster.self().isDistant() : !DistantNodes.leaderHasOnlyCopy(at)) {
        member.consensus().change(new MembersChange.Promote(id), fate -> promoted(name, fate), now);
      }
    } else if (!names.contains(name) && names.size() < Member.MOST_MEMBERS) {
      // A member of this name with another id is replaced like one that lost its disk.
      member.consensus().change(new MembersChange.AddLearner(id), _ -> {}, now);
    }
  }

  /** Marks the distant voters as pending, which lets {@link #admit} add them anew. */
  private void withdrawVotes(Member member, List<NodeName> pending) {
    for (MemberId voter : member.raft().members().voters()) {
      NodeName name = voter.name();
      if (isDistant(name) && !pending.contains(name) && isMainSiteComplete(pending)) {
        diary.info("Node " + name + " is a distant copy, and gives up its vote");
        record(member, JoinRecords.setPending(name));
      }
    }
  }

  /** Whether an ordinary runner leads, and no ordinary node still waits for its vote. */
  private boolean isMainSiteComplete(List<NodeName> pending) {
    return cluster.self().isRunner()
        && !cluster.self().isDistant()
        && pending.stream().allMatch(this::isDistant);
  }

  private boolean isDistant(NodeName name) {
    return cluster.heard().named(name.text()).filter(peer -> peer.card().distant()).isPresent();
  }

  private void promoted(NodeName name, Fate<Void> fate) {
    if (fate instanceof Fate.Done<Void>) {
      diary.info("Node " + name + " has caught up and is now a voter");
    }
  }

  private void record(Member member, Command command) {
    writing = true;
    write(member, command, _ -> writing = false);
  }

  /** Writes one of koi's own keys. {@code then} is told whether it is known to be committed. */
  static void write(KeyValueStore member, Command command, Consumer<Boolean> then) {
    member.writeOwn(
        command, fate -> then.accept(fate instanceof Fate.Done<Outcome>(Outcome.Done _)));
  }
}
