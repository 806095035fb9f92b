package dev.koi.node.runner;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GrantScope;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Traces;
import dev.koi.core.agreed.Wish;
import dev.koi.core.guard.Remains;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Goal;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.message.Action;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.replica.ReplicaRunner;
import dev.koi.core.replica.StandbyState;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.runner.CheckEvidence;
import dev.koi.core.runner.EarlyProbe;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.GroupAddress;
import dev.koi.core.runner.GroupRunner;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.RunnerAction;
import dev.koi.core.runner.RunnerHandover;
import dev.koi.core.runner.RunnerInput;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.RunnerStep;
import dev.koi.core.runner.ServerProcess;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.TimerStamps;
import dev.koi.core.service.DependencyState;
import dev.koi.core.service.VipAddress;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.tenure.HolderConditions;
import dev.koi.core.tenure.HolderConditions.Disk;
import dev.koi.core.tenure.Interruption;
import dev.koi.core.tenure.LeaseHolder;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.guarding.GuardSide;
import dev.koi.node.guarding.Watchmen;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Scripts;
import dev.koi.node.state.Before;
import dev.koi.node.state.Memory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one group on this node. It connects the group's {@link LeaseHolder} and {@link GroupRunner}
 * with its folder, its scripts, its guard cell and its entries in the state file. Standby ties,
 * disk fencing, roll-out steps, handover and reports have their own classes.
 */
final class GroupWorker implements WorkerState {

  /**
   * Lease, services and guards react to each other; what is left after this waits for the next
   * poll.
   */
  private static final int MAX_ITERATIONS = 4;

  private final Self self;
  private final GroupName group;
  private final long serial;
  private final Folders folders;
  private final Post post;
  private final Memory memory;
  private final Diary diary;
  private final GuardSide guards;
  private final Launching launching;
  private final ServiceWatchers watchers;
  private final boolean hasGuards;
  private final ReplicaWorker replication;
  private final Inheritance earlier;
  private final Shelf shelf;
  private final ReplicaTies ties;
  private final DiskFencing fencing;
  private final RolloutSteps rollout;
  private final GroupHandover handover;
  private final GroupReporter reporter;
  private final GroupSuspension suspension;
  private final TimerStamps timers = new TimerStamps();
  private final Map<ServiceName, Map<String, String>> dependencyVariables = new TreeMap<>();

  private GroupAssignment assignment;
  private GroupRunner runner;
  private LeaseHolder holder;
  private RunnerState services = RunnerState.begin();

  private @Nullable Orders orders;

  private boolean current;

  /** The service that {@link #services} was last told to leave alone. */
  private @Nullable ServiceName held;

  private DataRecord durableData;
  private boolean maintained;

  /** Why this node no longer runs the group as assigned; null while it does. */
  private @Nullable String withdrawal;

  private @Nullable String stopping;

  /** Whether the state file says that this run works on the group. */
  private boolean recorded;

  private List<ServiceSpec> inFolder = List.of();

  private List<ServiceSpec> copiesOfRemoved = List.of();
  private final OutputSecrets secrets;

  /** See {@link #isSettled}. */
  private boolean settled;

  /**
   * What is agreed about the group and this node.
   *
   * @param master the holder's name, null if there is none
   * @param maintained null: the leader has no quorum, so it cannot know
   * @param kind the class of the group's next grant
   */
  record Orders(
      GroupState state,
      @Nullable NodeName master,
      Wish wish,
      @Nullable Boolean maintained,
      int level,
      GroupClass kind) {}

  /**
   * A worker that does nothing before {@link #watch} and {@link #begin}.
   *
   * @param serial unique among the workers of this run
   * @param remains the processes that an earlier run left
   */
  GroupWorker(
      Self self,
      Ports ports,
      Post post,
      Memory memory,
      Diary diary,
      Watchmen watchmen,
      ClusterMembers members,
      Function<GroupName, StandbyState> standbys,
      Supplier<DiskAccess> registration,
      long serial,
      GroupAssignment assignment,
      Before before,
      Remains remains,
      Moment now) {
    this.self = self;
    this.group = assignment.settings().group();
    this.serial = serial;
    this.folders = ports.folders();
    this.secrets = new OutputSecrets(group, ports.scripts());
    this.post = post;
    this.memory = memory;
    this.diary = diary;
    this.assignment = assignment;
    this.runner = new GroupRunner(assignment.settings());
    Scripts scripts = new WorkerScripts(ports.scripts(), group, serial);
    this.guards =
        new GuardSide(group, assignment.guarded(), watchmen, scripts, diary, before, remains);
    this.suspension = new GroupSuspension(self, this, guards);
    this.launching =
        new Launching(
            scripts,
            ports.guards() != null,
            guards,
            group,
            diary.scripts(),
            new EarlyProbes(scripts),
            () -> orders == null ? 0 : orders.level(),
            this::leaseWaitMillis,
            this::peerVariables,
            this::distantVariables,
            suspension::baseTree,
            suspension::linkWaitMillis);
    this.hasGuards = ports.guards() != null;
    this.watchers = new ServiceWatchers(scripts);
    this.replication =
        new ReplicaWorker(self, group, post, memory, diary, launching, members, ports.clock());
    this.ties = new ReplicaTies(group, standbys, diary, this::isDistantTooEarly);
    this.durableData = memory.durableData(group);
    this.earlier = new Inheritance(before, now);
    this.shelf = new Shelf(diary);
    this.fencing = new DiskFencing(self, this, registration, guards, earlier, diary);
    this.rollout = new RolloutSteps(self, group, this, folders, launching.scripts(), replication);
    this.handover = new GroupHandover(self, group, serial, this, guards, replication, suspension);
    SelfReport report = new SelfReport(self, group, ports.clock(), diary);
    this.reporter =
        new GroupReporter(
            self,
            group,
            this,
            report,
            guards,
            earlier,
            replication,
            ties,
            fencing,
            rollout,
            suspension);
    this.maintained = memory.isMaintained(group);
    Tenure tenure = Tenure.begin(group, self.incarnation(), memory.durable(group));
    LeaseHolder.Inherited inherited =
        before.held() == null ? null : new LeaseHolder.Inherited(before.held(), self.electorWait());
    this.holder = LeaseHolder.begin(tenure, inherited, now);
    memory.mark(group, tenure.marks());
  }

  private Map<String, String> peerVariables(ServiceName service, Moment now) {
    for (ServiceSpec spec : inFolder) {
      if (spec.name().equals(service)) {
        Map<String, String> variables = new TreeMap<>(replication.linkVariables(spec, now));
        variables.putAll(
            spec.options().replication() == null
                ? timers.variables(spec.options())
                : replication.peerVariables(now));
        if (!spec.options().dependencies().isEmpty()) {
          variables.putAll(dependencyVariables.getOrDefault(service, Map.of()));
        }
        return Collections.unmodifiableMap(variables);
      }
    }
    return Map.of();
  }

  /** That of the current grant, or 0 without one. */
  private long leaseWaitMillis() {
    Holder granted = orders == null ? null : orders.state().holder();
    return granted == null ? 0 : granted.timing().electorWait().toMillis();
  }

  private Map<String, String> distantVariables(Moment now) {
    return replication.distantVariables(now);
  }

  long serial() {
    return serial;
  }

  private boolean isDistantTooEarly() {
    return self.isDistant() && orders != null && orders.level() < FeatureLevel.DISTANT_NODES;
  }

  ReplicaRunner replica() {
    return replication.runner();
  }

  TimerStamps timers() {
    return timers;
  }

  ReplicaTies ties() {
    return ties;
  }

  DiskFencing fencing() {
    return fencing;
  }

  RolloutSteps rollout() {
    return rollout;
  }

  GroupHandover handover() {
    return handover;
  }

  GroupReporter reporter() {
    return reporter;
  }

  @Override
  public GroupName group() {
    return group;
  }

  @Override
  public GroupAssignment assignment() {
    return assignment;
  }

  @Override
  public RunnerSettings settings() {
    return runner.settings();
  }

  @Override
  public LeaseHolder holder() {
    return holder;
  }

  @Override
  public RunnerState services() {
    return services;
  }

  @Override
  public List<ServiceSpec> inFolder() {
    return inFolder;
  }

  @Override
  public @Nullable Orders orders() {
    return orders;
  }

  @Override
  public boolean hearsLeader() {
    return current;
  }

  @Override
  public boolean isMaintained() {
    return maintained;
  }

  @Override
  public boolean isWithdrawn() {
    return withdrawal != null;
  }

  @Override
  public boolean isStopping() {
    return stopping != null;
  }

  @Override
  public boolean isReleased() {
    return holder.isFree() && (orders == null || !orders.state().isHeldBy(self.id()));
  }

  // Life cycle.

  /** Asks for the group's services. */
  void watch() {
    Folders.Source source = assignment.source();
    if (source != null && self.isRunner()) {
      folders.watch(group, source);
    }
  }

  /** What an unclean run left behind is taken down before anything else (SAFETY R7). */
  void begin(Moment now) {
    memory.latched(group, guards.ended());
    if (earlier.isUnclean()) {
      feed(new RunnerInput.Clean(), now);
    }
  }

  /** Continues what a predecessor handed over, before any other input. */
  void resume(GroupSnapshot snapshot, List<ServiceSpec> found, Moment now) {
    RunnerHandover.Resumed resumed = RunnerHandover.resume(snapshot, found);
    services = resumed.state();
    resumed.adopted().forEach(launching.scripts()::adopt);
    recorded = !snapshot.services().isEmpty();
    guards.resume(snapshot);
    suspension.resume(snapshot);
    GroupSnapshot.HeldLease lease = snapshot.lease();
    if (lease != null) {
      holder = LeaseHolder.begin(holder.tenure().withLease(lease.resume(now)), null, now);
    }
    if (snapshot.replica() != null) {
      replica().resume(snapshot.replica(), lease == null ? Epoch.NONE : lease.epoch());
    }
  }

  /**
   * Applies other settings in place; scripts that run keep their time-outs. Returns whether any
   * changed.
   */
  boolean assign(GroupAssignment next) {
    if (withdrawal == null && next.equals(assignment)) {
      return false;
    }
    boolean moved = !Objects.equals(next.source(), assignment.source());
    withdrawal = null;
    assignment = next;
    runner = new GroupRunner(next.settings());
    guards.configure(next.guarded());
    if (moved) {
      watch();
    }
    return true;
  }

  /** Demotes, releases and stops the group. Returns whether that is new. */
  boolean withdraw(String why) {
    boolean news = withdrawal == null;
    withdrawal = why;
    return news;
  }

  /** The daemon stops. */
  void stop(String why) {
    stopping = why;
  }

  /** Whether it was withdrawn and is done with that. */
  boolean isRetired() {
    return withdrawal != null && isVacated();
  }

  /** Whether nothing of the group runs or is held here, and the leader knows. */
  private boolean isVacated() {
    boolean named = orders != null && orders.state().isHeldBy(self.id());
    return !named && isDown() && holder.tenure().marks().equals(holder.tenure().durable());
  }

  /** In maintenance, services may run that this daemon knows nothing of. */
  private boolean isDown() {
    boolean untouched = services.found() ? services.services().isEmpty() : !services.cleaning();
    return holder.isFree()
        && services.idle()
        && replica().isIdle()
        && isClean()
        && guards.isFree()
        && (!maintained || untouched);
  }

  /** Ends the watch and the group's record in the state file. */
  void close() {
    folders.unwatch(group);
    memory.markCleanedUp(group);
  }

  // Inputs.

  /** Takes what the leader says, and returns whether it is new. */
  boolean told(Orders next, Moment now) {
    Orders before = orders;
    if (next.equals(before)) {
      return false;
    }
    Boolean rests = next.maintained();
    if (rests != null) {
      if (rests && !maintained && holder.lease() != null) {
        writeTraces(); // services may have joined since the grant; outside maintenance the guards
        // know them
      }
      maintained = rests;
    }
    orders = next;
    if (self.isRunner()) {
      Holder granted = next.state().holder();
      if (granted != null) {
        guards.terms().compare(granted.timing());
      }
      if (before != null && next.wish().recoveries() > before.wish().recoveries()) {
        recover(now);
      }
      if (isSuccessor(next) && !isSuccessor(before)) {
        launching.probes().start(EarlyProbe.of(services, runner.settings()), watcherPlace());
      }
    }
    return true;
  }

  private void recover(Moment now) {
    guards.recover();
    feed(new RunnerInput.Recover(), now);
  }

  /** Not with a gateway, where probes decide which node may be master (SAFETY P10). */
  private boolean isSuccessor(@Nullable Orders told) {
    return told != null
        && !maintained
        && self.configuration().cluster().gateway() == null
        && EarlyProbe.isDue(told.state(), self.id());
  }

  /** How long this answer took; null if it answers no renewal of this worker. */
  @Nullable Duration roundTrip(Lease lease, Moment now) {
    return holder.roundTrip(lease, now);
  }

  /**
   * Takes an answer, and returns whether it needs an evaluation. That of a settled master needs
   * none.
   */
  @SuppressWarnings("ReferenceEquality")
  boolean answered(Lease lease, Moment now) {
    RunnerLease before = holder.lease();
    LeaseHolder next = holder.answered(lease, lease.pinned() && suspension.mayDisarm(now), now);
    RunnerLease after = next.lease();
    if (next == holder || before == null || after == null) {
      return false;
    }
    holder = next;
    guards.renewed(after);
    return suspension.renewed(before, after, now)
        || !settled
        || lease.contested()
        || (lease.pinned() && !after.isDisarmed())
        || after.arming() != before.arming();
  }

  void revoked(Revoked word) {
    GiveUp before = givingUp();
    keep(holder.revoked(word));
    if (before != givingUp()) {
      diary.note(new HolderReason.Revoked(word.group(), word.epoch(), word.current()));
    }
  }

  /** The state file was saved. Returns whether the group's marks on disk have changed. */
  @SuppressWarnings("ReferenceEquality")
  boolean saved(Moment now) {
    LeaseHolder before = holder;
    holder = holder.saw(memory.marks(group).highest()).saved(memory.durable(group), now);
    DataRecord dataBefore = durableData;
    durableData = memory.durableData(group);
    return holder != before || !durableData.equals(dataBefore);
  }

  /** The daemon did not run for this long. */
  void paused(Duration gap, Moment now) {
    holder = holder.paused(gap, now);
  }

  /** The daemon has stood still for so long that a check could fail by it. */
  void repeatChecks(Moment now) {
    if (RunnerHandover.isChecking(services)) {
      feed(new RunnerInput.Paused(), now);
    }
  }

  void look(Event.Look look, Moment now) {
    if (look instanceof Event.Found found) {
      copiesOfRemoved = found.copiesOfRemoved();
      reporter.found(found);
      secrets.found(found);
      found.services().forEach(service -> launching.scripts().changed(service.folder()));
    }
    List<ServiceSpec> found = shelf.look(look);
    boolean resumes = rollout.scanned();
    if (found != null || (resumes && services.found())) {
      found(found == null ? inFolder : found, now);
    }
    if (resumes) {
      if (rollout.clearsFailures() && services.failed()) {
        recover(now);
      }
      rollout.reload(service -> feed(new RunnerInput.WatcherEnded(service), now), now);
    }
  }

  private void found(List<ServiceSpec> read, Moment now) {
    inFolder = read;
    ties.found(read);
    List<ServiceSpec> folder = rollout.visible(read);
    Folders.Source source = assignment.source();
    List<ServiceSpec> all = earlier.withMissing(folder, source == null ? "" : source.folder());
    feed(new RunnerInput.Found(all, copiesOfRemoved), now);
    if (!all.equals(folder)) {
      feed(new RunnerInput.Found(folder), now);
    }
    if (holder.lease() != null && !services.leftovers().isEmpty()) {
      writeTraces(); // a service that joins now may add an address
    }
  }

  /** A script has ended, or a program that removes a leftover. */
  void ended(Event.Ended end, Moment now) {
    if (launching.probes().began(end.launch())) {
      return;
    }
    Ending.Report shown = secrets.hidden(end.report());
    ServiceName reloaded = rollout.ended(end.launch(), shown);
    ServiceName watched = reloaded == null ? watchers.ended(end.launch()) : reloaded;
    if (watched != null) {
      feed(new RunnerInput.WatcherEnded(watched), now);
      return;
    }
    if (!guards.removed(end, now)) {
      diary.scripts().ended(group, end.launch(), shown, now);
      boolean hasOtherMaster = holder.lease() == null && orders != null && orders.master() != null;
      timers.printed(end.report().lastLines(), hasOtherMaster);
      boolean answers = shown.ending().equals(new Ending.Exited(0)); // such as a position
      replica().ended(end.launch(), answers ? end.report() : shown, now);
      if (shown.ending().equals(new Ending.Exited(1)) && suspension.excusesFailure(end.launch())) {
        feed(new RunnerInput.Excused(end.launch()), now);
      }
      feed(new RunnerInput.Ended(end.launch(), shown, serverAfter(end, now)), now);
    }
  }

  private ServerProcess.State serverAfter(Event.Ended end, Moment now) {
    ServerProcess server = CheckEvidence.inDoubt(services, end.launch(), end.report().ending());
    return server == null
        ? ServerProcess.State.NOT_RUNNING
        : launching.scripts().lookAt(server.pid(), now.since(server.since()));
  }

  void progressed(long launch, String printed, Moment now) {
    if (launching.probes().began(launch)) {
      launching.probes().unanswered(launch, now);
      return;
    }
    String text = secrets.hidden(printed);
    replica().progressed(launch, text, now);
    rollout.progressed(launch, text, now);
    feed(new RunnerInput.Progressed(launch, text), now);
  }

  void checkNow(ServiceName service, Moment now) {
    feed(new RunnerInput.StatusDue(service), now);
  }

  void setDependencyVariables(ServiceName service, Map<String, String> variables) {
    dependencyVariables.put(service, variables);
  }

  void told(ServiceName service, DependencyState state, Moment now) {
    feed(new RunnerInput.Dependency(service, state), now);
  }

  void diskStalled(long launch, Moment now) {
    feed(new RunnerInput.DiskStalled(launch), now);
  }

  void surveyed(long ticket, Set<Long> alive, Moment now) {
    feed(new RunnerInput.Surveyed(ticket, alive), now);
  }

  void guardSaid(GuardWord word, Moment now) {
    Boolean confirmed = guards.word(word, now);
    if (confirmed != null) {
      suspension.update(now);
      boolean spared = confirmed && guards.hasEndedSuspension();
      feed(spared ? new RunnerInput.SuspensionEnded() : new RunnerInput.TakenDown(confirmed), now);
    }
  }

  void left(Event.Left answer) {
    guards.left(answer, services);
  }

  void beginUpdate(GroupChange change, Map<String, String> variables, Moment now) {
    rollout.begin(change, variables);
    if (services.found()) {
      found(inFolder, now);
    }
  }

  void resumeUpdate(boolean written) {
    rollout.filesReplaced(written);
    watch();
  }

  // Evaluation.

  /**
   * Does everything that follows from the inputs and the time, except renewing.
   *
   * @param current whether the orders are those of a leader that is heard now
   * @param electors all that are known
   */
  @SuppressWarnings("ReferenceEquality") // both state machines return the same object for no change
  void evaluate(boolean current, List<Peer> electors, Moment now) {
    this.current = current;
    holder = holder.saw(memory.marks(group).highest());
    if (!self.isRunner()) {
      settled = true;
      return;
    }
    boolean unneeded = assignment.optional() || withdrawal != null;
    if (!services.found() && (assignment.source() == null || (unneeded && shelf.isMissing()))) {
      found(List.of(), now);
    }
    suspension.update(now);
    HolderConditions at = conditions(now);
    boolean changed = true;
    for (int i = 0; changed && i < MAX_ITERATIONS; i++) {
      Tenure tenureBefore = holder.tenure();
      RunnerState servicesBefore = services;
      HolderConditions before = at;
      at = advance(current, at, now);
      changed = holder.tenure() != tenureBefore || services != servicesBefore || !at.equals(before);
    }
    TimerRelay.announce(group, timers, electors, post, now);
    send(holder.announceRelease(electors, stopping != null, now), now);
    send(holder.announceUnconfirmed(electors, at, self.heartbeat(), now), now);
    record();
    if (isAbsent()) {
      guards.vacate();
    }
    if (!services.goal().isSuspended()) {
      rollout.advance(now);
    }
    settled = !changed && !rollout.isUnderWay() && needsNoPolling(at, now);
  }

  private HolderConditions advance(boolean current, HolderConditions before, Moment now) {
    HolderConditions at = before;
    if (current && orders != null) {
      Holder granted = orders.state().holder();
      keep(holder.told(orders.state(), granted == null || accepts(granted, now), at, now));
    }
    if (assignment.conflict() != null && assignment.conflict().endsLease() && !maintained) {
      keep(holder.resign());
    }
    replicate(now);
    RunnerLease lease = holder.lease();
    if (lease != null
        && !maintained
        && (replica().mustResign(lease.epoch()) || fencing.mustLeave())) {
      keep(holder.resign());
    }
    if (lease != null && !maintained && givingUp() == null && ties.mustLeave()) {
      keep(holder.followStandby());
    }
    if (lease != null && suspension.isHopeless(lease)) {
      keep(holder.abandon());
    }
    keep(holder.tick(at, now));
    earlier.look(services, maintained);
    boolean inhabited = guards.isInhabited(holder.tenure(), services);
    if (inhabited != services.inhabited()) {
      feed(new RunnerInput.Tree(inhabited), now);
      at = conditions(now);
    }
    Moment wake = services.nextWake(now);
    if (!holder.goal(at, now).equals(services.goal()) || (wake != null && !now.isBefore(wake))) {
      feed(new RunnerInput.Tick(), now);
    }
    suspension.update(now);
    guards.step(holder.tenure(), services, runner, now);
    at = conditions(now);
    keep(holder.release(at, now));
    return at;
  }

  /**
   * Whether this node can keep the grant's timing, and promotes nothing outside its scope (E9,
   * E10).
   */
  private boolean accepts(Holder granted, Moment now) {
    boolean alone =
        !GroupAssignments.isNamed(group) && !assignment.optional(); // no other group exists
    GrantScope scope = alone ? null : granted.scope();
    boolean covered =
        scope == null
            || assignment.guarded().leftovers().stream()
                .allMatch(l -> scope.resources().contains(l.key()));
    return covered
        && assignment.conflict() == null
        && replication.isAble()
        && (holder.lease() != null || (ties.exclusion(false) == null && fencing.access().mayTake()))
        && guards.terms().accept(granted.timing(), now);
  }

  /** Whether the settings that its services run with have the route with this key. */
  boolean hasRoute(String key) {
    return services.routes().stream().anyMatch(route -> route.key().equals(key));
  }

  @Nullable GroupAddress address(Predicate<VipAddress> usable) {
    return GroupAddress.of(services, usable);
  }

  /** A new watcher of a virtual IP repeats its announcements. */
  void announceAddresses(Moment now) {
    watchers.restart();
    watchers.update(services, this::watcherPlace, now);
  }

  /** Whether only an event or {@link #deadline} can change anything; else it must be polled. */
  boolean isSettled() {
    return settled;
  }

  private boolean needsNoPolling(HolderConditions at, Moment now) {
    Tenure tenure = holder.tenure();
    RunnerLease lease = tenure.lease();
    boolean resting = services.goal() instanceof Goal.Rest;
    boolean steady =
        lease == null
            ? isReleased()
            : lease.isDisarmed()
                || (services.isMaster()
                    && services.goal() instanceof Goal.Master goal
                    && goal.mayBegin());
    return steady
        && interruption().equals(Interruption.NONE)
        && !at.services().unconfirmed()
        && guards.isSteady(resting, now);
  }

  /** When it must be evaluated at the latest, apart from polling; null: only on an event. */
  @Nullable Moment deadline(Moment now) {
    if (!self.isRunner()) {
      return null;
    }
    Moment next = earliest(services.nextWake(now), holder.deadline(now));
    next = earliest(next, earlier.awaitsWord(orders != null, now) ? earlier.patience() : null);
    next = earliest(next, replica().nextWake());
    next = earliest(next, reporter.nextChange(now));
    return earliest(next, guards.nextWake());
  }

  private static @Nullable Moment earliest(@Nullable Moment a, @Nullable Moment b) {
    return a == null || (b != null && b.isBefore(a)) ? b : a;
  }

  @Override
  public HolderConditions conditions(Moment now) {
    boolean seenLeader = orders != null;
    Disk disk =
        memory.isPrompt(now) ? Disk.PROMPT : memory.failure() == null ? Disk.SLOW : Disk.FAILED;
    return new HolderConditions(
        new HolderConditions.Intent(
            maintained, earlier.awaitsWord(seenLeader, now), goesDown(), seenLeader),
        services.conditions(),
        guards.health(holder.lease(), now),
        disk);
  }

  /** Why the services must be down whatever is granted; null if they need not. */
  private @Nullable String goesDown() {
    if (stopping != null) {
      return stopping;
    }
    if (orders != null && orders.wish().stopped()) {
      return "koi stop";
    }
    if (!self.configuration().node().runner()) {
      return "node.runner is false";
    }
    if (rollout.stopsGroup()) {
      return "a roll-out changes its services";
    }
    return withdrawal == null && isDormant() ? group + " has no services on this node" : withdrawal;
  }

  private boolean isDormant() {
    return assignment.optional()
        && !rollout.isIncomplete()
        && (services.found() ? services.services().isEmpty() : shelf.failure() == null);
  }

  private void feed(RunnerInput input, Moment now) {
    step(input, now);
    replicate(now);
  }

  /**
   * Lets the replicated service's runner and the group's take turns, until neither has more to do.
   */
  private void replicate(Moment now) {
    while (replication.look(services)) {
      boolean stays =
          current && stopping == null && withdrawal == null && !rollout.excludesPositions();
      Goal goal = holder.goal(conditions(now), now);
      RunnerInput input =
          replication.step(
              new ReplicaWorker.Context(
                  services, runner.settings(), goal, holder.tenure(), orders, stays),
              now);
      if (input == null && Objects.equals(held, replica().held())) {
        return;
      }
      held = replica().held();
      step(input == null ? new RunnerInput.Tick() : input, now);
    }
  }

  private void step(RunnerInput input, Moment now) {
    suspension.update(now);
    RunnerStep step = runner.step(services, input, holder.goal(conditions(now), now), held, now);
    services = step.state();
    for (RunnerAction action : step.actions()) {
      if (action instanceof RunnerAction.Launch launch && launch.action() == Action.START) {
        suspension.starts(launch.service());
      }
    }
    suspension.update(now);
    watchers.update(services, this::watcherPlace, now);
    for (RunnerReason reason : step.reasons()) {
      if (!rollout.causes(reason)) {
        diary.note(reason, group);
      }
    }
    NodeName master = orders == null ? null : orders.master();
    boolean fence = orders != null && orders.state().needsFenceBy(self.id());
    step.actions()
        .forEach(action -> launching.act(action, holder.tenure(), master, fence, replica(), now));
  }

  /** Watchers run in the base tree, as status does. */
  @Override
  public Scripts.@Nullable Place watcherPlace() {
    return placeIn(Scripts.Tree.BASE);
  }

  @Override
  public Scripts.@Nullable Place place(ServiceName service) {
    return placeIn(suspension.baseTree(service));
  }

  @Override
  public Interruption interruption() {
    return suspension.interruption();
  }

  private Scripts.@Nullable Place placeIn(Scripts.Tree tree) {
    RunnerLease lease = holder.lease();
    Epoch epoch = lease == null ? holder.tenure().marks().dead().next() : lease.epoch();
    return hasGuards ? new Scripts.Place(group, tree, epoch.max(guards.ended().next())) : null;
  }

  @SuppressWarnings("ReferenceEquality")
  private void keep(LeaseHolder next) {
    boolean marked = next.tenure().marks() != holder.tenure().marks();
    holder = next;
    if (next.tenure().offer() != null) {
      writeTraces();
    }
    if (marked) {
      memory.mark(group, next.tenure().marks());
    }
  }

  private void send(LeaseHolder.Step step, Moment now) {
    holder = step.next();
    for (LeaseHolder.Send send : step.sends()) {
      post.to(send.to(), send.message(), now);
    }
  }

  /** A named group is recorded while its services may run, so that a later run finds its folder. */
  private void record() {
    if (!GroupAssignments.isNamed(group) || holder.inherited() != null || services.cleaning()) {
      return;
    }
    if (stopping != null && isDown()) {
      recorded = false;
      memory.markCleanedUp(group);
    } else if (!recorded && !services.services().isEmpty()) {
      writeTraces();
    }
  }

  private void writeTraces() {
    Folders.Source source = assignment.source();
    if (source != null) {
      Set<String> leftovers = new TreeSet<>();
      assignment.guarded().leftovers().forEach(left -> leftovers.add(left.name()));
      services.leftovers().forEach(left -> leftovers.add(left.name()));
      memory.markThisRun(
          group, new Traces(leftovers, services.promotable(), source.folder(), source.type()));
      recorded = true;
    }
  }

  // Renewals.

  /**
   * Null: not at all, or not before the guards hold the epoch again after maintenance (SAFETY M3).
   */
  @Nullable Moment renewAt(Duration retry) {
    RunnerLease lease = holder.lease();
    return lease != null && guards.backs(lease) ? holder.renewAt(retry) : null;
  }

  boolean isAnswered() {
    return holder.isAnswered();
  }

  /** Whether Lsoft has passed. After a suspend that is so before the deadline comes. */
  boolean hasLapsed(Moment now) {
    RunnerLease lease = holder.lease();
    if (lease == null || lease.isDisarmed()) {
      return false;
    }
    return switch (lease.stage(now)) {
      case ASKING, LIVE -> false;
      case LAPSED, OVER -> true;
    };
  }

  void renew(long nonce, @Nullable NodeId leader, List<Peer> electors, Moment now) {
    send(holder.renew(nonce, leader, electors, now), now);
  }

  // What others ask.

  @Override
  public boolean isAbsent() {
    return (withdrawal != null || isDormant()) && isVacated();
  }

  /** Why the folder cannot be read; null if it can, or is not needed. */
  @Nullable String folderFailure() {
    return isAbsent() ? null : shelf.failure();
  }

  /** Whether a clean stop is over: all is down and the leader knows. */
  boolean isDone() {
    Tenure tenure = holder.tenure();
    boolean free = tenure.lease() == null && tenure.offer() == null && tenure.word() == null;
    boolean resting = services.goal() instanceof Goal.Rest && maintained; // all stays as it is
    boolean unknown = services.cleaning() && holder.inherited() == null; // no folder was read
    return !self.isRunner() || resting || unknown || (free && isIdle() && isClean());
  }

  /** Whether everything is down, though a demotion may be unconfirmed. */
  boolean isIdle() {
    return !self.isRunner() || (services.idle() && replica().isIdle());
  }

  boolean isClean() {
    return !self.isRunner() || (services.releasable() && guards.isCleared());
  }

  /** Whether the guards have nothing to end. */
  boolean isUnguarded() {
    return guards.isUnarmed();
  }

  /** How long its scripts may take to demote and stop, with a margin for each rank of services. */
  Duration longestStop(Duration margin) {
    Duration each = services.longestTakeDown(runner.settings()).plus(margin);
    return each.multipliedBy(services.ranks()).plus(replica().longestDelayOfStop());
  }
}
