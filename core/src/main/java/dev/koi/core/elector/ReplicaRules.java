package dev.koi.core.elector;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.replication.Blocker;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.DrainedStandbys;
import dev.koi.core.replication.HeardReplicas;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.PassedOver;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.SetChanges;
import dev.koi.core.replication.Succession;
import dev.koi.core.replication.Survey;
import dev.koi.core.replication.UnverifiedSets;
import dev.koi.core.replication.ZoneStandbys;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Applies the decisions of {@link dev.koi.core.replication} to one group, for {@link Elector}. */
final class ReplicaRules {

  private static final Duration LONGEST_RECONNECTION = Duration.ofSeconds(20);

  /** A first grant waits for nodes that have just started, which ends without an event. */
  private static final Duration FIRST_GRANT_POLL = Duration.ofMillis(250);

  private final Situation at;
  private final GroupName name;
  private final GroupReplicas replicas;

  private ReplicaTimers timers;
  private @Nullable Moment recheck;
  private @Nullable PassedOver passedOver;
  private boolean awaitsPositions;
  private boolean waitsForStandby;

  ReplicaRules(Situation at, GroupName name, GroupReplicas replicas) {
    this.at = at;
    this.name = name;
    this.replicas = replicas;
    this.timers = at.leadership().replicaTimers(name);
  }

  /** The timers after the last decision. */
  ReplicaTimers timers() {
    return timers;
  }

  /** When time alone may change the last decision; null if it cannot. */
  @Nullable Moment recheck() {
    return recheck;
  }

  /** Whether a monitored position may change it. Those are no events for the scheduler. */
  boolean awaitsPositions() {
    return awaitsPositions;
  }

  /** The next step of a group without a holder. */
  Succession.Outcome succession(GroupState group, Placement placement) {
    Candidates fitness = new Candidates(at);
    List<Replica> candidates = new ArrayList<>();
    Set<Replica> lastResort = new TreeSet<>();
    Set<Replica> unusable = new TreeSet<>();
    Set<Replica> replaced = new TreeSet<>();
    // A node that clients can use is worth no further lost write.
    boolean losesNothing = replicas.lagLimit() == null && !group.acceptsLoss();
    for (Peer peer : placement.rankApartFromData(name)) {
      Replica node = GroupReplicas.replica(peer);
      if (replicas.heard().report(node) != null) {
        candidates.add(node);
      }
      if (fitness.fitnessApartFromData(peer, name) instanceof Fitness.NotTaken
          || placement.isUnprepared(name, peer)) {
        lastResort.add(node);
      }
      if (losesNothing && (UnsteadyMaster.problem(peer, name) != null || isCutOff(node))) {
        lastResort.add(node);
        replaced.add(node);
      }
      if (losesNothing && (Placement.isUnusable(name, peer) || peer.health().unsteady())) {
        unusable.add(node);
      }
    }
    Moment since = timers.decidable() == null ? at.now() : timers.decidable();
    ReplicaSet set = group.replicas();
    if (set != null
        && replicas.lagLimit() != null
        && !group.acceptsLoss()
        && fitness.isOnlyDrained(at.heard().peer(set.master().id()), name)) {
      // SAFETY D7: a drain is no reason to give up writes, so the last master may return.
      Moment due = since.plus(Succession.WAIT_FOR_MOVE);
      if (at.now().isBefore(due) && mayHaveFullCopy(set.master())) {
        recheck = due;
      } else {
        candidates.add(set.master());
        lastResort.add(set.master());
      }
    }
    Replica target = null;
    if (group.target() != null) {
      Peer named = at.heard().peer(group.target());
      if (named == null) {
        return new Succession.Undo(new Condition.NotHeard(), null);
      }
      target = GroupReplicas.replica(named);
    }
    Succession succession =
        new Succession(
            replicas.survey(),
            replicas.heard(),
            candidates,
            lastResort,
            unusable,
            target,
            group.acceptsLoss(),
            replicas.lagLimit(),
            distant());
    timers = ReplicaTimers.ofVacancy(succession.isDecidable() ? since : null);
    Succession.Outcome outcome = succession.decide(at.now().since(since));
    if (outcome instanceof Succession.Grant grant
        && target == null
        && replaced.contains(grant.to())
        && at.now().since(since).compareTo(Succession.WAIT_FOR_MOVE) < 0) {
      List<NodeName> soon = notReadyYet(fitness, candidates);
      outcome =
          soon.isEmpty()
              ? outcome
              : new Succession.Wait(new Blocker.Collecting(soon), Succession.WAIT_FOR_MOVE);
    }
    passedOver = outcome instanceof Succession.Grant grant ? succession.passedOver(grant) : null;
    if (outcome instanceof Succession.Wait wait && wait.limit() != null) {
      recheck = since.plus(wait.limit());
    } else if (replicas.survey().absent().containsValue(new Condition.Pending())) {
      recheck = at.now().plus(FIRST_GRANT_POLL);
    }
    if (set != null
        && set.awaitsRestore()
        && outcome instanceof Succession.Wait(Blocker.Outdated _, _)) {
      return new Succession.Wait(new Blocker.Restoring(), null);
    }
    if (replicas.isUnverified()
        && outcome instanceof Succession.Wait(Blocker.TooFewAnswers few, _)) {
      recheck = at.now().plus(FIRST_GRANT_POLL); // a witness that returns is no event of the group
      return new Succession.Wait(new Blocker.Unverified(few.missing()), null);
    }
    return outcome;
  }

  /**
   * The replicas that have every write, and will be candidates once their status has seen the
   * vacancy.
   */
  private List<NodeName> notReadyYet(Candidates fitness, List<Replica> candidates) {
    return at.heard().reporting(name).stream()
        .filter(peer -> fitness.mayServeOnceVacant(peer, name, true))
        .map(GroupReplicas::replica)
        .filter(node -> !candidates.contains(node))
        .filter(node -> replicas.survey().asCandidate(node) instanceof Condition.Usable)
        .map(Replica::name)
        .toList();
  }

  /** The distant nodes that are no candidates, or only by the consent to a loss. */
  private Set<NodeName> distant() {
    boolean acceptsLoss = at.agreed().group(name).acceptsLoss();
    return at.heard().reporting(name).stream()
        .filter(
            peer -> acceptsLoss ? peer.card().distant() : DistantNodes.needsOrder(at, peer, name))
        .map(peer -> peer.card().name())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Of the grant that was decided last. */
  @Nullable PassedOver passedOver() {
    return passedOver;
  }

  /** The set that is committed with this grant. */
  ReplicaSet grantedSet(GroupState group, Epoch epoch, Succession.Grant grant) {
    ReplicaSet before = replicas.trusted();
    Set<NodeId> leaving = new TreeSet<>(at.agreed().spec().drained());
    if (before != null && group.target() == null) {
      leaving.add(before.master().id()); // without an order, it may have failed or be stopping
    }
    boolean marksLoss = at.agreed().level() >= FeatureLevel.LOSSY_BRANCHES;
    return SetChanges.granted(before, epoch, grant, replicas.heard(), marksLoss, leaving);
  }

  /** Whether another replica has all that the last master had, or has not answered yet. */
  private boolean mayHaveFullCopy(Replica master) {
    Survey survey = replicas.survey();
    return survey.conditions().keySet().stream()
        .filter(node -> !node.equals(master) && !distant().contains(node.name()))
        .map(survey::asCandidate)
        .anyMatch(each -> each instanceof Condition.Usable || each instanceof Condition.Pending);
  }

  /**
   * The set that replaces an unverified one (SAFETY D5); null while there is no evidence. A master
   * that this leader has renewed has had its lease all along, so no later grant was lost.
   */
  @Nullable ReplicaSet verifiedSet(ReplicaSet set, GroupState group) {
    Desk desk = at.leadership().desk(name, group);
    ReplicaReport master = replicas.heard().report(set.master());
    return desk != null && desk.confirmed() && master != null && master.isMasterOf(set.epoch())
        ? UnverifiedSets.verified(set, replicas.floor())
        : null;
  }

  /** The set that follows the one of the held epoch; null if it stays. */
  @Nullable ReplicaSet nextSet(ReplicaSet set) {
    SortedMap<Replica, Moment> unusable = new TreeMap<>();
    Set<Replica> overdue = new TreeSet<>();
    Held.Continuity master = continuity(set.master());
    SortedMap<Replica, StandbyOutage> outages = new TreeMap<>();
    for (Replica node : set.promoted() ? set.sync().standbys() : Set.<Replica>of()) {
      Condition standby = replicas.heard().standby(node, set.epoch());
      Duration grace = SetChanges.grace(standby);
      StandbyOutage outage =
          StandbyOutage.next(timers.outages().get(node), grace == null, master, at.now());
      if (outage == null) {
        continue;
      }
      outages.put(node, outage);
      Moment due = outage.limit();
      if (grace != null && master == Held.Continuity.STEADY) {
        Moment since = timers.unusable().getOrDefault(node, graceBegins());
        unusable.put(node, since);
        due = due == null ? since.plus(grace) : due.min(since.plus(grace));
      }
      if (due != null && at.now().isBefore(due)) {
        recheck = recheck == null ? due : recheck.min(due);
      } else if (due != null) {
        overdue.add(node);
      }
    }
    waitsForStandby = !overdue.isEmpty();
    Moment silent =
        isSilent(set.master()) ? Objects.requireNonNullElse(timers.masterSilent(), at.now()) : null;
    timers = new ReplicaTimers(null, unusable, timers.recorded(), silent, outages);
    Set<NodeId> drainedNodes = at.agreed().spec().drained();
    ZoneStandbys zones = ZoneStandbys.of(set.master(), replicas.heard());
    ZoneStandbys.Exclusion local =
        zones == null ? ZoneStandbys.Exclusion.NONE : zones.exclusion(set, overdue, drainedNodes);
    DrainedStandbys drained =
        DrainedStandbys.of(set, replicas.heard(), drainedNodes, local.excluded());
    Set<Replica> relieved = new TreeSet<>(drained.relieved());
    relieved.addAll(local.excluded());
    SetChanges.Step step = SetChanges.next(set, replicas.heard(), overdue, relieved);
    awaitsPositions =
        step.awaitsPositions() || drained.awaitsPositions() || local.awaitsPositions();
    return step.next() == null && set.lagLimit() != null ? recordPosition(set) : step.next();
  }

  /**
   * After {@link #nextSet}: whether writes wait only because of the master's broken paths, and a
   * standby could take them (SAFETY L2).
   */
  boolean isMasterCutOff(ReplicaSet set) {
    Peer master = at.heard().peer(set.master().id());
    ReplicaReport report = master == null ? null : GroupReplicas.report(master, name);
    if (!waitsForStandby || master == null || report == null) {
      return false;
    }
    HeardReplicas heard = replicas.heard();
    ReplicationPolicy policy = report.policy();
    // If all its paths flap, none is broken for long, and no standby stays connected.
    boolean flaps =
        master.health().unsteady()
            && policy.waitsForLostStandbys()
            && usableStandbys(set) < set.sync().count();
    Candidates candidates = new Candidates(at);
    return (flaps || isCutOff(set.master()))
        && at.heard().reporting(name).stream()
            .filter(peer -> !peer.health().unsteady() && UnsteadyMaster.problem(peer, name) == null)
            .filter(peer -> GroupReplicas.hasFollowed(peer, name, set))
            .filter(peer -> candidates.mayServeOnceVacant(peer, name, true))
            // During a roll-out the standby's own policy may already be another one.
            .anyMatch(peer ->
                !heard.lacksStandbys(
                    GroupReplicas.replica(peer), policy, flaps ? set.master() : null));
  }

  private long usableStandbys(ReplicaSet set) {
    return set.sync().standbys().stream()
        .filter(node -> replicas.heard().standby(node, set.epoch()) instanceof Condition.Usable)
        .count();
  }

  private boolean isCutOff(Replica node) {
    HeardReplicas heard = replicas.heard();
    return heard.broken().containsKey(node) && heard.lacksStandbys(node, policy(node), null);
  }

  private ReplicationPolicy policy(Replica heardNode) {
    return Objects.requireNonNull(replicas.heard().report(heardNode)).policy();
  }

  /**
   * Unless it is steady, a standby may be unusable only because of its master (SAFETY S7). Null:
   * silent.
   */
  private Held.@Nullable Continuity continuity(Replica master) {
    Peer peer = at.heard().peer(master.id());
    GroupReport report = peer == null ? null : peer.group(name);
    Held held = report == null ? null : report.held();
    return isSilent(master) ? null : held == null ? Held.Continuity.STEADY : held.continuity();
  }

  private boolean isSilent(Replica master) {
    return at.agreed().level() >= FeatureLevel.SUSPENSION
        && replicas.heard().report(master) == null;
  }

  /** A standby doubles its wait between attempts, so after a silence it may need as long again. */
  private Moment graceBegins() {
    Moment silent = timers.masterSilent();
    return silent == null
        ? at.now()
        : at.now().plus(at.now().since(silent)).min(at.now().plus(LONGEST_RECONNECTION));
  }

  /** At once while the set has no position of the master, and then at intervals. */
  private @Nullable ReplicaSet recordPosition(ReplicaSet set) {
    boolean known = Objects.requireNonNull(set.lagLimit()).master() != null;
    Moment last = timers.recorded();
    Moment due = last == null || !known ? at.now() : last.plus(LagLimit.RECORD_INTERVAL);
    ReplicaSet next = null;
    if (!at.now().isBefore(due)) {
      next = SetChanges.recorded(set, replicas.heard());
      timers =
          new ReplicaTimers(
              null, timers.unusable(), at.now(), timers.masterSilent(), timers.outages());
      due = at.now().plus(LagLimit.RECORD_INTERVAL);
    }
    recheck = recheck == null ? due : recheck.min(due);
    return next;
  }
}
