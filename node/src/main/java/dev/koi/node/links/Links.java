package dev.koi.node.links;

import dev.koi.core.heard.BrokenPaths;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.core.time.SweepTimer;
import dev.koi.node.port.Entropy;
import dev.koi.wire.frame.Assembler;
import dev.koi.wire.frame.DatagramSize;
import dev.koi.wire.frame.Frame;
import dev.koi.wire.frame.Outbox;
import dev.koi.wire.frame.Packet;
import dev.koi.wire.frame.Priority;
import dev.koi.wire.seal.KeyRing;
import dev.koi.wire.seal.RelayMark;
import dev.koi.wire.seal.Salt;
import dev.koi.wire.seal.Sealer;
import dev.koi.wire.seal.Start;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Messages of up to 64 KiB to other nodes, sealed, over every path; each is delivered at most once,
 * and only from a process that is known to live. Delivery is not promised: who needs it repeats.
 *
 * <p>Small messages leave on all live paths of the peer and the first copy counts, so a path that
 * dies costs nothing. Large ones leave in fragments on the quickest path, but for the first
 * fragment, which leaves on all: a receiver that has any fragment asks for the others, on a path
 * that works. Each packet has a {@link Priority}, so that neither large messages nor silent paths take
 * the send buffer from control traffic.
 *
 * <p>For the targets of {@link #setRelays}, each datagram also travels through the relays. A broadcast is
 * sealed once more for each target, so that one may get it twice.
 */
public final class Links {

  /** How old our last broadcast may be to answer a challenge with it. */
  private static final Duration RECENT = Duration.ofSeconds(1);

  /** A probe that is due goes with what else happens soon; for its own sake nobody wakes sooner. */
  private static final Duration PROBE_SLACK = Duration.ofMillis(100);

  private final NodeId self;
  private final Entropy entropy;
  private final Sealer sealer;
  private final AddressBook addresses;
  private BiConsumer<NodeId, Duration> roundTrips = (_, _) -> {};
  private final Gate gate;
  private final Outbox outbox = new Outbox();
  private final Tickets tickets;
  private final Proofs proofs = new Proofs();
  private final SweepTimer sweeps = new SweepTimer();

  /** The peers of which a message may be incomplete. */
  private final Set<Peer> assembling = new LinkedHashSet<>();

  private SizeProbes sizeProbes = new SizeProbes();
  private @Nullable Broadcast last;
  private boolean passesOn;
  private BrokenPaths.Routes relayed = BrokenPaths.Routes.DIRECT;

  /** When {@link #tick} has something to do, and when it is late with it; null: at once. */
  private @Nullable Moment due;

  private @Nullable Moment late;

  /** A new start: draws a salt, and so has a key that no other start had. */
  public Links(LinkSettings settings, KeyRing ring, Entropy entropy) {
    this.self = settings.self();
    this.entropy = entropy;
    byte[] salt = new byte[Salt.BYTES];
    entropy.fill(salt);
    Start start = new Start(self, Salt.of(salt));
    sealer = Sealer.ofNode(ring, settings.clusterId(), start, entropy.gcm());
    addresses = new AddressBook(settings.transport());
    tickets = new Tickets(ring, settings.clusterId(), start, addresses);
    gate = new Gate(settings.clusterId(), start, ring, addresses, entropy);
  }

  /** Is told of each probe that is answered, and how long that took. */
  public void observeRoundTrips(BiConsumer<NodeId, Duration> observer) {
    roundTrips = observer;
  }

  /**
   * To every address of the configuration but our own, and to every other that a peer was heard
   * from; to a multicast group while that is the only way to someone ({@code docs/internals/wire.md}).
   *
   * @throws IllegalArgumentException if the message is longer than 64 KiB
   */
  public List<Packet> broadcast(byte[] message, Moment now) {
    return broadcast(message, addresses.everywhere(now), now);
  }

  /** The same, and also to polled peers and to every multicast group. */
  public List<Packet> broadcastToAll(byte[] message, Moment now) {
    return broadcast(message, addresses.everywhere(true, now), now);
  }

  /**
   * Whether heartbeats with this peer are polls and their answers. Then {@link #broadcast} leaves it out,
   * and a single live path to it is probed rarely.
   */
  public void setPolled(NodeId peer, boolean on) {
    addresses.setPolled(peer, on);
  }

  /** For a runner that polls the electors: it probes no other address. */
  public void probePolledOnly(boolean on) {
    addresses.probePolledOnly(on);
  }

  public void setRelays(BrokenPaths.Routes routes) {
    relayed = routes;
  }

  /** Whether this node is a relay for others. */
  public void setPassesOn(boolean on) {
    passesOn = on;
  }

  /** When a datagram of the node's believed start last came on a path of its own; null if none did. */
  public @Nullable Moment heardDirectly(NodeId node) {
    Peer.Session session = gate.session(node);
    return session == null ? null : session.heardDirectly;
  }

  private List<Packet> broadcast(byte[] message, List<InetSocketAddress> everywhere, Moment now) {
    last = new Broadcast(message, now);
    // Heartbeats are control traffic however large they are.
    if (everywhere.isEmpty()) {
      return List.of();
    }
    List<Packet> out =
        outgoing(null, message, sizeForAll(now), Priority.CONTROL, everywhere, everywhere, now);
    for (NodeId target : relayed.targets()) {
      out.addAll(outgoing(target, message, sizeFor(target), Priority.CONTROL, List.of(), List.of(), now));
    }
    return out;
  }

  /**
   * To one node, on all its live paths (on all it ever had, if none is live). Nothing if it was
   * never heard: only a datagram says where a node is.
   *
   * @throws IllegalArgumentException if the message is longer than 64 KiB
   */
  public List<Packet> send(NodeId to, byte[] message, Moment now) {
    return send(to, message, message.length <= Frame.MAX_WHOLE ? Priority.CONTROL : Priority.BULK, now);
  }

  /** The same with a priority that does not depend on its length. */
  public List<Packet> send(NodeId to, byte[] message, Priority priority, Moment now) {
    List<InetSocketAddress> paths = addresses.of(to, now);
    List<InetSocketAddress> best = paths.isEmpty() ? paths : List.of(paths.getFirst());
    return paths.isEmpty() && !isRelayed(to)
        ? List.of()
        : outgoing(to, message, sizeFor(to), priority, paths, best, now);
  }

  /**
   * To who asked from afar, where it was heard last. Nothing if it is gone; if it lives it asks
   * again.
   *
   * @throws IllegalArgumentException if the message is longer than 64 KiB
   */
  public List<Packet> answer(NodeId caller, byte[] message, Moment now) {
    Callers.Caller known = gate.callers.find(caller);
    if (known == null) {
      return List.of();
    }
    List<InetSocketAddress> there = List.of(known.from());
    return outgoing(caller, message, known.size, Priority.BULK, there, there, now);
  }

  /** The addresses that {@link #send} would use. */
  public List<InetSocketAddress> addressesOf(NodeId node, Moment now) {
    return addresses.of(node, now);
  }

  /** A probe for a node that may be there. If it is, the handshake gives each a path to the other. */
  public Packet greet(NodeId node, InetSocketAddress at) {
    return packet(node, new Frame.Probe(entropy.draw()), at, Priority.DISCOVERY);
  }

  /** What this start says in advance, for someone else to send. */
  public Tickets tickets() {
    return tickets;
  }

  /** Takes a datagram. Whatever it holds, the worst outcome is that nothing comes of it. */
  public Inbound receive(InetSocketAddress from, byte[] datagram, Moment now) {
    RelayMark mark = RelayMark.of(datagram);
    if (mark == null) {
      return admit(new Gate.Arrival(from, datagram, false, now));
    }
    if (!addresses.isLive(from, now)) {
      return Inbound.NOTHING;
    }
    Gate.Arrival arrival = new Gate.Arrival(from, RelayMark.removed(datagram), true, now);
    return mark == RelayMark.TO_RELAY ? passOn(arrival) : admit(arrival).answeredThroughRelay();
  }

  /** A polling runner would take a relayed heartbeat for the answer to its poll. */
  private Inbound passOn(Gate.Arrival arrival) {
    Frame.Addressed opened = passesOn ? gate.admitForRelay(arrival) : null;
    NodeId to = opened == null ? null : opened.to();
    if (opened == null || to == null || addresses.isPolled(to)) {
      return Inbound.NOTHING;
    }
    List<Packet> out = new ArrayList<>();
    byte[] marked = RelayMark.FROM_RELAY.on(arrival.datagram());
    Priority priority = opened.frame() instanceof Frame.Fragment ? Priority.BULK : Priority.CONTROL;
    copy(marked, priority, addresses.of(to, arrival.now()), out, arrival.now());
    return new Inbound(List.of(), out);
  }

  private Inbound admit(Gate.Arrival arrival) {
    InetSocketAddress from = arrival.from();
    Moment now = arrival.now();
    return switch (gate.admit(arrival)) {
      case null -> Inbound.NOTHING;
      case Gate.Entry.Ours ours -> {
        Long probe = ours.frame() instanceof Frame.Probe p ? p.nonce() : null;
        addresses.claim(from, probe, now);
        yield Inbound.NOTHING;
      }
      case Gate.Entry.Unproven unproven -> unproven(unproven, from, now);
      case Gate.Entry.Proven proven -> proven(proven, from, now);
      case Gate.Entry.Ticket t ->
          new Inbound(
              List.of(), List.of(new Delivery(t.sender(), t.message())), List.of(), List.of());
      case Gate.Entry.Knocked knocked ->
          new Inbound(List.of(), List.of(packet(knocked.caller(), knocked.ask(), from)));
      case Gate.Entry.Called called -> called(called, from, now);
    };
  }

  /**
   * Probes, questions for missing fragments, and what expires. Cheap when nothing is due.
   *
   * @return what is to be sent
   */
  public List<Packet> tick(Moment now) {
    if (due != null && now.isBefore(due)) {
      return List.of();
    }
    List<Packet> out = new ArrayList<>();
    Moment next = sweeps.tryStart(addresses.size(), now) ? sweep(out, now) : now;
    due = sweeps.earliest(next);
    late = due.plus(PROBE_SLACK);
    for (Peer peer : List.copyOf(assembling)) {
      Peer.Session session = peer.session();
      if (session != null) {
        ask(peer, session.assembler, out, now);
      }
      if (session == null || session.assembler.next() == null) {
        assembling.remove(peer);
      }
    }
    for (Callers.Caller caller : gate.callers.all()) {
      for (Frame.Missing missing : caller.assembler.due(now)) {
        out.add(packet(caller.id(), missing, caller.from()));
      }
      wakeFor(caller.assembler);
    }
    return out;
  }

  /** Looks at every route and peer; returns when the next probe is due. */
  private Moment sweep(List<Packet> out, Moment now) {
    addresses.expire(now);
    gate.expire(now).forEach(addresses::forget);
    outbox.expire(now);
    proofs.expire(now);
    for (Route route : addresses.dueProbes(now)) {
      long nonce = entropy.draw();
      addresses.probed(route, nonce, now);
      NodeId there = route.isLive(now) ? route.peer : null;
      Priority priority = route.isLive(now) || route.isMulticast() ? Priority.CONTROL : Priority.DISCOVERY;
      out.add(packet(there, new Frame.Probe(nonce), route.address, priority));
    }
    return addresses.nextProbe(now);
  }

  /** Full-size probes for each live path to a node that knows them. Their answers go to {@code round}. */
  public List<Packet> probeFullSize(SizeProbes round, Moment now) {
    sizeProbes = round;
    List<Packet> out = new ArrayList<>();
    for (Path path : addresses.paths(now)) {
      boolean live =
          path.origin() != Path.Origin.MULTICAST && now.since(path.heard()).compareTo(Route.LIVE) <= 0;
      if (live && sizeFor(path.peer()) == DatagramSize.SMALL) {
        for (int i = 0; i < SizeProbes.PER_PATH; i++) {
          long nonce = entropy.draw();
          round.sent(nonce, path.address());
          byte[] datagram = sealer.seal(Frame.writeFullSizeProbe(path.peer(), nonce));
          out.add(new Packet(path.address(), datagram, Priority.BULK));
        }
      }
    }
    return out;
  }

  /** When {@link #tick} must be called at the latest; asked after each call of another method here. */
  public Moment nextWake(Moment now) {
    return late == null ? now : late;
  }

  /**
   * Datagrams are opened with these keys from now on, and sealed with the first. A node of the first release
   * cannot follow a change of that one within a start.
   */
  public void keys(KeyRing ring) {
    gate.open(ring);
    sealer.rekey(ring);
    tickets.rekey(ring);
  }

  /** The addresses that the configuration lists or its host names lead to, without multicast groups. */
  public List<InetSocketAddress> configured() {
    return addresses.configured();
  }

  /** Every way to a peer that was ever heard, by peer. */
  public List<Path> paths(Moment now) {
    return addresses.paths(now);
  }

  /**
   * Where the names of the configuration lead from now on, beside the addresses that it lists.
   *
   * @param complete whether every name leads somewhere
   */
  public void rename(Set<InetSocketAddress> named, boolean complete) {
    addresses.rename(named, complete);
    due = null; // an address that is new is to be probed at once
    late = null;
  }

  /** This node's address among the configured ones, without the port; null if none is known to be. */
  public @Nullable String ownHost(Moment now) {
    InetSocketAddress own = addresses.own(now);
    return own == null ? null : AddressText.of(own.getAddress());
  }

  /** Whether a node was heard there within three seconds, or it is ourselves. */
  public boolean isHeardOrOurs(InetSocketAddress address, Moment now) {
    return addresses.isHeardOrOurs(address, now);
  }

  /**
   * Whether every address of the configuration is ours or was heard within this time; never with a
   * multicast group among them, since nobody knows who is behind it.
   */
  public boolean heardFromAllConfigured(Moment now, Duration within) {
    return addresses.heardFromAllConfigured(now, within);
  }

  /** Who used our cluster id with another key within the last minute: addresses, at most 16. */
  public List<String> strangers() {
    return gate.strangers.addresses();
  }

  /** Names the process whose messages are delivered as this node's; null if there is none. */
  public @Nullable Salt believed(NodeId node) {
    return gate.believed(node);
  }

  /** Processes that used the id of another live process within the last seconds, this node's id included. */
  public List<Duplicate> duplicates(Moment now) {
    return gate.duplicates(now);
  }

  /** What was dropped since the start. */
  public LinkCounts counts() {
    long abandoned = 0;
    for (Peer peer : gate.peers()) {
      Peer.Session session = peer.session();
      abandoned += session == null ? 0 : session.assembler.abandoned();
    }
    return gate.tally.view(abandoned);
  }

  /** Whether anything may still come of this node without a new proof that it lives. */
  public boolean isKnown(NodeId node) {
    return gate.isKnown(node);
  }

  private Inbound unproven(Gate.Entry.Unproven entry, InetSocketAddress from, Moment now) {
    List<Packet> replies = new ArrayList<>();
    if (entry.frame() instanceof Frame.Challenge challenge) {
      replies.addAll(prove(entry.peer(), challenge, from, now));
    }
    if (entry.ask() != null) {
      replies.add(packet(entry.peer(), entry.ask(), from));
    }
    return new Inbound(List.of(), replies);
  }

  private Inbound proven(Gate.Entry.Proven entry, InetSocketAddress from, Moment now) {
    NodeId peer = entry.peer().id;
    List<Packet> replies = new ArrayList<>();
    byte[] message = null;
    switch (entry.frame()) {
      case Frame.Whole whole -> message = whole.message();
      case Frame.Fragment fragment -> {
        message = entry.session().assembler.add(fragment, now);
        assembling.add(entry.peer());
        wakeFor(entry.session().assembler);
      }
      case Frame.Missing missing -> {
        Priority priority = outbox.isBroadcast(missing.id()) ? Priority.CONTROL : Priority.BULK;
        for (Frame.Fragment fragment : outbox.missing(peer, missing)) {
          replies.add(packet(peer, fragment, from, addresses.priority(from, priority, now)));
        }
      }
      case Frame.Challenge challenge -> replies.addAll(prove(peer, challenge, from, now));
      case Frame.Echo _ -> {
        // It has done its work at the gate.
      }
      case Frame.Probe probe ->
          replies.add(packet(peer, new Frame.ProbeReply(probe.nonce()), from));
      case Frame.ProbeReply reply -> {
        Duration took = addresses.sinceProbe(reply.nonce(), now);
        if (took != null) {
          roundTrips.accept(peer, took);
        }
        addresses.answered(peer, reply.nonce(), now);
        sizeProbes.answered(reply.nonce());
      }
    }
    List<Delivery> deliveries = message == null ? List.of() : List.of(new Delivery(peer, message));
    return new Inbound(deliveries, replies);
  }

  /** A caller says nothing of paths: it is answered, and that is all. */
  private Inbound called(Gate.Entry.Called entry, InetSocketAddress from, Moment now) {
    Callers.Caller caller = entry.caller();
    List<Packet> replies = new ArrayList<>();
    byte[] message = null;
    switch (entry.frame()) {
      case Frame.Whole whole -> message = whole.message();
      case Frame.Fragment fragment -> {
        message = caller.assembler.add(fragment, now);
        wakeFor(caller.assembler);
      }
      case Frame.Missing missing -> {
        for (Frame.Fragment fragment : outbox.missing(caller.id(), missing)) {
          replies.add(packet(caller.id(), fragment, from, Priority.BULK));
        }
      }
      case Frame.Probe probe ->
          replies.add(packet(caller.id(), new Frame.ProbeReply(probe.nonce()), from));
      case Frame.Echo _, Frame.Challenge _, Frame.ProbeReply _ -> {
        // The echo has done its work at the gate; the others are between nodes.
      }
    }
    List<Question> questions =
        message == null ? List.of() : List.of(new Question(caller.id(), from, message));
    return new Inbound(List.of(), List.of(), questions, replies);
  }

  private List<Packet> prove(
      NodeId peer, Frame.Challenge challenge, InetSocketAddress from, Moment now) {
    if (!challenge.about().equals(sealer.start().salt())) {
      return List.of();
    }
    return proofs
        .answer(peer, challenge.nonce(), now, () -> proof(peer, challenge.nonce(), now))
        .stream()
        .map(datagram -> new Packet(from, datagram))
        .toList();
  }

  /**
   * The echo, and behind it what we broadcast last: what made the peer ask could not be delivered
   * to it, and the next broadcast is a whole heartbeat away. The alternative, that the asker keeps
   * datagrams until the echo, would deliver what was sealed before its question.
   */
  private List<byte[]> proof(NodeId peer, long nonce, Moment now) {
    byte[] echo = sealer.seal(Frame.write(peer, new Frame.Echo(nonce)));
    if (last == null
        || last.message.length > Frame.MAX_WHOLE
        || now.since(last.at).compareTo(RECENT) >= 0) {
      return List.of(echo);
    }
    return List.of(echo, sealer.seal(Frame.write(peer, new Frame.Whole(last.message))));
  }

  private void ask(Peer peer, Assembler assembler, List<Packet> out, Moment now) {
    for (Frame.Missing missing : assembler.due(now)) {
      spread(peer.id, missing, Priority.CONTROL, addresses.of(peer.id, now), out, now);
    }
    wakeFor(assembler);
  }

  private void wakeFor(Assembler assembler) {
    Moment next = assembler.next();
    if (next != null && due != null && late != null) {
      due = due.min(next);
      late = late.min(next);
    }
  }

  private DatagramSize sizeFor(NodeId node) {
    Peer.Session session = gate.session(node);
    return session == null ? DatagramSize.SMALL : session.size;
  }

  /** One size for all: a receiver that got a broadcast in two sizes would deliver it twice. */
  private DatagramSize sizeForAll(Moment now) {
    for (Peer peer : gate.legacyPeers()) {
      Peer.Session session = peer.session();
      if (session != null
          && session.size == DatagramSize.LEGACY
          && now.since(session.heard).compareTo(Peer.SILENT) <= 0) {
        return DatagramSize.LEGACY;
      }
    }
    return DatagramSize.SMALL;
  }

  /**
   * The first datagram of the message goes to {@code all}, the others to those of {@code best} that are not
   * silent: a receiver that is there after all asks for them.
   */
  private List<Packet> outgoing(
      @Nullable NodeId to,
      byte[] message,
      DatagramSize size,
      Priority priority,
      List<InetSocketAddress> all,
      List<InetSocketAddress> best,
      Moment now) {
    if (message.length > Frame.MAX_MESSAGE) {
      throw new IllegalArgumentException(
          "a message of " + message.length + " bytes; at most " + Frame.MAX_MESSAGE);
    }
    List<Packet> out = new ArrayList<>();
    all.forEach(addresses::messageSent);
    if (message.length <= size.maxWhole()) {
      spread(to, new Frame.Whole(message), priority, all, out, now);
      return out;
    }
    List<InetSocketAddress> heard =
        best.stream().filter(path -> addresses.priority(path, priority, now) != Priority.SILENT).toList();
    for (Frame.Fragment fragment : outbox.add(to, message, size, now)) {
      spread(to, fragment, priority, fragment.index() == 0 ? all : heard, out, now);
    }
    return out;
  }

  /** The same bytes to all: sealed once, and a receiver takes one copy. */
  private void spread(
      @Nullable NodeId to,
      Frame frame,
      Priority priority,
      List<InetSocketAddress> paths,
      List<Packet> out,
      Moment now) {
    if (paths.isEmpty() && !isRelayed(to)) {
      return;
    }
    byte[] datagram = sealer.seal(Frame.write(to, frame));
    copy(datagram, priority, paths, out, now);
    for (NodeId relay : isRelayed(to) ? relayed.relays() : List.<NodeId>of()) {
      if (!relay.equals(to)) {
        copy(RelayMark.TO_RELAY.on(datagram), priority, addresses.of(relay, now), out, now);
      }
    }
  }

  private boolean isRelayed(@Nullable NodeId node) {
    return node != null && relayed.targets().contains(node);
  }

  private void copy(
      byte[] datagram, Priority priority, List<InetSocketAddress> paths, List<Packet> out, Moment now) {
    for (InetSocketAddress path : paths) {
      out.add(new Packet(path, datagram, addresses.priority(path, priority, now)));
    }
  }

  private Packet packet(@Nullable NodeId to, Frame frame, InetSocketAddress path) {
    return packet(to, frame, path, Priority.CONTROL);
  }

  private Packet packet(@Nullable NodeId to, Frame frame, InetSocketAddress path, Priority priority) {
    return new Packet(path, sealer.seal(Frame.write(to, frame)), priority);
  }

  @SuppressWarnings("ArrayRecordComponent") // ours alone, and never compared
  private record Broadcast(byte[] message, Moment at) {}
}
