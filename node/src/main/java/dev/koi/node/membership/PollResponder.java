package dev.koi.node.membership;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Audience;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.links.Links;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An elector's side of {@link ElectorPoller}. It answers each poll with its latest heartbeat, so it
 * needs no timer for a runner. A leader sends the changes that the runner lacks ahead of that, and
 * pushes both unasked to the runners that must not wait for their next poll.
 */
public final class PollResponder {

  /** A push is sent this often, a heartbeat apart, unless a poll echoes it. */
  private static final int PUSH_ATTEMPTS = 4;

  /**
   * Pushes to runners that hold nothing leave in small batches. Otherwise the polls that they cause
   * would reach a new leader ahead of the renewals, which have little time left.
   */
  private static final int PUSH_BATCH = 8;

  private static final Duration BATCH_PAUSE = Duration.ofMillis(20);
  private static final Duration PRUNE_EACH = Duration.ofSeconds(10);

  /** Of the runners that are cut off from the leader and hold nothing, one is proof enough. */
  private static final int MAX_CUT_OFF = 4;

  private final Self self;
  private final Post post;
  private final Links links;
  private final PeerTracker peers;
  private final StateReplication replication;
  private final Map<NodeId, Contact> contacts = new LinkedHashMap<>();

  /** Runners whose last poll said that the leader does not answer them. */
  private final Set<NodeId> cutOff = new LinkedHashSet<>();

  /** Pushes that are due, and those that are due again at {@link #repeatAt}. */
  private final Set<NodeId> pushes = new LinkedHashSet<>();

  /** Those to holders, which wait for no batch. */
  private final Set<NodeId> urgent = new LinkedHashSet<>();

  private final Set<NodeId> repeats = new LinkedHashSet<>();
  private Moment pushAt;
  private Moment repeatAt;
  private Moment prunedAt;

  /** The answer, and what it was made of; the history is null unless this node leads. */
  private @Nullable Heartbeat latest;

  private Agreed state = Agreed.EMPTY;
  private @Nullable ChangeHistory history;

  /** The nodes that hold a group in {@link #holdersSource}: they are asked for with every event. */
  private final Set<NodeId> holders = new HashSet<>();

  private Agreed holdersSource = Agreed.EMPTY;

  /** One runner. */
  private static final class Contact {
    private Duration interval = Duration.ZERO;

    /** The last whole answer, to which short ones refer. */
    private @Nullable Heartbeat base;

    /** The revision that it was told last; 0: none. */
    private long revision;

    /** The pulse that is being pushed, and how often it may still be sent. */
    private long pushed;

    private int attempts;
  }

  public PollResponder(
      Self self, Post post, Links links, PeerTracker peers, StateReplication replication) {
    this.self = self;
    this.post = post;
    this.links = links;
    this.peers = peers;
    this.replication = replication;
    this.pushAt = self.began();
    this.repeatAt = self.began();
    this.prunedAt = self.began();
  }

  /**
   * A heartbeat of this node was recorded; if its latest one is a poll, that is answered.
   *
   * @param whole whether it came whole, and not as a pulse
   * @param leader whom this elector follows; null if nobody, or if it leads
   */
  public void heard(Peer peer, boolean whole, @Nullable NodeId leader, Moment now) {
    Heartbeat poll = peer.heartbeat();
    NodeId id = peer.id();
    if (!poll.isPoll()) {
      if (contacts.remove(id) != null) {
        links.setPolled(id, false);
        cutOff.remove(id);
      }
      return;
    }
    Contact contact = contacts.computeIfAbsent(id, _ -> new Contact());
    links.setPolled(id, true);
    contact.interval = poll.interval();
    contact.base = whole ? null : contact.base;
    if (latest != null && poll.echo() >= contact.pushed && poll.echo() <= latest.pulse()) {
      contact.attempts = 0;
    }
    if (leader != null && !poll.hears().contains(leader)) {
      cutOff.add(id);
    } else {
      cutOff.remove(id);
    }
    send(id, contact, now);
  }

  /**
   * This elector's heartbeat has just left.
   *
   * @param current the agreed state that it stands for
   * @param changes null unless this node leads a store
   */
  public void sent(
      Heartbeat heartbeat, Agreed current, @Nullable ChangeHistory changes, Moment now) {
    boolean elected = changes != null && (history == null || term(latest) != term(heartbeat));
    Agreed before = state;
    latest = forRunners(heartbeat);
    state = current;
    history = changes;
    if (changes == null) {
      pushes.clear();
      urgent.clear();
      repeats.clear();
    } else if (!contacts.isEmpty() && (elected || before.revision() != current.revision())) {
      List<Change> news = elected ? null : changes.between(before.revision(), current.revision());
      push(news == null ? Audience.EVERYONE : Audience.of(before, news), heartbeat.pulse());
    }
    if (now.since(prunedAt).compareTo(PRUNE_EACH) >= 0) {
      prunedAt = now;
      contacts.keySet().removeIf(id -> !links.isKnown(id));
      cutOff.removeIf(id -> !isFresh(id, now));
    }
  }

  /** Sends the pushes that are due. */
  public void step(Moment now) {
    if (!repeats.isEmpty() && !now.isBefore(repeatAt)) {
      repeats.forEach(this::enqueue);
      repeats.clear();
    }
    urgent.forEach(id -> sendPush(id, now));
    urgent.clear();
    if (pushes.isEmpty() || now.isBefore(pushAt)) {
      return;
    }
    int sent = 0;
    for (Iterator<NodeId> each = pushes.iterator(); each.hasNext() && sent < PUSH_BATCH; ) {
      NodeId id = each.next();
      each.remove();
      sent += sendPush(id, now) ? 1 : 0;
    }
    pushAt = pushes.isEmpty() ? now : now.plus(BATCH_PAUSE);
  }

  /** Returns false if a poll has echoed the push meanwhile. */
  private boolean sendPush(NodeId id, Moment now) {
    Contact contact = contacts.get(id);
    if (contact == null || contact.attempts == 0) {
      return false;
    }
    contact.attempts--;
    contact.base = null; // it may be the base that was lost
    send(id, contact, now);
    repeatAt = repeats.isEmpty() ? now.plus(self.heartbeat()) : repeatAt;
    repeats.add(id);
    return true;
  }

  private void enqueue(NodeId id) {
    updateHolders(state);
    if (holders.contains(id)) {
      pushes.remove(id);
      urgent.add(id);
    } else {
      pushes.add(id);
    }
  }

  /** When {@link #step} is due. Repetitions go with the heartbeats. */
  public Moment nextWake(Moment atLatest) {
    return pushes.isEmpty() ? atLatest : atLatest.min(pushAt);
  }

  /**
   * The polling runners that this elector's heartbeat lists as heard: those that are cut off from
   * the leader and hold a group (SAFETY E6d), and a few that could take a vacant one. The leader
   * hears the rest itself.
   */
  public List<NodeId> cutOffFromLeader(Agreed agreed, Moment now) {
    if (cutOff.isEmpty()) {
      return List.of();
    }
    updateHolders(agreed);
    int room = agreed.isVacant() ? MAX_CUT_OFF : 0;
    List<NodeId> ids = new ArrayList<>();
    for (NodeId id : cutOff) {
      if ((room > 0 || holders.contains(id)) && isFresh(id, now)) {
        room -= holders.contains(id) ? 0 : 1;
        ids.add(id);
      }
    }
    return List.copyOf(ids);
  }

  @SuppressWarnings("ReferenceEquality") // the state is replaced when it changes
  private void updateHolders(Agreed agreed) {
    if (agreed != holdersSource) {
      holdersSource = agreed;
      holders.clear();
      agreed.groups().values().stream()
          .flatMap(group -> Stream.ofNullable(group.holder()))
          .forEach(holder -> holders.add(holder.node()));
    }
  }

  private void push(Audience audience, long pulse) {
    (audience.everyone() ? contacts.keySet() : audience.nodes()).forEach(id -> push(id, pulse));
  }

  private void push(NodeId id, long pulse) {
    Contact contact = contacts.get(id);
    if (contact != null && peers.heard().peer(id) != null) {
      contact.pushed = pulse;
      contact.attempts = PUSH_ATTEMPTS;
      repeats.remove(id);
      enqueue(id);
    }
  }

  private void send(NodeId id, Contact contact, Moment now) {
    if (latest == null) {
      return;
    }
    Peer runner = contact.revision == state.revision() ? null : peers.heard().peer(id);
    if (history != null && runner != null) {
      replication.sendChanges(runner, contact.revision, state, history, now);
    }
    contact.revision = state.revision();
    Heartbeat answer = latest.every(contact.interval);
    Heartbeat base = contact.base;
    if (base != null && Pulses.repeats(answer, base)) {
      post.to(id, answer.since(base), now);
    } else {
      contact.base = answer;
      post.to(id, answer, now);
    }
  }

  /** Without what only electors and level 1 runners read, so that its size is constant. */
  private Heartbeat forRunners(Heartbeat h) {
    Agreed told = h.agreed();
    if (told != null && h.carriesExcerpt()) {
      told =
          new Agreed(
              told.revision(),
              false,
              new TreeMap<>(),
              new TreeMap<>(),
              new TreeSet<>(),
              told.spec());
    }
    List<NodeId> electors = new ArrayList<>();
    for (NodeId id : h.hears()) {
      Peer peer = peers.heard().peer(id);
      if (peer != null && peer.card().elector()) {
        electors.add(id);
      }
    }
    return new Heartbeat(
        h.card(), h.claim(), told, h.promises(), h.mute(), electors, h.pulse(), h.echo(), h.seat());
  }

  private boolean isFresh(NodeId id, Moment now) {
    Peer peer = peers.heard().peer(id);
    return peer != null && peer.isFresh(now, self.patience());
  }

  private static long term(@Nullable Heartbeat heartbeat) {
    return heartbeat != null && heartbeat.claim() instanceof Claim.Leading leading
        ? leading.term()
        : -1;
  }
}
