package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.agreed.Proof;
import dev.koi.core.collect.PersistentMap;
import dev.koi.core.gateway.GatewayVote;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.Succession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Elector} would decide after a failure or an order. It plays the runners' part: every
 * script succeeds, a standby that follows catches up with a master that demotes, and no time
 * passes.
 */
public final class Forecast {

  /** A recall, a release, an undone move and a grant take one round each. */
  private static final int MOST_ROUNDS = 6;

  /** What becomes of a group. */
  public sealed interface Outcome {}

  /** It is granted to this node, which may be its old master. */
  public record Granted(NodeId to, ElectorReason why) implements Outcome {}

  /** Its epoch does not end. */
  public record Kept() implements Outcome {}

  /** It is left without a holder. */
  public record Vacant(Obstacle obstacle) implements Outcome {}

  private final SortedMap<GroupName, Outcome> outcomes = new TreeMap<>();
  private Situation at;

  private Forecast(Situation at) {
    this.at = at;
  }

  /**
   * The nodes fall silent together, and their leases run out. The outcomes are those of the groups
   * that they hold.
   */
  public static Forecast ofLoss(Situation at, Set<NodeId> nodes) {
    return ofLoss(at, nodes, false);
  }

  private static Forecast ofLoss(Situation at, Set<NodeId> nodes, boolean caughtUp) {
    List<GroupName> held =
        nodes.stream().flatMap(node -> heldBy(at, node).stream()).sorted().toList();
    Forecast forecast = new Forecast(afterLeaseWait(at, held));
    Heard left = at.heard().unmuted(at.now());
    for (NodeId node : nodes) {
      left = left.silenced(node, at.now(), at.settings().patience());
    }
    forecast.hear(left);
    for (GroupName name : held) {
      GroupState group = at.agreed().group(name);
      if (!at.agreed().maintenance(name) && (group.fencing() || Elector.isEndedByTime(at, name))) {
        Holder holder = group.holder();
        Peer caughtUpWith = caughtUp && holder != null ? at.heard().peer(holder.node()) : null;
        ReplicaReport master =
            caughtUpWith == null ? null : GroupReplicas.report(caughtUpWith, name);
        forecast.release(name, new Proof.Fenced(), master == null ? null : master.position());
      }
    }
    return forecast.run(held);
  }

  /**
   * The same, with all that the master wrote on each standby that follows. The nodes read their
   * positions at different times, so under load the reported ones would give another answer each
   * second.
   */
  public static Forecast ofLossWithoutLag(Situation at, Set<NodeId> nodes) {
    return ofLoss(at, nodes, true);
  }

  /** The configured waits are over, and nobody answers for the addresses of the lost groups. */
  private static Situation afterLeaseWait(Situation at, List<GroupName> lost) {
    ElectorSettings was = at.settings();
    Backing backing = was.backing();
    if (backing instanceof Backing.Promises promises && promises.gateway() != null) {
      backing =
          new Backing.Promises(
              promises.quorum(), new GatewayVote(promises.gateway().counts(), lost, false));
    }
    ElectorSettings settings =
        new ElectorSettings(
            was.self(),
            backing,
            was.heartbeat(),
            was.timing(),
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            was.failureMemory());
    return new Situation(
        settings,
        at.agreed(),
        at.heard(),
        at.leadership(),
        at.everyone(),
        at.now(),
        at.wallMillis());
  }

  /** The changes of an order are committed. The outcomes are those of {@code groups}. */
  public static Forecast ofOrder(Situation at, List<Change> changes, Collection<GroupName> groups) {
    Forecast forecast = new Forecast(at);
    changes.forEach(forecast::commit);
    groups.stream()
        .filter(name -> at.agreed().group(name).holder() == null)
        .forEach(name -> forecast.endWaits(name));
    return forecast.run(groups);
  }

  public static List<GroupName> heldBy(Situation at, NodeId node) {
    return at.agreed().groups().entrySet().stream()
        .filter(group -> group.getValue().isHeldBy(node))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The nodes that could be granted the group now, best first. */
  public static List<Peer> successors(Situation at, GroupName name) {
    Candidates candidates = new Candidates(at);
    return new Placement(at, new PendingChanges())
        .rankApartFromData(name).stream()
            .filter(peer -> Candidates.mayServe(candidates.fitness(peer, name)))
            .toList();
  }

  public SortedMap<GroupName, Outcome> outcomes() {
    return outcomes;
  }

  /** What the leader would see afterwards. */
  public Situation after() {
    return at;
  }

  private Forecast run(Collection<GroupName> groups) {
    List<GroupName> open = new ArrayList<>(groups);
    for (int round = 0; round < MOST_ROUNDS && !open.isEmpty(); round++) {
      open.forEach(this::releaseIfRecalled);
      // One elector for all, as on the leader: each indexes the masters and resources of all
      // groups.
      Elector elector = Elector.withoutPreparing(at);
      open.removeIf(name -> decide(elector, name));
      elector.decision().changes().forEach(this::commit);
    }
    open.forEach(name -> outcomes.put(name, new Kept()));
    return this;
  }

  private void releaseIfRecalled(GroupName name) {
    GroupState group = at.agreed().group(name);
    if (group.holder() != null && group.recall() != null && !at.agreed().maintenance(name)) {
      Peer holder = at.heard().peer(group.holder().node());
      if (holder != null
          && holder.isFresh(at.now(), at.settings().patience())
          && !group.unconfirmed()) {
        ReplicaReport master = GroupReplicas.report(holder, name);
        report(holder, name, Forecast::demoted);
        release(name, new Proof.Demoted(), master == null ? null : master.position());
      }
    }
  }

  /** Evaluates the group once; whether its outcome is known. */
  private boolean decide(Elector elector, GroupName name) {
    int before = elector.decision().changes().size();
    Obstacle obstacle = elector.evaluate(name).obstacle();
    Decision decision = elector.decision();
    if (decision.changes().size() == before) {
      outcomes.put(name, obstacle == null ? new Kept() : new Vacant(obstacle));
      return true;
    }
    if (decision.changes().getLast() instanceof Change.Granted granted) {
      outcomes.put(name, new Granted(granted.holder().node(), decision.reasons().getLast()));
      return true;
    }
    return false;
  }

  /**
   * Ends the epoch, and lets the replicas answer.
   *
   * @param ofMaster the position that its standbys reach; null if they stay where they were last
   *     seen
   */
  private void release(GroupName name, Proof proof, @Nullable Position ofMaster) {
    GroupState group = at.agreed().group(name);
    Holder holder = group.holder();
    if (holder == null) {
      return;
    }
    commit(new Change.Released(name, group.epoch(), holder.incarnation(), proof, at.wallMillis()));
    GroupReplicas replicas = GroupReplicas.of(name, at);
    if (replicas == null) {
      return;
    }
    // Positions are read at different times, so a standby's may be ahead of the master's.
    Position highest = ofMaster;
    for (ReplicaReport report : replicas.heard().reports().values()) {
      if (highest != null && report.follows(group.epoch()) && report.position() != null) {
        highest = highest.max(report.position());
      }
    }
    for (Peer peer : at.heard().reporting(name)) {
      ReplicaReport r = GroupReplicas.report(peer, name);
      if (r != null) {
        boolean current = r.follows(group.epoch()) || r.isMasterOf(group.epoch());
        Position position =
            current && highest != null && r.position() != null ? highest : r.position();
        var answer = new ReplicaReport.FinalAnswer(group.epoch(), position);
        var answered =
            new ReplicaReport(
                r.policy(),
                ReplicaReport.State.IDLE,
                r.lineage(),
                position,
                r.wiped(),
                null,
                answer);
        report(peer, name, before -> before.with(answered));
      }
    }
    endWaits(name);
  }

  /** The leader has already waited for every answer that may still come. */
  private void endWaits(GroupName name) {
    SortedMap<GroupName, ReplicaTimers> timers = new TreeMap<>();
    timers.put(name, ReplicaTimers.ofVacancy(at.now().minus(Succession.WAIT_FOR_MOVE)));
    Leadership next =
        at.leadership()
            .decided(
                new Decision(
                    List.of(),
                    List.of(),
                    PersistentMap.empty(),
                    timers,
                    PersistentMap.empty(),
                    PersistentMap.empty()));
    at =
        new Situation(
            at.settings(), at.agreed(), at.heard(), next, at.everyone(), at.now(), at.wallMillis());
  }

  private static GroupReport demoted(GroupReport r) {
    return new GroupReport(
        r.group(),
        NodeState.SLAVE,
        r.highest(),
        r.highest(),
        null,
        true,
        r.resting(),
        false,
        false,
        r.sinceFailure(),
        r.services(),
        r.failures(),
        r.problems(),
        r.digests(),
        r.replica(),
        r.resources(),
        r.exclusion(),
        r.prepareTimeout(),
        r.holdsApart());
  }

  private void report(Peer peer, GroupName name, UnaryOperator<GroupReport> change) {
    Report before = peer.report();
    if (before != null && peer.reportedAt() != null) {
      List<GroupReport> groups =
          before.groups().stream().map(g -> g.group().equals(name) ? change.apply(g) : g).toList();
      Report next = new Report(before.sequence(), groups, before.guards(), before.health());
      hear(at.heard().report(peer.id(), next, peer.reportedAt()));
    }
  }

  private void hear(Heard heard) {
    at =
        new Situation(
            at.settings(),
            at.agreed(),
            heard,
            at.leadership(),
            at.everyone(),
            at.now(),
            at.wallMillis());
  }

  private void commit(Change change) {
    at =
        new Situation(
            at.settings(),
            at.agreed().replay(change),
            at.heard(),
            at.leadership().replay(change, at.now()),
            at.everyone(),
            at.now(),
            at.wallMillis());
  }
}
