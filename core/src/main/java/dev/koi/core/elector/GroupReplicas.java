package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.heard.BrokenPaths;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import dev.koi.core.recovery.LaterStores;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.HeardReplicas;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Risk;
import dev.koi.core.replication.Survey;
import dev.koi.core.replication.UnverifiedSets;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replication of one group as it is agreed and heard at one moment: the input of the decisions.
 */
public final class GroupReplicas {

  /** A node that has just started may not have read its services yet. */
  static final Duration READS_SERVICES_WITHIN = Duration.ofSeconds(3);

  private final GroupName name;
  private final GroupState state;
  private final @Nullable GroupSpec spec;
  private final Collection<Peer> peers;
  private final HeardReplicas heard;
  private final Moment now;
  private @Nullable Survey survey;

  /** Known only to a leader's decisions, and only they need it. */
  private Backing.@Nullable Store store;

  private GroupReplicas(GroupName name, Agreed agreed, Heard all, HeardReplicas heard, Moment now) {
    this.name = name;
    this.state = agreed.group(name);
    this.spec = agreed.spec().group(name);
    this.peers = all.peers().values();
    this.heard = heard;
    this.now = now;
  }

  /** Null if the group has no replica set and no heard runner has a replicated service in it. */
  public static @Nullable GroupReplicas of(
      GroupName name, Agreed agreed, Heard all, Duration patience, Moment now) {
    ReplicaSet set = agreed.group(name).replicas();
    if (set == null && !isReported(name, all)) {
      return null;
    }
    GroupSpec spec = agreed.spec().group(name);
    SortedMap<Replica, ReplicaReport> reports = new TreeMap<>();
    SortedSet<Replica> others = new TreeSet<>();
    List<Peer> reporting = new ArrayList<>();
    for (Peer peer : all.fresh(now, patience)) {
      Replica node = replica(peer);
      ReplicaReport report = report(peer, name);
      // A member that is no longer listed in the runners may still hold acknowledged writes.
      boolean counts =
          spec == null || spec.allows(node.name()) || (set != null && set.members().contains(node));
      if (report != null && counts) {
        reports.put(node, report);
        reporting.add(peer);
      } else {
        others.add(node);
      }
    }
    if (set == null && reports.isEmpty()) {
      return null;
    }
    HeardReplicas heard = new HeardReplicas(reports, others, zones(agreed, all), broken(reporting));
    return new GroupReplicas(name, agreed, all, heard, now);
  }

  private static SortedMap<Replica, Set<Replica>> broken(List<Peer> replicas) {
    SortedMap<Replica, Set<Replica>> broken = new TreeMap<>();
    for (Peer one : replicas) {
      for (Peer other : replicas) {
        if (BrokenPaths.isBroken(one, other)) {
          broken.computeIfAbsent(replica(one), _ -> new TreeSet<>()).add(replica(other));
        }
      }
    }
    return broken;
  }

  /**
   * Whether the node has followed the set's master, and may have every write that was acknowledged.
   */
  static boolean hasFollowed(Peer peer, GroupName name, ReplicaSet set) {
    ReplicaReport report = report(peer, name);
    return report != null
        && !report.wiped()
        && report.lineage().equals(set.epoch())
        && set.members().contains(replica(peer))
        && (set.required() > 0 || report.follows(set.epoch()));
  }

  private static SortedMap<Replica, ZoneName> zones(Agreed agreed, Heard all) {
    SortedMap<Replica, ZoneName> zones = new TreeMap<>();
    if (agreed.level() >= FeatureLevel.ZONES) {
      for (Peer peer : all.peers().values()) {
        ZoneName zone = peer.card().zone();
        if (zone != null) {
          zones.put(replica(peer), zone);
        }
      }
    }
    return zones;
  }

  /** The same for a leader; also null if its cluster cannot agree on replica sets. */
  public static @Nullable GroupReplicas of(GroupName name, Situation at) {
    GroupReplicas replicas =
        isSupported(at)
            ? of(name, at.agreed(), at.heard(), at.settings().patience(), at.now())
            : null;
    if (replicas != null && at.settings().backing() instanceof Backing.Store backing) {
      replicas.store = backing;
    }
    return replicas;
  }

  static boolean isSupported(Situation at) {
    return at.agreed().level() >= FeatureLevel.GROUPS
        && at.settings().backing() instanceof Backing.Store;
  }

  private static boolean isReported(GroupName name, Heard all) {
    for (Peer peer : all.reporting(name)) {
      if (report(peer, name) != null) {
        return true;
      }
    }
    return false;
  }

  public static Replica replica(Peer peer) {
    return new Replica(peer.id(), peer.card().name());
  }

  public static @Nullable ReplicaReport report(Peer peer, GroupName name) {
    GroupReport group = peer.card().runner() ? peer.group(name) : null;
    return group == null ? null : group.replica();
  }

  public HeardReplicas heard() {
    return heard;
  }

  /** The set of the epoch that is held; null if none is held, or it was granted without one. */
  public @Nullable ReplicaSet current() {
    ReplicaSet set = state.replicas();
    return state.holder() != null && set != null && set.isOf(state.epoch()) ? set : null;
  }

  /**
   * Whether {@code replicated} was turned off: every member works without it, and nobody else has
   * it.
   */
  boolean isTurnedOff() {
    ReplicaSet set = state.replicas();
    if (set == null || !heard.reports().isEmpty()) {
      return false;
    }
    SortedSet<Replica> working = new TreeSet<>();
    for (Peer peer : peers) {
      GroupReport report = peer.group(name);
      if (report != null
          && heard.isHeard(replica(peer))
          && (report.state() == NodeState.MASTER
              || (report.state() == NodeState.SLAVE && report.ready()))) {
        working.add(replica(peer));
      }
    }
    return working.containsAll(set.members());
  }

  /** The final positions. Meaningful only while the group has no holder. */
  public Survey survey() {
    if (survey == null) {
      survey = Survey.of(trusted(), state.epoch(), heard, expected(), isSuperseded());
      if (isUnverified()) {
        survey = UnverifiedSets.restricted(survey, heard, possibleHeirs());
      }
    }
    return survey;
  }

  /** Whether a node has seen an epoch of a later store (SAFETY D5). With etcd the floor decides. */
  private boolean isSuperseded() {
    if (state.replicas() == null || !floor().equals(Epoch.NONE)) {
      return false;
    }
    for (Peer peer : peers) {
      GroupReport report = peer.group(name);
      if (report != null && LaterStores.isOfLaterGeneration(report.highest(), state.epoch())) {
        return true;
      }
    }
    return false;
  }

  /** The floor of the restore guard (SAFETY E12). */
  Epoch floor() {
    return store == null ? Epoch.NONE : store.guard().floor();
  }

  /** Whether a restore of etcd may have removed later changes of the set (SAFETY D5). */
  boolean isUnverified() {
    ReplicaSet set = state.replicas();
    return set != null && UnverifiedSets.isUnverified(set, floor());
  }

  /**
   * The limit of an asynchronous set, with the last position that its master has reported (SAFETY
   * D7).
   */
  @Nullable LagLimit lagLimit() {
    ReplicaSet set = trusted();
    LagLimit limit = set == null ? null : set.lagLimit();
    for (Peer peer : peers) {
      ReplicaReport report = report(peer, name);
      if (set != null && limit != null && report != null && report.isMasterOf(set.epoch())) {
        limit = report.isEmptied() ? limit : limit.atLeast(report.position());
      }
      // Its final answer raises a known position, also if it has lost data or fallen silent since.
      ReplicaReport.FinalAnswer answer = report == null ? null : report.answer();
      if (set != null
          && limit != null
          && limit.master() != null
          && answer != null
          && answer.vacancy().equals(set.epoch())
          && replica(peer).equals(set.master())) {
        limit = limit.atLeast(answer.position()).atLeast(answer.reached());
      }
    }
    // A master that was never promoted has written nothing.
    return set != null && limit != null && !set.promoted() ? limit.atLeast(set.start()) : limit;
  }

  /** The agreed set, as far as it can be relied on. */
  @Nullable ReplicaSet trusted() {
    ReplicaSet set = state.replicas();
    return set != null && isUnverified() ? UnverifiedSets.masterOnly(set) : set;
  }

  /**
   * The nodes without a report that a lost grant may have gone to. A leader that has just started
   * knows a silent node only from the group's runners or from the list of electors.
   */
  private SortedMap<NodeName, Condition> possibleHeirs() {
    SortedMap<NodeName, Condition> heirs = expected();
    if (store != null && (spec == null || spec.runners().isEmpty())) {
      SortedSet<NodeName> unknown = new TreeSet<>(store.electors());
      peers.forEach(peer -> unknown.remove(peer.card().name()));
      unknown.forEach(node -> heirs.put(node, new Condition.NotHeard()));
    }
    return heirs;
  }

  /**
   * The nodes without a report that may have data: the listed runners, or else the silent and new
   * ones.
   */
  private SortedMap<NodeName, Condition> expected() {
    SortedMap<NodeName, Condition> expected = new TreeMap<>();
    List<NodeName> listed = spec == null ? List.of() : spec.runners();
    listed.forEach(node -> expected.put(node, new Condition.NotHeard()));
    for (Peer peer : peers) {
      Replica node = replica(peer);
      if (listed.isEmpty() ? !peer.card().runner() : !listed.contains(node.name())) {
        continue;
      }
      if (!heard.isHeard(node)) {
        expected.putIfAbsent(node.name(), new Condition.NotHeard());
      } else if (peer.report() == null || peer.uptime(now).compareTo(READS_SERVICES_WITHIN) < 0) {
        expected.put(node.name(), new Condition.Pending());
      } else if (!listed.isEmpty()) {
        expected.put(node.name(), new Condition.NotReplicated());
      }
    }
    heard.reports().keySet().forEach(node -> expected.remove(node.name()));
    return expected;
  }

  /** What the node's data holds against making it master now; null if nothing does. */
  public @Nullable Condition objection(Peer peer) {
    ReplicaSet set = current();
    if (isTurnedOff() || (state.holder() != null && set == null)) {
      return null;
    }
    Condition condition =
        set == null
            ? survey().asCandidate(replica(peer))
            : heard.standby(replica(peer), set.epoch());
    return condition instanceof Condition.Usable ? null : condition;
  }

  /** Returns the following standbys that may hold acknowledged writes, without these nodes. */
  public SortedMap<Replica, ReplicaReport> successors(Set<NodeId> excluded) {
    SortedMap<Replica, ReplicaReport> found = new TreeMap<>(heard.reports());
    found
        .values()
        .removeIf(report -> !report.follows(state.epoch()) || !report.policy().mayAcknowledge());
    found.keySet().removeIf(node -> excluded.contains(node.id()));
    return found;
  }

  /** What is wrong while the group has a promoted master; empty otherwise. */
  public List<Risk> risks() {
    ReplicaSet set = current();
    return set == null || !set.promoted() ? List.of() : Risk.of(set, heard);
  }
}
