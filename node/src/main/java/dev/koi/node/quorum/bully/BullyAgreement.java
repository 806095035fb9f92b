package dev.koi.node.quorum.bully;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.bully.Bully;
import dev.koi.core.bully.BullySettings;
import dev.koi.core.bully.Standing;
import dev.koi.core.elector.Backing;
import dev.koi.core.gateway.GatewayVote;
import dev.koi.core.gateway.PeerFacts;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.core.upgrade.Level1View;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.quorum.Strangers;
import dev.koi.node.state.Memory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leader's word is the agreed state: what it proposes is agreed, and goes out with its heartbeats. */
public final class BullyAgreement implements Agreement {

  private final Self self;
  private final Diary diary;
  private final Memory memory;
  private final PendingChanges nothingPending = new PendingChanges();
  private Bully bully;
  private long term;

  /** Null without {@code tiebreak gateway}. */
  private @Nullable GatewayVote gateway;

  private boolean knowsPeer;
  private boolean peerTakesOver;
  private @Nullable Moment leavingSince;

  /** The level of the state that this node leads with. */
  private int level = FeatureLevel.INITIAL;

  private List<Change> committed = new ArrayList<>();

  public BullyAgreement(Self self, Diary diary, Memory memory) {
    this.memory = memory;
    this.self = self;
    this.diary = diary;
    this.bully = Bully.begin(self.began());
    this.gateway = self.configuration().cluster().gateway() == null ? null : GatewayVote.NONE;
  }

  public void gatewayVotes(GatewayVote vote) {
    gateway = vote;
  }

  private BullySettings settings() {
    return gateway != null
        ? new BullySettings(self.id(), self.isElector(), gateway.counts() ? 1 : 2, self.heartbeat(), true)
        : self.bully();
  }

  @Override
  public Backing backing() {
    return new Backing.Promises(settings().quorum(), gateway);
  }

  @Override
  public int needed() {
    // Beside keepalived it is not a second elector that is missing. No lease depends on this (SAFETY P9).
    boolean waitsForAddress = gateway != null && gateway.displaced() && !knowsPeer;
    return waitsForAddress ? 1 : Math.max(1, settings().quorum());
  }

  /** A node that only runs services, or watches, may follow a store's leader all the same. */
  @Override
  public Heartbeat counted(Heartbeat heartbeat) {
    return heartbeat.seat() != null && self.isElector()
        ? Strangers.withoutSay(heartbeat, false)
        : heartbeat;
  }

  @Override
  public void step(Heard heard, Moment now) {
    take(bully.step(settings(), heard, now));
    knowsPeer = gateway != null && heard.electors().size() > 1;
    Peer own = heard.peer(self.id());
    Agreed known = own == null ? null : own.heartbeat().agreed();
    peerTakesOver =
        gateway != null
            && known != null
            && PeerFacts.of(heard, self.id(), self.heartbeat(), now).isPeerTakingOver(known);
    if (known != null && known.level() >= FeatureLevel.GROUPS) {
      memory.markSpec(known.spec());
    }
  }

  private void take(Bully.Step step) {
    boolean led = leads();
    bully = step.bully();
    term += leads() && !led ? 1 : 0;
    if (step.reason() != null) {
      diary.note(step.reason());
    }
  }

  @Override
  public @Nullable NodeId leader() {
    return switch (bully.standing()) {
      case Standing.Following f -> f.leader();
      case Standing.Leading _ -> self.id();
      case Standing.Listening _, Standing.Aside _, Standing.Candidate _ -> null;
    };
  }

  @Override
  public boolean leads() {
    return bully.standing() instanceof Standing.Leading;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public Claim claim(Heard heard, Moment now) {
    return bully.claim(settings(), heard, now);
  }

  /** Of the copies that are heard the one that knows most: the leader before may be gone. */
  @Override
  public Takeover takeOver(Agreed known, Heard heard, Moment now) {
    Agreed latest = known;
    for (Peer peer : heard.freshElectors(now, self.patience())) {
      Agreed copy = peer.heartbeat().agreed();
      latest = copy != null && knowsMore(copy, latest) ? copy : latest;
    }
    Agreed readable = Level1View.of(latest, self.settings().supportedLevel());
    level = readable.level();
    return new Takeover(readable, now);
  }

  /** An older elector's copy has the revision of the others, and lacks what was declared. */
  private static boolean knowsMore(Agreed copy, Agreed other) {
    return copy.revision() > other.revision()
        || (copy.revision() == other.revision() && copy.level() > other.level());
  }

  @Override
  public void propose(Change change) {
    committed.add(change);
    if (change instanceof Change.LevelRaised raised) {
      if (level < FeatureLevel.GROUPS) {
        // What was declared is lost together with the level, and returns with it.
        committed.addAll(memory.spec().asChanges());
      }
      level = raised.level();
    }
  }

  @Override
  public PendingChanges pending() {
    return nothingPending;
  }

  @Override
  public List<Change> committed() {
    List<Change> all = committed;
    committed = new ArrayList<>();
    return all;
  }

  @Override
  public Agreed copy(Agreed known, @Nullable Agreed leaders) {
    return leaders == null ? known : Level1View.of(leaders, self.settings().supportedLevel());
  }

  @Override
  public void farewell(NodeId from, @Nullable NodeId successor, Moment now) {
    take(bully.farewell(settings(), from, successor, now));
  }

  @Override
  public void gone(NodeId node, Heard heard, Moment now) {
    take(bully.gone(settings(), heard, node, now));
  }

  @Override
  public boolean mayLeave(Agreed state, Heard heard, Moment now) {
    if (leavingSince == null) {
      leavingSince = now;
    }
    if (peerTakesOver && now.isBefore(leavingSince.plus(self.electorWait()))) {
      return false;
    }
    return !isSuccessorBehind(state, heard, now) || !now.isBefore(leavingSince.plus(self.patience()));
  }

  /** The last heartbeat has the latest changes, and can be lost or arrive after the farewell. */
  private boolean isSuccessorBehind(Agreed state, Heard heard, Moment now) {
    return leads()
        && Bully.successor(settings(), heard, now)
            .map(peer -> peer.heartbeat().agreed())
            .filter(copy -> copy.revision() < state.revision())
            .isPresent();
  }

  /** The electors' own rank decides, and would have it lead again. */
  @Override
  public void letLead(Peer to) {
    throw new IllegalStateException("whoever ranks first leads, and not " + to.id());
  }

  @Override
  public boolean mayLead(Peer other) {
    return false;
  }

  @Override
  public @Nullable NodeId successor(Heard heard, Moment now) {
    return leads() ? Bully.successor(settings(), heard, now).map(Peer::id).orElse(null) : null;
  }

  @Override
  public Moment stepped() {
    return bully.stepped();
  }
}
