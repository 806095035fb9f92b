package dev.koi.node.quorum.etcd;

import dev.koi.config.EtcdConfig;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.etcd.Continuity;
import dev.koi.core.etcd.LogHead;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.etcd.RestoreRules;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Etcd;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.AppliedLog;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.StoreTrouble;
import dev.koi.node.quorum.etcd.EtcdRecords.Leader;
import dev.koi.node.state.Memory;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An elector's part in a store that is kept in etcd. It follows the log, stands for election, or
 * leads. Only linearizable reads and conditional transactions decide anything; see "The store in
 * etcd" in docs/safety.md.
 */
public final class EtcdBackend implements Backend {

  /** How long status names a loss of entries. */
  private static final Duration LOSS_SHOWN = Duration.ofMinutes(1);

  /** While the leader waits for lost leases: each review looks at every node. */
  private static final Duration REVIEW_INTERVAL = Duration.ofMillis(50);

  private final Self self;
  private final Diary diary;
  private final Memory memory;
  private final Epoch origin;
  private final Duration ttl;
  private final EtcdClient client;
  private final LogReplica replica = new LogReplica();
  private final Continuity continuity;
  private final StateReader reader;
  private final LogLoader loader;
  private final PrefixFounder founder;
  private final LeaderElection election;
  private final EtcdStore store;

  private Heard heard = Heard.NOBODY;
  private @Nullable LeaderTerm term;
  private long highestTerm;
  private Moment nextReview;

  /** The latest read, unless this node has written since; and its leader key. */
  private @Nullable Observation seen;

  private @Nullable Leader leader;

  /** Earlier rounds were sent before this node's last attempt or term ended. */
  private long fromRound;

  /** This node led until the head disappeared. */
  private boolean led;

  /** A head that the log has lost, until the loss is recorded in the log. */
  private @Nullable LogHead lostHead;

  private @Nullable Loss loss;

  /** What the daemon last heard of from {@link #handle} or {@link #flush}. */
  private Summary reported = new Summary(0, 0, RestoreGuard.NONE, null);

  private record Loss(String what, Moment at) {}

  private record Summary(
      long leadsTerm, long revision, RestoreGuard guard, @Nullable Leader leader) {}

  public EtcdBackend(Self self, Ports ports, EtcdConfig config, Diary diary, Memory memory) {
    Etcd etcd = Objects.requireNonNull(ports.etcd(), "an elector without a client of etcd");
    Ledger ledger = Objects.requireNonNull(ports.ledger(), "an elector without a ledger");
    this.self = self;
    this.diary = diary;
    this.memory = memory;
    this.origin = ledger.origin().highWater().epoch();
    this.ttl = config.leaderTtl();
    this.nextReview = self.began();
    this.client =
        new EtcdClient(etcd, ledger, ports.clock(), ports.entropy(), new EtcdKeys(config.prefix()));
    this.continuity = new Continuity(ttl);
    this.reader =
        new StateReader(client, ttl.dividedBy(4), replica::head, this::isNews, this::observe);
    this.loader = new LogLoader(client, replica, this::diverged, this::loaded);
    this.founder = new PrefixFounder(self, memory, diary, ledger, client, replica);
    this.election =
        new LeaderElection(self, client, () -> stepDown("the lease of its key has expired"));
    this.store = new EtcdStore(self, client, replica, () -> term, ports.measurements());
    memory.heard(ledger.origin().highWater());
  }

  @Override
  public @Nullable KeyValueStore replica() {
    return loader.isUsable() ? store : null;
  }

  @Override
  public @Nullable AppliedLog log() {
    return loader.isUsable() ? replica.log() : null;
  }

  @Override
  public RestoreGuard restoreGuard() {
    LogHead head = replica.head();
    return head == null ? RestoreGuard.NONE : head.guard();
  }

  @Override
  public Seat seat() {
    boolean follows = term != null || (leader != null && loader.isUsable());
    return Seat.ofEtcd(self.id().uuid(), founder.store(), follows ? term() : 0);
  }

  /**
   * etcd does not tell when it last confirmed a leader, so the whole wait counts from the election.
   */
  @Override
  public Moment confirmed() {
    return term == null ? client.now() : term.began();
  }

  @Override
  public int needed() {
    return 1;
  }

  @Override
  public void propose(Change change) {
    store.propose(change);
  }

  @Override
  public void handOver(@Nullable Peer to) {
    LeaderTerm current = term;
    Moment now = client.now();
    if (current != null && to != null && client.health().refusal(now) != null) {
      diary.warn(
          "The lead is not handed over: etcd refuses writes, so no other elector could be elected");
    } else if (current != null) {
      election.resign(current.leading(), term(), to == null ? null : to.id(), ttl, now);
      stepDown(to == null ? "it resigned" : "it resigned in favour of " + to.card().name());
    }
  }

  @Override
  public boolean isVoter(Peer peer) {
    return loader.isUsable()
        && store.cluster().equals(peer.home())
        && peer.isLedInStore()
        && store.voters().contains(peer.card().name());
  }

  @Override
  public void gone(NodeId node, Moment now) {
    if (leader != null && leader.node().equals(node)) {
      election.gone(leader);
    }
    reader.request();
  }

  @Override
  public void left(NodeId node, Moment now) {
    gone(node, now);
  }

  @Override
  public @Nullable String failure() {
    return null;
  }

  @Override
  public @Nullable FoundingReason waits() {
    return founder.waits();
  }

  @Override
  public @Nullable StoreTrouble trouble(Moment now) {
    StoreTrouble trouble = client.health().trouble(now);
    trouble = trouble == null ? founder.trouble() : trouble;
    String damage = loader.damage();
    if (trouble == null && damage != null) {
      return new StoreTrouble(StoreTrouble.Cause.DAMAGED, damage);
    }
    if (trouble == null && loss != null && now.since(loss.at()).compareTo(LOSS_SHOWN) < 0) {
      return new StoreTrouble(StoreTrouble.Cause.RESTORED, loss.what());
    }
    return trouble;
  }

  @Override
  public void leaderHeard(@Nullable Seat seat, long heardTerm, Duration pause, Moment now) {
    LogHead head = replica.head();
    if (head == null || seat == null || !head.store().equals(seat.home())) {
      return;
    }
    highestTerm = Math.max(highestTerm, heardTerm);
    if (term != null && heardTerm > head.term()) {
      stepDown("another elector leads in term " + heardTerm);
    } else if (heardTerm == head.term() && loader.isUsable()) {
      continuity.leaderActed(now);
    }
  }

  @Override
  public void beat(Heard current, Duration pause, Moment now) {
    // etcd needs no heartbeats of the electors.
  }

  @Override
  public void step(Heard current, Moment now) {
    heard = current;
    checkContinuity(now);
    LeaderTerm leading = term;
    if (leading == null) {
      consider(now);
    } else if (restoreGuard().waiting() && !now.isBefore(nextReview)) {
      nextReview = now.plus(REVIEW_INTERVAL);
      // Others may read a grant in etcd before the answer to its write arrives here.
      boolean settled = replica.log().pending().isEmpty();
      Epoch epoch =
          settled ? RestoreRules.lostEpoch(replica.agreed(), restoreGuard(), heard) : null;
      if (epoch != null) {
        lostHead = replica.head();
        noteLoss("its log lacks the grant of epoch " + epoch, now);
        stepDown("the log in etcd has lost entries");
      } else if (RestoreRules.hasWaited(
          now.waitedSince(leading.began()), self.electorWait(), replica.agreed(), heard)) {
        leading.endWait();
      }
    }
  }

  @Override
  public boolean handle(Event event, Moment now) {
    checkContinuity(now);
    if (event instanceof Event.FromEtcd reply) {
      client.replied(reply.ticket(), reply.reply());
    } else if (event instanceof Event.Kept(Ledger.Word.Frozen frozen)) {
      client.encoded(frozen.index(), frozen.state());
    } else if (event instanceof Event.Kept(Ledger.Word.Failed failed)) {
      diary.error("Cannot record which store in etcd this elector uses: " + failed.why());
    }
    return hasChanged();
  }

  @Override
  public boolean flush(Moment now) {
    checkContinuity(now);
    client.runTimers(now);
    if (term != null) {
      term.flush(now);
    }
    reader.flush(now);
    return hasChanged();
  }

  @Override
  public Moment nextWake() {
    Moment next = reader.due();
    Moment timer = client.nextTimer();
    Moment deadline = term == null ? null : continuity.deadline();
    next = timer == null ? next : next.min(timer);
    return deadline == null ? next : next.min(deadline);
  }

  private boolean hasChanged() {
    long revision = loader.isUsable() ? replica.agreed().revision() : -1;
    Summary before = reported;
    reported = new Summary(term == null ? 0 : term(), revision, restoreGuard(), leader);
    return !reported.equals(before);
  }

  /** A leader's own writes need no round. */
  private boolean isNews(Etcd.KeyValue change) {
    return term == null
        || change.createRevision() == 0
        || !change.key().equals(client.keys().head());
  }

  /**
   * After so long, etcd may have been restored to a state in which this node still leads (SAFETY
   * E12).
   */
  private void checkContinuity(Moment now) {
    if (continuity.isBroken(now)) {
      stepDown("etcd has not answered for " + ttl.toSeconds() + " s");
      seen = null;
      led = false; // others may have written since
      follow(null);
    }
  }

  /** Ends the term or the attempt that is under way. */
  private void stepDown(String why) {
    LeaderTerm ended = term;
    if (ended == null && !election.isUnderWay()) {
      return;
    }
    term = null;
    seen = null;
    fromRound = reader.request();
    election.abandon(client.now());
    if (ended != null) {
      led = true;
      diary.info("This node no longer leads in etcd: " + why);
      ended.end();
    }
  }

  private void observe(Observation read) {
    Moment now = client.now();
    continuity.read(read.sent(), now);
    LeaderTerm leading = term;
    if (leading != null && leading.includes(read) && leading.isConfirmedBy(read)) {
      store.current(read.sent());
      leading.confirm(read);
    } else if (leading != null && leading.includes(read)) {
      stepDown("the leader key or the head of the log has changed");
    } else if (leading == null && !election.isUnderWay() && read.round() >= fromRound) {
      observeAsFollower(read, now);
    }
  }

  private void observeAsFollower(Observation read, Moment now) {
    LogHead head = read.head();
    LogHead had = replica.head();
    if (head != null && had != null && !had.equals(read.applied()) && !head.mayContinue(had)) {
      reader.request(); // the loader has overtaken this read
      return;
    }
    seen = read;
    if (head == null || !founder.accepts(head)) {
      loader.cancel();
      continuity.interrupt(now);
      follow(null);
      consider(now);
      return;
    }
    led = false;
    highestTerm = Math.max(highestTerm, head.term());
    follow(read.leader());
    loader.follow(read, head);
    if (head.equals(replica.head())) {
      reached(head, read.sent(), now);
      consider(now);
    }
  }

  private void follow(@Nullable Leader current) {
    leader = current;
    boolean other =
        current != null && current.successor() == null && !current.node().equals(self.id());
    store.follow(other ? Objects.requireNonNull(current).node() : null);
  }

  private void loaded() {
    LogHead head = replica.head();
    if (seen != null && head != null && head.equals(seen.head())) {
      reached(head, seen.sent(), client.now());
      consider(client.now());
    } else {
      reader.request();
    }
  }

  private void reached(LogHead head, Moment asOf, Moment now) {
    founder.joined(head.store());
    store.current(asOf);
    if (lostHead != null && !RestoreRules.mustRecord(lostHead, head)) {
      lostHead = null;
    }
    boolean waitsAfterLoss = head.guard().waiting() && head.restored().equals(head.guard().floor());
    if (waitsAfterLoss && !head.restored().equals(Epoch.NONE) && !showsLoss(now)) {
      noteLoss("keys were lost, and the store continues from what was left", now);
    }
  }

  private void diverged(LogHead had, LogHead found) {
    Moment now = client.now();
    continuity.interrupt(now);
    if (found.store().equals(had.store())) {
      lostHead = lostHead == null ? had : lostHead;
      noteLoss("its log no longer has entry " + had.index() + ", which this node had applied", now);
    }
  }

  private void noteLoss(String what, Moment now) {
    loss = new Loss(what, now);
  }

  private boolean showsLoss(Moment now) {
    return loss != null && now.since(loss.at()).compareTo(LOSS_SHOWN) < 0;
  }

  /** Stands for election, or founds the store, if it is time. */
  private void consider(Moment now) {
    Observation read = seen;
    if (read == null || term != null || election.isUnderWay()) {
      return;
    }
    LogHead head = read.head();
    Function<TermStart.Inputs, TermStart> plan = null;
    if (head == null || !founder.accepts(head)) {
      plan = founder.plan(read, led, ttl, heard, now);
    } else if (head.equals(replica.head())
        && (election.isDue(leader, heard, ttl, now) || lostHead != null)) {
      plan = in -> succession(in, now);
    }
    if (plan != null && election.mayStand(now)) {
      HighWater known = RestoreRules.known(replica.agreed(), heard).max(memory.highWater());
      memory.heard(known); // a state that is vacated forgets its epochs and waits
      Epoch epoch = known.epoch().max(origin).max(head == null ? Epoch.NONE : head.guard().floor());
      int cluster = self.configuration().cluster().id();
      TermStart.Inputs in =
          new TermStart.Inputs(cluster, ++highestTerm, client.draw(), epoch, client.wallMillis());
      election.stand(read, plan.apply(in), ttl, this::elected);
    }
  }

  private TermStart succession(TermStart.Inputs in, Moment now) {
    if (continuity.isVouched(now) && lostHead == null) {
      return TermStart.usual(replica, in);
    }
    Epoch epoch = RestoreRules.lostEpoch(replica.agreed(), restoreGuard(), heard);
    if (epoch != null && lostHead == null) {
      noteLoss("its log lacks the grant of epoch " + epoch, now);
    }
    return TermStart.guarded(replica, lostHead != null || epoch != null, in);
  }

  private void elected(LeaderElection.Won won) {
    Moment now = client.now();
    LogHead head = won.start().head();
    if (won.start().snapshot()) {
      replica.install(head, won.content());
    } else {
      replica.apply(head, EtcdRecords.batch(won.content()));
    }
    loader.reached();
    lostHead = null;
    seen = null;
    led = false;
    reached(head, now, now);
    follow(EtcdRecords.leader(won.key()));
    continuity.leaderActed(now);
    long period = self.configuration().cluster().snapshotPeriod();
    Runnable conflict = () -> stepDown("a write found another leader key or head");
    term = new LeaderTerm(client, won.task(), replica, reader, won.key(), period, conflict);
    diary.note(new RaftReason.WonInEtcd(head.term(), head.guard().waiting()));
  }
}
