package dev.koi.node.quorum;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.bully.Bully;
import dev.koi.core.bully.BullySettings;
import dev.koi.core.bully.Standing;
import dev.koi.core.elector.Backing;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Seat;
import dev.koi.core.name.NodeId;
import dev.koi.core.recovery.StoreTakeover;
import dev.koi.core.time.Moment;
import dev.koi.core.upgrade.Level1View;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The members of a store elect their leader, and what it decides is agreed when it is in their log.
 * Who follows goes by the heartbeats, whether it is a member or not: the elected one claims to lead
 * in them, as soon as it may act. So a node that only runs services needs no more than these, and
 * there is one way to follow.
 */
public final class StoreAgreement implements Agreement {

  private static final UUID NOWHERE = new UUID(0, 0);

  private final Self self;
  private final Diary diary;
  private final Backend store;
  private Bully following;
  private @Nullable Moment leaving;

  public StoreAgreement(Self self, Diary diary, Backend store) {
    this.self = self;
    this.diary = diary;
    this.store = store;
    this.following = Bully.begin(self.began());
  }

  @Override
  public Backing backing() {
    UUID cluster = cluster();
    KeyValueStore replica = store.replica();
    return new Backing.Store(
        cluster == null ? NOWHERE : cluster,
        store.restoreGuard(),
        self.configuration().cluster().electors(),
        store.generations(),
        replica == null ? null : StoreTakeover.recordedIn(replica.state().store()));
  }

  private @Nullable UUID cluster() {
    KeyValueStore replica = store.replica();
    return replica == null ? null : replica.cluster();
  }

  private Agreed agreed() {
    AppliedLog log = store.log();
    return log == null ? Agreed.EMPTY : log.state().agreed();
  }

  @Override
  public int needed() {
    return store.needed();
  }

  @Override
  public Heartbeat counted(Heartbeat heartbeat) {
    Seat seat = heartbeat.seat();
    UUID ours = cluster();
    UUID theirs = seat == null ? null : seat.home();
    boolean bully = seat == null && heartbeat.card().elector() && self.isElector();
    boolean elsewhere = ours != null && theirs != null && !ours.equals(theirs);
    Seat own = store.seat();
    boolean otherBackend = own != null && seat != null && own.etcd() != seat.etcd();
    return bully || elsewhere || otherBackend ? Strangers.withoutSay(heartbeat, true) : heartbeat;
  }

  @Override
  public void step(Heard heard, Moment now) {
    if (store.leads()) {
      following = Bully.begin(now); // whom it followed before means nothing when it leads no more
      return;
    }
    Bully.Step step = following.step(settings(), heard, now);
    following = step.bully();
    if (step.reason() != null) {
      diary.note(step.reason());
    }
  }

  @Override
  public @Nullable NodeId leader() {
    if (store.leads()) {
      return self.id();
    }
    return following.standing() instanceof Standing.Following f ? f.leader() : null;
  }

  @Override
  public boolean leads() {
    return store.leads();
  }

  @Override
  public long term() {
    return store.term();
  }

  @Override
  public Claim claim(Heard heard, Moment now) {
    return store.leads()
        ? new Claim.Leading(Bully.followers(settings(), heard, now), true, store.term())
        : following.claim(settings(), heard, now);
  }

  @Override
  public Takeover takeOver(Agreed known, Heard heard, Moment now) {
    return new Takeover(agreed(), store.confirmed());
  }

  @Override
  public void propose(Change change) {
    store.propose(change);
  }

  @Override
  public PendingChanges pending() {
    AppliedLog log = store.log();
    return log == null ? new PendingChanges() : log.pending();
  }

  @Override
  public List<Change> committed() {
    AppliedLog log = store.log();
    return log == null ? List.of() : log.committed();
  }

  /**
   * Both are agreed; the one that is made of more changes knows more. Who is no member has none.
   */
  @Override
  public Agreed copy(Agreed known, @Nullable Agreed leaders) {
    Agreed own = agreed();
    if (leaders == null) {
      return own.revision() > 0 ? own : known;
    }
    return own.revision() > leaders.revision()
        ? own
        : Level1View.of(leaders, self.settings().supportedLevel());
  }

  @Override
  public void farewell(NodeId from, @Nullable NodeId successor, Moment now) {
    store.left(from, now);
    Bully.Step step = following.farewell(settings(), from, successor, now);
    following = step.bully();
    if (step.reason() != null) {
      diary.note(step.reason());
    }
  }

  /** The members elect at once; who follows goes by the heartbeats of the next one. */
  @Override
  public void gone(NodeId node, Heard heard, Moment now) {
    store.gone(node, now);
  }

  /** Who is told to stand does so at once, so nobody waits for an election time-out. */
  @Override
  public boolean mayLeave(Agreed state, Heard heard, Moment now) {
    if (!store.leads() || !isSettled()) {
      return !store.leads();
    }
    if (leaving == null) {
      leaving = now;
      store.handOver(null);
    }
    Duration patience = self.configuration().time().election().longest().multipliedBy(2);
    return now.since(leaving).compareTo(patience) > 0;
  }

  @Override
  public void letLead(Peer to) {
    store.handOver(to);
  }

  @Override
  public boolean isTransferringLead() {
    return store.isTransferringLead();
  }

  @Override
  public boolean mayLead(Peer other) {
    return store.leads() && store.isVoter(other);
  }

  @Override
  public boolean isReadyToLead(Peer other) {
    return mayLead(other) && store.isCaughtUp(other);
  }

  /** They elect it. */
  @Override
  public @Nullable NodeId successor(Heard heard, Moment now) {
    return null;
  }

  @Override
  public Moment stepped() {
    return following.stepped();
  }

  /** It never claims anything by itself. */
  private BullySettings settings() {
    return new BullySettings(self.id(), false, 0, self.heartbeat());
  }
}
