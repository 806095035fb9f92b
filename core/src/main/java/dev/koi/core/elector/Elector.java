package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Recall;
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
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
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
 *       not, or the holder does not begin to promote and another could: it is asked to give it up;
 *   <li>nobody holds it, and nothing stands in the way: the best candidate is granted the next epoch.
 * </ol>
 */
public final class Elector {

  /** E4: RENEWs that may be missing in a row before a fresh grant counts as not taken. */
  private static final int RENEWS_TO_TAKE = 3;

  /**
   * G6: guards tell their worst lateness of the last minute or two. Sooner after a grant it is what was known
   * when the holder was chosen, and a group would go to and fro because of one bad moment on each node.
   */
  private static final Duration LATENESS_SPEAKS = Duration.ofMinutes(2);

  private final Situation at;
  private final Ground ground;
  private final List<Change> changes = new ArrayList<>();
  private final List<ElectorReason> reasons = new ArrayList<>();

  Elector(Situation situation) {
    this.at = situation;
    this.ground = Ground.of(situation);
  }

  public static Decision decide(Situation situation) {
    Elector elector = new Elector(situation);
    elector.groups().forEach(elector::decide);
    return new Decision(elector.changes, elector.reasons);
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
    Duration wait = group.holder().timing().electorWait();
    // The slower of two clocks counts, the alarm goes by one of them; woken a little too early, the leader
    // would look again only with its next heartbeat. They are steered apart by 500 ppm at most.
    Duration margin = Duration.ofNanos(wait.toNanos() / 1_000);
    return new Elector(situation).lastSign(name, desk).plus(wait).plus(margin);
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

  private SortedSet<GroupName> groups() {
    SortedSet<GroupName> names = new TreeSet<>(at.agreed().groups().keySet());
    for (Peer peer : at.heard().peers().values()) {
      if (peer.report() != null && peer.card().runner()) {
        peer.report().groups().forEach(g -> names.add(g.group()));
      }
    }
    return names;
  }

  private void decide(GroupName name) {
    GroupState group = at.agreed().group(name);
    if (adopts(name, group)) {
      return;
    }
    if (group.holder() != null) {
      keepOrTake(name, group, group.holder());
    } else {
      Obstacle obstacle = obstacle(name, group);
      Change.Adopted bound =
          obstacle instanceof Obstacle.PromisesStand ? ground.remembered(name, group) : null;
      if (bound != null) {
        changes.add(bound);
        reasons.add(new ElectorReason.Adopted(name, bound.epoch(), bound.holder().node()));
      } else if (obstacle != null) {
        reasons.add(new ElectorReason.Waiting(name, obstacle));
      } else {
        grant(name, group);
      }
    }
  }

  private boolean adopts(GroupName name, GroupState group) {
    if (!ground.adopts()) {
      return false;
    }
    for (Peer peer : at.heard().fresh(at.now(), at.settings().patience())) {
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
    if (at.agreed().maintenance()) {
      return; // M1: nobody is taken for lost, and nobody is asked to run a script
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
      changes.add(new Change.Lapsed(name, group.epoch()));
      reasons.add(lapse);
    } else if (group.recall() == null) {
      serveOrder(name, group, desk, node);
    }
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

  private void serveOrder(GroupName name, GroupState group, Desk desk, NodeId node) {
    if (group.manual()) {
      recall(name, group, node, Recall.MANUAL);
    } else if (desk.allowed() != null
        && at.now().since(desk.allowed()).compareTo(at.settings().timing().electorWait()) > 0
        && candidates().isIdle(node, name, desk.epoch())) {
      recall(name, group, node, Recall.IDLE);
    } else if (node.equals(group.target())) {
      if (desk.confirmed() && !isBeginning(name, desk)) {
        steer(name, new ElectorReason.TargetReached(name, node));
      }
    } else if (group.target() != null) {
      ElectorReason.Fitness fitness = candidates().fitness(at.heard().peer(group.target()), name);
      if (Candidates.mayServe(fitness)) {
        recall(name, group, node, Recall.MOVE);
      } else {
        steer(name, new ElectorReason.TargetUnfit(name, group.target(), fitness));
      }
    } else if (desk.confirmed()
        && at.now().since(desk.applied()).compareTo(LATENESS_SPEAKS) > 0
        && candidates().isBetterElsewhere(node, name)) {
      changes.add(new Change.Recalled(name, group.epoch(), Recall.MOVE));
      reasons.add(new ElectorReason.GuardsLate(name, group.epoch(), node));
    }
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
    Duration wait = holder.timing().electorWait();
    Duration sinceGrant = at.now().waitedSince(desk.applied());
    if (desk.own() && !desk.confirmed()) {
      // It did not take the last one in time either: perhaps all disks are slow just now.
      boolean again = at.leadership().untaken().containsKey(holder.node());
      Duration patience = again ? wait : holder.timing().renew().multipliedBy(RENEWS_TO_TAKE);
      if (desk.renewed() == null && sinceGrant.compareTo(patience) > 0) {
        return new ElectorReason.NeverTaken(name, desk.epoch(), holder.node());
      }
      // Renewed and never confirmed: electors may be bound to another epoch, so a higher one is due.
      if (sinceGrant.compareTo(wait) > 0) {
        return new ElectorReason.NeverConfirmed(name, desk.epoch(), holder.node());
      }
      return null;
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
    if (group.manual()) {
      return new Obstacle.Manual();
    }
    Obstacle tooFew = ground.tooFew();
    if (tooFew != null) {
      return tooFew;
    }
    Duration settling = settling(group);
    Obstacle bound = settling.isPositive() ? new Obstacle.Settling(settling) : ground.bound(name, group);
    NodeId stray = bound == null ? Strays.elsewhere(at, name, null) : null;
    return stray == null ? bound : new Obstacle.PromotedElsewhere(stray);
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
    var choice = candidates().choose(name, group.target());
    if (choice.isEmpty()) {
      reasons.add(new ElectorReason.Waiting(name, new Obstacle.NoCandidate()));
      return;
    }
    Peer runner = choice.get().runner();
    Epoch epoch = ground.next(group, highest(name, group));
    Holder holder =
        new Holder(
            runner.card().incarnation(),
            at.settings().timing(),
            runner.card().machine(),
            runner.card().name());
    changes.add(new Change.Granted(name, epoch, holder));
    reasons.add(
        new ElectorReason.Granted(name, epoch, runner.id(), choice.get().because()));
  }

  /** The highest epoch that anyone has on disk, promised, or agreed to. */
  private Epoch highest(GroupName name, GroupState group) {
    Epoch highest = group.epoch();
    for (Peer peer : at.heard().peers().values()) {
      GroupReport report = peer.group(name);
      Promise promise = peer.promise(name);
      Agreed copy = peer.heartbeat().agreed();
      highest = report == null ? highest : highest.max(report.highest());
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
