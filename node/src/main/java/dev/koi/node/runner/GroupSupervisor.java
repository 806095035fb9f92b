package dev.koi.node.runner;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.RunnerScope;
import dev.koi.core.guard.Remains;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.PositionReply;
import dev.koi.core.message.Message.PositionRequest;
import dev.koi.core.message.Message.Revoked;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.replica.StandbyState;
import dev.koi.core.runner.GroupAddress;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.HandoverObstacle;
import dev.koi.core.runner.Session;
import dev.koi.core.runner.TrackedAddresses;
import dev.koi.core.service.VipAddress;
import dev.koi.core.status.Groups;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.DelayRecorder;
import dev.koi.node.events.Diary;
import dev.koi.node.guarding.Watchmen;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Ports;
import dev.koi.node.state.Before;
import dev.koi.node.state.EarlierRun;
import dev.koi.node.state.Memory;
import dev.koi.wire.api.LeaseView;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one {@link GroupWorker} for each group that this node runs or must clean up, and routes
 * events to them. An event marks the workers that it affects as dirty, and only those are
 * evaluated. A worker in transition is also polled with the heartbeat; a settled one costs nothing
 * but its renewals.
 */
public final class GroupSupervisor {

  /** An idle daemon wakes much more often. */
  private static final Duration LONG_PAUSE = Duration.ofSeconds(3);

  private final Self self;
  private final Ports ports;
  private final Post post;
  private final Memory memory;
  private final Diary diary;
  private final DelayRecorder delays;
  private final Watchmen watchmen;
  private final Function<NodeId, NodeName> names;
  private final ClusterMembers members;

  private final Map<GroupName, GroupWorker> workers = new LinkedHashMap<>();
  private final Map<Long, GroupWorker> bySerial = new HashMap<>();
  private final SequencedSet<GroupWorker> dirty = new LinkedHashSet<>();
  private final Set<GroupWorker> unsettled = new LinkedHashSet<>();
  private final DeadlineQueue<GroupWorker> deadlines = new DeadlineQueue<>();
  private final RenewalScheduler renewals = new RenewalScheduler();
  private final GroupReports reports = new GroupReports();
  private final Map<GroupName, StandbyState> standbys = new HashMap<>();
  private final ApartGroups apart = new ApartGroups();
  private final ServiceClaims claims;
  private final DiskRegistrar registrar;

  private BiConsumer<GroupName, TrackedAddresses> addressObserver = (_, _) -> {};
  private long nextSerial;
  private long evaluations;
  private GroupAssignments assignments;

  /** What a leader said last; null before the first. */
  private @Nullable Agreed agreed;

  /** Whether {@link #agreed} may lack other groups, because it came before a disk fence did. */
  private boolean partial;

  private boolean quorate;
  private boolean hearsLeader;
  private @Nullable NodeConditions conditions;
  private @Nullable String stopping;
  private Moment running;
  private Moment polled;

  /** What every worker depends on: when it changes, all are evaluated. */
  private record NodeConditions(
      boolean hearsLeader,
      boolean diskPrompt,
      boolean diskFailed,
      boolean guardsComplete,
      boolean cgroups,
      @Nullable Watchdog device,
      long ticketRevision) {}

  /**
   * Creates the workers of {@code default} and of every group that the run before left something
   * of.
   *
   * @param loaded the state file as that run left it
   */
  public GroupSupervisor(
      Self self,
      Ports ports,
      Post post,
      Memory memory,
      Diary diary,
      DelayRecorder delays,
      Watchmen watchmen,
      Function<NodeId, NodeName> names,
      ClusterMembers members,
      DurableState loaded) {
    this.self = self;
    this.ports = ports;
    this.post = post;
    this.memory = memory;
    this.diary = diary;
    this.delays = delays;
    this.watchmen = watchmen;
    this.names = names;
    this.members = members;
    this.claims = new ServiceClaims(self, reports, workers.values());
    this.registrar = new DiskRegistrar(self, ports.scripts(), diary);
    this.running = self.began();
    this.polled = self.began();
    apart.configure(self.configuration().groups());
    Handovers.Predecessor predecessor = ports.handovers().predecessor();
    if (predecessor != null) {
      this.assignments = assignments(predecessor.state().agreed().spec());
      addResumed(predecessor);
      return;
    }
    this.assignments = assignments(ClusterSpec.INITIAL);
    recover(GroupName.DEFAULT, loaded);
    SortedSet<GroupName> recorded = new TreeSet<>(EarlierRun.groups(loaded));
    Guards guards = ports.guards();
    if (guards != null) {
      guards.earlier().stream()
          .filter(cell -> cell.armed() && !cell.isEnded())
          .forEach(cell -> recorded.add(cell.group()));
    }
    recorded.remove(GroupName.DEFAULT);
    if (self.isRunner()) {
      recorded.forEach(group -> recover(group, loaded));
    }
  }

  private void addResumed(Handovers.Predecessor predecessor) {
    Moment now = self.began();
    add(assignments.ofDefault(), Before.CLEAN, Remains.NONE, now);
    for (GroupSnapshot snapshot : predecessor.state().groups()) {
      GroupName group = snapshot.group();
      GroupAssignment named = GroupAssignments.isNamed(group) ? assignments.ofNamed(group) : null;
      GroupWorker worker =
          named == null ? workers.get(group) : add(named, Before.CLEAN, Remains.NONE, now);
      Folders.Source source = worker == null ? null : worker.assignment().source();
      if (worker == null || source == null || !source.folder().equals(snapshot.folder().path())) {
        throw new IllegalStateException(
            "group " + group + " is configured otherwise than in the old daemon");
      }
      Event.Found found = predecessor.folders().get(group);
      worker.resume(snapshot, found == null ? List.of() : found.services(), now);
    }
    long id = 0;
    for (Session session : predecessor.state().otherSessions()) {
      ports.scripts().adopt(--id, session); // only so that its output is still logged
    }
  }

  /**
   * In place of {@link #begin} in a successor. The workers go by the predecessor's last orders
   * until a leader is heard: without orders they would stop their services.
   */
  public void resume(Handovers.Predecessor predecessor, Moment now) {
    Agreed state = predecessor.state().agreed();
    agreed = state;
    reassign(state.spec());
    distribute(state, now);
    predecessor.folders().values().forEach(found -> look(found.withComplaints(List.of()), now));
  }

  /** Why the groups cannot be handed over now; null if they can. One that lasts is named first. */
  public @Nullable HandoverObstacle handoverObstacle(Moment now) {
    HandoverObstacle passing =
        dirty.isEmpty() ? null : HandoverObstacle.busy("the groups keep changing");
    if (registrar.isRegistering()) {
      passing = HandoverObstacle.busy("this node registers with the shared disk");
    }
    for (GroupWorker worker : workers.values()) {
      HandoverObstacle obstacle = worker.handover().obstacle(now);
      if (obstacle != null && !obstacle.passing()) {
        return obstacle;
      }
      passing = obstacle == null ? passing : obstacle;
    }
    return passing;
  }

  /** Whether a status or a monitoring call runs. */
  public boolean isChecking() {
    return registrar.isRunning()
        || workers.values().stream().anyMatch(worker -> worker.handover().isChecking());
  }

  /** Whether this script belongs to a settled group in which only periodic checks run. */
  public boolean isPeriodicCheck(long launch) {
    GroupWorker worker = WorkerScripts.isOfWorker(launch) ? ownerOf(launch) : null;
    return worker != null
        && worker.isSettled()
        && worker.handover().isChecking()
        && !worker.services().isWorking()
        && !worker.replica().isWorking();
  }

  /** See {@link GroupHandover#snapshot}. */
  public List<GroupSnapshot> snapshot(Function<Long, @Nullable Session> take) {
    return workers.values().stream()
        .flatMap(worker -> Stream.ofNullable(worker.handover().snapshot(take)))
        .toList();
  }

  /** The group's lease; null if none is held. */
  public @Nullable RunnerLease lease(GroupName group) {
    GroupWorker worker = workers.get(group);
    return worker == null ? null : worker.lease();
  }

  /** See {@link GroupAddress#of}. */
  public @Nullable GroupAddress address(GroupName group, Predicate<VipAddress> usable) {
    GroupWorker worker = workers.get(group);
    return worker == null ? null : worker.address(usable);
  }

  /** The observer is told a group's addresses after each evaluation. */
  public void observeAddresses(BiConsumer<GroupName, TrackedAddresses> observer) {
    addressObserver = observer;
  }

  /** Another master may have drawn the group's clients to itself (SAFETY P10). */
  public void announceAddresses(GroupName group, Moment now) {
    deliver(workers.get(group), worker -> worker.announceAddresses(now));
  }

  private void recover(GroupName group, DurableState loaded) {
    Before before = EarlierRun.of(loaded, group, self.incarnation().boot(), ports.guards());
    GroupAssignment assignment =
        GroupAssignments.isNamed(group)
            ? assignments.recorded(group, before.traces())
            : assignments.ofDefault();
    add(
        assignment,
        before,
        EarlierRun.remains(ports.guards(), group, before.epoch()),
        self.began());
  }

  private GroupWorker add(GroupAssignment assignment, Before before, Remains remains, Moment now) {
    GroupWorker worker =
        new GroupWorker(
            self,
            ports,
            post,
            memory,
            diary,
            watchmen,
            members,
            this::standbyState,
            registrar::access,
            nextSerial++,
            assignment,
            before,
            remains,
            now);
    worker.reporter().settingsDigest(assignments.settingsDigest(worker.group()));
    workers.put(worker.group(), worker);
    bySerial.put(worker.serial(), worker);
    dirty.add(worker);
    return worker;
  }

  /** Begins to read the folders. */
  public void start() {
    workers.values().forEach(GroupWorker::watch);
  }

  /** The state file is on disk: the clean-up after an unclean run begins (SAFETY R7). */
  public void begin(Moment now) {
    workers.values().forEach(worker -> worker.begin(now));
  }

  /** All groups are demoted and stopped, in parallel. */
  public void stop(String why) {
    stopping = why;
    workers.values().forEach(worker -> worker.stop(why));
    dirty.addAll(workers.values());
  }

  // Which groups run here.

  /** koi.conf was reloaded. */
  public void reconfigured(Moment now) {
    apart.configure(self.configuration().groups());
    reassign(assignments.spec());
    workers.forEach(
        (group, worker) -> worker.reporter().settingsDigest(assignments.settingsDigest(group)));
    if (agreed != null) {
      distribute(agreed, now);
    }
    dirty.addAll(workers.values());
  }

  /**
   * What the leader says, while one is heard.
   *
   * @param hasQuorum only then can it know whether maintenance is over
   */
  @SuppressWarnings("ReferenceEquality") // the state is immutable, and replaced when it changes
  public void told(Agreed next, boolean hasQuorum, Moment now) {
    hearsLeader =
        next.revision() > 0; // else it knows nothing yet: this node may have to stay stopped
    if (hearsLeader) {
      partial = RunnerScope.appliesTo(next.spec()) && !self.hasDiskFence();
    }
    if (!hearsLeader || (next == agreed && hasQuorum == quorate)) {
      return;
    }
    Agreed before = agreed;
    agreed = next;
    quorate = hasQuorum;
    // A partial copy has the settings of all groups, but not their states.
    renewals.groupsInCluster(
        RunnerScope.appliesTo(next.spec()) ? next.spec().groups().size() : next.groups().size());
    if (hasQuorum) {
      memory.markMaintained(next.maintenance());
    }
    if (before == null || !next.spec().equals(assignments.spec())) {
      reassign(next.spec());
      distribute(next, now);
      return;
    }
    if (hasGroups()) {
      next.changedSince(
          before,
          group -> {
            if (next.spec().groups().containsKey(group)) {
              startIfNeeded(group, next, now);
            }
          });
    }
    workers.values().forEach(worker -> instruct(worker, next, now));
  }

  /** No leader is heard. */
  public void leaderLost() {
    hearsLeader = false;
  }

  private GroupAssignments assignments(ClusterSpec spec) {
    return new GroupAssignments(self.settings().name(), self.configuration(), spec);
  }

  private boolean hasGroups() {
    return assignments.spec().level() >= FeatureLevel.GROUPS;
  }

  /**
   * Whether the leader knows the group's kind: one of level 1 would take any group for {@code
   * default}.
   */
  private boolean isSupported(GroupName group) {
    return agreed == null || hasGroups() || !GroupAssignments.isNamed(group);
  }

  private void reassign(ClusterSpec spec) {
    boolean relevel =
        spec.level() != assignments.spec().level() || spec.level() < FeatureLevel.GROUPS;
    assignments = assignments(spec);
    for (GroupWorker worker : workers.values()) {
      if (reassign(worker) || relevel) {
        dirty.add(worker);
      }
    }
  }

  private boolean reassign(GroupWorker worker) {
    GroupName group = worker.group();
    String exclusion = assignments.exclusion(group);
    if (exclusion != null) {
      return withdraw(worker, exclusion);
    }
    if (!GroupAssignments.isNamed(group)) {
      return worker.assign(assignments.ofDefault()); // a changed service.folder applies in place
    }
    if (!hasGroups()) {
      return false;
    }
    GroupAssignment wanted = assignments.ofNamed(group);
    if (wanted == null) {
      return withdraw(worker, "group " + group + " is not configured on this node");
    }
    return wanted.hasSameResources(worker.assignment())
        ? worker.assign(wanted)
        : withdraw(worker, "the folder, type or leftovers of " + group + " changed");
  }

  private boolean withdraw(GroupWorker worker, String why) {
    boolean news = worker.withdraw(why);
    if (news) {
      diary.info("Stopping group " + worker.group() + " on this node: " + why);
    }
    return news;
  }

  /** Starts the workers that are missing, and gives each its orders. */
  private void distribute(Agreed state, Moment now) {
    if (hasGroups()) {
      state.spec().groups().keySet().forEach(group -> startIfNeeded(group, state, now));
    }
    for (GroupWorker worker : workers.values()) {
      instruct(worker, state, now);
    }
  }

  private void startIfNeeded(GroupName group, Agreed state, Moment now) {
    if (workers.containsKey(group)) {
      return;
    }
    boolean declared = state.spec().isDeclared(group) && assignments.exclusion(group) == null;
    GroupAssignment assignment = declared && stopping == null ? assignments.ofNamed(group) : null;
    boolean granted = self.isRunner() && state.group(group).isHeldBy(self.id());
    if (assignment == null && !granted) {
      // A grant must be above every epoch that a node has seen, also in another role (SAFETY E11,
      // B2).
      Marks marks = memory.durable(group);
      boolean ahead = declared && marks.highest().isAfter(state.group(group).epoch());
      reports.put(group, ahead ? SelfReport.ofElector(group, marks.highest(), marks.dead()) : null);
      return;
    }
    if (state.maintenance(group, self.id())) {
      memory.markMaintained(group, true);
    }
    GroupWorker worker =
        add(
            assignment == null ? assignments.withoutServices(group) : assignment,
            Before.CLEAN,
            Remains.NONE,
            now);
    if (assignment == null) {
      worker.withdraw("this node does not run " + group);
    }
    worker.watch();
    worker.begin(now);
    instruct(worker, state, now);
  }

  private void instruct(GroupWorker worker, Agreed state, Moment now) {
    GroupName group = worker.group();
    if (!isSupported(group)) {
      return;
    }
    boolean maintained = state.maintenance(group, self.id());
    if (quorate) {
      memory.markMaintained(group, maintained && !state.maintenance());
    }
    GroupState of = state.group(group);
    Holder holder = of.holder();
    NodeName master = holder == null ? null : names.apply(holder.node());
    if (holder != null
        && holder.name() != null
        && names.apply(holder.node()).text().equals(holder.node().toString())) {
      master = holder.name(); // a successor has heard nobody yet
    }
    GroupWorker.Orders orders =
        new GroupWorker.Orders(
            of,
            master,
            state.wish(group, self.id()),
            quorate ? maintained : null,
            state.level(),
            Groups.timing(state, group, self.configuration().time().lease()).kind());
    if (worker.told(orders, now)) {
      dirty.add(worker);
    }
  }

  private void remove(GroupWorker worker, Moment now) {
    worker.close();
    addressObserver.accept(worker.group(), TrackedAddresses.NONE);
    claims.forget(worker.group());
    noteStandby(worker.group(), StandbyState.ABSENT);
    diary.scripts().forget(worker.group());
    workers.remove(worker.group());
    bySerial.remove(worker.serial());
    unsettled.remove(worker);
    deadlines.set(worker, null);
    reports.put(worker.group(), null);
    diary.info("Stopped group " + worker.group() + " on this node");
    if (agreed != null && hasGroups()) {
      startIfNeeded(worker.group(), agreed, now);
    }
  }

  // Events.

  /**
   * Must come first in every event: after a gap above I, promotion waits for a fresh answer (R4).
   */
  public void noteGap(Moment now) {
    Duration gap = now.heldSince(running);
    running = now;
    if (renewals.exceedsAnInterval(gap)) {
      if (gap.compareTo(self.configuration().time().lease().budget().dividedBy(2)) > 0) {
        watchmen.paused(now);
      }
      renewals.holders().forEach(worker -> worker.paused(gap, now));
    }
    if (gap.compareTo(LONG_PAUSE.plus(self.patience())) > 0) {
      workers.values().forEach(each -> deliver(each, worker -> worker.repeatChecks(now)));
    }
  }

  /** A renewal was answered. Returns whether {@link #step} has something to do because of it. */
  public boolean lease(Lease lease, Moment now) {
    GroupWorker worker = workers.get(lease.group());
    if (worker == null) {
      return false;
    }
    Duration took = worker.roundTrip(lease, now);
    RunnerLease held = worker.holder().lease();
    if (took != null && held != null) {
      renewals.measured(took);
      delays.renewed(lease.group(), held, now);
    }
    boolean news = worker.answered(lease, now);
    renewals.update(worker);
    if (news) {
      dirty.add(worker);
    } else if (took != null) {
      deadlines.set(worker, worker.deadline(now));
    }
    return news;
  }

  public void revoked(Revoked word) {
    deliver(
        workers.get(word.group()),
        worker -> {
          GiveUp before = worker.givingUp();
          worker.revoked(word);
          noteLoss(worker, before, running);
        });
  }

  private void noteLoss(GroupWorker worker, @Nullable GiveUp before, Moment now) {
    RunnerLease lease = worker.holder().lease();
    GiveUp why = worker.givingUp();
    if (lease != null && before == null && (why == GiveUp.LAPSED || why == GiveUp.REVOKED)) {
      delays.lost(worker.group(), lease, now);
    }
  }

  /** Returns whether {@link #step} has something to do because of it. */
  public boolean positionRequested(NodeId from, PositionRequest request, Moment now) {
    GroupWorker worker = workers.get(request.group());
    PositionReply known = worker == null ? null : worker.replica().requested(from, request);
    if (known != null) {
      post.to(from, known, now);
    } else if (worker != null) {
      dirty.add(worker);
    }
    return known == null;
  }

  public void timersRan(GroupName group, String runs) {
    GroupWorker worker = workers.get(group);
    if (worker != null) {
      worker.timers().received(runs, ports.clock().wall().toEpochMilli());
    }
  }

  /** Returns whether {@link #step} has something to do because of it. */
  public boolean positionReplied(PositionReply reply) {
    GroupWorker worker = workers.get(reply.group());
    if (worker == null || !worker.replica().replied(reply)) {
      return false;
    }
    dirty.add(worker);
    return true;
  }

  /** The state file was saved. */
  public void saved(Moment now) {
    for (GroupWorker worker : workers.values()) {
      if (worker.saved(now)) {
        renewals.update(worker);
        dirty.add(worker);
      }
    }
  }

  public void look(Event.Look look, Moment now) {
    deliver(workers.get(look.group()), worker -> worker.look(claims.admit(look), now));
  }

  /** A program has ended. Returns whether a worker or the registrar began it. */
  public boolean ended(Event.Ended end, Moment now) {
    if (!WorkerScripts.isOfWorker(end.launch())) {
      return registrar.ended(end, now);
    }
    Event.Ended local = new Event.Ended(WorkerScripts.local(end.launch()), end.report());
    deliver(ownerOf(end.launch()), worker -> worker.ended(local, now));
    return true;
  }

  public void progressed(Event.Progressed progress, Moment now) {
    if (WorkerScripts.isOfWorker(progress.launch())) {
      long launch = WorkerScripts.local(progress.launch());
      deliver(
          ownerOf(progress.launch()), worker -> worker.progressed(launch, progress.text(), now));
    }
  }

  public void diskStalled(long launch, Moment now) {
    if (WorkerScripts.isOfWorker(launch)) {
      deliver(ownerOf(launch), worker -> worker.diskStalled(WorkerScripts.local(launch), now));
    }
  }

  public void surveyed(Event.Surveyed answer, Moment now) {
    Set<Long> alive = new TreeSet<>();
    answer.alive().forEach(id -> alive.add(WorkerScripts.local(id)));
    long ticket = WorkerScripts.local(answer.ticket());
    deliver(ownerOf(answer.ticket()), worker -> worker.surveyed(ticket, alive, now));
  }

  public void left(Event.Left answer) {
    Event.Left local = new Event.Left(WorkerScripts.local(answer.ticket()), answer.anyone());
    deliver(ownerOf(answer.ticket()), worker -> worker.left(local));
  }

  public void guardSaid(GuardWord word, Moment now) {
    Consumer<GroupWorker> tell = worker -> worker.guardSaid(word, now);
    switch (word) {
      case GuardWord.Armed w -> deliver(workers.get(w.group()), tell);
      case GuardWord.Refused w -> deliver(workers.get(w.group()), tell);
      case GuardWord.Disarmed w -> deliver(workers.get(w.group()), tell);
      case GuardWord.Entered w -> deliver(workers.get(w.group()), tell);
      case GuardWord.SuspensionChanged w -> deliver(workers.get(w.group()), tell);
      case GuardWord.DiskWait w -> deliver(workers.get(w.group()), tell);
      case GuardWord.Lost _ -> workers.values().forEach(worker -> deliver(worker, tell));
      case GuardWord.Hello _, GuardWord.Said _ -> {}
    }
  }

  private @Nullable GroupWorker ownerOf(long id) {
    return bySerial.get(WorkerScripts.serialOf(id));
  }

  boolean hasDirtyWorkers() {
    return !dirty.isEmpty();
  }

  @Nullable GroupWorker worker(GroupName group) {
    return workers.get(group);
  }

  Iterable<GroupWorker> workers() {
    return workers.values();
  }

  /** An event may outlive its worker; it means nothing then. */
  void deliver(@Nullable GroupWorker worker, Consumer<GroupWorker> event) {
    if (worker != null) {
      event.accept(worker);
      dirty.add(worker);
    }
  }

  // Evaluation.

  /**
   * Evaluates the workers that are dirty or due, then sends the renewals that are due.
   *
   * @param early a heartbeat leaves just now: renewals that are due before the next one go with it
   */
  public void step(Moment now, @Nullable NodeId leader, Heard heard, boolean early) {
    NodeConditions current = conditions(now);
    if (!current.equals(conditions)) {
      conditions = current;
      dirty.addAll(workers.values());
    }
    deadlines.expire(now, dirty::add);
    Duration halfBeat = Duration.ofNanos(self.heartbeat().toNanos() / 2);
    if (!now.isBefore(polled.plus(halfBeat).max(polled.plus(pollSpacing())))) {
      polled = now;
      dirty.addAll(unsettled);
      claims.outdated().forEach(found -> look(found, now));
    }
    // Before the workers, so that none takes a grant on old evidence; after them, because a
    // demotion that has ended allows a registration.
    stepRegistrar(now);
    if (!dirty.isEmpty()) {
      List<Peer> electors = heard.electors();
      while (!dirty.isEmpty()) {
        evaluate(dirty.removeFirst(), electors, now);
        if (dirty.isEmpty()) {
          stepRegistrar(now);
        }
      }
    }
    List<GroupWorker> due = renewals.due(now, early ? now.plus(halfBeat) : now, leader);
    List<Peer> fresh = due.isEmpty() ? List.of() : heard.freshElectors(now, self.patience());
    for (GroupWorker worker : due) {
      boolean lapsed = worker.hasLapsed(now);
      if (lapsed && !worker.services().goal().isSuspended()) {
        evaluate(worker, heard.electors(), now);
      } else if (isSupported(worker.group()) && (hearsLeader || !lapsed)) { // SAFETY S4
        worker.renew(ports.entropy().draw(), leader, fresh, now);
      } else {
        worker.renew(
            ports.entropy().draw(), null, List.of(), now); // nobody can answer, so it lapses
      }
      renewals.update(worker);
    }
  }

  private void stepRegistrar(Moment now) {
    if (stopping == null && registrar.step(partial ? null : agreed, workers.values(), now)) {
      dirty.addAll(workers.values());
    }
  }

  /** With many workers in transition, polling must leave time for the events that settle them. */
  private Duration pollSpacing() {
    return Duration.ofMillis(Math.max(0, unsettled.size() - 1));
  }

  private NodeConditions conditions(Moment now) {
    Guards.Watch watch = watchmen.watch(now);
    return new NodeConditions(
        hearsLeader,
        memory.isPrompt(now),
        memory.failure() != null,
        watch == null || watch.complete(),
        watch != null && watch.cgroups(),
        watch == null ? null : watch.device(),
        watchmen.ticketRevision());
  }

  private void evaluate(GroupWorker worker, List<Peer> electors, Moment now) {
    evaluations++;
    GiveUp before = worker.givingUp();
    worker.evaluate(hearsLeader && isSupported(worker.group()), electors, now);
    noteLoss(worker, before, now);
    renewals.update(worker);
    for (GroupName other : apart.note(worker.group(), worker.lease() != null)) {
      Optional.ofNullable(workers.get(other)).ifPresent(dirty::add);
    }
    if (worker.isRetired() && GroupAssignments.isNamed(worker.group())) {
      remove(worker, now);
      return;
    }
    if (!worker.interruption().isUnderWay()) { // the connections of a suspended master are kept
      addressObserver.accept(worker.group(), worker.trackedAddresses());
    }
    noteStandby(worker.group(), worker.replica().standbyState(now));
    refreshReport(worker, now);
    deadlines.set(worker, worker.deadline(now));
    if (worker.isSettled()) {
      unsettled.remove(worker);
    } else {
      unsettled.add(worker);
    }
  }

  private StandbyState standbyState(GroupName group) {
    return standbys.getOrDefault(group, StandbyState.ABSENT);
  }

  private void noteStandby(GroupName group, StandbyState state) {
    if (!state.equals(standbyState(group))) {
      standbys.put(group, state);
      workers.values().stream().filter(worker -> worker.ties().concern(group)).forEach(dirty::add);
    }
  }

  private void refreshReport(GroupWorker worker, Moment now) {
    GroupReport report = isSupported(worker.group()) ? worker.reporter().report(now) : null;
    GroupDigests digests =
        hasGroups() ? worker.reporter().digests() : worker.reporter().digests().ofServicesOnly();
    boolean holdsApart = apart.holdsApartFrom(worker.group());
    reports.update(worker, report == null ? null : report.with(digests).withHoldsApart(holdsApart));
  }

  public Moment nextWake(Moment atLatest) {
    Moment limit = stopping == null ? registrar.nextWake(atLatest) : atLatest;
    Moment next = renewals.nextWake(deadlines.next(limit));
    // A heartbeat usually comes first, and the poll goes with it.
    return unsettled.isEmpty()
        ? next
        : next.min(polled.plus(self.heartbeat().multipliedBy(2)).max(polled.plus(pollSpacing())));
  }

  // What others ask.

  /** The reports by group name. The list and each report are the same objects until they change. */
  public List<GroupReport> report(Moment now) {
    for (GroupWorker worker : dirty) {
      refreshReport(worker, now);
    }
    return reports.all(now);
  }

  /** Why folders cannot be read, a sentence for each. */
  public List<String> folderFailures() {
    return reports.folderFailures();
  }

  /** Why the group's lease is being given up; null if it is kept, or none is held. */
  public @Nullable GiveUp givingUp(GroupName group) {
    GroupWorker worker = workers.get(group);
    return worker == null ? null : worker.givingUp();
  }

  /**
   * Whether a command may join the group's promoted tree. The clock is read after the question
   * arrived.
   */
  public LeaseView leaseView(GroupName group) {
    GroupWorker worker = workers.get(group);
    boolean guarded = ports.guards() != null;
    return worker == null
        ? new LeaseView(group.text(), null, group + " does not run on this node", guarded)
        : worker.reporter().leaseView(guarded, ports.clock().now());
  }

  /** The epochs that are held and of which a renewal was answered. */
  public Map<GroupName, Epoch> answered() {
    Map<GroupName, Epoch> epochs = new HashMap<>();
    for (GroupWorker worker : renewals.holders()) {
      RunnerLease lease = worker.lease();
      if (lease != null && lease.answered() != null) {
        epochs.put(worker.group(), lease.epoch());
      }
    }
    return epochs;
  }

  /** How often a worker was evaluated in this run. */
  public long evaluations() {
    return evaluations;
  }

  /** Whether a clean stop is over: all is down and the leader knows. */
  public boolean isDone() {
    return workers.values().stream().allMatch(GroupWorker::isDone);
  }

  /** Whether every service is down, and every demotion confirmed. */
  public boolean isStoppedCleanly() {
    return workers.values().stream().allMatch(worker -> worker.isClean() && worker.isIdle());
  }

  /** Whether the guards have nothing to end. */
  public boolean isUnguarded() {
    return workers.values().stream().allMatch(GroupWorker::isUnguarded);
  }

  /** How long the scripts of the slowest group may take to stop, with a margin for each rank. */
  public Duration longestStop(Duration margin) {
    return workers.values().stream()
        .map(worker -> worker.longestStop(margin))
        .max(Duration::compareTo)
        .orElse(margin);
  }
}
