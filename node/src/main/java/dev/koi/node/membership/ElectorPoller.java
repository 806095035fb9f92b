package dev.koi.node.membership;

import dev.koi.core.heard.Peer;
import dev.koi.core.heard.PollIntervals;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.links.Links;
import dev.koi.wire.seal.Salt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A runner's heartbeats while it talks to electors only: it polls each of them, and a {@link
 * PollResponder} answers there. {@link PollingMode} says when it does so.
 */
public final class ElectorPoller {

  /** A poll is whole this often, and so is its answer. */
  private static final Duration WHOLE_EACH = Duration.ofSeconds(10);

  private static final Duration FIRST_SEARCH = Duration.ofSeconds(1);
  private static final Duration SLOWEST_SEARCH = Duration.ofSeconds(8);

  /** With many configured addresses searches are rarer: 20 datagrams a second at most. */
  private static final Duration SEARCH_PER_ADDRESS = Duration.ofMillis(50);

  private final Self self;
  private final Post post;
  private final Links links;
  private final PeerTracker peers;
  private final Map<NodeId, Contact> contacts = new LinkedHashMap<>();

  /** What the leader was told last, and whom this node heard then. */
  private @Nullable Followed announced;

  private List<NodeId> answering = List.of();
  private boolean urgent;
  private @Nullable Moment searchAt;
  private Duration searchPause = FIRST_SEARCH;

  /**
   * The leader must hear of a change of this at once: only with its echo is this node a candidate.
   */
  private record Followed(NodeId leader, long term, boolean echoes) {}

  /** One elector. */
  private static final class Contact {
    private Moment due;
    private @Nullable Moment sentAt;
    private int unanswered;

    /** The process that answered last, and until when that counts. */
    private @Nullable Salt session;

    private @Nullable Moment answersUntil;

    /** The last whole poll, to which short ones refer. */
    private @Nullable Heartbeat base;

    private Moment basedAt;

    private Contact(Moment now) {
      due = now;
      basedAt = now;
    }
  }

  public ElectorPoller(Self self, Post post, Links links, PeerTracker peers) {
    this.self = self;
    this.post = post;
    this.links = links;
    this.peers = peers;
  }

  /**
   * Polling begins. The last broadcast tells other runners that they will not hear this one any
   * more.
   */
  public void start(Heartbeat heartbeat, Moment now) {
    post.toOthers(heartbeat, now);
    links.probePolledOnly(true);
    peers.forgetOtherRunners();
  }

  /** Broadcasts take over again. */
  public void stop() {
    contacts.keySet().forEach(elector -> links.setPolled(elector, false));
    contacts.clear();
    links.probePolledOnly(false);
    announced = null;
    searchAt = null;
  }

  /**
   * Whether a heartbeat or pulse with this interval is to be read. The broadcasts of an elector
   * that answers are not: they may come through a multicast group, and would replace the base of
   * its answers.
   */
  public boolean reads(NodeId from, Duration interval, Moment now) {
    return interval.isPositive() || !answers(from, now);
  }

  /** An elector's heartbeat was recorded; returns whether that brings a poll forward. */
  public boolean heard(NodeId elector, Heartbeat heartbeat, Moment now) {
    Contact contact = contact(elector, now);
    Moment soon = contact.sentAt == null ? now : contact.sentAt.plus(self.heartbeat());
    if (!heartbeat.interval().isPositive()) {
      contact.due = contact.due.min(soon); // it does not know that this node polls
      return true;
    }
    boolean first = !answers(elector, now);
    if (first) {
      contact.due = contact.due.min(soon); // a second poll makes it ask for a report that it lacks
    }
    contact.session = links.believed(elector);
    contact.answersUntil = now.plus(heartbeat.interval()).plus(self.patience());
    contact.unanswered = 0;
    return first;
  }

  /** An elector lacks the base of a short poll; returns whether a whole one is due now. */
  public boolean unheard(NodeId from, Message.Unheard request, Moment now) {
    Contact contact = contacts.get(from);
    if (contact == null || contact.base == null || contact.base.pulse() != request.base()) {
      return false;
    }
    contact.base = null;
    contact.due = now;
    return true;
  }

  /** The electors that answer: they hear this node, and it hears them. */
  public List<NodeId> answering(Moment now) {
    List<NodeId> ids = new ArrayList<>(contacts.size());
    for (NodeId elector : contacts.keySet()) {
      if (answers(elector, now)) {
        ids.add(elector);
      }
    }
    return ids;
  }

  /**
   * Sends the polls that are due.
   *
   * @param leader the one that is followed and heard; null if there is none
   * @param echo what a poll would echo now
   * @param holds whether this node holds a group. Then it does not back off while it hears no
   *     leader: renewals go only to electors that are heard
   * @param next composes the next heartbeat
   */
  public void step(
      PollIntervals intervals,
      @Nullable Peer leader,
      long echo,
      boolean holds,
      Supplier<Heartbeat> next,
      Moment now) {
    peers.heard().electors().forEach(elector -> contact(elector.id(), now));
    contacts.keySet().removeIf(elector -> !links.isKnown(elector));
    announce(leader, echo, holds, now);
    urgent = holds && leader == null;
    Heartbeat heartbeat = null;
    for (Map.Entry<NodeId, Contact> entry : contacts.entrySet()) {
      Contact contact = entry.getValue();
      if (!now.isBefore(dueAt(contact, intervals))) {
        heartbeat = heartbeat == null ? next.get() : heartbeat;
        boolean leads = leader == null || leader.id().equals(entry.getKey());
        poll(
            entry.getKey(),
            contact,
            heartbeat.every(leads ? intervals.leader() : intervals.follower()),
            now);
      }
    }
    search(leader, next, now);
  }

  /** When {@link #step} is due. */
  public Moment nextWake(PollIntervals intervals, Moment now) {
    Moment next = now.plus(intervals.leader());
    for (Contact contact : contacts.values()) {
      next = next.min(dueAt(contact, intervals));
    }
    return next;
  }

  /** To every elector that is known. */
  public void toElectors(Message message, Moment now) {
    contacts.keySet().forEach(elector -> post.to(elector, message, now));
  }

  /** Makes polls due that carry news for their receivers. */
  private void announce(@Nullable Peer leader, long echo, boolean holds, Moment now) {
    Followed followed =
        leader != null && leader.heartbeat().claim() instanceof Claim.Leading claim
            ? new Followed(leader.id(), claim.term(), echo != 0)
            : null;
    if (followed != null && !followed.equals(announced)) {
      contact(followed.leader(), now).due = now;
    }
    announced = followed;
    List<NodeId> current = answering(now);
    if (holds && !current.equals(answering)) {
      // An elector tells the leader of a holder that is cut off from it (SAFETY E6d).
      contacts.values().forEach(contact -> contact.due = now);
    }
    answering = current;
  }

  private Moment dueAt(Contact contact, PollIntervals intervals) {
    if (contact.unanswered == 0 || contact.sentAt == null) {
      return contact.due;
    }
    Duration retry = urgent ? intervals.heartbeat() : intervals.retry(contact.unanswered);
    return contact.due.min(contact.sentAt.plus(retry));
  }

  /** A repetition is whole, and is answered whole: either side may lack the other's base. */
  private void poll(NodeId elector, Contact contact, Heartbeat heartbeat, Moment now) {
    Heartbeat base = contact.base;
    if (base != null
        && contact.unanswered == 0
        && now.since(contact.basedAt).compareTo(WHOLE_EACH) < 0
        && Pulses.repeats(heartbeat, base)) {
      post.to(elector, heartbeat.since(base), now);
    } else {
      contact.base = heartbeat;
      contact.basedAt = now;
      post.to(elector, heartbeat, now);
    }
    contact.sentAt = now;
    contact.unanswered = Math.min(contact.unanswered + 1, Short.MAX_VALUE);
    contact.due = nextSlot(heartbeat.interval(), now);
  }

  /**
   * Regular polls keep a phase that is drawn for each run. So a runner wakes once for all electors,
   * and runners that answered a new leader together do not go on polling together.
   */
  private Moment nextSlot(Duration interval, Moment now) {
    long nanos = interval.toNanos();
    long phase = self.incarnation().start() >>> 8;
    return now.plus(Duration.ofNanos(nanos - Math.floorMod(now.monotonic() + phase, nanos)));
  }

  /**
   * Broadcasts a poll now and then while an elector is missing: it may be new, or have a new
   * address.
   */
  private void search(@Nullable Peer leader, Supplier<Heartbeat> next, Moment now) {
    if (leader != null && answering.containsAll(leader.heartbeat().hears())) {
      searchAt = null;
      return;
    }
    if (searchAt == null) {
      searchPause = FIRST_SEARCH;
      searchAt = now.plus(searchPause);
    } else if (!now.isBefore(searchAt)) {
      post.toAll(next.get(), now);
      contacts.values().forEach(contact -> contact.base = null);
      searchPause =
          searchPause.compareTo(SLOWEST_SEARCH) < 0 ? searchPause.multipliedBy(2) : searchPause;
      searchAt =
          now.plus(searchPause)
              .max(now.plus(SEARCH_PER_ADDRESS.multipliedBy(links.configured().size())));
    }
  }

  private boolean answers(NodeId elector, Moment now) {
    Contact contact = contacts.get(elector);
    return contact != null
        && contact.answersUntil != null
        && !contact.answersUntil.isBefore(now)
        && Objects.equals(contact.session, links.believed(elector));
  }

  private Contact contact(NodeId elector, Moment now) {
    links.setPolled(elector, true);
    return contacts.computeIfAbsent(elector, _ -> new Contact(now));
  }
}
