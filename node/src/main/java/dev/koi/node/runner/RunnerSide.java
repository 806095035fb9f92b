package dev.koi.node.runner;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Traces;
import dev.koi.core.agreed.Wish;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.runner.Goal;
import dev.koi.core.runner.GroupRunner;
import dev.koi.core.runner.RunnerInput;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.RunnerStep;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Gear;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.guarding.GuardSide;
import dev.koi.node.guarding.Sealed;
import dev.koi.node.port.Event;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Scripts;
import dev.koi.node.state.Before;
import dev.koi.node.state.Memory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The runner of the flat services folder: takes what the leader grants, keeps the lease, moves the
 * services towards what it allows, and gives it up when they have demoted.
 */
public final class RunnerSide {

  private static final GroupName GROUP = GroupName.DEFAULT;

  private final Self self;
  private final Renewing renewing;
  private final Memory memory;
  private final Launching launching;
  private final Diary diary;
  private GroupRunner runner;
  private final Declining declining;
  private final SelfReport selfReport;
  private final GuardSide guards;
  private final Inheritance earlier;

  private RunnerState services = RunnerState.begin();
  private boolean seenLeader;
  private Wish wish = Wish.NONE;
  private @Nullable NodeName master;
  private @Nullable String stopping;
  private Moment running;

  /**
   * A runner that has not begun.
   *
   * @param before how the run before ended
   */
  public RunnerSide(Self self, Gear gear, Memory memory, Sealed sealed, Before before) {
    this.self = self;
    this.memory = memory;
    this.diary = gear.diary();
    this.renewing = new Renewing(self, gear, memory, GROUP);
    this.runner = new GroupRunner(GroupSettings.of(self));
    this.selfReport = new SelfReport(self, GROUP, gear.ports().clock(), diary);
    this.declining = new Declining(self.began());
    this.guards = new GuardSide(self, gear, sealed, GROUP, before);
    this.launching = new Launching(gear.ports(), guards, GROUP);
    this.earlier = new Inheritance(self, before);
    this.running = self.began();
  }

  /** Scripts that run keep the times that they began with. */
  public void reconfigured() {
    runner = new GroupRunner(GroupSettings.of(self));
  }

  /** Before the first services are found: what an unclean run left behind comes first (R7). */
  public void begin(Moment now) {
    memory.latched(GROUP, guards.ended());
    if (earlier.isUnclean()) {
      feed(new RunnerInput.Clean(), now);
    }
  }

  /**
   * The leader's word.
   *
   * @param quorate whether the leader has a quorum; only then it can know whether maintenance is over
   */
  public void told(Agreed agreed, Function<NodeId, NodeName> names, boolean quorate, Moment now) {
    if (agreed.revision() == 0) {
      return; // it knows nothing yet: perhaps this very node is to stay stopped
    }
    Holder holder = agreed.group(GROUP).holder();
    master = holder == null ? null : names.apply(holder.node());
    boolean rests = quorate ? agreed.maintenance() : memory.isMaintained();
    if (rests && !memory.isMaintained() && memory.tenure(GROUP).lease() != null) {
      writeTraces(); // services may have joined since the grant; who ends outside maintenance has guards
    }
    memory.markMaintained(rests);
    if (self.isRunner()) {
      if (holder != null) {
        guards.terms().compare(holder.timing());
      }
      obey(agreed.wish(self.id()), now);
      Tenure tenure = memory.tenure(GROUP);
      boolean free =
          goesDown() == null
              && services.releasable()
              && services.ready()
              && (earlier.held() == null || !earlier.held().epoch().isAfter(tenure.marks().dead()))
              && guards.isAble(now)
              && (holder == null || guards.terms().accept(holder.timing(), now))
              && memory.failure() == null;
      Tenure armed = memory.isMaintained() ? tenure : tenure.rearm(now);
      Tenure told = armed.told(agreed.group(GROUP), free, now);
      boolean clear = earlier.held() == null && services.releasable() && guards.isFree();
      keep(memory.isMaintained() ? told : declining.step(told, agreed.group(GROUP), clear, now));
    }
    seenLeader = true;
  }

  private void obey(Wish next, Moment now) {
    boolean recovers = next.recoveries() > wish.recoveries() && seenLeader;
    wish = next;
    if (recovers) {
      guards.recover();
      feed(new RunnerInput.Recover(), now);
    }
  }

  /**
   * A lease was answered.
   *
   * @return whether something may begin because of it; that of a settled master only goes on
   */
  public boolean lease(Lease lease, Moment now) {
    Tenure tenure = memory.tenure(lease.group());
    RunnerLease held = tenure.lease();
    boolean mine = lease.holder().equals(self.incarnation());
    if (held != null && mine && held.epoch().equals(lease.epoch())) {
      Duration took = held.roundTrip(lease.nonce(), now);
      renewing.took(took);
      Tenure answered = tenure.withLease(held.answered(lease.nonce(), lease.contested(), now));
      keep(lease.pinned() && took != null && !held.ended() ? answered.disarm() : answered);
      RunnerLease renewed = answered.lease();
      if (renewed != null) {
        guards.renewed(renewed);
      }
    }
    return !services.isMaster();
  }

  public void revoked(Revoked word) {
    Tenure before = memory.tenure(word.group());
    Tenure after = before.revoked(word);
    if (before.givingUp() != after.givingUp()) {
      diary.note(new HolderReason.Revoked(word.group(), word.epoch(), word.current()));
    }
    keep(after);
  }

  public void stop(String why) {
    stopping = why;
  }

  /** What the services folder holds. */
  public void found(List<ServiceSpec> folder, Moment now) {
    List<ServiceSpec> all = earlier.withMissing(folder);
    feed(new RunnerInput.Found(all), now);
    if (!all.equals(folder)) {
      feed(new RunnerInput.Found(folder), now);
    }
  }

  /** What in the services folder is ignored or cannot be run. */
  public void folderProblems(List<ServiceProblem> problems) {
    selfReport.folderProblems(problems);
  }

  public void feed(RunnerInput input, Moment now) {
    RunnerStep step = runner.step(services, input, goal(now), now);
    services = step.state();
    step.reasons().forEach(reason -> diary.note(reason, GROUP));
    step.actions().forEach(action -> launching.act(action, memory.tenure(GROUP), master, now));
  }

  /** A program has ended, a script or one that removes a leftover. */
  public void ended(Event.Ended end, Moment now) {
    if (!guards.removed(end, now)) {
      feed(new RunnerInput.Ended(end.launch(), end.report()), now);
    }
  }

  /** A guard says something about what this node holds. */
  public void word(GuardWord word, Moment now) {
    Boolean confirmed = guards.word(word, now);
    if (confirmed != null) {
      feed(new RunnerInput.TakenDown(confirmed), now);
    }
  }

  /** Whether a process is left of what promote began. */
  public void left(Event.Left answer) {
    guards.left(answer, services);
  }

  /** R4: after a gap of more than I nothing that promotes begins before a fresh nonce is answered. */
  public void noteGap(Moment now) {
    Tenure tenure = memory.tenure(GROUP);
    RunnerLease lease = tenure.lease();
    if (lease != null && now.heldSince(running).compareTo(lease.timing().renew()) > 0) {
      memory.put(tenure.withLease(lease.afterGap(now)));
    }
    running = now;
  }

  /**
   * Everything that follows from the time and from what was told.
   *
   * @param early a heartbeat leaves just now: a RENEW that is due before the next one goes with it
   */
  public void step(Moment now, @Nullable NodeId leader, Heard heard, boolean early) {
    if (!self.isRunner()) {
      return;
    }
    Tenure tenure = memory.tenure(GROUP).tick(now);
    Tenure.Standing before = tenure.standing(now);
    keep(givesUp(tenure, before, now));
    earlier.look(services, memory.isMaintained());
    boolean inhabited = guards.isInhabited(memory.tenure(GROUP), services);
    if (inhabited != services.inhabited()) {
      feed(new RunnerInput.Tree(inhabited), now);
    }
    Moment wake = services.nextWake(now);
    if (!goal(now).equals(services.goal()) || (wake != null && !now.isBefore(wake))) {
      feed(new RunnerInput.Tick(), now);
    }
    guards.step(memory.tenure(GROUP), services, runner, now);
    release(now);
    List<Peer> electors = heard.freshElectors(now, self.patience());
    renewing.renew(new Renewing.Occasion(leader, electors, early, guards::backs), now);
    renewing.tellReleased(heard, stopping != null, now);
    renewing.tellUnconfirmed(heard, services.unconfirmed(), haunts(), now);
  }

  /** What the run before held, if it may still be promoted. */
  private @Nullable Released haunts() {
    return services.unconfirmed() || guards.haunting() != null ? earlier.held() : null;
  }

  /** Whether a clean stop is over: all is down and the leader knows. */
  public boolean isDone() {
    Tenure tenure = memory.tenure(GROUP);
    boolean free = tenure.lease() == null && tenure.offer() == null && tenure.word() == null;
    boolean resting = services.goal() instanceof Goal.Rest && memory.isMaintained(); // all stays as it is
    boolean unknown = services.cleaning() && earlier.held() == null; // no folder was read: nothing to do
    return !self.isRunner() || resting || unknown || (free && services.idle() && isClean());
  }

  /** Whether everything is down, though a demotion may be unconfirmed. */
  public boolean isIdle() {
    return !self.isRunner() || services.idle();
  }

  /** See {@link RunnerState#ranks}. */
  public int ranks() {
    return services.ranks();
  }

  /** Whether the guards have nothing to end. */
  public boolean isUnguarded() {
    return guards.isUnarmed();
  }

  public boolean isClean() {
    return !self.isRunner() || (services.releasable() && guards.isCleared());
  }

  /** How this node's services are, as the electors are told. */
  List<GroupReport> report(Moment now) {
    boolean able = stopping == null && memory.isPrompt(now) && guards.isAble(now);
    boolean haunted = haunts() != null || !guards.isCleared() || earlier.isSuspect();
    return selfReport.of(services, runner.settings(), memory.tenure(GROUP), able, haunted, now);
  }

  /** Whether the clean-up after an unclean run waits for the folder: nothing is reported until then. */
  boolean awaitsFolder() {
    return self.isRunner() && services.cleaning();
  }

  /** The epoch of which a LEASE was got and which is still held; null if none. */
  public @Nullable Epoch answered() {
    RunnerLease lease = memory.tenure(GROUP).lease();
    return lease != null && lease.answered() != null ? lease.epoch() : null;
  }

  public Moment nextWake(Moment now, Moment atLatest) {
    Tenure tenure = memory.tenure(GROUP);
    RunnerLease lease = tenure.lease();
    Moment next = earlier(atLatest, services.nextWake(now));
    next = earlier(next, lease == null ? null : lease.deadline(now));
    next = earlier(next, earlier.awaitsWord(seenLeader, now) ? earlier.patience() : null);
    next = earlier(next, guards.nextWake());
    return renewing.nextWake(next, guards::backs);
  }

  private static Moment earlier(Moment a, @Nullable Moment b) {
    return b == null ? a : a.min(b);
  }

  private Goal goal(Moment now) {
    return new Aim(memory.tenure(GROUP), services, guards, word(now)).goal(now);
  }

  private Aim.Word word(Moment now) {
    return new Aim.Word(memory.isMaintained(), earlier.awaitsWord(seenLeader, now), goesDown(), seenLeader);
  }

  /** Why the services shall be down whatever the leader says of the group, null if they need not. */
  private @Nullable String goesDown() {
    String wished = self.configuration().node().runner() ? null : "node.runner is false";
    return stopping != null ? stopping : wish.stopped() ? "koi stop" : wished;
  }

  private Tenure givesUp(Tenure tenure, Tenure.Standing standing, Moment now) {
    RunnerLease lease = tenure.lease();
    if (lease == null || standing == Tenure.Standing.AT_REST) {
      return tenure;
    }
    if (services.unconfirmed()) {
      // The guards cut for it. As long as nothing proves that it is demoted only time frees the group: no
      // RENEW leaves any more.
      return tenure.withLease(lease.end()).giveUp(GiveUp.UNFIT);
    }
    if (guards.ends(lease.epoch())) {
      return tenure.withLease(lease.end()).giveUp(GiveUp.LAPSED);
    }
    if (goesDown() != null) {
      return tenure.giveUp(GiveUp.STOPPING);
    }
    boolean surrendered = lease.epoch().equals(services.surrendered());
    boolean bare = standing == Tenure.Standing.MASTER && !services.anythingPromoted();
    boolean cannotBegin = bare && (!services.ready() || guards.refuse(lease.epoch()));
    boolean abandoned = guards.isAbandoned(lease, now);
    boolean unfit = services.failed() || surrendered || cannotBegin || abandoned;
    return unfit ? tenure.giveUp(GiveUp.UNFIT) : tenure;
  }

  /** R5: only a confirmed demotion makes an epoch dead; its word goes out when that is on disk. */
  private void release(Moment now) {
    Tenure tenure = memory.tenure(GROUP);
    RunnerLease lease = tenure.lease();
    boolean free = services.releasable() && guards.isFree();
    if (lease != null && !lease.isDisarmed() && tenure.givingUp() != null && free) {
      // R1: who cannot write it down releases nothing; then the lease runs out instead.
      keep(memory.isPrompt(now) ? tenure.release() : tenure.withLease(lease.end()));
    }
    if (!services.cleaning() && free) {
      keep(earlier.bury(memory.tenure(GROUP), now));
    }
  }

  private void keep(Tenure tenure) {
    if (tenure.offer() != null) {
      writeTraces();
    }
    memory.put(tenure);
  }

  private void writeTraces() {
    Set<String> leftovers = new TreeSet<>();
    self.configuration().node().guards().leftovers().forEach(left -> leftovers.add(left.name()));
    memory.markThisRun(new Traces(leftovers, services.promotable()));
  }
}
