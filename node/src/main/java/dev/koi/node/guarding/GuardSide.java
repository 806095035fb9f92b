package dev.koi.node.guarding;

import dev.koi.core.guard.Demand;
import dev.koi.core.guard.Guarding;
import dev.koi.core.guard.Remains;
import dev.koi.core.guard.Wish;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Suspension;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.runner.GroupRunner;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.RunnerInput;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.tenure.HolderConditions;
import dev.koi.core.tenure.HolderConditions.Cover;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts;
import dev.koi.node.state.Before;
import dev.koi.node.state.EarlierRun;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The guards of one group as the runner's side sees them. Without guards ({@code node.guard off}) it says
 * yes to everything: then a daemon that dies leaves its services as they are.
 */
public final class GuardSide {

  /** What is not demoted for certain is seen to that often: somebody else may be master by now. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** With a short lease sooner: after this many times the guards' budget. */
  private static final int BUDGETS_TO_RETRY = 4;

  private final Diary diary;
  private final Watchmen watchmen;
  private final Sealed sealed;
  private final GroupName group;
  private final @Nullable Guards guards;

  private Guarding guarding;
  private Remains remains;
  private final Clearing clearing;
  private final Refusals refusals;
  private final Sweep sweep;
  private final Terms terms;
  private @Nullable Handed handed;
  private final Scripts scripts;
  private Suspension suspension = Suspension.NONE;
  private boolean cgroups;
  private boolean removesAgain;

  /** The epoch whose suspension the daemon has had to end without the guards. */
  private Epoch killed = Epoch.NONE;

  /** The latest word about a stalled disk; null if no cut has met one. */
  private GuardWord.@Nullable DiskWait diskWait;

  /** The services at the last step. */
  private @Nullable RunnerState known;

  /** The epoch of which no process is left. */
  private Epoch emptied = Epoch.NONE;

  /** An earlier run left an epoch, and the guards were not yet told that its demotion is confirmed. */
  private boolean inheritedUnconfirmed;

  /** t0 of a predecessor's lease; null without one. */
  private @Nullable Moment resumedAt;

  /** What was handed over last. */
  private record Handed(RunnerState services, long sealing) {}

  /**
   * Of a daemon that begins.
   *
   * @param before how the run before ended
   * @param remains the processes that it left
   */
  public GuardSide(
      GroupName group,
      GuardedGroup settings,
      Watchmen watchmen,
      Scripts scripts,
      Diary diary,
      Before before,
      Remains remains) {
    this.diary = diary;
    this.scripts = scripts;
    this.watchmen = watchmen;
    this.guards = watchmen.guards();
    this.sealed = watchmen.sealed();
    this.group = group;
    this.guarding = Guarding.begin(EarlierRun.ended(guards, group));
    this.remains = remains;
    this.inheritedUnconfirmed = !remains.areGone();
    this.clearing = new Clearing(group, settings, scripts, diary, before);
    this.refusals = new Refusals(diary, group);
    this.sweep = new Sweep(scripts, group);
    this.terms = new Terms(watchmen, diary, group, settings.lease());
  }

  /** Continues a predecessor's group, whose epoch both guards have armed (SAFETY G7). */
  public void resume(GroupSnapshot snapshot) {
    clearing.resume(snapshot.leftovers());
    GroupSnapshot.HeldLease lease = snapshot.lease();
    if (lease != null) {
      guarding = guarding.resumed(lease.epoch());
      resumedAt = lease.answered();
    }
  }

  /** Whether both guards hold exactly this lease, or without one nothing, and nothing is left to clean up. */
  public boolean canHandOver(@Nullable RunnerLease lease) {
    return lease == null
        ? isFree() && !inheritedUnconfirmed
        : guarding.holds(lease.epoch()) && remains.areGone() && !inheritedUnconfirmed && !clearing.isBusy();
  }

  /** The leftovers that may be on this machine. */
  public List<String> leftovers() {
    return clearing.expected();
  }

  /** The configuration has changed. */
  public void configure(GuardedGroup settings) {
    clearing.configure(settings);
    terms.configure(settings.lease());
  }

  // What is asked.

  /** What a lease demands of this node. */
  public Terms terms() {
    return terms;
  }

  /** The guards' state, as the lease holder needs it. */
  public HolderConditions.Guards health(@Nullable RunnerLease lease, Moment now) {
    Guards.Watch watch = watchmen.watch(now);
    if (watch == null) {
      return new HolderConditions.Guards(true, isFree(), Cover.ARMED, false, handsOff(), haunting());
    }
    return new HolderConditions.Guards(
        isFree() && !refusals.isFresh(now) && watch.complete(),
        isFree(),
        lease == null ? Cover.PENDING : cover(lease, watch, now),
        lease != null && willEnd(lease, watch),
        handsOff(),
        haunting(),
        suspension());
  }

  /** As of the last {@link #requestSuspension}; none once the guards have begun to end the epoch. */
  public Suspension suspension() {
    return guarding.stage() == Guarding.Stage.ARMED ? suspension : Suspension.NONE;
  }

  /** Whether the guards' cut has killed only what was frozen (SAFETY S5). */
  public boolean hasEndedSuspension() {
    return suspension.state() == Suspension.State.SUSPENDED && !killed.equals(guarding.epoch());
  }

  /** Whether the guards' cut waits for a process that waits for a disk. */
  public boolean waitsForDisk() {
    return guarding.isTheirs() && hasMetStalledDisk() && diskWait != null && diskWait.waits();
  }

  private boolean hasMetStalledDisk() {
    return diskWait != null && diskWait.epoch().equals(guarding.epoch());
  }

  /** As of the last {@link #requestSuspension}. */
  public boolean hasCgroups() {
    return cgroups;
  }

  /** Gives or withdraws the permit, resumes if the lease allows it, and reads the state (SAFETY S1, S4). */
  public void requestSuspension(
      @Nullable RunnerLease lease, Suspension.@Nullable Scope permit, boolean mayResume, Moment now) {
    Guards.Watch watch = watchmen.watch(now);
    cgroups = watch != null && watch.cgroups();
    if (guards == null || watch == null || lease == null || guarding.isFree()) {
      suspension = Suspension.NONE;
      return;
    }
    boolean unguarded =
        lease.stage(now) == RunnerLease.Stage.OVER
            && !willEnd(lease, watch)
            && !watchmen.mayBeWaking(lease.timing().budget(), now);
    boolean armed = guarding.stage() == Guarding.Stage.ARMED && guarding.refusal() == null;
    boolean permits = permit != null && armed && !unguarded && clearing.allowsSuspension(known);
    boolean resumes = mayResume && lease.mayBegin(now) && cover(lease, watch, now) == Cover.ARMED;
    suspension = guards.requestSuspension(group, lease.epoch(), permits ? permit : null, resumes);
    if (unguarded && suspension.isActive() && suspension.state() != Suspension.State.SUSPENDED) {
      killWithoutGuards(lease.epoch(), now);
    }
  }

  /** SAFETY S3. No script can run in a frozen tree, so the guards confirm it when they are back. */
  private void killWithoutGuards(Epoch epoch, Moment now) {
    boolean open = guarding.stage() == Guarding.Stage.ARMED || guarding.stage() == Guarding.Stage.ENDING;
    if (!open) {
      return;
    }
    if (!killed.equals(epoch)) {
      killed = epoch;
      removesAgain = true;
      scripts.left(group, Epoch.NONE, true, 0);
    } else if (removesAgain && clearing.isDone()) { // a promote may have added one as it was killed
      removesAgain = false;
      clearing.expect();
    }
    clearing.step(now);
  }

  private Cover cover(RunnerLease lease, Guards.Watch watch, Moment now) {
    if (ends(lease.epoch())) {
      return Cover.ENDED;
    }
    if (isAbandoned(lease, watch, now)) {
      return Cover.LOST;
    }
    if (guarding.isRefused(lease.epoch())) {
      return Cover.REFUSED;
    }
    return guarding.holds(lease.epoch()) && watch.complete() ? Cover.ARMED : Cover.PENDING;
  }

  /**
   * Whether nothing is under way that depends on time.
   *
   * @param resting in maintenance, what is left stays as it is
   */
  public boolean isSteady(boolean resting, Moment now) {
    if (refusals.isFresh(now) || clearing.isBusy()) {
      return false;
    }
    if (!guarding.isFree()) {
      return guarding.holds(guarding.epoch());
    }
    return resting ? !remains.urgent() : isFree();
  }

  /** Whether a RENEW may say that the deadlines hold: after maintenance not before they do (SAFETY M3). */
  public boolean backs(RunnerLease lease) {
    boolean rearmed = lease.arming() > 0 && !lease.isDisarmed();
    return guards == null || !rearmed || guarding.holds(lease.epoch());
  }

  /** The highest epoch that the guards of this node have ended, as far as this run knows. */
  public Epoch ended() {
    return guarding.ended();
  }

  /** Whether a release may be written down: no guard acts for it any more, and nothing is left here. */
  public boolean isFree() {
    return isIdle() && isCleared();
  }

  /** Whether nothing is left that outlives its processes. */
  public boolean isCleared() {
    return clearing.isDone();
  }

  /** Whether the guards have nothing armed. */
  public boolean isUnarmed() {
    return guarding.isFree();
  }

  /** Whether there is nothing to end, for the guards or of an earlier run. */
  boolean isIdle() {
    return guarding.isFree() && remains.areGone();
  }

  /** Why the daemon keeps its hands off, null if it need not. */
  private @Nullable String handsOff() {
    return guarding.isTheirs()
        ? "the guards take the group down: epoch " + guarding.epoch() + " is theirs to end"
        : null;
  }

  /** Why nothing begins before what the run before left is killed, null if nothing is left. */
  private @Nullable String haunting() {
    return !remains.urgent()
        ? null
        : "what epoch " + remains.epoch() + " left here is killed first: its guards died with their daemon";
  }

  /**
   * Whether they end this epoch at Lhard: it is with them, and one of them has just beaten. Else the daemon
   * does, for guards that stand still end nothing; that they beat every K/8 tells it within K/4.
   */
  private boolean willEnd(RunnerLease lease, Guards.Watch watch) {
    return guarding.isHandedOver() && watch.silent().toNanos() <= lease.timing().budget().toNanos() / 4;
  }

  /** Whether they are ending this epoch, or have: what is left of it is to be given up. */
  private boolean ends(Epoch epoch) {
    return guarding.epoch().equals(epoch)
        && (guarding.isTheirs() || guarding.stage() == Guarding.Stage.CONFIRMED);
  }

  /** Whether nobody guards what is promoted: both are silent for K (SAFETY G1), or its device is not fed. */
  private boolean isAbandoned(RunnerLease lease, Guards.Watch watch, Moment now) {
    Duration budget = lease.timing().budget();
    boolean silent = watch.silent().compareTo(budget) > 0 && !watchmen.mayBeWaking(budget, now);
    return guarding.isHandedOver() && (silent || !terms.keep(lease.timing(), now));
  }

  /** See {@link RunnerInput.Tree}. */
  public boolean isInhabited(Tenure tenure, RunnerState services) {
    boolean ends = tenure.givingUp() != null && guarding.isHandedOver();
    return sweep.mayFind(ends ? guarding.epoch() : Epoch.NONE, services);
  }

  // What happens.

  /** A LEASE was answered. */
  public void renewed(RunnerLease lease) {
    Moment answered = lease.answered();
    if (guards != null && answered != null) {
      guards.renewed(group, lease.epoch(), answered);
    }
  }

  /**
   * A guard says something about this group.
   *
   * @return whether the epoch that it ended is demoted for certain; null: it has not ended, or not just now
   */
  public @Nullable Boolean word(GuardWord word, Moment now) {
    Guarding before = guarding;
    guarding =
        switch (word) {
          case GuardWord.Armed w -> guarding.armed(w.guard(), w.epoch());
          case GuardWord.Refused w -> guarding.refused(w.guard(), w.epoch(), w.why());
          case GuardWord.Disarmed w -> guarding.disarmed(w.guard(), w.epoch());
          case GuardWord.Entered w -> guarding.entered(w.epoch(), w.phase());
          case GuardWord.Lost w -> guarding.lost(w.guard());
          case GuardWord.Hello _, GuardWord.Said _, GuardWord.SuspensionChanged _ -> guarding;
          case GuardWord.DiskWait w -> {
            diskWait = w;
            yield guarding;
          }
        };
    if (word instanceof GuardWord.Armed || word instanceof GuardWord.Refused) {
      refusals.heard(guarding, now);
    }
    tell(before);
    if (guarding.stage() == before.stage()) {
      return null;
    }
    return switch (guarding.stage()) {
      case CONFIRMED -> {
        clearing.done();
        yield true;
      }
      case UNCONFIRMED -> false;
      case FREE, ARMED, SWEEPING, FREEING, ENDING -> null;
    };
  }

  private void tell(Guarding before) {
    if (guarding.stage() == before.stage()) {
      return;
    }
    boolean stalled = hasMetStalledDisk();
    switch (guarding.stage()) {
      case CONFIRMED -> diary.note(new HolderReason.GuardsDemoted(group, guarding.epoch(), stalled));
      case UNCONFIRMED -> diary.note(new HolderReason.GuardsFailed(group, guarding.epoch(), stalled));
      case FREE, ARMED, SWEEPING, FREEING, ENDING -> {}
    }
  }

  /** A status is about to confirm a demotion. */
  public void peek() {
    sweep.peek();
  }

  /** It was looked who is left in the tree of promote, or in all. */
  public void left(Event.Left answer, RunnerState services) {
    if (!sweep.isOver(answer) || services.awaitsSweep()) {
      return;
    }
    if (!remains.areGone()) {
      remains = Remains.NONE;
    } else if (clearing.isDone()) {
      obey(guarding.isEmpty(), null);
    } else {
      emptied = guarding.epoch();
    }
  }

  /**
   * A program ended.
   *
   * @return whether it was to remove a leftover
   */
  public boolean removed(Event.Ended end, Moment now) {
    boolean removal = clearing.ended(end, now);
    if (removal && clearing.isDone() && guarding.epoch().equals(emptied)) {
      obey(guarding.isEmpty(), null); // the tree was empty before the removal began
    }
    return removal;
  }

  /**
   * R5: what promote left outside its processes goes when nobody can bring it back: these are dead by then.
   * The guards, if there is anything to guard, hold the epoch until it is gone, and end it if that fails.
   * What an unclean run left goes before its services are demoted: somebody else may have the address by now.
   */
  private void clear(Wish wish, @Nullable RunnerLease lease, RunnerState services, Moment now) {
    boolean strays = services.strays(); // whoever promoted it by hand may have added the address too
    boolean holds = wish instanceof Wish.Hold;
    boolean mayPromote = holds && lease != null && lease.answered() != null;
    if (mayPromote || strays) {
      clearing.expect();
    }
    emptied = holds ? Epoch.NONE : emptied;
    boolean swept = guarding.stage() == Guarding.Stage.SWEEPING && guarding.epoch().equals(emptied);
    boolean first = clearing.isInherited() && !(services.goal() instanceof Goal.Rest);
    boolean alone = isIdle() && wish instanceof Wish.Free && (first || (!strays && isTimeToKill(services)));
    if (swept || alone) {
      clearing.step(now);
    }
  }

  /** Everything that follows from the lease and from how the services are. */
  public void step(Tenure tenure, RunnerState services, GroupRunner runner, Moment now) {
    if (known == null || !services.needsTheSameDuties(known)) {
      clearing.services(services.leftovers());
    }
    known = services;
    if (guards == null) {
      clear(new Wish.Free(), null, services, now); // what a run before left that had guards
      return;
    }
    // Dead processes are not enough: the watchdog stays unfed until the demotion is confirmed (SAFETY G5).
    if (inheritedUnconfirmed && remains.areGone() && services.releasable() && clearing.isDone()) {
      inheritedUnconfirmed = false;
      guards.buried(group);
    }
    kill(isTimeToKill(services), now);
    breach(tenure, services, now);
    Handed before = handed;
    boolean afresh =
        before == null
            || refusals.isDue(guarding, now)
            || before.sealing() != sealed.revision()
            || !services.needsTheSameDuties(before.services());
    // Before its first answer a successor may know no elector, and would replace the tickets with none.
    afresh &= resumedAt == null || tenure.lease() == null || !resumedAt.equals(tenure.lease().answered());
    boolean demoted = (services.releasable() || services.awaitsSweep()) && !suspension().coversLapse();
    Wish wish = Wish.of(tenure, demoted, afresh, now);
    RunnerLease lease = tenure.lease();
    clear(wish, lease, services, now);
    Guarding.Step step = guarding.step(wish, now);
    if (wish instanceof Wish.Rest && step.demand() instanceof Demand.Disarm disarm) {
      remains = Remains.unseen(disarm.epoch());
    } else if (wish instanceof Wish.Hold && !remains.urgent()) {
      remains = Remains.NONE; // the guards have it again, and it is looked when it ends
    }
    obey(step, lease == null ? null : () -> handover(lease, services, runner));
  }

  /** First of all, or last; never in maintenance, when nothing is touched. */
  private boolean isTimeToKill(RunnerState services) {
    boolean isDown = !services.cleaning() && services.releasable();
    return remains.urgent()
        ? services.goal() instanceof Goal.HandsOff
        : isDown && !(services.goal() instanceof Goal.Rest);
  }

  /** Only while it is the aim: maintenance may have come between. */
  private void kill(boolean isAim, Moment now) {
    if (!isAim) {
      remains = remains.looked(null);
    } else if (remains.isDue(now)) {
      boolean first = remains.looked() == null;
      remains = remains.looked(now);
      sweep.look(remains.urgent() ? Epoch.NONE : remains.epoch(), first, now);
    }
  }

  /** A breach, or a demotion that the daemon could not bring about: the guards cut now (SAFETY R4, R5). */
  private void breach(Tenure tenure, RunnerState services, Moment now) {
    boolean revoked = tenure.givingUp() == GiveUp.REVOKED && services.anythingPromoted();
    Guarding cut = guarding.cut();
    boolean stuck =
        guarding.stage() == Guarding.Stage.SWEEPING
            && (clearing.failure() != null || sweep.isStuck(now));
    RunnerLease lease = tenure.lease();
    boolean abandoned =
        lease != null && (killed.equals(lease.epoch()) || (lease.ended() && suspension().isActive()));
    boolean failed = services.unconfirmed() || stuck || abandoned;
    if (guards != null && (revoked || failed) && cut.stage() != guarding.stage()) {
      guarding = cut;
      guards.cut(group, guarding.epoch());
    }
  }

  /** The group no longer runs here. */
  public void vacate() {
    if (guards != null) {
      guards.vacated(group);
    }
  }

  /** Someone says: try again. */
  public void recover() {
    if (guards != null && guarding.stage() == Guarding.Stage.UNCONFIRMED) {
      guards.recover(group, guarding.epoch());
    }
  }

  public @Nullable Moment nextWake() {
    Moment next = remains.areGone() ? guarding.nextWake() : remains.nextWake();
    return next == null ? refusals.nextWake(guarding) : next;
  }

  private void obey(Guarding.Step step, @Nullable Supplier<Guards.Handover> what) {
    boolean sweeping = guarding.stage() == Guarding.Stage.SWEEPING;
    guarding = step.next();
    if (guards == null) {
      return;
    }
    switch (step.demand()) {
      case Demand.Nothing _ -> {}
      case Demand.Arm _ -> {
        if (what != null) {
          guards.arm(what.get());
        }
      }
      case Demand.Disarm disarm -> guards.disarm(group, disarm.epoch());
      case Demand.Sweep empty -> {
        Moment now = guarding.swept();
        // Without cgroups a sweep also kills what removes a leftover, because that belongs to no tree.
        boolean removing = sweeping && empty.epoch().equals(emptied) && !clearing.isDone();
        if (now != null && !removing) {
          sweep.look(empty.epoch(), !sweeping, now);
        }
      }
    }
  }

  private Guards.Handover handover(RunnerLease lease, RunnerState services, GroupRunner runner) {
    handed = new Handed(services, sealed.revision());
    Moment answered = lease.answered();
    Duration soon = lease.timing().budget().multipliedBy(BUDGETS_TO_RETRY);
    return new Guards.Handover(
        group,
        lease.epoch(),
        lease.timing(),
        answered == null ? lease.taken() : answered,
        lease.timing().kind() == GroupClass.CRASH_ONLY,
        soon.compareTo(RETRY) < 0 ? soon : RETRY,
        new Guards.Duties(
            Programs.of(runner.duties(services, lease.epoch()), clearing),
            sealed.released(group, lease.epoch()),
            sealed.unconfirmed(group, lease.epoch())));
  }
}
