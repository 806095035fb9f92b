package dev.koi.node.daemon;

import dev.koi.core.agreed.DurableState;
import dev.koi.core.event.What;
import dev.koi.core.handover.HandoverState;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.PromiseBook;
import dev.koi.core.message.Happening;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.AnswerPager;
import dev.koi.node.admin.BackupHandler;
import dev.koi.node.admin.DeclarationServer;
import dev.koi.node.admin.DoctorHandler;
import dev.koi.node.admin.EventsHandler;
import dev.koi.node.admin.ExplainHandler;
import dev.koi.node.admin.FromAfar;
import dev.koi.node.admin.GroupDeclarer;
import dev.koi.node.admin.JoinService;
import dev.koi.node.admin.KeyPlanHandler;
import dev.koi.node.admin.KeyUpdateHandler;
import dev.koi.node.admin.LocalHandler;
import dev.koi.node.admin.Orders;
import dev.koi.node.admin.Owed;
import dev.koi.node.admin.PackageInitHandler;
import dev.koi.node.admin.PackageOrders;
import dev.koi.node.admin.PackageStatusHandler;
import dev.koi.node.admin.RequestRouter;
import dev.koi.node.admin.StatusHandler;
import dev.koi.node.admin.UpgradeHandler;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.base.Settings;
import dev.koi.node.controller.Controller;
import dev.koi.node.controller.ElectionSide;
import dev.koi.node.controller.FenceAgents;
import dev.koi.node.controller.Leases;
import dev.koi.node.events.Chronicle;
import dev.koi.node.events.Diary;
import dev.koi.node.events.FailoverRecorder;
import dev.koi.node.events.HistorySync;
import dev.koi.node.events.Telling;
import dev.koi.node.guarding.Sealed;
import dev.koi.node.guarding.Watchmen;
import dev.koi.node.links.Delivery;
import dev.koi.node.links.Inbound;
import dev.koi.node.links.LinkSettings;
import dev.koi.node.links.Links;
import dev.koi.node.links.Question;
import dev.koi.node.membership.Neighbourhood;
import dev.koi.node.port.Doze;
import dev.koi.node.port.Event;
import dev.koi.node.port.Examiner;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Handler;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Reread;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.ReadIndexConfirmer;
import dev.koi.node.quorum.StoreAgreement;
import dev.koi.node.quorum.bully.BullyAgreement;
import dev.koi.node.quorum.bully.PromisedLeases;
import dev.koi.node.quorum.etcd.EtcdBackend;
import dev.koi.node.quorum.raft.StoreSide;
import dev.koi.node.runner.GroupSupervisor;
import dev.koi.node.runner.Reporting;
import dev.koi.node.state.Before;
import dev.koi.node.state.EarlierRun;
import dev.koi.node.state.Memory;
import dev.koi.node.state.Takeover;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.EventList;
import dev.koi.node.status.FailureList;
import dev.koi.node.status.HealthMonitor;
import dev.koi.node.status.LocalFaults;
import dev.koi.node.status.Onlooker;
import dev.koi.node.status.PackageList;
import dev.koi.node.status.StatusBuilder;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.config.EtcdConfig;
import dev.koi.wire.datagram.MalformedMessage;
import dev.koi.wire.join.JoinExchange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A node of the cluster: hands each event to whom it concerns, then lets both sides draw their
 * conclusions, then saves what must be saved. One thread calls it; it never waits.
 */
public final class Daemon implements Handler {

  /** Turns in one event; the rest waits for the next one, at most a heartbeat away. */
  private static final int MOST_TURNS = 8;

  private final Ports ports;
  private final Diary diary;
  private final Self self;
  private final Links links;
  private final Post post;
  private final Memory memory;
  private final Backend store;
  private final Leases leases;
  private final Controller controller;
  private final ElectionSide election;
  private final FenceAgents fences;
  private final GroupSupervisor runner;
  private final Watchmen watchmen;
  private final Reporting reporting;
  private final Neighbourhood neighbourhood;
  private final Reloading reloading;
  private final GroupDeclarer declarer;
  private final DeclarationServer declarations;
  private final FromAfar fromAfar;
  private final JoinService joins;
  private final KeyUpdateHandler keys;
  private final BackupHandler backups;
  private final HealthMonitor health;
  private final RequestRouter counter;
  private final Mail mail;
  private final Telling telling;
  private final HistorySync historySync;
  private final Onlooker onlooker;

  private final Departure departure;
  private final HandoverHandler handover;
  private boolean begun;
  private boolean failed;

  /** What was put off for the sake of the next event has not been done yet. */
  private boolean owing;

  /** Events were delivered to workers, and the conclusions wait for the event that follows. */
  private boolean deferred;

  /** Of {@link #nextWake}, as long as nothing has happened since. */
  private @Nullable Moment wake;

  /** When the lease's two sides want to wake; null once anything happened that may have changed it. */
  private @Nullable Moment duties;

  /**
   * Begins with what an earlier run left on disk.
   *
   * @throws IOException if the state cannot be read, or is damaged
   */
  public Daemon(Settings settings, Ports ports) throws IOException {
    this(settings, ports, null);
  }

  /** The same on a real machine; without an examiner it does not answer {@code koi doctor}. */
  public Daemon(Settings settings, Ports ports, @Nullable Examiner examiner) throws IOException {
    this.ports = ports;
    Moment now = ports.clock().now();
    DurableState loaded = EarlierRun.load(settings, ports);
    this.self = self(settings, ports, loaded, now);
    Incarnation me = self.incarnation();
    this.links =
        new Links(
            new LinkSettings(
                settings.configuration().cluster().id(),
                self.id(),
                settings.transport().addresses()),
            settings.keys(),
            ports.entropy());
    this.post = new Post(self.id(), links, ports.datagrams());
    Chronicle chronicle = new Chronicle(self.teller(), ports.clock());
    HandoverState.Counters counted = self.counted();
    if (counted != null) {
      chronicle.resume(counted.event(), counted.knownEvents());
    }
    this.diary = new Diary(ports.journal(), this::nameOf, happening -> record(happening, chronicle));
    FailoverRecorder failovers = new FailoverRecorder(ports.disk().history(), diary::warn);
    if (self.isElector()) {
      chronicle.observe(failovers::add);
    }
    this.historySync = new HistorySync(self, post, failovers);
    Duration renew = settings.configuration().time().lease().renew();
    this.memory = new Memory(ports.disk(), me, renew, loaded);
    Duration mute = EarlierRun.mute(loaded, self.electorWait());
    this.store = backend();
    Agreement agreement;
    if (settings.configuration().cluster().hasStore()) {
      agreement = new StoreAgreement(self, diary, store);
      this.leases = new Leases(self, post, diary, memory, new ReadIndexConfirmer(store));
    } else {
      PromiseBook book = PromiseBook.open(now, mute, loaded.pledges());
      agreement = new BullyAgreement(self, diary, memory);
      this.leases = new Leases(self, post, diary, memory, new PromisedLeases(self, post, memory, book));
    }
    this.controller = new Controller(self, ports.clock(), diary, memory, agreement, leases);
    this.election = new ElectionSide(self, post, diary, links, agreement, leases, store, controller);
    this.fences = new FenceAgents(self, ports.scripts(), diary, election);
    Sealed sealed = new Sealed(election.lastWords(), me);
    this.watchmen = new Watchmen(self, ports.guards(), diary, sealed);
    this.runner =
        new GroupSupervisor(
            self, ports, post, memory, diary, watchmen, this::nameOf, this::memberNames, loaded);
    this.reporting = new Reporting(self, post, watchmen);
    this.neighbourhood =
        new Neighbourhood(settings.transport().hosts(), ports.names(), links, diary);
    AnswerPager pager = new AnswerPager(ports.entropy());
    this.fromAfar = new FromAfar(links, post, diary, ports.replies(), ports.clock()::now, pager);
    this.departure = new Departure(self, diary, memory, election, runner);
    ClusterView cluster = new LiveClusterView(self, election, fences, store, links);
    LocalFaults faults =
        new LiveLocalFaults(
            memory, store, runner::folderFailures, this::slips, neighbourhood, post, watchmen);
    this.health = new HealthMonitor(cluster, faults, store, diary, reporting::health);
    this.declarer =
        new GroupDeclarer(cluster, post, ports.folders(), ports.entropy(), diary, loaded.groups().keySet());
    this.declarations = new DeclarationServer(cluster, election, post, diary);
    this.joins = new JoinService(cluster, store::replica, ports, diary);
    this.reloading = new Reloading(self, ports.files(), diary, declarer, store::lost);
    this.counter =
        new RequestRouter(cluster, post, fromAfar, ports.entropy(), pager, reloading::order, store);
    StatusBuilder status = new StatusBuilder(cluster, ports.clock(), health);
    counter.register(new StatusHandler(status, new FailureList(cluster)));
    counter.register(new LocalHandler(cluster, status, runner::leaseView, post, ports.entropy()));
    counter.register(new ExplainHandler(cluster, ports.clock(), failovers));
    counter.register(new EventsHandler(new EventList(cluster, chronicle)));
    counter.register(new Orders(cluster, election, diary));
    counter.register(new PackageInitHandler(declarer));
    counter.register(new PackageOrders(cluster, election, diary));
    counter.register(new PackageStatusHandler(new PackageList(cluster)));
    counter.register(new UpgradeHandler(self, election, store, links, diary));
    this.keys = new KeyUpdateHandler(self, ports, links, diary, reloading::hasReadingUnderWay);
    this.backups = new BackupHandler(self, store::replica, ports);
    counter.register(keys);
    counter.register(new KeyPlanHandler(cluster, store::replica, links));
    counter.register(backups);
    HandoverSource source =
        new HandoverSource(
            self, ports, memory, election, store, runner, watchmen, () -> counters(chronicle),
            () -> departure.hasBegun() || reloading.isBusy());
    this.handover = new HandoverHandler(source, ports.handovers(), diary);
    counter.register(handover);
    counter.register(new TakeoverResult(self, ports.handovers(), election, runner, diary));
    if (examiner != null) {
      counter.register(new DoctorHandler(cluster, faults, links, post, ports.clock(), examiner));
    }
    this.telling = new Telling(self, post, chronicle);
    this.onlooker = new Onlooker(self, diary, runner::givingUp, election);
    Mail.Sides sides =
        new Mail.Sides(election, runner, reporting, counter, declarer, declarations, chronicle, telling);
    this.mail = new Mail(self, post, store, leases, historySync, sides);
  }

  private Backend backend() {
    EtcdConfig etcd = self.configuration().cluster().etcd();
    return etcd != null && self.isElector()
        ? new EtcdBackend(self, ports, etcd, diary, memory)
        : new StoreSide(self, ports, post, diary, memory);
  }

  private static Self self(Settings settings, Ports ports, DurableState loaded, Moment now)
      throws IOException {
    long drawn = ports.entropy().draw();
    Handovers.Predecessor predecessor = ports.handovers().predecessor();
    if (predecessor != null) {
      Takeover.verify(predecessor.state(), loaded, settings.boot());
      return new Self(settings, predecessor.state(), now, drawn);
    }
    Incarnation me = new Incarnation(new NodeId(loaded.nodeId()), settings.boot(), drawn);
    return new Self(settings, me, now, EarlierRun.lives(loaded, settings.boot(), ports.guards()));
  }

  private HandoverState.Counters counters(Chronicle chronicle) {
    return new HandoverState.Counters(
        election.pulse(),
        reporting.sequence(),
        reporting.transfers(),
        chronicle.numbered(),
        chronicle.count(chronicle.all().size()));
  }

  /** Takes up its state. It speaks to no one before that is on disk. */
  public void start() {
    memory.markClean(false);
    memory.flush(ports.clock().now());
    runner.start();
    Handovers.Predecessor predecessor = ports.handovers().predecessor();
    if (predecessor != null) {
      Moment now = ports.clock().now();
      begun = true; // its predecessor has saved all that it says
      runner.resume(predecessor, now);
      onlooker.resume(reporting.current(runner, now), now);
      duties = now;
    }
  }

  @Override
  public void handle(Event event, BooleanSupplier more) {
    Moment now = ports.clock().now();
    watchmen.invalidate();
    runner.noteGap(now); // before anything is drawn from the event (SAFETY R4)
    beginAnyway(now);
    Inbound inbound = null;
    if (event instanceof Event.Arrived a && !JoinExchange.isRequest(a.datagram())) {
      inbound = links.receive(a.from(), a.datagram(), now);
    }
    if (inbound != null && inbound.isNothing() && !owing) {
      return; // garbage; of fifty thousand a second each costs what it takes to see that
    }
    wake = null;
    if (inbound == null && !(event instanceof Event.Tick)) {
      election.stayAwake(now);
    }
    boolean news = inbound == null ? concern(event, now) : concern(inbound, now);
    owing = more.getAsBoolean(); // only now: who was answered may have asked the next thing already
    // People who ask at once are one proposal, one write to each disk and one letter to each member.
    news |= owing ? mail.toSelf(now) : settle(now);
    neighbourhood.step(now);
    post.send(links.tick(now));
    // When hundreds of scripts end or runners report at once, conclusions are drawn once for all of them.
    news |= deferred;
    deferred = news && owing && (isOfWorker(event) || isOfRunner(inbound));
    if (news && !deferred && begun && !departure.hasEnded()) {
      if (!departure.hasLeft()) {
        conclude(now);
        settle(now);
      }
      departure.step(counter, now);
      if (departure.hasEnded() && runner.isUnguarded()) {
        watchmen.dismiss();
      }
    }
    post.release(now);
    duties = news || mail.heardOthers() || !isOfStore(event) ? null : duties;
    memory.flush(now);
    if (begun && !deferred) {
      handOver(now);
    }
  }

  private void handOver(Moment now) {
    handover.advance(now);
    Guards guards = ports.guards();
    if (handover.hasCommitted() && guards != null) {
      guards.awaitSuccessor();
      counter.leave();
    }
  }

  @Override
  public Moment nextWake() {
    Moment known = wake;
    if (known == null) {
      known = nextWake(ports.clock().now());
      wake = known;
    }
    return known;
  }

  private Moment nextWake(Moment now) {
    if (!begun || departure.hasLeft()) {
      return now.plus(Duration.ofSeconds(1)); // it waits for its disk alone
    }
    Moment next = duties == null ? runner.nextWake(election.nextWake(now)) : duties;
    duties = next;
    Moment due = store.nextWake();
    next = due == null ? next : next.min(due);
    next = links.nextWake(now).min(next);
    return counter.nextWake(now, reloading.nextWake(declarer.nextWake(next)));
  }

  @Override
  public Doze doze() {
    return store.doze();
  }

  @Override
  public boolean hasEnded() {
    return departure.hasEnded() || failed || handover.hasCommitted();
  }

  /** Whether its state is on disk, so that it has begun to speak. */
  public boolean hasBegun() {
    return begun;
  }

  /** Whether a reload of the configuration is under way. */
  public boolean isReloading() {
    return reloading.isBusy();
  }

  /** Whether it ended because it could not begin. */
  public boolean hasFailed() {
    return failed;
  }

  /** What shall begin in its place now that it has ended; null: nothing. */
  public @Nullable Restart restart() {
    return reloading.restart();
  }

  /** Before it starts: what those are told who asked the one before this. */
  public void owes(List<Owed> owed, Response answer) {
    owed.forEach(o -> counter.owes(o, answer));
  }

  /** The groups that its last decision as a leader wrongly skipped; a full scan, for the simulation. */
  public SortedSet<GroupName> missedByLastDecision() {
    return controller.missedByLastDecision();
  }

  /** What it believes now. */
  public Inspection inspect() {
    return Inspection.of(self, election, runner, ports.clock().now());
  }

  /**
   * Hands what came in a datagram to whom it concerns.
   *
   * @return whether it may change what is decided. Nine of ten datagrams of a settled cluster do not,
   *     and what follows from time alone follows with the next tick, at most a heartbeat away
   */
  private boolean concern(Inbound inbound, Moment now) {
    post.send(inbound.replies());
    boolean news = false;
    for (Delivery delivery : inbound.deliveries()) {
      news |= begun && mail.delivered(delivery, now);
    }
    for (Delivery ticket : inbound.tickets()) {
      news |= begun && mail.ticket(ticket, now);
    }
    for (Question question : inbound.questions()) {
      news |= ask(question);
    }
    return news;
  }

  /** The same of any other event. */
  private boolean concern(Event event, Moment now) {
    boolean news = true;
    switch (event) {
      case Event.Tick _ -> {}
      case Event.Arrived join -> news = begun && !departure.hasLeft() && joins.receive(join, now);
      case Event.FileSaved f -> {
        joins.saved(f, now);
        keys.saved(f);
      }
      case Event.Saved s -> {
        memory.saved(s.ticket());
        runner.saved(now);
        begin(now);
      }
      case Event.SaveFailed f -> saveFailed(f, now);
      case Event.Kept k -> news = !backups.encoded(k.word()) && store.handle(k, now);
      case Event.FromEtcd e -> news = store.handle(e, now);
      case Event.Ended e -> {
        if (!runner.ended(e, now)) {
          fences.ended(e, now);
        }
      }
      case Event.Progressed p -> runner.progressed(p, now);
      case Event.Surveyed s -> runner.surveyed(s, now);
      case Event.Guarded g -> {
        watchmen.word(g.word());
        runner.guardSaid(g.word(), now);
      }
      case Event.Left l -> runner.left(l);
      case Event.Look l -> runner.look(l, now);
      case Event.Resolved r -> neighbourhood.resolved(r);
      case Event.Joined j -> neighbourhood.joined(j);
      case Event.ResourcesChecked r -> health.resources(r.lost());
      case Event.Asked a -> news = counter.asked(a.connection(), here(a.request()), now);
      case Event.HungUp h -> counter.hungUp(h.connection());
      case Event.LauncherLost l -> diary.error(l.why());
      case Event.Reload r -> reloading.signalled(r.why());
      case Event.Reread r -> reloaded(reloading.reread(r, now), now);
      case Event.PackageRead r -> declarer.scriptRead(r);
      case Event.Successor s -> handover.heard(s, now);
      case Event.Stop s -> {
        reloading.giveUp();
        departure.begin(s.why(), now);
      }
    }
    return news;
  }

  /** Whoever asks on the local socket asks here. */
  private Request here(Request request) {
    return request.by() == null ? request : request.by(request.by() + " on " + self.settings().name());
  }

  /** Whether it can be one that concerns the store alone: then it is one, unless there was more to it. */
  private static boolean isOfStore(Event event) {
    return event instanceof Event.Arrived
        || event instanceof Event.Kept
        || event instanceof Event.Asked;
  }

  /** Declares groups, and goes on with a reload that has waited for that. */
  private void declare(Moment now) {
    declarations.step(now);
    declarer.step(now);
    while (reloading.canResume()) {
      reloaded(reloading.resume(now), now);
    }
  }

  private List<String> slips() {
    List<String> slips = new ArrayList<>(declarer.withheld());
    ports.files().review().slips().forEach(slip -> slips.add(slip.toString()));
    return slips;
  }

  private void reloaded(Reread.@Nullable Fresh fresh, Moment now) {
    if (fresh != null) {
      runner.reconfigured(now);
      links.keys(fresh.keys());
      ports.files().taken(fresh);
    }
    if (reloading.restarts()) {
      departure.begin("the configuration has changed: restarting the services", now);
    }
  }

  /** Whether it only marks a worker for evaluation. No lease is renewed before that evaluation. */
  private static boolean isOfWorker(Event event) {
    return event instanceof Event.Ended
        || event instanceof Event.Progressed
        || event instanceof Event.Guarded
        || event instanceof Event.Surveyed
        || event instanceof Event.Left
        || event instanceof Event.Look;
  }

  /** Whether an elector got it from a node that is none: no election or lease of its own depends on it. */
  private boolean isOfRunner(@Nullable Inbound inbound) {
    if (inbound == null || inbound.deliveries().isEmpty() || !self.isElector()) {
      return false;
    }
    Peer sender = heard().peer(inbound.deliveries().getFirst().from());
    return sender != null && !sender.card().elector();
  }

  private void saveFailed(Event.SaveFailed failure, Moment now) {
    if (memory.failed(failure.ticket(), failure.why())) {
      diary.note(new NodeReason.StateUnsaved(failure.why()));
    }
    beginAnyway(now);
    failed = !begun; // it has said and done nothing yet: better not to begin than half
  }

  /** What the run before held must go down before others have waited W: for that no disk is needed. */
  private void beginAnyway(Moment now) {
    if (!begun && self.isHeir() && !memory.isPrompt(now)) {
      begin(now);
    }
  }

  private void begin(Moment now) {
    if (!begun) {
      begun = true;
      runner.begin(now);
      diary.note(new NodeReason.Begins(self.settings().name(), self.id()));
    }
  }

  private boolean ask(Question question) {
    if (!begun || departure.hasLeft()) {
      return false;
    }
    try {
      fromAfar.asked(counter, question);
      return true;
    } catch (MalformedMessage e) {
      reporting.malformed(question.caller(), e);
      return false;
    }
  }

  /**
   * Both sides draw their conclusions, and again while one's change the other's: a release, the next
   * grant and its first RENEW on one node are one event, not three heartbeats.
   */
  private void conclude(Moment now) {
    long changes;
    boolean hadMail;
    int turns = 0;
    do {
      changes = changeCount();
      hadMail = post.hasMailForSelf();
      settle(now);
      declare(now);
      Message.Report own = reporting.current(runner, now);
      leases.reported(election, self.id(), own, now);
      election.suspendPolling(handover.isUnderWay());
      election.step(now, own);
      fences.step(now);
      if (election.knowsState(now)) {
        boolean quorate = election.followsQuorum(now);
        runner.told(election.agreed(), quorate, now);
      } else {
        runner.leaderLost();
      }
      runner.step(now, election.leader(), heard(), election.renewsEarly(now));
      reporting.current(runner, now);
    } while ((changeCount() != changes || post.hasMailForSelf() != hadMail) && ++turns < MOST_TURNS);
    health.step(now);
    reporting.send(electors(now), self.heartbeat(), now);
    onlooker.step(reporting.current(runner, now), now);
    List<Peer> electors = electors(now);
    telling.step(electors, now);
    if (reporting.isPending(electors) || telling.isPending(electors) || departure.hasBegun()) {
      election.stayAwake(now);
    }
    historySync.step(electors, now);
    watchmen.step();
    counter.step(now);
    joins.step(now);
    reloading.step(now);
  }

  /** Grows with each change of the agreed state and of this node's report. */
  private long changeCount() {
    return election.agreed().revision() + reporting.sequence();
  }

  /** The store takes up what was asked of it, and each side what the other says to it. */
  private boolean settle(Moment now) {
    boolean news = begun && !departure.hasEnded() && store.flush(now);
    news |= mail.toSelf(now);
    return news;
  }

  private List<Peer> electors(Moment now) {
    return heard().freshElectors(now, self.patience());
  }

  private void record(Happening happening, Chronicle chronicle) {
    chronicle.add(diary.scripts().attachedTo(happening, ports.clock()));
    if (happening.what().equals(What.LEADER.word()) && happening.subject().node() == null) {
      ports.measurements().record(new Measurements.Election());
    }
  }

  private Heard heard() {
    return election.heard();
  }

  private SortedSet<NodeName> memberNames() {
    return store.replica() == null ? new TreeSet<>() : store.replica().nodeNames();
  }

  private NodeName nameOf(NodeId id) {
    return heard().nameOf(id, election.agreed());
  }
}
