package dev.koi.node.controller;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Freed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.Decision;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.ElectorSettings;
import dev.koi.core.elector.GroupScheduler;
import dev.koi.core.elector.Impasse;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.MaintenanceTimers;
import dev.koi.core.elector.Remembrance;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.core.upgrade.LevelPolicy;
import dev.koi.node.base.Self;
import dev.koi.node.base.Settings;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Clock;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.state.Memory;
import java.util.SortedSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Owns this node's copy of the agreed state. A follower takes it from the leader. A leader
 * evaluates the groups, proposes what follows, and applies what is committed. The proposals of one
 * turn go into one write of the log.
 */
public final class Controller {

  /** Decisions that follow from one another in one event; more means that two rules disagree. */
  private static final int MAX_ITERATIONS = 16;

  private final Self self;
  private final Clock clock;
  private final Diary diary;
  private final Memory memory;
  private final Agreement agreement;
  private final Leases leases;

  private Agreed agreed;
  private @Nullable Leadership leadership;
  private long term;
  private Impasse impasse = Impasse.NONE;
  private GroupScheduler scheduler = new GroupScheduler();
  private MaintenanceTimers maintenanceTimers = new MaintenanceTimers();

  /** Kept while its sources are the same: the scheduler takes a new object for a change. */
  private ElectorSettings electorSettings;

  private Settings settingsSource;

  public Controller(
      Self self, Clock clock, Diary diary, Memory memory, Agreement agreement, Leases leases) {
    this.self = self;
    this.clock = clock;
    this.diary = diary;
    this.memory = memory;
    this.agreement = agreement;
    this.leases = leases;
    this.agreed = Agreed.remembered(memory.isMaintained());
    this.settingsSource = self.settings();
    this.electorSettings = self.elector(agreement.backing());
  }

  Agreed agreed() {
    return agreed;
  }

  @Nullable Leadership leadership() {
    return leadership;
  }

  /** Of this node's leadership: another number with each. */
  long term() {
    return term;
  }

  /** What this node has heard to be agreed, on its disk. */
  HighWater highWater() {
    return memory.highWater();
  }

  /** A RENEW of the holder arrived, or a quorum confirmed it. */
  void note(Leadership next) {
    leadership = next;
  }

  /** A heartbeat of this number leaves now. Its echo counts for the longest lease of any group. */
  void pulsed(long pulse, Moment now) {
    if (leadership != null) {
      leadership = leadership.pulsed(pulse, now, scheduler.longestWait(self.electorWait()));
    }
  }

  /** When time alone may next change a decision; null if it cannot, or this node does not lead. */
  @Nullable Moment nextDeadline(Moment now) {
    return leadership == null ? null : scheduler.nextDeadline(now);
  }

  /** See {@link GroupScheduler#missedByLastDecision}. */
  public SortedSet<GroupName> missedByLastDecision() {
    return scheduler.missedByLastDecision();
  }

  /** This leader wants it; under Bully it is agreed with that. */
  void commit(Change change, Moment now) {
    if (leadership == null) {
      throw new IllegalStateException("only a leader commits: " + change);
    }
    switch (change) { // E4, E7: first the silence, then the entry
      case Change.Lapsed c -> leases.close(c.group(), c.epoch());
      case Change.Fencing c -> leases.close(c.group(), c.epoch());
      case Change.OfGroup _,
          Change.Maintained _,
          Change.Spared _,
          Change.Wished _,
          Change.OfSpec _ -> {}
    }
    agreement.propose(change);
    follow(now);
  }

  /**
   * The same, unless a change of its group is undecided: for what is asked again anyway until it is
   * done.
   *
   * @return whether it was
   */
  boolean commitOnce(Change change, Moment now) {
    boolean settled = !agreement.pending().blocks(change);
    if (settled) {
      commit(change, now);
    }
    return settled;
  }

  /** What is agreed by now. */
  void follow(Moment now) {
    for (Change change : agreement.committed()) {
      Leadership current = leadership;
      if (current != null) {
        agreed = agreed.replay(change);
        // One write with what a holder writes down that is this node.
        if (change instanceof Change.OfGroup c) {
          memory.heard(HighWater.of(agreed.group(c.group())));
        } else if (change instanceof Change.LevelRaised) {
          memory.heard(HighWater.of(agreed));
        }
        leadership = current.replay(change, now);
        forget(change);
      }
    }
  }

  /** A round of the holder before means nothing any more. */
  private void forget(Change change) {
    switch (change) {
      case Change.Granted c -> leases.drop(c.group());
      case Change.Adopted c -> leases.drop(c.group());
      case Change.Released c -> {
        leases.drop(c.group());
        leases.freed(c.group(), c.epoch(), c.incarnation());
      }
      case Change.Lapsed c -> leases.drop(c.group());
      case Change.Fencing c -> leases.drop(c.group());
      case Change.Unconfirmed _, Change.Recalled _, Change.Steered _, Change.Armed _ -> {}
      case Change.LostOwnersCleared _, Change.ReplicasChanged _ -> {}
      case Change.Maintained _, Change.Spared _, Change.Wished _, Change.OfSpec _ -> {}
    }
  }

  /** Begins to lead, or ceases, as the agreement has it. */
  void takeOver(Heard heard, Moment now) {
    boolean goesOn = leadership != null && term == agreement.term();
    if (agreement.leads() && !goesOn) {
      leases.dropAll();
      agreement.committed(); // it is in what this leader begins with
      Agreement.Takeover begin = agreement.takeOver(agreed, heard, now);
      term = agreement.term();
      agreed = begin.agreed();
      memory.heard(HighWater.of(agreed));
      scheduler = new GroupScheduler();
      maintenanceTimers = new MaintenanceTimers();
      leadership = Leadership.begin(agreed, self.began(), begin.confirmed(), now);
    } else if (!agreement.leads() && leadership != null) {
      leadership = null;
      leases.dropAll();
    }
  }

  /** Follows the leader, whose copy this is; null if it says none. */
  void copy(@Nullable Agreed leaders) {
    boolean knows = leaders != null && leaders.revision() > 0;
    Agreed next = agreement.copy(agreed, knows ? leaders : null);
    if (next.spec().hasManyGroups() && agreed.spec().hasManyGroups()) {
      next.changedSince(
          agreed,
          name -> {
            learn(name, next.group(name));
            memory.heard(HighWater.of(next.group(name)));
          });
      memory.heard(HighWater.ofLevel(next.level()));
    } else if (next.revision() != agreed.revision() || next.spec().hasManyGroups()) {
      next.groups().forEach(this::learn);
      memory.heard(HighWater.of(next));
    }
    agreed = next;
  }

  private void learn(GroupName name, GroupState state) {
    for (Freed freed : state.freed()) {
      leases.freed(name, freed.epoch(), freed.holder());
    }
  }

  /** What a decision looks at. */
  Situation situation(Heard heard, boolean everyone, Leadership current, Moment now) {
    return new Situation(
        electorSettings(), agreed, heard, current, everyone, now, clock.wall().toEpochMilli());
  }

  @SuppressWarnings("ReferenceEquality") // settings are exchanged whole
  private ElectorSettings electorSettings() {
    Backing backing = agreement.backing();
    if (self.settings() != settingsSource || !backing.equals(electorSettings.backing())) {
      settingsSource = self.settings();
      electorSettings = self.elector(backing);
    }
    return electorSettings;
  }

  private void leaveImpasse(Situation at) {
    Impasse.Step step = impasse.step(at, scheduler.withoutCandidate(), agreement::mayLead);
    impasse = step.next();
    if (step.leader() != null) {
      diary.info(
          step.leader().card().name()
              + " takes over as leader: no node can be master while this node leads");
      agreement.letLead(step.leader());
    }
  }

  /** Everything that follows for the groups. */
  void decide(BiFunction<Leadership, Moment, Situation> situation, Moment now) {
    for (int i = 0; i < MAX_ITERATIONS; i++) {
      Leadership current = leadership;
      if (current == null) {
        return;
      }
      current = Elector.counted(situation.apply(current, now));
      leadership = current;
      Situation at = situation.apply(current, now);
      if (agreed.revision() == 0) {
        Boolean maintained = Remembrance.ofMaintenance(at);
        if (maintained == null || !commitOnce(new Change.Maintained(maintained), now)) {
          return;
        }
        continue;
      }
      Change raise = LevelPolicy.automatic(at);
      if ((raise != null && commitOnce(raise, now)) || endTimedMaintenance(at)) {
        continue;
      }
      Decision decision = scheduler.decide(at, agreement.pending());
      leadership = current.decided(decision);
      decision.reasons().forEach(diary::note);
      if (decision.changes().isEmpty()) {
        leaveImpasse(at);
        return;
      }
      decision.changes().forEach(change -> commit(change, now));
    }
    throw new IllegalStateException("the elector's rules disagree about " + agreed);
  }

  /** Whether it proposed to end a maintenance whose time is over. */
  private boolean endTimedMaintenance(Situation at) {
    boolean proposed = false;
    for (MaintenanceTimers.Expiry expiry : maintenanceTimers.expired(at)) {
      if (commitOnce(expiry.change(), at.now())) {
        diary.note(expiry.reason());
        proposed = true;
      }
    }
    return proposed;
  }
}
