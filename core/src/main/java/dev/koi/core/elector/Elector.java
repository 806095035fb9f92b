package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.GrantScope;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Recall;
import dev.koi.core.agreed.Wish;
import dev.koi.core.collect.PersistentMap;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Promise;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.ElectorReason.Relocation;
import dev.koi.core.recovery.StoreTakeover;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.Succession;
import dev.koi.core.replication.Survey;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Who holds each group. Asked on the leader only, after every event; a function of what is agreed and
 * what is heard. It looks at one group at a time, and for each the first rule that applies speaks:
 *
 * <ol>
 *   <li>a runner reports a newer epoch than is agreed: it is adopted, for a leader before granted it;
 *   <li>the holder is down for certain: its epoch is free at once;
 *   <li>the holder was silent for more than W, and nobody says that it may still be promoted: its epoch
 *       lapses;
 *   <li>a person wants another holder, or none, or the holder's guards are late and those of others are
 *       not, or the holder does not begin to promote and another could: it is asked to give it up. So it
 *       is when the group was removed or changed, the node is drained, fewer ranking checks fail on
 *       another node, or a failback is due;
 *   <li>it is declared, nobody holds it, and nothing stands in the way: the best candidate is granted
 *       the next epoch.
 * </ol>
 *
 * <p>For a group with a replicated service, {@link ReplicaRules} chooses the candidate and changes the
 * replica set.
 *
 * <p>A planned move recalls its master only when {@link PrepareRules} allows that.
 *
 * <p>A rule that depends on time must say when to look again ({@link #recheckAt}): {@link GroupScheduler}
 * evaluates a group only then, and when something about it has changed.
 */
public final class Elector {

  /** E4: RENEWs that may be missing in a row before a fresh grant counts as not taken. */
  private static final int RENEWS_TO_TAKE = 3;

  /**
   * G6: guards report a delay for two minutes at most. A holder that reports lateness for longer than this
   * was therefore late in three separate minutes.
   */
  public static final Duration LATENESS_SPEAKS = Duration.ofSeconds(250);

  private final Situation at;
  private final Ground ground;
  private final List<Change> changes = new ArrayList<>();
  private final List<ElectorReason> reasons = new ArrayList<>();
  private final SortedMap<GroupName, SortedMap<NodeId, Moment>> fitSince = new TreeMap<>();
  private final SortedMap<GroupName, ReplicaTimers> replicaTimers = new TreeMap<>();
  private final SortedMap<GroupName, RankingTimers> rankingTimers = new TreeMap<>();
  private final SortedMap<GroupName, Optional<Preparation>> preparations = new TreeMap<>();
  private final Placement placement;
  private final ResourceLocks locks;
  private final @Nullable StoreTakeover replacedBy;
  private boolean prepares = true;

  // Of the group that is being evaluated.
  private @Nullable Moment recheck;
  private boolean again;
  private @Nullable Obstacle waitsFor;
  private @Nullable Preparation preparation;

  /**
   * What one evaluation leaves besides its part of the decision.
   *
   * @param recheck the next future moment at which time alone may change the outcome; null: none
   * @param again whether every decision must evaluate the group
   * @param obstacle why the group is vacant; null if it is held, or granted now
   */
  record Result(@Nullable Moment recheck, boolean again, @Nullable Obstacle obstacle) {}

  Elector(Situation situation) {
    this(situation, new PendingChanges());
  }

  Elector(Situation situation, PendingChanges pending) {
    this.at = situation;
    this.ground = Ground.of(situation);
    this.placement = new Placement(situation, pending);
    this.locks = new ResourceLocks(situation, pending);
    this.replacedBy = DistantNodes.takeover(situation);
  }

  /** For a forecast, in which every script succeeds at once. */
  static Elector withoutPreparing(Situation situation) {
    Elector elector = new Elector(situation);
    elector.prepares = false;
    return elector;
  }

  /** Evaluates every group. */
  public static Decision decide(Situation situation) {
    Elector elector = new Elector(situation);
    known(situation).forEach(elector::evaluate);
    return elector.decision();
  }

  Decision decision() {
    return new Decision(changes, reasons, fitSince, replicaTimers, rankingTimers, preparations);
  }

  /** Why a group has no holder; null if it has one, or is about to be granted. */
  public static @Nullable Obstacle obstacle(Situation situation, GroupName name) {
    return new Elector(situation).evaluate(name).obstacle();
  }

  /** The groups that should have a master, and those that still have a holder. */
  public static SortedSet<GroupName> groups(Situation situation) {
    SortedSet<GroupName> names = known(situation);
    names.removeIf(name -> situation.agreed().group(name).holder() == null && !isWanted(situation, name));
    return names;
  }

  /** Declared. Without settings {@code default} counts only if a runner has it, or it is the only group. */
  private static boolean isWanted(Situation at, GroupName name) {
    ClusterSpec spec = at.agreed().spec();
    if (spec.group(name) != null || !name.equals(GroupName.DEFAULT)) {
      return spec.group(name) != null;
    }
    return spec.groups().values().stream().allMatch(GroupSpec::removed)
        || at.heard().reporting(name).stream().anyMatch(p -> p.card().runner());
  }

  /**
   * The term as it counts now: from its beginning, or from when too few followed it last. Only a
   * configured wait asks for that, and {@link Remembrance}.
   */
  public static Leadership counted(Situation situation) {
    ElectorSettings settings = situation.settings();
    boolean asked = settings.extraLeadWait().isPositive() || situation.agreed().revision() == 0;
    return asked && Ground.of(situation).tooFew() != null
        ? situation.leadership().countedFrom(situation.now())
        : situation.leadership();
  }

  /** When the holder of a group may lapse if nothing more is heard of it; for the alarm clock only. */
  public static Moment earliestLapse(Situation situation, GroupName name) {
    GroupState group = situation.agreed().group(name);
    Desk desk = situation.leadership().desk(name, group);
    if (desk == null || group.holder() == null) {
      return situation.now();
    }
    return lapseAfter(new Elector(situation).lastSign(name, desk), group.holder().timing().electorWait());
  }

  private static Moment lapseAfter(Moment sign, Duration wait) {
    // The slower of two clocks counts, the alarm goes by one of them; woken a little too early, the leader
    // would look again only with its next heartbeat. They are steered apart by 500 ppm at most.
    Duration margin = Duration.ofNanos(wait.toNanos() / 1_000);
    return sign.plus(wait).plus(margin);
  }

  /** Whether silence alone ends the epoch that is held (SAFETY E4, M3). */
  public static boolean isEndedByTime(Situation situation, GroupName name) {
    GroupState group = situation.agreed().group(name);
    Desk desk = situation.leadership().desk(name, group);
    return desk != null
        && !group.unconfirmed()
        && !group.fencing()
        && !Ground.of(situation).isPinned(name, group, desk);
  }

  /**
   * Whether the holder's lease has run out for certain, although the electors still wait before
   * they end its epoch. In maintenance a master stays one without renewing.
   */
  public static boolean isLeaseOver(Situation situation, GroupName name) {
    GroupState group = situation.agreed().group(name);
    Desk desk = situation.leadership().desk(name, group);
    if (desk == null || group.holder() == null || situation.agreed().maintenance(name)) {
      return false;
    }
    Moment sign = desk.renewed();
    if (sign == null) {
      sign = new Elector(situation).lastSign(name, desk);
    }
    return situation.now().since(sign).compareTo(group.holder().timing().soft()) > 0
        && isEndedByTime(situation, name);
  }

  /** Every group that is agreed, declared or reported. */
  static SortedSet<GroupName> known(Situation at) {
    SortedSet<GroupName> names = new TreeSet<>(at.agreed().groups().keySet());
    names.addAll(at.agreed().spec().groups().keySet());
    for (GroupName name : at.heard().reportedGroups()) {
      if (!names.contains(name) && at.heard().reporting(name).stream().anyMatch(p -> p.card().runner())) {
        names.add(name);
      }
    }
    return names;
  }

  /** Adds what follows for one group to the decision. */
  Result evaluate(GroupName name) {
    recheck = null;
    again = false;
    waitsFor = null;
    int before = changes.size();
    Preparation known = at.leadership().preparation(name);
    preparation = known == null ? null : PrepareRules.kept(known, at.agreed().group(name));
    decide(name, at.agreed().group(name));
    if (!Objects.equals(preparation, known)) {
      preparations.put(name, Optional.ofNullable(preparation));
    }
    if (changes.size() > before) {
      again = true; // the proposal may be refused
    }
    return new Result(recheck, again, waitsFor);
  }

  private void recheckAt(@Nullable Moment moment) {
    if (moment != null && !at.now().isBefore(moment)) {
      again = true;
    } else if (moment != null && (recheck == null || moment.isBefore(recheck))) {
      recheck = moment;
    }
  }

  private void decide(GroupName name, GroupState group) {
    if (adopts(name, group)) {
      return;
    }
    if (replacedBy != null && !group.manual() && (group.holder() != null || isWanted(at, name))) {
      changes.add(new Change.Steered(name, true, null));
      reasons.add(new ElectorReason.StoreReplaced(name, replacedBy.id()));
    } else if (group.holder() != null) {
      keepOrTake(name, group, group.holder());
    } else if (!isWanted(at, name)) {
      waitsFor = new Obstacle.NotDeclared();
      if (isRemoved(name) && (group.manual() || group.target() != null)) {
        steer(name, new ElectorReason.OrdersDropped(name));
      }
    } else if (PrepareRules.isOvertaken(at, name)) {
      steer(name, new ElectorReason.MoveOvertaken(name, Objects.requireNonNull(group.target())));
    } else {
      Obstacle obstacle = obstacle(name, group);
      Change.Adopted bound =
          obstacle instanceof Obstacle.PromisesStand ? ground.remembered(name, group) : null;
      if (bound != null) {
        changes.add(bound);
        reasons.add(new ElectorReason.Adopted(name, bound.epoch(), bound.holder().node()));
      } else if (obstacle != null) {
        waitFor(name, obstacle);
      } else {
        grant(name, group);
      }
    }
  }

  /** Removing the settings of {@code default} leaves the group, with the leader's time settings. */
  private boolean isRemoved(GroupName name) {
    GroupSpec spec = at.agreed().spec().groups().get(name);
    return spec != null && spec.removed() && !name.equals(GroupName.DEFAULT);
  }

  private void waitFor(GroupName name, Obstacle obstacle) {
    waitsFor = obstacle;
    reasons.add(new ElectorReason.Waiting(name, obstacle));
    if (obstacle instanceof Obstacle.Settling settling) {
      recheckAt(at.now().plus(settling.remaining()));
    } else if (obstacle instanceof Obstacle.LeaseBefore lease) {
      recheckAt(at.now().plus(lease.remaining()).plus(Duration.ofMillis(1)));
      // Beyond the group's own W, an event of another group or node may end the wait.
      recheckAt(at.leadership().since().plus(at.timing(name).electorWait()));
    } else if (obstacle instanceof Obstacle.ResourceInUse) {
      again = true; // it ends with an event of another group
    }
  }

  private boolean adopts(GroupName name, GroupState group) {
    if (!ground.adopts()) {
      return false;
    }
    for (Peer peer : at.heard().freshReporting(name, at.now(), at.settings().patience())) {
      GroupReport report = peer.group(name);
      if (report == null || report.held() == null) {
        continue;
      }
      Epoch held = report.held().epoch();
      if (held.isAfter(group.epoch())) {
        Holder holder = new Holder(
                peer.card().incarnation(),
                report.held().timing(),
                peer.card().machine(),
                peer.card().name());
        changes.add(new Change.Adopted(name, held, holder));
        reasons.add(new ElectorReason.Adopted(name, held, peer.id()));
        return true;
      }
    }
    return false;
  }

  private void keepOrTake(GroupName name, GroupState group, Holder holder) {
    Desk desk = at.leadership().desk(name, group);
    if (desk == null) {
      throw new IllegalStateException("a held group without a desk: " + name + " " + group);
    }
    if (at.agreed().maintenance(name)) {
      return; // M1: nobody is taken for lost, and nobody is asked to run a script
    }
    recheckAt(lapseAfter(lastSign(name, desk), holder.timing().electorWait()));
    if (isInTransition(name, group, desk, holder)) {
      again = true;
    }
    NodeId node = holder.node();
    boolean pinned = group.unconfirmed() || ground.isPinned(name, group, desk);
    Proof proof = new Homecoming(at, name, desk).proof(holder, lastSign(name, desk), pinned);
    ElectorReason lapse = proof == null ? lapse(name, desk, holder) : null;
    if (group.fencing() && proof == null) {
      return; // E7: its agent is at work, and nothing but proof ends the epoch
    }
    if (proof != null) {
      changes.add(
          new Change.Released(
              name, group.epoch(), holder.incarnation(), proof, at.wallMillis()));
      reasons.add(new ElectorReason.Released(name, group.epoch(), node, proof));
    } else if (mustBeFenced(name, desk, holder, lapse)) {
      changes.add(new Change.Fencing(name, group.epoch(), holder.incarnation()));
      reasons.add(new ElectorReason.Fencing(name, group.epoch(), node));
    } else if (lapse instanceof ElectorReason.NeverTaken && node.equals(group.target())) {
      steer(name, new ElectorReason.TargetUnfit(name, node, notTaken(name, desk)));
    } else if (lapse != null) {
      // A holder whose grant was never confirmed has started nothing.
      boolean ownerLost = lapse instanceof ElectorReason.Silent && at.agreed().isHeldAsPackage(name);
      changes.add(new Change.Lapsed(name, group.epoch(), ownerLost));
      reasons.add(lapse);
    } else if (!group.lostOwners().isEmpty() && isPromoted(name, group, node)) {
      changes.add(new Change.LostOwnersCleared(name, group.epoch()));
    } else if (group.recall() == null) {
      int before = changes.size();
      serveOrder(name, group, desk, holder);
      if (changes.size() == before) {
        keepReplicas(name, group, node);
      }
    }
  }

  /** Changes the replica set of a held group, and starts or ends its replication. */
  private void keepReplicas(GroupName name, GroupState group, NodeId holder) {
    GroupReplicas replicas = GroupReplicas.of(name, at);
    if (replicas == null) {
      return;
    }
    ReplicaSet set = replicas.current();
    if (set == null) {
      // Another node may have better data, and only final positions can tell.
      if (replicas.heard().reports().keySet().stream().anyMatch(node -> node.id().equals(holder))) {
        relocate(name, group, holder, new Relocation.Replicated());
      }
    } else if (replicas.isTurnedOff()) {
      changes.add(new Change.ReplicasChanged(name, group.epoch(), null));
      reasons.add(new ElectorReason.ReplicationEnded(name));
    } else {
      ReplicaRules rules = new ReplicaRules(at, name, replicas);
      ReplicaSet next = replicas.isUnverified() ? rules.verifiedSet(set, group) : rules.nextSet(set);
      noteTimers(name, rules);
      if (next != null) {
        changes.add(new Change.ReplicasChanged(name, group.epoch(), next));
        if (!next.isLike(set)) {
          reasons.add(new ElectorReason.ReplicasChanged(name, set, next));
        }
      } else if (group.target() == null && rules.isMasterCutOff(set) && !isContested(name, holder)) {
        relocate(name, group, holder, new Relocation.CutOff());
      }
    }
  }

  private void noteTimers(GroupName name, ReplicaRules rules) {
    if (!rules.timers().equals(at.leadership().replicaTimers(name))) {
      replicaTimers.put(name, rules.timers());
    }
    recheckAt(rules.recheck());
    again |= rules.awaitsPositions();
  }

  private boolean isPromoted(GroupName name, GroupState group, NodeId holder) {
    Peer peer = at.heard().peer(holder);
    GroupReport report = peer == null ? null : peer.group(name);
    Held held = report == null ? null : report.held();
    return held != null && held.epoch().equals(group.epoch()) && held.phase() == Held.Phase.PROMOTED;
  }

  /** Brief states in which several timers run: the group is evaluated with every decision. */
  private boolean isInTransition(GroupName name, GroupState group, Desk desk, Holder holder) {
    Peer peer = at.heard().peer(holder.node());
    GroupReport report = peer == null ? null : peer.group(name);
    return !desk.confirmed()
        || group.target() != null
        || (peer != null && !peer.card().incarnation().equals(holder.incarnation()))
        || (report != null && report.held() != null && report.held().phase() == Held.Phase.GRANTED);
  }

  /**
   * E7: of class fence silence proves nothing. Not before W all the same: who is cut off for a moment has
   * demoted by then and says so, and a machine that is turned off for nothing helps nobody. Who says itself
   * that it cannot demote is fenced at once.
   */
  private boolean mustBeFenced(
      GroupName name, Desk desk, Holder holder, @Nullable ElectorReason lapse) {
    if (holder.timing().kind() != GroupClass.FENCE) {
      return false;
    }
    GroupState group = at.agreed().group(name);
    Duration silence = at.now().waitedSince(lastSign(name, desk));
    boolean silent = silence.compareTo(holder.timing().electorWait()) > 0;
    return group.unconfirmed()
        || lapse instanceof ElectorReason.Silent
        || (silent && ground.isPinned(name, group, desk));
  }

  private void serveOrder(GroupName name, GroupState group, Desk desk, Holder holder) {
    NodeId node = holder.node();
    Relocation forced = forcedRelocation(name, holder);
    if (forced != null) {
      relocate(name, group, node, forced);
    } else if (group.manual()) {
      // A conversion or a restart names the holder as the target, so that its clients are paused.
      if (!node.equals(group.target()) || isPrepared(name, node, List.of(node), true)) {
        recall(name, group, node, Recall.MANUAL);
      }
    } else if (desk.allowed() != null
        && at.now().since(desk.allowed()).compareTo(holder.timing().electorWait()) > 0
        && candidates().isIdle(node, name, desk.epoch())) {
      recall(name, group, node, Recall.IDLE);
    } else if (node.equals(group.target())) {
      if (desk.confirmed() && !isBeginning(name, desk)) {
        steer(name, new ElectorReason.TargetReached(name, node));
        if (RankingMove.isOutranked(at, name, node)) {
          noteTimers(name, at.leadership().rankingTimers(name).orderedAt(at.now()));
        }
      }
    } else if (group.target() != null) {
      moveTo(name, group, node, group.target());
    } else if (at.agreed().spec().drained().contains(node)) {
      // Without a lag limit a drained node is not granted again, so it must not have the only copy.
      ReplicaSet set = group.replicas();
      boolean onlyCopy = set != null && set.required() == 0 && set.lagLimit() == null;
      recheckAt(PromotionReturn.slowFrom(at, name));
      boolean returns = PromotionReturn.target(at, name) != null;
      if ((returns || candidates().anyMayServe(name))
          && !isContested(name, node)
          && !onlyCopy
          && isPrepared(name, node, placement.successors(name), true)) {
        relocate(name, group, node, new Relocation.Drained());
      }
    } else if (desk.confirmed()) {
      improve(name, group, desk);
    }
  }

  private void moveTo(GroupName name, GroupState group, NodeId holder, NodeId named) {
    Peer target = at.heard().peer(named);
    ElectorReason.Fitness fitness =
        group.acceptsLoss()
            ? candidates().fitnessApartFromData(target, name)
            : candidates().fitness(target, name);
    boolean fit = Candidates.mayServe(fitness) || PromotionReturn.isPossible(at, name, target);
    // A standby that works hard to catch up may miss a few heartbeats, and a new leader has no echo yet.
    boolean awaited =
        preparation != null
            && preparation.stage() == Preparation.Stage.RUNNING
            && (fitness instanceof ElectorReason.Fitness.NotHeard
                || fitness instanceof ElectorReason.Fitness.NoEcho);
    if ((fit || awaited) && !isPrepared(name, holder, List.of(named), fit)) {
      return;
    }
    if (fit) {
      recall(name, group, holder, Recall.MOVE);
    } else {
      steer(name, new ElectorReason.TargetUnfit(name, named, fitness));
    }
  }

  /** E14: whether the master may be recalled for one of these nodes. An order that is given up is dropped. */
  private boolean isPrepared(GroupName name, NodeId master, List<NodeId> successors, boolean reachable) {
    Preparation next = prepares ? PrepareRules.next(at, name, master, successors, reachable) : null;
    if (next == null) {
      return true;
    }
    preparation = next;
    again = true; // The answers of the scripts are no events for the scheduler.
    if (next.stage() == Preparation.Stage.GIVEN_UP) {
      Preparation.Cause cause = next.cause();
      ElectorReason reason = new ElectorReason.MoveGivenUp(name, master, cause.node(), cause.words());
      if (next.origin() == Preparation.Origin.ORDER) {
        steer(name, reason);
      } else if (next.origin() == Preparation.Origin.RULE && PrepareRules.running(at, name) != null) {
        reasons.add(reason);
      }
    }
    return next.stage() == Preparation.Stage.DONE;
  }

  /** Why the group's settings no longer allow this grant; null if they do. */
  private @Nullable Relocation forcedRelocation(GroupName name, Holder holder) {
    // A group without any entry stays: under Bully the entries are lost with the electors' memory.
    if (isRemoved(name)) {
      return new Relocation.Removed();
    }
    GrantScope next = GrantScope.next(at.agreed().spec(), name);
    if (holder.scope() != null && next != null && !holder.scope().equals(next)) {
      return new Relocation.ScopeChanged();
    }
    GroupSpec spec = at.agreed().spec().group(name);
    return spec == null || holder.name() == null || spec.allows(holder.name())
        ? null
        : new Relocation.NotARunner();
  }

  /** Moves that nobody ordered: after suspensions (L5), late guards (G6) or failed checks; the failback. */
  private void improve(GroupName name, GroupState group, Desk desk) {
    Peer holder = at.heard().peer(desk.holder());
    if (holder == null) {
      return;
    }
    List<NodeId> steady = UnsteadyMaster.successors(at, name, holder);
    if (!steady.isEmpty() && !isContested(name, holder.id())) {
      if (isPrepared(name, holder.id(), steady, true) || UnsteadyMaster.stopsPreparing(at, preparation)) {
        relocate(name, group, holder.id(), new Relocation.Unsteady());
      }
      return;
    }
    // At a cold start it is granted before its database, which goes wherever the data is.
    GroupReport report = holder.group(name);
    boolean shares = report != null && report.holdsApart() && report.replica() == null;
    if (report != null && shares && report.awaitsFirstStart() && !desk.ordered()) {
      again = true;
      if (placement.isBetterApart(name, holder) && !isContested(name, holder.id())) {
        relocate(name, group, holder.id(), new Relocation.Apart());
        return;
      }
    }
    GroupSpec spec = at.agreed().spec().group(name);
    Duration delay = spec == null ? null : spec.failback();
    if (holder.lateSince() != null) {
      Moment lateSince = holder.lateSince().max(desk.applied());
      if (at.now().since(lateSince).compareTo(LATENESS_SPEAKS) <= 0) {
        recheckAt(lateSince.plus(LATENESS_SPEAKS));
      } else if (candidates().isBetterElsewhere(holder.id(), name)) {
        if (isPrepared(name, holder.id(), placement.successors(name), true)) {
          changes.add(new Change.Recalled(name, group.epoch(), Recall.MOVE));
          reasons.add(new ElectorReason.GuardsLate(name, group.epoch(), holder.id()));
        }
        return;
      } else {
        recheckAt(candidates().nextRecovery(name));
      }
    }
    if (movesByRanking(name, group, holder)) {
      return;
    }
    if (delay == null || placement.preference(name, holder) == 0) {
      noteFitSince(name, PersistentMap.empty());
      return;
    }
    Failback failback = Failback.of(at, placement, name, holder, delay);
    noteFitSince(name, failback.fitSince());
    if (failback.to() != null && failback.due() != null && !at.now().isBefore(failback.due())) {
      if (!isContested(name, holder.id()) && isPrepared(name, holder.id(), List.of(failback.to()), true)) {
        relocate(name, group, holder.id(), new Relocation.Failback(failback.to(), delay));
      }
    } else {
      recheckAt(failback.due());
    }
    recheckAt(candidates().nextRecovery(name));
  }

  /** Whether the holder is to be recalled because fewer ranking checks fail on another node. */
  private boolean movesByRanking(GroupName name, GroupState group, Peer holder) {
    RankingMove move = RankingMove.of(at, placement, name, holder);
    if (move.to() == null || move.due() == null || at.now().isBefore(move.due())) {
      recheckAt(move.due());
    } else if (!isContested(name, holder.id())) {
      if (!isPrepared(name, holder.id(), List.of(move.to()), true)) {
        noteTimers(name, move.timers());
        return true;
      }
      noteTimers(name, move.timers().recalling());
      relocate(name, group, holder.id(), new Relocation.Outranked(move.failing(), move.to()));
      return true;
    }
    noteTimers(name, move.timers());
    if (!move.failing().isEmpty()) {
      recheckAt(candidates().nextRecovery(name));
    }
    return false;
  }

  private void noteTimers(GroupName name, RankingTimers timers) {
    if (!timers.equals(at.leadership().rankingTimers(name))) {
      rankingTimers.put(name, timers);
    }
  }

  /** The next grant would have to wait, so the group would lose its master for nothing. */
  private boolean isContested(GroupName name, NodeId holder) {
    return Strays.elsewhere(at, name, holder) != null;
  }

  private void noteFitSince(GroupName name, SortedMap<NodeId, Moment> nodes) {
    if (!nodes.equals(at.leadership().fitSince(name))) {
      fitSince.put(name, nodes);
    }
  }

  private void relocate(GroupName name, GroupState group, NodeId holder, Relocation why) {
    changes.add(new Change.Recalled(name, group.epoch(), Recall.MOVE));
    reasons.add(new ElectorReason.Relocated(name, group.epoch(), holder, why));
  }

  /** Its promote is about to begin: an entry that merely forgets the order shall not compete with that. */
  private boolean isBeginning(GroupName name, Desk desk) {
    Peer peer = at.heard().peer(desk.holder());
    GroupReport report = peer == null ? null : peer.group(name);
    Held held = report == null ? null : report.held();
    return held != null
        && (held.phase() == Held.Phase.GRANTED || held.phase() == Held.Phase.PROMOTING)
        && at.now().since(desk.applied()).compareTo(held.timing().renew()) < 0;
  }

  /** It would be named again, and again not take it. */
  private ElectorReason.Fitness notTaken(GroupName name, Desk desk) {
    ElectorReason.Fitness fitness = candidates().fitness(at.heard().peer(desk.holder()), name);
    Duration ago = at.now().since(desk.applied());
    return Candidates.mayServe(fitness)
        ? new ElectorReason.Fitness.NotTaken(ago, at.settings().failureMemory())
        : fitness;
  }

  /** The order is done with. */
  private void steer(GroupName name, ElectorReason reason) {
    changes.add(new Change.Steered(name, false, null));
    reasons.add(reason);
  }

  private void recall(GroupName name, GroupState group, NodeId holder, Recall why) {
    changes.add(new Change.Recalled(name, group.epoch(), why));
    reasons.add(
        new ElectorReason.Recalled(name, group.epoch(), holder, why, group.target()));
  }

  /** E4, E5 and E5b: whether the holder's lease is over for certain; null if it may live. */
  private @Nullable ElectorReason lapse(GroupName name, Desk desk, Holder holder) {
    GroupState group = at.agreed().group(name);
    if (group.unconfirmed() || ground.isPinned(name, group, desk)) {
      return null; // E4, M3: only its holder, or proof that it is down, ends it
    }
    if (ground.mayRenewAlone(name, desk)) {
      return null;
    }
    Duration wait = holder.timing().electorWait();
    Duration sinceGrant = at.now().waitedSince(desk.applied());
    if (desk.own() && !desk.confirmed()) {
      // It did not take the last one in time either: perhaps all disks are slow just now.
      boolean repeated = at.leadership().untaken(name).containsKey(holder.node());
      Duration patience = repeated ? wait : holder.timing().renew().multipliedBy(RENEWS_TO_TAKE);
      if (desk.renewed() == null && sinceGrant.compareTo(patience) > 0) {
        return new ElectorReason.NeverTaken(name, desk.epoch(), holder.node());
      }
      // Renewed and never confirmed: electors may be bound to another epoch, so a higher one is due.
      if (sinceGrant.compareTo(wait) > 0) {
        return new ElectorReason.NeverConfirmed(name, desk.epoch(), holder.node());
      }
      return null;
    }
    if (desk.graceFrom() != null) {
      Moment graceEnd = desk.graceFrom().plus(RenewalGrace.of(holder.timing()));
      if (at.now().isBefore(graceEnd)) {
        recheckAt(graceEnd);
        return null;
      }
    }
    Duration silence = at.now().waitedSince(lastSign(name, desk));
    return silence.compareTo(wait) > 0
        ? new ElectorReason.Silent(name, desk.epoch(), holder.node(), silence, wait)
        : null;
  }

  /** The latest moment at which the holder can have been answered, or was granted its epoch. */
  Moment lastSign(GroupName name, Desk desk) {
    return desk.renewed() == null && !desk.own()
        ? ground.inheritedSign(name, desk)
        : desk.lastSign();
  }

  private @Nullable Obstacle obstacle(GroupName name, GroupState group) {
    if (at.agreed().maintenance()) {
      return new Obstacle.Maintenance();
    }
    if (at.agreed().maintenance(name)) {
      return new Obstacle.GroupMaintenance(name);
    }
    if (group.manual()) {
      return new Obstacle.Manual(name);
    }
    if (runsNowhere(name)) {
      return new Obstacle.NotRun(name);
    }
    Obstacle tooFew = ground.tooFew();
    if (tooFew != null) {
      return tooFew;
    }
    Duration settling = settling(group);
    Obstacle bound = settling.isPositive() ? new Obstacle.Settling(settling) : ground.bound(name, group);
    NodeId stray = bound == null ? Strays.elsewhere(at, name, null) : null;
    if (stray != null) {
      return new Obstacle.PromotedElsewhere(stray);
    }
    return bound == null ? locks.conflict(name) : bound;
  }

  /** A package that was declared by command, and that no node is told to run. */
  private boolean runsNowhere(GroupName name) {
    ClusterSpec cluster = at.agreed().spec();
    GroupSpec spec = cluster.group(name);
    SortedMap<NodeId, Wish> wishes = cluster.wishes().get(name);
    return spec != null
        && spec.origin() == GroupSpec.Origin.COMMAND
        && (wishes == null || wishes.values().stream().allMatch(Wish::stopped));
  }

  private Duration settling(GroupState group) {
    Duration leading = at.now().since(at.leadership().since());
    Duration running = at.now().since(at.leadership().began());
    Duration longest =
        longer(
            at.settings().extraLeadWait().minus(leading),
            at.settings().extraStartWait().minus(running));
    boolean first = group.epoch().equals(Epoch.NONE) && !at.everyone();
    return first ? longer(longest, at.settings().firstPromotionWait().minus(running)) : longest;
  }

  private void grant(GroupName name, GroupState group) {
    GroupReplicas replicas = GroupReplicas.of(name, at);
    if (replicas != null && !replicas.isTurnedOff()) {
      grantReplica(name, group, replicas);
      return;
    }
    Placement.Choice choice = placement.choose(name, group.target());
    if (choice == null) {
      waitFor(name, new Obstacle.NoCandidate());
      return;
    }
    Duration patience = waitForBetter(name, group, choice);
    if (patience.isPositive()) {
      waitFor(name, new Obstacle.Settling(patience));
      again = true; // a grant of another group may change the choice
      return;
    }
    Epoch epoch = ground.next(group, highest(name, group));
    grantTo(name, epoch, choice.runner(), null);
    reasons.add(new ElectorReason.Granted(name, epoch, choice.runner().id(), choice.because()));
  }

  private void grantReplica(GroupName name, GroupState group, GroupReplicas replicas) {
    ReplicaRules rules = new ReplicaRules(at, name, replicas);
    Succession.Outcome outcome = rules.succession(group, placement);
    noteTimers(name, rules);
    switch (outcome) {
      case Succession.Wait wait -> waitFor(name, Obstacle.of(wait.blocker()));
      case Succession.Undo undo -> {
        NodeId target = Objects.requireNonNull(group.target());
        NodeId back = undo.back() == null ? null : undo.back().id();
        ElectorReason.Fitness why = candidates().fitnessApartFromData(at.heard().peer(target), name);
        why = Candidates.mayServe(why) ? new ElectorReason.Fitness.DataUnfit(undo.why()) : why;
        changes.add(new Change.Steered(name, false, back));
        reasons.add(
            back == null
                ? new ElectorReason.TargetUnfit(name, target, why)
                : new ElectorReason.MoveUndone(name, target, why, back));
      }
      case Succession.Grant grant -> {
        Epoch epoch = ground.next(group, highest(name, group));
        NodeId to = grant.to().id();
        ReplicaSet set = rules.grantedSet(group, epoch, grant);
        grantTo(name, epoch, Objects.requireNonNull(at.heard().peer(to)), set);
        if (grant.mayLose()) {
          reasons.add(new ElectorReason.LossAccepted(name, epoch, to, replicas.survey().entries()));
        }
        List<Survey.Entry> answers = replicas.survey().entries();
        boolean named = group.target() != null;
        reasons.add(
            new ElectorReason.ReplicaGranted(name, set, named, answers, grant.lag(), rules.passedOver()));
      }
    }
  }

  private void grantTo(GroupName name, Epoch epoch, Peer runner, @Nullable ReplicaSet replicas) {
    Holder holder =
        new Holder(
            runner.card().incarnation(),
            at.timing(name),
            runner.card().machine(),
            runner.card().name(),
            GrantScope.next(at.agreed().spec(), name));
    placement.granted(runner.id());
    locks.lock(name, holder);
    changes.add(new Change.Granted(name, epoch, holder, replicas));
  }

  /**
   * A new group starts on all its runners at once. Its first grant waits briefly for a better node, or
   * the fastest starter would get every group whatever {@code prefer} and the ranking checks say. No failover
   * waits for this.
   */
  private Duration waitForBetter(GroupName name, GroupState group, Placement.Choice choice) {
    if (!group.epoch().equals(Epoch.NONE) || choice.because() == ElectorReason.Preference.NAMED) {
      return Duration.ZERO;
    }
    boolean declared = at.agreed().spec().group(name) != null;
    if (!(declared && placement.isBetterStarting(name, choice.runner())) && !placement.awaitsChecks(name)) {
      return Duration.ZERO;
    }
    Moment first = at.leadership().fitSince(name).values().stream().findFirst().orElse(null);
    if (first == null) {
      first = at.now();
      noteFitSince(name, PersistentMap.<NodeId, Moment>empty().with(choice.runner().id(), first));
    }
    return at.settings().firstPromotionWait().minus(at.now().since(first));
  }

  /** The highest epoch that anyone has on disk, promised, or agreed to. */
  private Epoch highest(GroupName name, GroupState group) {
    Epoch highest = group.epoch();
    for (Peer peer : at.heard().reporting(name)) {
      GroupReport report = peer.group(name);
      highest = report == null ? highest : highest.max(report.highest());
    }
    for (Peer peer : at.heard().peers().values()) {
      Promise promise = peer.promise(name);
      Agreed copy = peer.heartbeat().agreed();
      highest = promise == null ? highest : highest.max(promise.epoch());
      highest = copy == null ? highest : highest.max(copy.group(name).epoch());
    }
    return highest;
  }

  private Candidates candidates() {
    return new Candidates(at);
  }

  private static Duration longer(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
