package dev.koi.node.quorum.raft;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.founding.Draft;
import dev.koi.core.founding.Founding;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message.Letter;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.raft.Envelope;
import dev.koi.core.raft.Generations;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.RaftMessage;
import dev.koi.core.raft.RaftState;
import dev.koi.core.raft.Stored;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.recovery.LaterStores;
import dev.koi.core.time.Moment;
import dev.koi.core.upgrade.LevelPolicy;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Doze;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.AppliedLog;
import dev.koi.node.quorum.Backend;
import dev.koi.node.state.Memory;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.raft.EnvelopeCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in the store. An elector without a journal founds one with the others or joins theirs
 * ({@link Founding}); from then on it is a {@link Member}. A node that is no elector has no part in it, and
 * answers here like one that knows nothing.
 */
public final class StoreSide implements Backend {

  private static final Duration LOOKS_EACH = Duration.ofSeconds(10);

  private final Self self;
  private final Ports ports;
  private final Post post;
  private final Diary diary;
  private final @Nullable Ledger ledger;
  private final Memory memory;
  private final Places places = new Places();
  private final StoreProgress progress = new StoreProgress();
  private @Nullable Member member;
  private boolean replacing;
  private @Nullable Moment declinesLeadUntil;
  private BiConsumer<Envelope, Moment> probes = (_, _) -> {};

  // While there is no journal.
  private @Nullable Draft draft;
  private @Nullable Draft saving;
  private Ledger.@Nullable Found beginning;
  private @Nullable FoundingReason waits;
  private @Nullable String failure;

  /** While its disk is full: what a member says of itself meanwhile, and when to look for room again. */
  private boolean full;

  private @Nullable Seat kept;
  private @Nullable Moment looks;

  private Moment latest;

  /** Takes up the journal that is there, or the draft, or draws a new id. */
  public StoreSide(Self self, Ports ports, Post post, Diary diary, Memory memory) {
    this.self = self;
    this.ports = ports;
    this.post = post;
    this.diary = diary;
    this.ledger = ports.ledger();
    this.memory = memory;
    this.latest = self.began();
    if (ledger == null) {
      return;
    }
    memory.heard(ledger.origin().highWater());
    Ledger.Found found = ledger.found();
    if (found != null) {
      member = new Member(found, self, ports, post, diary, places);
      return;
    }
    draft = ledger.draft();
    boolean mine = draft != null && draft.self().name().equals(self.settings().name());
    if (!mine) {
      draft = null;
      save(Draft.of(drawn(ports.entropy())));
    }
  }

  private MemberId drawn(Entropy entropy) {
    return new MemberId(self.settings().name(), new UUID(entropy.draw(), entropy.draw()));
  }

  private void save(Draft next) {
    if (ledger != null) {
      saving = next;
      ledger.draft(next);
    }
  }

  // What is known.

  /** What its heartbeats say; null if there is nothing to say, or not yet on the disk. */
  @Override
  public @Nullable Seat seat() {
    if (member != null) {
      return new Seat(member.id().drawn(), member.cluster(), true, member.follows());
    }
    if (kept != null) {
      return kept;
    }
    return draft == null ? null : new Seat(draft.self().drawn(), draft.cluster(), false);
  }

  @Override
  public @Nullable Member replica() {
    return member;
  }

  @Override
  public @Nullable AppliedLog log() {
    return member == null ? null : member.log();
  }

  /** Of the members, or, while this node knows none, of those whom the file lists. */
  @Override
  public int needed() {
    Members members = member == null ? Members.NOBODY : member.raft().members();
    return members.voters().isEmpty()
        ? self.configuration().cluster().electors().size() / 2 + 1
        : members.majority();
  }

  @Override
  public void sample(Moment now) {
    progress.observe(member, self.patience(), now);
  }

  @Override
  public List<Finding> stalls(Moment now) {
    return progress.findings(now);
  }

  /** Why this elector belongs to no store yet, null if it does, or is none. */
  @Override
  public @Nullable FoundingReason waits() {
    return member == null ? waits : null;
  }

  /** Why it takes no part any more; null if it does. */
  @Override
  public @Nullable String failure() {
    return member == null ? failure : member.failure();
  }

  /** The same if that is for good: no later run takes its journal up again. */
  @Override
  public @Nullable String lost() {
    return full ? null : failure();
  }

  /** See {@link dev.koi.core.raft.RaftOutput.Elected#confirmed}; it leads. */
  @Override
  public Moment confirmed() {
    return member == null ? latest : member.confirmed();
  }

  // What is asked.

  @Override
  public void propose(Change change) {
    if (member != null) {
      member.propose(change);
    }
  }

  /** Null: to whoever is best placed. */
  @Override
  public void handOver(@Nullable Peer to) {
    if (member != null) {
      member.handOver(to == null ? null : memberOf(to), latest);
    }
  }

  @Override
  public boolean isTransferringLead() {
    return member != null && member.raft().isTransferringLead();
  }

  @Override
  public boolean isVoter(Peer peer) {
    MemberId id = memberOf(peer);
    return member != null && id != null && member.raft().members().isVoter(id);
  }

  @Override
  public boolean isCaughtUp(Peer peer) {
    MemberId id = memberOf(peer);
    if (member == null || id == null) {
      return false;
    }
    RaftState.Follower follower = member.raft().follower(id, latest);
    return follower != null && follower.match() >= member.raft().commit();
  }

  private static @Nullable MemberId memberOf(Peer peer) {
    Seat seat = peer.heartbeat().seat();
    return seat == null ? null : new MemberId(peer.card().name(), seat.member());
  }

  // What happens.

  /**
   * A letter came.
   *
   * @return whether another leader, or none, or another agreed state may come of it
   */
  @Override
  public boolean received(NodeId from, Letter letter, Moment now) throws MalformedMessage {
    latest = now;
    if (member == null) {
      return false;
    }
    Envelope envelope = EnvelopeCodec.decode(letter.envelope().toArray());
    if (envelope.message() instanceof RaftMessage.PairProbe) {
      probes.accept(envelope, now);
      return true;
    }
    if (envelope.message() instanceof RaftMessage.TimeoutNow
        && declinesLeadUntil != null
        && now.isBefore(declinesLeadUntil)) {
      return false;
    }
    return member.received(from, envelope, now);
  }

  /** Ignores transfers of the leadership to this member until then. */
  public void declineLead(Moment until) {
    declinesLeadUntil = until;
  }

  /** Passes each {@link RaftMessage.PairProbe} to this receiver. */
  public void onProbe(BiConsumer<Envelope, Moment> receiver) {
    probes = receiver;
  }

  /** Stops the member. Another one begins with this journal once that is on disk (SAFETY P7, P8). */
  public void replace(Ledger.Found next, Ledger.Origin origin) {
    if (member != null && ledger != null) {
      kept = new Seat(member.id().drawn(), member.cluster(), true);
      member = null;
      draft = null;
      replacing = true;
      memory.heard(origin.highWater());
      ledger.replace(next, origin);
    }
  }

  public boolean isDiskStalled(Moment now) {
    return progress.isDiskStalled(now);
  }

  @Override
  public Generations generations() {
    return member == null ? Generations.ALL : Generations.of(member.id(), member.raft().members());
  }

  /** A heartbeat says that its sender leads the store. */
  @Override
  public void leaderHeard(@Nullable Seat seat, long term, Duration pause, Moment now) {
    if (member != null && seat != null) {
      member.leaderHeard(seat, term, pause, now);
    }
  }

  /** This node's own heartbeat leaves just now, to all. */
  @Override
  public void beat(Heard heard, Duration pause, Moment now) {
    if (member != null && member.leads()) {
      member.beat(heard, pause, now);
    }
  }

  /** The daemon of a node is gone, and with it the member that was there. */
  @Override
  public void gone(NodeId node, Moment now) {
    latest = now;
    if (member != null) {
      member.gone(node, now);
    }
  }

  @Override
  public boolean handle(Event event, Moment now) {
    return event instanceof Event.Kept(Ledger.Word word) && kept(word, now);
  }

  /** The journal says what became of something. */
  private boolean kept(Ledger.Word word, Moment now) {
    latest = now;
    return switch (word) {
      case Ledger.Word.Drafted _ -> {
        roomAgain();
        draft = saving;
        saving = null;
        yield true;
      }
      case Ledger.Word.Begun _ -> {
        roomAgain();
        begun();
        yield true;
      }
      case Ledger.Word.Persisted persisted ->
          member != null && member.persisted(persisted.ticket(), now);
      case Ledger.Word.Frozen frozen ->
          member != null && member.frozen(frozen.index(), frozen.state(), now);
      case Ledger.Word.Full _ when replacing -> false; // of the journal that is set aside
      case Ledger.Word.Full full -> {
        full(full, now);
        yield true;
      }
      case Ledger.Word.Reopened again -> {
        kept = null;
        replacing = false;
        roomAgain();
        member = new Member(again.found(), self, ports, post, diary, places);
        yield true;
      }
      case Ledger.Word.Failed failed -> {
        failed(failed, now);
        yield true;
      }
    };
  }

  private void begun() {
    Ledger.Found blank = beginning;
    beginning = null;
    if (blank != null) {
      member = new Member(blank, self, ports, post, diary, places);
    }
  }

  private void failed(Ledger.Word.Failed word, Moment now) {
    if (member != null) {
      member.failed(word.ticket(), word.why(), now);
    } else {
      full = false;
      failure = word.why();
      diary.error("this elector takes no part in the store: " + word.why());
    }
  }

  /** As if it had crashed: it says nothing any more, and goes on with what is on its disk (SAFETY E1). */
  private void full(Ledger.Word.Full word, Moment now) {
    if (!full) {
      full = true;
      diary.note(new NodeReason.StoreFull(word.why(), LOOKS_EACH));
    }
    Member stopped = member;
    if (stopped != null) {
      kept = new Seat(stopped.id().drawn(), stopped.cluster(), true); // it follows nobody while it is stopped
      member = null;
      stopped.failed(word.ticket(), word.why(), now); // whoever waits is told
    }
    failure = "the disk of the store is full or read-only: " + word.why();
    looks = now.plus(LOOKS_EACH);
  }

  private void roomAgain() {
    if (full) {
      full = false;
      failure = null;
      diary.note(new NodeReason.RoomAgain());
    }
  }

  private void lookForRoom(Moment now) {
    if (looks != null && ledger != null && !now.isBefore(looks)) {
      looks = null;
      ledger.reopen();
    }
  }

  /** After each event: what was asked meanwhile goes out, and what is due happens. */
  @Override
  public boolean flush(Moment now) {
    latest = now;
    return member != null && member.flush(now);
  }

  /** What need not wake the loop before {@link #nextWake}. */
  @Override
  public Doze doze() {
    return member == null ? Doze.LIGHT : member.doze();
  }

  @Override
  public @Nullable Moment nextWake() {
    return member == null ? null : member.nextWake();
  }

  /** Who is heard: where members are, and, without a journal, with whom there might be one. */
  @Override
  public void step(Heard heard, Moment now) {
    latest = now;
    places.learn(heard);
    lookForRoom(now);
    if (member != null) {
      member.tend(heard, now);
      LaterStores.heldElsewhere(member.cluster(), this::highestKnown, heard, self.patience(), now)
          .forEach(memory::saw);
    } else if (draft != null && saving == null && beginning == null && failure == null) {
      found(heard, draft, now);
    }
  }

  /** Only a former holder has a mark, and after a restart the log is applied only with a quorum. */
  private Epoch highestKnown(GroupName group) {
    Agreed applied = applied();
    Epoch stored = memory.marks(group).highest().max(memory.data(group).lineage());
    return applied == null ? stored : stored.max(applied.group(group).epoch());
  }

  private void found(Heard heard, Draft mine, Moment now) {
    List<Founding.Other> others = new ArrayList<>();
    HighWater known = HighWater.NONE;
    for (Peer peer : heard.freshElectors(now, self.patience())) {
      Seat seat = peer.heartbeat().seat();
      if (seat != null && !peer.id().equals(self.id())) {
        if (!seat.etcd()) { // its store is none to found or to join
          others.add(new Founding.Other(peer.card().name(), seat));
        }
        known = known.max(peer.card().highWater());
      }
    }
    UUID left = ledger == null ? null : ledger.origin().left();
    if (left != null && isLeaving(left, others, now)) {
      others.removeIf(other -> left.equals(other.seat().home()));
    }
    List<NodeName> listed = self.configuration().cluster().electors();
    if (left != null && listed.size() == 1 && others.isEmpty() && isLeaving(left, others, now)) {
      return; // a sole elector would found a store before it has heard the one that it shall join
    }
    known = known.max(HighWater.ofLevel(LevelPolicy.ofFounders(listed, heard.fresh(now, self.patience()))));
    memory.heard(known);
    if (!known.isWithin(memory.highWater())) {
      return; // E11: whoever of them leads first shall know what was granted by journals that are lost
    }
    switch (Founding.step(listed, mine, others)) {
      case Founding.Step.Wait wait -> {
        if (!wait.why().equals(waits)) {
          waits = wait.why();
          diary.note(wait.why());
        }
      }
      case Founding.Step.Propose propose -> save(propose.next());
      case Founding.Step.Found founded -> {
        TreeSet<NodeName> names = new TreeSet<>();
        founded.members().voters().forEach(voter -> names.add(voter.name()));
        diary.note(new FoundingReason.Founded(founded.cluster(), names));
        begin(new Ledger.Found(founded.cluster(), mine.self(), Stored.founder(founded.members())));
      }
      case Founding.Step.Join join -> {
        diary.note(new FoundingReason.Joining(join.cluster()));
        MemberId fresh = drawn(ports.entropy());
        begin(new Ledger.Found(join.cluster(), fresh, Stored.joiner()));
      }
    }
  }

  /** After {@code koi rejoin}: the old store is joined again only if no other one is heard for a while. */
  private boolean isLeaving(UUID left, List<Founding.Other> others, Moment now) {
    return now.isBefore(self.began().plus(LOOKS_EACH))
        || others.stream().map(other -> other.seat().home()).anyMatch(h -> h != null && !h.equals(left));
  }

  private void begin(Ledger.Found blank) {
    if (ledger != null) {
      beginning = blank;
      ledger.begin(blank);
    }
  }
}
