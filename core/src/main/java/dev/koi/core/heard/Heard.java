package dev.koi.core.heard;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.collect.PersistentMap;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Everyone who was heard since this process began, this node included. With each datagram there is another
 * one, which shares all but O(log n) of its tables. Code that runs for each event asks {@link #electors} or
 * {@link #reporting}, whose cost does not depend on the number of other nodes.
 */
public final class Heard {

  /** A node that is silent for this long is forgotten (contract, section 1). */
  public static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(30);

  /** Heartbeats that may be missing in a row before a node counts as silent. */
  private static final int PATIENCE_HEARTBEATS = 4;

  private static final int MAX_FORMER_NAMES = 1024;

  public static final Heard NOBODY =
      new Heard(PersistentMap.empty(), PeerIndexes.EMPTY, PersistentMap.empty());

  private final PersistentMap<NodeId, Peer> peers;
  private final PeerIndexes indexes;

  /** Of nodes that have left: the agreed state names a drained one only by its id. */
  private final PersistentMap<NodeId, NodeName> formerNames;

  private Heard(
      PersistentMap<NodeId, Peer> peers, PeerIndexes indexes, PersistentMap<NodeId, NodeName> formerNames) {
    this.formerNames = formerNames;
    this.peers = peers;
    this.indexes = indexes;
  }

  /** In the order of their ids. */
  public SortedMap<NodeId, Peer> peers() {
    return peers;
  }

  /** The nodes whose latest report names the group, however long ago they were heard; in id order. */
  public List<Peer> reporting(GroupName group) {
    return peers(indexes.byGroup().of(group));
  }

  /** Those of them that are not silent. */
  public List<Peer> freshReporting(GroupName group, Moment now, Duration patience) {
    return fresh(reporting(group), now, patience);
  }

  /** The nodes of this name, in id order: more than one after a node has lost its state. */
  public List<Peer> called(NodeName name) {
    return peers(indexes.byName().of(name));
  }

  private List<Peer> peers(Collection<NodeId> ids) {
    List<Peer> found = new ArrayList<>(ids.size());
    for (NodeId id : ids) {
      found.add(Objects.requireNonNull(peers.get(id)));
    }
    return found;
  }

  /** The electors and the nodes that keep a store, however long ago they were heard; in id order. */
  public Collection<Peer> members() {
    return indexes.members().values();
  }

  /** The nodes that do not poll, however long ago they were heard; in id order. */
  public Collection<Peer> broadcasters() {
    return indexes.broadcasters().values();
  }

  /** The groups that any node's latest report names. */
  public Set<GroupName> reportedGroups() {
    return indexes.byGroup().keys();
  }

  /** Names each node whose entry was added, replaced or removed since an earlier table. */
  public void changedSince(Heard earlier, Consumer<NodeId> changed) {
    peers.differences(earlier.peers, changed);
  }

  /** How long a node may be silent before it counts as such. */
  public static Duration patience(Duration heartbeat) {
    return Duration.ofNanos(PATIENCE_HEARTBEATS * heartbeat.toNanos());
  }

  /** A heartbeat came. A new start of a node begins with an empty report. */
  public Heard heartbeat(Heartbeat heartbeat, Moment now) {
    Peer before = peers.get(heartbeat.card().id());
    if (before == null || !before.card().incarnation().equals(heartbeat.card().incarnation())) {
      return with(Peer.begin(heartbeat, now));
    }
    return before.heartbeat().pulse() > heartbeat.pulse()
        ? this // overtaken on the way by a later one
        : with(before.heard(heartbeat, now));
  }

  /** A report came; one from a node that has not introduced itself is dropped, it will be repeated. */
  public Heard report(NodeId from, Report report, Moment now) {
    Peer before = peers.get(from);
    if (before == null
        || (before.report() != null && before.report().sequence() > report.sequence())) {
      return this;
    }
    return with(before.reported(report, now));
  }

  /** Whether a report says anything to decide by. Most only bring a new position. */
  public boolean isNews(NodeId from, Report report) {
    Peer before = peers.get(from);
    return before != null && !report.decidesLike(before.report());
  }

  /** What this node itself says, and reports, just now. */
  public Heard self(Heartbeat heartbeat, Report report, Moment now) {
    Peer before = peer(heartbeat.card().incarnation());
    Moment first = before == null ? now : before.firstHeardAt();
    Tempo tempo = Tempo.begin(now, heartbeat.card().uptime());
    return with(
        new Peer(
            heartbeat, now, report, now, tempo, first, before == null ? null : before.otherRunAt(),
            Peer.lateSince(before, report, now)));
  }

  /** Another run of the node than the one that is known here was alive at that moment. */
  public Heard otherRunHeard(NodeId id, Moment at) {
    Peer peer = peers.get(id);
    Moment known = peer == null ? null : peer.otherRunAt();
    return peer == null || (known != null && !known.isBefore(at)) ? this : with(peer.otherRunHeard(at));
  }

  /** A node said farewell, or is to be forgotten. */
  public Heard without(NodeId id) {
    Peer before = peers.get(id);
    if (before == null) {
      return this;
    }
    PersistentMap<NodeId, NodeName> kept =
        formerNames.size() < MAX_FORMER_NAMES ? formerNames : PersistentMap.empty();
    return new Heard(
        peers.without(id), indexes.replace(id, before, null), kept.with(id, before.card().name()));
  }

  /** The same, once no elector waits after its start any more (SAFETY B1). */
  public Heard unmuted(Moment now) {
    Heard later = this;
    for (Peer peer : electors()) {
      later = peer.isMute(now) ? later.with(peer.unmuted()) : later;
    }
    return later;
  }

  /** It will not be heard any more, so it counts as silent from now on. */
  public Heard silenced(NodeId id, Moment now, Duration patience) {
    Peer peer = peers.get(id);
    if (peer == null) {
      return this;
    }
    Moment before = now.minus(patience.plus(peer.heartbeat().silence()).plusNanos(1));
    return peer.heardAt().isBefore(before) ? this : with(peer.heardLast(before));
  }

  public Heard forgetSilent(Moment now) {
    Heard kept = this;
    for (Peer peer : peers.values()) {
      kept = peer.isFresh(now, FORGOTTEN_AFTER) ? kept : kept.without(peer.id());
    }
    return kept;
  }

  public @Nullable Peer peer(NodeId id) {
    return peers.get(id);
  }

  /** The peer of exactly this run of a node. */
  public @Nullable Peer peer(Incarnation incarnation) {
    Peer peer = peers.get(incarnation.node());
    return peer != null && peer.card().incarnation().equals(incarnation) ? peer : null;
  }

  /** By name, or by uuid; of two nodes with one name the one heard last. */
  public Optional<Peer> named(String nameOrId) {
    return peers.values().stream()
        .filter(p -> p.card().name().text().equals(nameOrId) || p.id().toString().equals(nameOrId))
        .max((a, b) -> Long.compare(a.heardAt().monotonic(), b.heardAt().monotonic()));
  }

  /** Its name; of a holder that nobody has heard since, that of its grant; else its last, or its uuid. */
  public NodeName nameOf(NodeId id, Agreed agreed) {
    Peer peer = peers.get(id);
    if (peer != null) {
      return peer.card().name();
    }
    NodeName granted = agreed.holderName(id);
    if (granted != null) {
      return granted;
    }
    NodeName former = formerNames.get(id);
    return former != null && called(former).isEmpty() ? former : new NodeName(id.toString());
  }

  /** Its label; null if it has none, or is not known. */
  public @Nullable ZoneName zoneOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? null : peer.card().zone();
  }

  public List<Peer> fresh(Moment now, Duration patience) {
    return fresh(peers.values(), now, patience);
  }

  /** However long ago they were heard. */
  public List<Peer> electors() {
    List<Peer> electors = new ArrayList<>();
    for (Peer peer : members()) {
      if (peer.card().elector()) {
        electors.add(peer);
      }
    }
    return Collections.unmodifiableList(electors);
  }

  public List<Peer> freshElectors(Moment now, Duration patience) {
    return fresh(electors(), now, patience);
  }

  /** A loop: this is asked ten times in a heartbeat, and a stream of it cost a fortieth of the idle CPU. */
  private static List<Peer> fresh(Collection<Peer> among, Moment now, Duration patience) {
    List<Peer> fresh = new ArrayList<>(among.size());
    for (Peer peer : among) {
      if (peer.isFresh(now, patience)) {
        fresh.add(peer);
      }
    }
    return Collections.unmodifiableList(fresh);
  }

  /** Whether every elector that is heard says that it hears the leader. */
  public boolean allHear(NodeId leader, Moment now, Duration patience) {
    for (Peer peer : freshElectors(now, patience)) {
      if (!peer.heartbeat().hears().contains(leader)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whom this node says that it hears: electors, and who holds a group or, of one that nobody holds, might:
   * another leader may be cut off from it. A leader is asked whom it hears, and
   * a follower whether it hears the leader: these must be right within two heartbeats. Of each other
   * followers hear less often, and nobody asks but for a person who takes a holder for dead (SAFETY E6d).
   * Runners that poll are left out: there may be a thousand.
   *
   * @param leads whether this node leads
   */
  public List<NodeId> whoIsHeard(Agreed agreed, Duration heartbeat, boolean leads, Moment now) {
    List<NodeId> ids = new ArrayList<>();
    Duration soon = heartbeat.plus(heartbeat);
    for (Peer peer : fresh(broadcasters(), now, patience(heartbeat))) {
      boolean counts =
          peer.card().elector() || agreed.isHolder(peer.id()) || (peer.card().runner() && agreed.isVacant());
      if (peer.heartbeat().isPoll() || !counts) {
        continue;
      }
      boolean asked = leads || peer.heartbeat().claim() instanceof Claim.Leading;
      if (!asked || peer.isFresh(now, soon)) {
        ids.add(peer.id());
      }
    }
    return ids;
  }

  private Heard with(Peer peer) {
    NodeId id = peer.id();
    return new Heard(peers.with(id, peer), indexes.replace(id, peers.get(id), peer), formerNames);
  }
}
