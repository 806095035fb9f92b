package dev.koi.node.guard;

import dev.koi.core.lease.Suspension;
import dev.koi.core.lease.Timing;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.time.Moment;
import dev.koi.node.guard.Cells.Head;
import dev.koi.node.guard.Cells.Vital;
import dev.koi.node.port.Event;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import dev.koi.node.port.SelfCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The guards by way of koi-guard.
 *
 * <p>The loop stores t0 and reads beats and phases itself, from and to shared memory: nothing that could
 * wait stands between an answered nonce and the deadlines that it moves. All else is the worker's.
 */
public final class RealGuards implements Guards, AutoCloseable {

  private static final int GUARDS = 2;
  private static final long HELLO_SECONDS = 5;
  private static final long END_MILLIS = 2000;

  /** They end, but feed a watchdog device on. */
  private static final long END = 1;

  /**
   * How they are begun.
   *
   * @param runDir must be there, and this daemon's alone
   * @param node a name for the process trees, 1 to 63 bytes; if the run before had another, that one stays
   * @param lease its K counts until a group says otherwise, and never more than that
   * @param environment what is added to our own
   * @param last what is left when no script helps
   */
  public record Settings(
      Path binary,
      Path runDir,
      String node,
      Timing lease,
      Map<String, String> environment,
      LastMeans last) {

    public Settings {
      environment = Map.copyOf(environment);
    }

    Duration budget() {
      return lease.budget();
    }
  }

  private final Consumer<Event> inbox;
  private final List<Earlier> earlier;
  private final Cells cells;
  private final @Nullable Watchdog device;
  private final Seats seats;
  private final Worker worker;
  private final Armoury armoury;
  private final CutStallWatch stalls;
  private final GuardTrial trial;
  private final List<Watchman> guards = new ArrayList<>();
  private final CountDownLatch hellos = new CountDownLatch(GUARDS);
  private volatile boolean ended;

  private RealGuards(Settings settings, Legacy legacy, Cells cells, Consumer<Event> inbox) {
    this.inbox = inbox;
    this.earlier = legacy.groups();
    LastMeans last = settings.last.after(legacy.last());
    this.device = last.device() == null ? null : last.device().kind();
    this.cells = cells;
    if (device != null) {
      cells.set(Head.TIMEOUT, device.timeout().toSeconds());
      cells.set(Head.FEED, Watchdog.FEED.toNanos());
    }
    this.seats = new Seats(cells);
    for (int i = 0; i < earlier.size(); i++) {
      Earlier cell = earlier.get(i);
      seats.keep(cell.group(), i + 1);
      if (!cell.armed() || cell.isEnded()) {
        seats.vacate(cell.group());
      }
    }
    this.stalls = new CutStallWatch(cells::trees, word -> inbox.accept(new Event.Guarded(word)));
    this.worker = new Worker(e -> say(new GuardWord.Said(0, "the daemon's side of the guards: " + e)));
    this.armoury = new Armoury(cells, seats, settings.runDir, settings.budget(), this::say);
    for (int i = 0; i < GUARDS; i++) {
      List<String> command =
          new ArrayList<>(List.of("guard", settings.runDir.toString(), String.valueOf(i)));
      command.addAll(last.words());
      Companion.Plan plan =
          new Companion.Plan(
              settings.binary, settings.runDir, "guard-" + i, command, settings.environment);
      guards.add(new Watchman(i, plan, cells, worker, counted(armoury)));
    }
    armoury.guards(guards);
    this.trial = new GuardTrial(guards, worker, inbox);
  }

  /**
   * Waits until the guards of the run before are through, then begins two, and waits until they work.
   *
   * @param log for people: what of the run before could not be read
   * @param held the epochs that it held at its end, by the node's state. They keep the watchdog device
   *     unfed even if the run folder was emptied meanwhile (SAFETY G5)
   * @param record leads to the processes of that run in the same case
   * @throws IOException if none can be begun
   */
  public static RealGuards begin(
      Settings settings,
      SortedMap<GroupName, Epoch> held,
      @Nullable TreeRecord record,
      Consumer<Event> inbox,
      Consumer<String> log)
      throws IOException, InterruptedException {
    Legacy legacy = EarlierGuards.settle(settings.runDir, settings.lease.hard().plus(settings.budget()), log);
    if (record != null) {
      legacy = legacy.orRecorded(record, held, log);
    }
    if (settings.last.after(legacy.last()).device() != null) {
      legacy = legacy.orUnconfirmed(held);
    }
    if (!settings.last.after(legacy.last()).equals(settings.last)) {
      log.accept("still feeding the watchdog device of the previous run, which would otherwise reset this"
          + " machine");
    }
    Cells cells = Cells.create(settings.runDir, legacy.cells(settings));
    RealGuards guards = new RealGuards(settings, legacy, cells, inbox);
    try {
      for (Watchman guard : guards.guards) {
        guard.begin();
      }
      // One that comes later is as good; but the launcher needs to know what kind of process trees there are.
      if (!guards.hellos.await(HELLO_SECONDS, TimeUnit.SECONDS)) {
        log.accept("a guard has not started within " + HELLO_SECONDS + " s");
      }
    } catch (IOException | InterruptedException e) {
      guards.close();
      throw e;
    }
    return guards;
  }

  /**
   * Returns if this version can take over the cells of the running daemon.
   *
   * @throws IOException if not
   */
  public static void checkTakeover(Path runDir) throws IOException, InterruptedException {
    read(Cells.open(runDir));
    Exits.await(List.of(ProcessHandle.current()), Duration.ZERO); // links it while there is time
  }

  private static EarlierCells.Sound read(Cells cells) throws IOException {
    if (EarlierCells.parse(cells.copy()) instanceof EarlierCells.Sound sound
        && sound.complaints().isEmpty()) {
      return sound;
    }
    throw new IOException("the guards' cells cannot be read by this version");
  }

  /**
   * Replaces the guards of a predecessor with two that hold the same epochs and deadlines (SAFETY G7).
   *
   * @throws IOException if they do not, or have begun to end one. Then the guards go on as after a crash
   */
  public static RealGuards takeOver(
      Settings settings, SortedMap<GroupName, GroupSnapshot.HeldLease> leases, Consumer<Event> inbox)
      throws IOException, InterruptedException {
    Cells cells = Cells.open(settings.runDir);
    EarlierCells.Sound before = read(cells);
    requireArmed(before, leases);
    EarlierGuards old = EarlierGuards.of(settings.runDir, cells, before);
    Legacy legacy = new Legacy(before.trees(), EarlierGuards.earlier(before, before), old.last());
    RealGuards guards = new RealGuards(settings, legacy, cells, inbox);
    guards.armoury.inherit(leases);
    cells.set(Head.DAEMON, ProcessHandle.current().pid());
    try {
      for (Watchman guard : guards.guards) {
        guard.begin();
      }
      if (!guards.hellos.await(HELLO_SECONDS, TimeUnit.SECONDS) || !old.kill()) {
        throw new IOException("the guards were not replaced in time");
      }
      // Only now: the old guards would take this for the death of their daemon, and could move a phase.
      cells.set(Head.HANDOVER, 0);
      requireArmed(read(cells), leases);
      for (GroupName group : leases.keySet()) {
        Slot slot = guards.armoury.slot(guards.seats.find(group));
        if (!slot.isArmedBy(0) || !slot.isArmedBy(1)) {
          throw new IOException("a new guard has not armed " + group);
        }
      }
    } catch (IOException | InterruptedException e) {
      guards.abandon();
      guards.close();
      throw e;
    }
    return guards;
  }

  private static void requireArmed(
      EarlierCells.Sound cells, SortedMap<GroupName, GroupSnapshot.HeldLease> leases) throws IOException {
    SortedMap<GroupName, Epoch> armed = new TreeMap<>();
    for (EarlierCells.OfGroup cell : cells.groups()) {
      if (cell.armed() && !cell.inherited()) {
        if (cell.phase() != null) {
          throw new IOException("the lease of " + cell.group() + " expired before the new daemon was ready");
        }
        armed.put(cell.group(), cell.epoch());
      }
    }
    SortedMap<GroupName, Epoch> handed = new TreeMap<>();
    leases.forEach((group, lease) -> handed.put(group, lease.epoch()));
    if (!armed.equals(handed)) {
      throw new IOException("the guards hold " + armed + ", and the old daemon handed over " + handed);
    }
  }

  /** A takeover has failed: the guards take this daemon for dead, and demote. */
  public void abandon() {
    cells.set(Head.DAEMON, 0);
    cells.set(Head.HANDOVER, 0);
  }

  @Override
  public void awaitSuccessor() {
    cells.set(Head.HANDOVER, 1);
  }

  /** The cgroup that holds the process trees; null without cgroup v2. */
  public @Nullable Path trees() {
    return cells.trees();
  }

  /** Which cell is whose, for the launcher's sake. */
  public Seats seats() {
    return seats;
  }

  @Override
  public List<Earlier> earlier() {
    return earlier;
  }

  @Override
  public void buried(GroupName group) {
    int cell = seats.find(group);
    if (cell != Seats.NONE) {
      cells.set(cell, Cells.Word.LEFT, 0);
    }
  }

  @Override
  public void vacated(GroupName group) {
    if (seats.vacate(group)) {
      worker.execute(() -> armoury.removeFiles(group));
    }
  }

  @Override
  public void arm(Handover what) {
    worker.execute(() -> armoury.arm(what));
  }

  @Override
  public void renewed(GroupName group, Epoch epoch, Moment answered) {
    int cell = seats.of(group); // it may be on its way to the worker still
    if (cell != Seats.NONE) {
      armoury.slot(cell).renewed(epoch, answered);
    }
  }

  @Override
  public Suspension requestSuspension(
      GroupName group, Epoch epoch, Suspension.@Nullable Scope permit, boolean resume) {
    int cell = seats.find(group);
    return cell == Seats.NONE ? Suspension.NONE : armoury.slot(cell).request(epoch, permit, resume);
  }

  @Override
  public void disarm(GroupName group, Epoch epoch) {
    worker.execute(() -> armoury.disarm(group, epoch));
  }

  @Override
  public void cut(GroupName group, Epoch epoch) {
    worker.execute(() -> armoury.cut(group, epoch));
  }

  @Override
  public void recover(GroupName group, Epoch epoch) {
    worker.execute(() -> armoury.recover(group, epoch));
  }

  @Override
  public void words(List<Datagram> daemonGone, Duration electorWait) {
    worker.execute(() -> armoury.words(daemonGone, electorWait));
  }

  @Override
  public SelfCheck trial() {
    return trial;
  }

  @Override
  public Watch watch(Moment now) {
    long k = cells.get(Head.K);
    long silent = Long.MAX_VALUE;
    long late = 0;
    boolean complete = true;
    for (Watchman guard : guards) {
      long since = Math.max(0, now.boot() - cells.get(Vital.BEAT.of(guard.index)));
      if (since > k) {
        guard.suspect();
      }
      complete &= guard.isThere() && since <= k;
      silent = Math.min(silent, since);
      late = Math.max(late, cells.get(Vital.LATE.of(guard.index)));
    }
    armoury.tellPhases();
    boolean cgroups = cells.get(Head.MODE) == Head.WITH_CGROUPS;
    return new Watch(
        Duration.ofNanos(silent), Duration.ofNanos(late), complete, cgroups, isFed(now) ? device : null);
  }

  private boolean isFed(Moment now) {
    long fed = cells.get(Head.FED);
    return device != null
        && fed != 0
        && now.boot() - fed < device.timeout().toNanos()
        && cells.get(Head.SLOW) == 0;
  }

  @Override
  public void end() {
    worker.execute(this::endNow);
  }

  /** An end with something armed is none: then the guards go on, and act when this daemon is gone. */
  private void endNow() {
    ended = !armoury.holdsAnything();
    if (ended) {
      guards.forEach(Watchman::retire);
      cells.set(Head.END, END);
    }
  }

  /** As {@link #end}, and waits for it. */
  @Override
  public void close() {
    CountDownLatch done = new CountDownLatch(1);
    worker.execute(
        () -> {
          endNow();
          guards.forEach(Watchman::retire);
          done.countDown();
        });
    try {
      // One that feeds a device goes on with it until the next daemon comes: else the machine were reset.
      if (done.await(END_MILLIS, TimeUnit.MILLISECONDS) && ended && device == null) {
        for (Watchman guard : guards) {
          if (!guard.awaitEnd(END_MILLIS)) {
            guard.kill();
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    worker.close();
    stalls.close();
  }

  private void say(GuardWord word) {
    inbox.accept(new Event.Guarded(word));
    stalls.follow(word);
  }

  private Watchman.Events counted(Watchman.Events listener) {
    return new Watchman.Events() {
      @Override
      public void heard(Watchman guard, GuardReport report) {
        listener.heard(guard, report);
        if (report instanceof GuardReport.Hello) {
          hellos.countDown();
        } else if (report instanceof GuardReport.Tried(String failure)) {
          trial.answered(guard.index, failure);
        }
      }

      @Override
      public void lost(Watchman guard, String why, boolean forGood) {
        listener.lost(guard, why, forGood);
        trial.answered(guard.index, "is lost: " + why);
      }
    };
  }
}
