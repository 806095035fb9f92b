package dev.koi.core.replica;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.lease.Goal;
import dev.koi.core.message.Message;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaReport.FinalAnswer;
import dev.koi.core.replication.ReplicaReport.State;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.HandoverObstacle;
import dev.koi.core.runner.ReplicaSnapshot;
import dev.koi.core.runner.ReplicatedService;
import dev.koi.core.runner.ReplicatedService.Stage;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when {@code position}, {@code follow} and {@code sync} run for the replicated service of
 * one group on this node, and what the leader is told of it. It works beside the group's {@code
 * GroupRunner}, which leaves the service alone while it is {@link #held}.
 *
 * <p>An agreed state without a holder is the request for a final position. A set whose master has
 * promoted is the request to follow.
 */
public final class ReplicaRunner {

  private static final Duration LONGEST_SYNC_WAIT = Duration.ofSeconds(5);
  private static final Duration LONGEST_FOLLOW_WAIT = Duration.ofSeconds(15);

  private final GroupName group;
  private final Replica self;
  private final List<ReplicaOutput> outputs = new ArrayList<>();
  private final ScriptSlot slot = new ScriptSlot(outputs::add, ScriptSlot.FIRST_ID);
  private final BackupRunner backups = new BackupRunner(outputs::add);
  private final LagMeter lag = new LagMeter();
  private final MasterContact contact = new MasterContact();
  private final LocalData data;
  private final StandbyRole standby;
  private final MonitorSchedule monitors = new MonitorSchedule();
  private final FinalCalls finals = new FinalCalls();
  private final ReadPermit reads = new ReadPermit();
  private final RetryTimer syncs = new RetryTimer();
  private final WakeTime wake = new WakeTime();
  private final Map<ReplicaAction, ServiceProblem> failures = new EnumMap<>(ReplicaAction.class);

  private @Nullable ReplicaConditions at;
  private Stage stage = Stage.DOWN;

  private boolean suspended;

  /** From the grant until the final call after the demotion; null on a standby. */
  private @Nullable MasterRole master;

  private @Nullable Long monitoredUnder;

  private Epoch seenEpoch = Epoch.NONE;
  private @Nullable ReplicaSet seenSet;

  /**
   * A runner that has run nothing yet.
   *
   * @param record from the state file
   * @param nonce differs from that of earlier runs
   */
  public ReplicaRunner(GroupName group, Replica self, DataRecord record, long nonce) {
    this.group = group;
    this.self = self;
    this.data = new LocalData(record);
    this.standby = new StandbyRole(nonce);
  }

  // Inputs. Each is followed by a step.

  /** A script has ended; it may be none of this runner's. */
  public void ended(long launch, Ending.Report report, Moment now) {
    finish(slot.ended(launch, report), now);
    backups.ended(launch, report, now);
  }

  /** A script has reported other progress than before; it may be none of this runner's. */
  public void progressed(long launch, String text, Moment now) {
    slot.progressed(launch, text, now);
    backups.progressed(launch, text, now);
  }

  /** A standby asks for the master's position. Returns the reply if that needs no step. */
  public Message.@Nullable PositionReply requested(NodeId from, Message.PositionRequest request) {
    if (master == null || !master.epoch().equals(request.epoch())) {
      return null;
    }
    if (request.nonce() != LagMeter.NONCE) {
      master.requested(from, request);
      return null;
    }
    Position last = data.position();
    return last == null ? null : new Message.PositionReply(group, LagMeter.NONCE, last);
  }

  /** Returns whether it needs a step. A position for the lag waits for the monitoring call. */
  public boolean replied(Message.PositionReply reply) {
    if (reply.nonce() == LagMeter.NONCE) {
      lag.masterIsAt(reply.position());
      if (standby.following != null && at != null) {
        contact.masterIsAt(
            standby.following.master().name(), reply.position(), at.wall().seconds());
      }
    } else if (standby.takes(reply)) {
      data.record(data.record().masterIsAt(reply.position()));
    }
    return reply.nonce() != LagMeter.NONCE;
  }

  /** The service has left koi on this node, so its data belongs to no epoch (SAFETY D10). */
  public void handedBack() {
    boolean keeps =
        seenSet != null && seenSet.master().equals(self) && seenSet.isOf(data.record().lineage());
    data.record(keeps ? DataRecord.NONE : DataRecord.LEFT_BEHIND);
  }

  /** Does what follows from the conditions and the time. Repeat it until it returns nothing. */
  public List<ReplicaOutput> step(ReplicaConditions next, Moment now) {
    if (suspended || next.goal().isSuspended()) {
      slot.suspended(!suspended, now);
    }
    suspended = next.goal().isSuspended();
    finish(slot.expire(now), now);
    // What a script's end has asked for comes first: it changes the conditions.
    if (outputs.isEmpty()) {
      at = next;
      wake.clear();
      if (!next.goal().isSuspended()) {
        decide(next, now);
        backups.step(isMaster(next) && next.mayRun() ? next.service() : null, next.wall(), now);
        observeReads(next, now);
      }
    }
    List<ReplicaOutput> result = List.copyOf(outputs);
    outputs.clear();
    return result;
  }

  private void decide(ReplicaConditions c, Moment now) {
    ReplicatedService service = c.service();
    if (service == null) {
      slot.interrupt(now);
      forgetService(now);
      master = null;
      finals.answer = null;
      failures.clear();
      return;
    }
    observeService(c, service, now);
    observeGroup(c.group(), now);
    decideRole(c, service);
    ReplicaTask running = slot.task();
    if (running != null && !isWanted(running, c, service)) {
      slot.interrupt(now);
    }
    if (!c.mayRun()) {
      return;
    }
    ReplicaTask task = nextTask(c, service, now);
    if (task != null
        && !(task instanceof ReplicaTask.Monitor)
        && slot.task() instanceof ReplicaTask.Monitor) {
      slot.interrupt(now);
    }
    if (task != null && slot.task() == null) {
      launch(service, task, now);
    }
    // A replica that has lost data counts again once it has reached what the master held after the
    // loss.
    if (data.record().isWipedAt(data.position())) {
      standby.askMaster(group, wake, now).ifPresent(outputs::add);
    }
    if (standby.isStatusDue(wake, now) && service.settings().has(ReplicaAction.SYNC)) {
      outputs.add(new ReplicaOutput.StatusDue(service.spec().name()));
    }
  }

  // What has changed.

  private void observeService(ReplicaConditions c, ReplicatedService service, Moment now) {
    boolean restarted = service.stage() == Stage.DOWN || service.stage() == Stage.CHECKING;
    if (service.stage() != stage && (restarted || service.stage() == Stage.DEMOTING)) {
      forgetService(now);
    }
    monitors.observe(service, stage, now);
    stage = service.stage();
    if (service.starting()) {
      failures.remove(ReplicaAction.POSITION);
      standby.startedSinceFollow = true;
    }
    if (standby.following != null && stage == Stage.NOT_READY) {
      log(
          false,
          service.spec().name() + " says that it does not replicate (status 93): following again");
      forgetService(now);
    } else if (standby.following != null && stage == Stage.READY) {
      standby.follows.reset();
    }
    if (c.goal() instanceof Goal.Rest) { // the administrator may change anything in maintenance
      finals.answer = null;
      finals.timer.reset();
      if (master != null) {
        master.forgetSync();
      }
    }
  }

  private void forgetService(Moment now) {
    standby.following = null;
    data.invalidate();
    finals.timer.reset();
    monitors.timer.reset();
    if (slot.task() instanceof ReplicaTask.Monitor) {
      slot.interrupt(now);
    }
  }

  private void observeGroup(@Nullable GroupState agreed, Moment now) {
    if (agreed == null) {
      return;
    }
    if (!agreed.epoch().equals(seenEpoch) || agreed.holder() == null) {
      failures.remove(ReplicaAction.FOLLOW);
      standby.follows.reset();
    }
    seenEpoch = agreed.epoch();
    if (standby.following != null && !standby.following.epoch().equals(seenEpoch)) {
      standby.following = null;
      data.invalidate();
    }
    ReplicaSet set = agreed.replicas();
    if (set != null
        && (seenSet == null || (set.version() != seenSet.version() && !set.isLike(seenSet)))) {
      monitors.timer.reset();
      syncs.reset();
    }
    if (seenSet != null && !isNamed(seenSet) && set != null && isNamed(set)) {
      standby.named(now);
    }
    seenSet = set == null ? seenSet : set;
  }

  private boolean isNamed(ReplicaSet set) {
    return set.sync().standbys().contains(self);
  }

  private void observeReads(ReplicaConditions c, Moment now) {
    if (master != null || c.service() == null || stage == Stage.DOWN) {
      reads.withdraw();
    } else {
      boolean known = standby.following != null && lag.isValid(now);
      reads.update(known ? lag.validUntil() : null, c.group(), wake, now);
    }
  }

  private void decideRole(ReplicaConditions c, ReplicatedService service) {
    if (master != null) {
      master.observe(service);
    }
    if (c.held().equals(Epoch.NONE)) {
      master = master != null && master.hasBegun() ? master : null;
      failures.remove(ReplicaAction.SYNC);
      return;
    }
    if (master == null || !master.epoch().equals(c.held())) {
      master = new MasterRole(c.held(), data);
      standby.following = null;
    }
    if (c.mayRun()) {
      boolean refused = master.refusal() != null;
      master.observeMembers(c.clusterMembers());
      master.decide(service, c.group() == null ? null : c.group().replicas(), c.durable());
      if (!refused && master.refusal() != null) {
        log(
            true,
            "Giving up epoch %s because of %s: %s"
                .formatted(c.held(), service.spec().name(), master.refusal()));
      }
    }
    finals.answer = master.hasBegun() ? null : finals.answer;
  }

  // What is to run.

  private boolean isWanted(ReplicaTask task, ReplicaConditions c, ReplicatedService service) {
    GroupState agreed = c.group();
    return c.mayRun()
        && switch (task) {
          case ReplicaTask.Monitor _ -> service.isStandby() || isMaster(c);
          case ReplicaTask.Sync _, ReplicaTask.Backup _ -> isMaster(c);
          case ReplicaTask.Follow follow ->
              c.goal() instanceof Goal.Up
                  && !service.spec().disabled()
                  && (agreed == null
                      || (agreed.holder() != null && agreed.epoch().equals(follow.epoch())));
          // A grant interrupts only a repetition: a first call is needed before promote and follow
          // too.
          case ReplicaTask.Final _ -> !data.isFinal() || agreed == null || agreed.holder() == null;
        };
  }

  private boolean isMaster(ReplicaConditions c) {
    return master != null
        && master.hasBegun()
        && c.held().equals(master.epoch())
        && stage == Stage.PROMOTED;
  }

  private @Nullable ReplicaTask nextTask(
      ReplicaConditions c, ReplicatedService service, Moment now) {
    if (master != null && isMaster(c)) {
      SyncAssignment sync = master.pendingSync();
      if (sync != null && wake.isDue(syncs, now)) {
        return master.syncTask(sync, c.clusterMembers());
      }
      boolean awaited =
          master.isPositionAwaited()
              && !failures.containsKey(ReplicaAction.POSITION)
              && !data.isEmptied();
      return awaited || wake.isDue(monitors.timer, now) ? new ReplicaTask.Monitor() : null;
    }
    Epoch vacancy = vacancyToAnswer(c, now);
    if (vacancy != null) {
      boolean free = !service.busy() && (service.isStandby() || stage == Stage.DOWN);
      return free ? new ReplicaTask.Final(vacancy) : null;
    }
    if (master != null || !service.isStandby() || !(c.goal() instanceof Goal.Up)) {
      return null;
    }
    if (standby.following != null) {
      return wake.isDue(monitors.timer, now) ? new ReplicaTask.Monitor() : null;
    }
    ReplicaTask.Follow follow = masterToFollow(c, service);
    if (follow == null || slot.task() != null || !wake.isDue(standby.follows, now)) {
      return null;
    }
    if (!data.isRead()) {
      return new ReplicaTask.Monitor();
    }
    data.record(data.record().beforeFollow(data.position()));
    return data.record().equals(c.durable()) && !service.busy() ? follow : null;
  }

  /** The ended epoch for which a final call is due; null if none is. */
  private @Nullable Epoch vacancyToAnswer(ReplicaConditions c, Moment now) {
    if (master != null) {
      // A demoted master takes no more writes, so it need not wait until its release is committed.
      if (master.hasBegun()) {
        return c.held().equals(Epoch.NONE) ? master.epoch() : null;
      }
      return master.needsFinal() ? finals.ended : null;
    }
    GroupState agreed = c.group();
    if (agreed == null || agreed.holder() != null) {
      return null;
    }
    boolean answered = finals.hasAnswered(agreed.epoch());
    return !answered || wake.isDue(finals.timer, now) ? agreed.epoch() : null;
  }

  private ReplicaTask.@Nullable Follow masterToFollow(
      ReplicaConditions c, ReplicatedService service) {
    GroupState agreed = c.group();
    ReplicaSet set = agreed == null ? null : agreed.replicas();
    if (agreed == null || set == null || agreed.holder() == null || agreed.recall() != null) {
      return null;
    }
    Epoch lineage = data.record().lineage();
    boolean outdated = lineage.isAfter(set.epoch()) || set.epoch().equals(finals.ended);
    return outdated
            || !set.mayFollow(agreed.epoch(), self, service.settings().has(ReplicaAction.SYNC))
        ? null
        : new ReplicaTask.Follow(set.epoch(), set.master(), set.mayLackWritesOf(lineage));
  }

  private void launch(ReplicatedService service, ReplicaTask task, Moment now) {
    ServiceName name = service.spec().name();
    monitors.scriptBegins();
    switch (task) {
      case ReplicaTask.Monitor _ -> {
        monitoredUnder = master == null ? null : master.monitorBegins();
        if (standby.following != null) {
          Message request =
              new Message.PositionRequest(group, standby.following.epoch(), LagMeter.NONCE);
          outputs.add(new ReplicaOutput.Send(standby.following.master().id(), request));
        }
      }
      case ReplicaTask.Backup _ -> {}
      case ReplicaTask.Final(Epoch vacancy) -> {
        finals.begin(vacancy);
        standby.following = null;
        master = master != null && master.hasBegun() ? null : master;
      }
      case ReplicaTask.Follow follow -> {
        finals.answer = null;
        data.invalidate();
        if (standby.startedSinceFollow) {
          failures.remove(ReplicaAction.FOLLOW);
          standby.startedSinceFollow = false;
        }
        if (!failures.containsKey(ReplicaAction.FOLLOW)) {
          log(false, "Running %s/follow: the master is %s".formatted(name, follow.master()));
        }
      }
      case ReplicaTask.Sync _ -> {
        if (master != null) {
          master.forgetSync();
        }
      }
    }
    slot.launch(service.spec(), task, now);
  }

  // The end of a script.

  private void finish(ScriptSlot.@Nullable Result result, Moment now) {
    ReplicaConditions c = at;
    ReplicatedService service = c == null ? null : c.service();
    if (result == null || c == null || service == null) {
      return;
    }
    ServiceName name = service.spec().name();
    ReplicaTask task = result.task();
    boolean changesStatus =
        task instanceof ReplicaTask.Follow
            || (task instanceof ReplicaTask.Final && stage == Stage.NOT_READY);
    if (changesStatus && service.isStandby()) {
      stage = Stage.CHECKING;
      outputs.add(new ReplicaOutput.Recheck(name));
    }
    if (result.outcome() == null) {
      if (task instanceof ReplicaTask.Follow) {
        log(false, "Interrupted " + name + "/follow");
      }
      return;
    }
    boolean good =
        task.action() == ReplicaAction.POSITION ? result.position() != null : result.succeeded();
    noteResult(name, task.action(), good ? null : result.failure());
    switch (task) {
      case ReplicaTask.Monitor _ -> {
        if (good && master != null && master.noteUnprotected(result.saysUnprotected())) {
          logProtection(name, result.saysUnprotected());
        }
        Position position = result.position();
        if (standby.following != null && position != null) {
          contact.standbyIsAt(position);
          lag.monitored(
              position, Objects.requireNonNullElse(result.readable(), position), c.interval(), now);
        }
        monitored(c, position, now);
      }
      case ReplicaTask.Backup _ -> {}
      case ReplicaTask.Final(Epoch vacancy) -> answered(name, vacancy, result, now);
      case ReplicaTask.Follow follow -> {
        standby.follows.backOff(now, LONGEST_FOLLOW_WAIT); // until its status agrees
        if (good) {
          followed(name, follow);
        }
      }
      case ReplicaTask.Sync(SyncAssignment sync, _, _) -> {
        if (good && master != null) {
          master.synced(sync);
          log(
              false,
              "%s acknowledges a write when %d of %s hold it"
                  .formatted(name, sync.count(), sync.names()));
        } else {
          syncs.backOff(now, LONGEST_SYNC_WAIT);
        }
      }
    }
  }

  private void logProtection(ServiceName name, boolean unprotected) {
    log(
        unprotected,
        unprotected
            ? name
                + " has acknowledged writes that its standbys may lack: a failover needs this node"
            : "The standbys of " + name + " hold all acknowledged writes again");
  }

  private void noteResult(ServiceName name, ReplicaAction action, @Nullable String failure) {
    if (failure == null) {
      failures.remove(action);
      return;
    }
    String text = name + "/" + action.word() + " failed: " + failure;
    String advice = "see the log there and fix the cause; it is tried again by itself";
    ServiceProblem problem =
        ServiceProblem.of(ProblemKind.REPLICA_SCRIPT_FAILED.of(text, advice).ofService(name))
            .from(failure);
    if (!problem.equals(failures.put(action, problem))) {
      log(true, text);
    }
  }

  private void monitored(ReplicaConditions c, @Nullable Position position, Moment now) {
    Position before = data.position();
    data.read(position, false, now);
    // SAFETY D3: every standby reaches the position of a master that has lost all its data.
    if (position != null && master != null && !data.isEmptied()) {
      outputs.addAll(master.monitored(monitoredUnder, position));
    }
    if (position != null
        && before != null
        && before.isAfter(position)
        && data.record().isWipedAt(position)) {
      standby.following = null; // it has lost data while it ran
    }
    ReplicaSet set = c.group() == null ? null : c.group().replicas();
    boolean read = position != null && !data.record().isWipedAt(position);
    monitors.ended(read && (set == null || !set.isChanging()), c.interval(), now);
  }

  private void answered(ServiceName name, Epoch vacancy, ScriptSlot.Result result, Moment now) {
    Position position = result.position();
    data.read(position, true, now);
    // Before the first grant nothing was acknowledged, and its data may still be replaced.
    boolean unused = seenSet == null && data.record().lineage().equals(Epoch.NONE);
    boolean wiped = unused ? data.record().lost() : data.record().isWipedAt(position);
    FinalAnswer next =
        new FinalAnswer(
            vacancy,
            position,
            position == null ? data.reached() : null,
            result.backlog(),
            result.version());
    if (finals.answered(next, wiped, now)) {
      String loss =
          wiped ? ", but it has lost data (it had reached " + data.record().mark() + ")" : "";
      String backlog = next.backlog() == 0 ? "" : ", with " + next.backlog() + " still to apply";
      log(wiped, "The final position of " + name + " is " + position + backlog + loss);
    }
  }

  private void followed(ServiceName name, ReplicaTask.Follow follow) {
    standby.followed(follow);
    data.record(data.record().followed(follow.epoch()));
    monitors.timer.reset();
    lag.reset();
    log(false, name + " follows " + follow.master());
  }

  private void log(boolean warning, String text) {
    outputs.add(new ReplicaOutput.Log(warning, text));
  }

  // What others ask.

  /** The service that the group's runner must leave alone; null if there is none. */
  public @Nullable ServiceName held() {
    ReplicatedService service = at == null ? null : at.service();
    if (at == null || service == null) {
      return null;
    }
    ReplicaTask running = slot.task();
    boolean exclusive = running != null && running.isExclusive();
    boolean asMaster =
        master != null && master.promotesWith() == null && !(at.goal() instanceof Goal.Cut);
    // After its demotion it is held for the final call, unless a status must come first.
    boolean unchecked = at.held().equals(Epoch.NONE) && stage == Stage.CHECKING;
    return exclusive || (asMaster && !unchecked) ? service.spec().name() : null;
  }

  /** The variables that {@code promote} of this service gets beside the usual ones. */
  public Map<String, String> promoteVariables(ServiceName name) {
    ReplicatedService service = at == null ? null : at.service();
    if (at == null || master == null || service == null || !service.spec().name().equals(name)) {
      return Map.of();
    }
    SyncAssignment sync = master.promotesWith();
    return sync == null ? Map.of() : master.syncTask(sync, at.clusterMembers()).variables();
  }

  /**
   * Whether this service is a standby whose master is recalled. It must not call itself unfit for
   * losing that master, which can take long to stop.
   */
  public boolean awaitsNextMaster(ServiceName name) {
    ReplicatedService service = at == null ? null : at.service();
    GroupState agreed = at == null ? null : at.group();
    return service != null
        && service.spec().name().equals(name)
        && agreed != null
        && agreed.recall() != null
        && !agreed.isHeldBy(self.id());
  }

  /** Whether this node must give back the epoch that it has taken. */
  public boolean mustResign(Epoch epoch) {
    return master != null && master.epoch().equals(epoch) && master.refusal() != null;
  }

  /** As it shall be on disk. */
  public DataRecord record() {
    return data.record();
  }

  /** Whether a script other than a monitoring call runs. */
  public boolean isWorking() {
    return !backups.isIdle()
        || (slot.task() != null && !(slot.task() instanceof ReplicaTask.Monitor));
  }

  /** Whether none of its scripts runs. */
  public boolean isIdle() {
    return slot.task() == null && backups.isIdle();
  }

  /**
   * How long the final call after a demotion, or a script that is being ended, may delay {@code
   * stop}.
   */
  public Duration longestDelayOfStop() {
    ReplicatedService service = at == null ? null : at.service();
    return service == null
        ? Duration.ZERO
        : ScriptSlot.longestRun(service.spec(), ReplicaAction.POSITION);
  }

  /** When a step is needed without an event; null if never. */
  public @Nullable Moment nextWake() {
    if (at != null && at.goal().isSuspended()) {
      return null;
    }
    return wake.orEarlier(slot.deadline(), backups.nextWake());
  }

  /** Whether it can serve reads. */
  public StandbyState standbyState(Moment now) {
    if (master != null) {
      return new StandbyState(StandbyState.Kind.MASTER, null);
    }
    boolean current = standby.following != null && stage == Stage.READY && lag.isValid(now);
    return !reads.isHeld()
        ? StandbyState.ABSENT
        : new StandbyState(
            current ? StandbyState.Kind.FOLLOWING : StandbyState.Kind.INTERRUPTED, lag.readable());
  }

  /** Null if the group has no replicated service. */
  public @Nullable ReplicaReport report(Moment now) {
    ReplicatedService service = at == null ? null : at.service();
    if (at == null || service == null) {
      return null;
    }
    ServiceOptions.Replicated settings = service.settings();
    State state = state(at);
    Position position = state == State.MASTER || state == State.FOLLOWING ? data.position() : null;
    return new ReplicaReport(
        new ReplicationPolicy(
            settings.syncReplicas(),
            settings.blockWithoutStandbys() || settings.otherZone() == OtherZone.REQUIRE,
            settings.has(ReplicaAction.SYNC),
            settings.promotable() && settings.synchronous() && !at.distant(),
            settings.maxFailoverLag(),
            settings.otherZone()),
        state,
        data.record().lineage(),
        position,
        finals.answer == null ? data.record().isWipedAt(position) : finals.wiped,
        state == State.MASTER && master != null ? master.applied() : null,
        finals.answer,
        state == State.FOLLOWING && lag.isValid(now) ? lag.received() : null,
        state == State.FOLLOWING ? lag.seconds(now) : null,
        service.facts());
  }

  private State state(ReplicaConditions c) {
    if (isMaster(c)) {
      return State.MASTER;
    }
    if (standby.following != null) {
      return c.durable().lineage().equals(standby.following.epoch())
          ? State.FOLLOWING
          : State.JOINING;
    }
    if (slot.task() instanceof ReplicaTask.Follow) {
      return State.JOINING;
    }
    return failures.containsKey(ReplicaAction.FOLLOW) ? State.FOLLOW_FAILED : State.IDLE;
  }

  /** The scripts whose last call failed, and the progress of the one that runs. */
  public List<ServiceProblem> problems() {
    List<ServiceProblem> all = new ArrayList<>();
    ReplicatedService service = at == null ? null : at.service();
    if (service == null || !service.starting()) {
      all.addAll(failures.values());
    }
    ReplicaTask task = slot.task();
    if (task instanceof ReplicaTask.Follow) { // a replica that is being copied may have no position
      all.remove(failures.get(ReplicaAction.POSITION));
    }
    if (service != null && task != null && slot.progress() != null) {
      String script = service.spec().name() + "/" + task.action().word();
      String text = script + " is in progress: " + slot.progress();
      all.add(
          ServiceProblem.of(
              ProblemKind.SCRIPT_IN_PROGRESS.of(text, "wait").ofService(service.spec().name())));
    }
    if (service != null) {
      all.addAll(backups.problems(service.spec().name()));
    }
    boolean cutOff = at != null && at.distant() && at.group() == null && master == null;
    String loss = at != null && cutOff ? contact.loss(at.wall().seconds()) : null;
    if (service != null && loss != null) {
      all.add(
          ServiceProblem.of(
              ProblemKind.DISTANT_COPY_CUT_OFF
                  .of(service.spec().name() + ": " + loss, "nothing, if the main site will return")
                  .ofService(service.spec().name())));
    }
    return all;
  }

  // Handover (SAFETY G7).

  /** Why it cannot be handed over now; null if it can. A monitoring call is no obstacle. */
  public @Nullable HandoverObstacle handoverObstacle() {
    if (!backups.isIdle()) {
      return HandoverObstacle.lasting(
          "`backup` of " + group + " is running", "wait until it has ended");
    }
    ReplicaTask task = slot.task();
    if (task != null && !(task instanceof ReplicaTask.Monitor)) {
      return HandoverObstacle.busy("`" + task.action().word() + "` of " + group + " is running");
    }
    return master != null && master.snapshot() == null
        ? HandoverObstacle.busy(group + " is changing its master or its synchronous standbys")
        : null;
  }

  /** Its role; null if a runner that has run nothing yet would do the same. */
  public @Nullable ReplicaSnapshot snapshot() {
    if (master != null) {
      return master.snapshot();
    }
    return standby.following == null
        ? null
        : new ReplicaSnapshot.Standby(standby.following.epoch(), standby.following.master());
  }

  /**
   * Continues in a predecessor's role, before the first step.
   *
   * @param held the epoch of the lease, {@link Epoch#NONE} without one
   */
  public void resume(ReplicaSnapshot role, Epoch held) {
    switch (role) {
      case ReplicaSnapshot.Master(long assignment) ->
          master = MasterRole.resume(held, data, assignment);
      case ReplicaSnapshot.Standby(Epoch epoch, Replica followed) ->
          standby.following = new ReplicaTask.Follow(epoch, followed, false);
    }
  }
}
