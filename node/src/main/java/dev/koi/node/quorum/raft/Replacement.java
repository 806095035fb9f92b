package dev.koi.node.quorum.raft;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Seat;
import dev.koi.core.name.MemberId;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.MembersChange;
import dev.koi.core.store.Outcome;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.consensus.Consensus;
import dev.koi.node.events.Diary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A node that lost its disk comes back under its name with another id (SAFETY E1a). On the leader: it gets
 * everything as a learner, becomes a voter when it has caught up, and then its earlier id goes; a change at
 * a time. Only who bears the name of a member is let in so; anyone else {@code koi member add} lets in.
 *
 * <p>Voter first, removal second: the other way round the cluster would have one voter less while the new
 * one is still catching up.
 */
final class Replacement {

  /** A refusal (not caught up, a change under way) is mostly over by then. */
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Self self;
  private final Diary diary;
  private @Nullable Moment tried;

  /** What was tried last; the next time it is the turn of who comes behind. */
  private @Nullable MembersChange last;

  /** What is due and was told of. */
  private final Set<MembersChange> said = new HashSet<>();

  /** Who was refused for its program, and logged. */
  private final Set<MemberId> tooOld = new HashSet<>();

  Replacement(Self self, Diary diary) {
    this.self = self;
    this.diary = diary;
  }

  void step(Consensus<Outcome> consensus, UUID cluster, int level, Heard heard, Moment now) {
    if (tried != null && now.since(tried).compareTo(PAUSE) < 0) {
      return;
    }
    List<MembersChange> due = due(consensus.state().members(), heard, cluster, level, now);
    said.retainAll(due);
    if (due.isEmpty()) {
      return;
    }
    // A learner whose disk fails again is refused for ever, and must not keep the others waiting.
    MembersChange change = due.get((due.indexOf(last) + 1) % due.size());
    tried = now;
    last = change;
    if (said.add(change)) {
      diary.info(words(change));
    }
    consensus.change(change, _ -> {}, now);
  }

  /** The next change for each who comes back, in the order of their nodes' ids. */
  private List<MembersChange> due(Members members, Heard heard, UUID cluster, int level, Moment now) {
    List<MembersChange> due = new ArrayList<>();
    for (Peer peer : heard.freshElectors(now, self.patience())) {
      Seat seat = peer.heartbeat().seat();
      if (seat == null || !cluster.equals(seat.home())) {
        continue;
      }
      MemberId here = new MemberId(peer.card().name(), seat.member());
      MemberId earlier = earlier(members, here);
      if (earlier == null || isHeard(earlier, heard, now)) {
        continue;
      }
      if (!peer.card().supports(level)) {
        warnTooOld(here, level);
      } else if (!members.has(here)) {
        due.add(new MembersChange.AddLearner(here));
      } else if (members.isVoter(earlier) && members.isLearner(here)) {
        due.add(new MembersChange.Promote(here));
      } else {
        due.add(new MembersChange.Remove(earlier));
      }
    }
    return due;
  }

  private void warnTooOld(MemberId here, int level) {
    if (tooOld.add(here)) {
      diary.warn(
          "Elector " + here.name() + " cannot rejoin the store: its koi does not support feature level "
              + level + ". Upgrade it.");
    }
  }

  /** A member of the same name that is not this one. */
  private static @Nullable MemberId earlier(Members members, MemberId here) {
    for (MemberId voter : members.voters()) {
      if (voter.name().equals(here.name()) && !voter.equals(here)) {
        return voter;
      }
    }
    for (MemberId learner : members.learners()) {
      if (learner.name().equals(here.name()) && !learner.equals(here)) {
        return learner;
      }
    }
    return null;
  }

  /** Two machines of one name are a mistake of a person, and nobody is put out for it. */
  private boolean isHeard(MemberId member, Heard heard, Moment now) {
    return heard.fresh(now, self.patience()).stream()
        .map(peer -> peer.heartbeat().seat())
        .anyMatch(seat -> seat != null && seat.member().equals(member.drawn()));
  }

  private static String words(MembersChange change) {
    return switch (change) {
      case MembersChange.AddLearner add ->
          "elector " + add.member().name() + " has lost its store, and gets it again as a learner";
      case MembersChange.Promote promote ->
          "elector " + promote.member().name() + " votes again, once it has everything";
      case MembersChange.Remove remove ->
          "the earlier id of elector " + remove.member().name() + " goes";
    };
  }
}
