package dev.koi.node.real;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ServerProcess;
import dev.koi.core.runner.Session;
import dev.koi.node.guard.Companion;
import dev.koi.node.guard.Frame;
import dev.koi.node.guard.LauncherPipes;
import dev.koi.node.guard.Seats;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.services.DriverFolder;
import dev.koi.services.definition.Redaction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Scripts by way of the native launcher.
 *
 * <p>A launcher that dies is begun again, and adopts what the old one left, so that it can still be
 * surveyed and killed; but its services have lost the reader of their output, and what it was running
 * counts as failed. After {@value #MOST_AT_ONCE} within a minute the next one waits, up to 5 s, and so
 * it does while none can be begun: until then no script can run. None is ever given up, since what
 * hinders it may pass (a machine without a free process, an update that replaces the binary).
 */
public final class RealScripts implements Scripts, AutoCloseable {

  private static final int MOST_AT_ONCE = 3;
  private static final long RESTARTS_WITHIN_NANOS = 60_000_000_000L;

  /** What the launcher's table holds of a full tail: one so long may lack its beginning. */
  static final int TAIL_BYTES = 4096;

  /** The launcher outlasts a handover, and its own environment names the drivers of its first daemon. */
  private final Map<String, String> ofThisVersion = DriverFolder.variables();

  /** A launch of which something may be left. */
  private static final class Launched {
    final String label;
    final ScriptLog.Output lines;
    final ProgressReader progress;

    /** 0: not known to have begun. */
    int session;

    boolean running = true;

    /** Its launcher died before it told whether it began: a survey must never find it gone. */
    boolean untraceable;

    Launched(String label, ScriptLog.Output lines, ProgressReader progress) {
      this.label = label;
      this.lines = lines;
      this.progress = progress;
    }

    void output(byte[] bytes) {
      lines.add(bytes);
      progress.add(bytes);
    }
  }

  /** Where the launcher is, and the run folder, which must be there. */
  public record Home(Path guardBinary, Path runDir) {}

  private final Companion.Plan plan;
  private final @Nullable Seats seats;
  private final Consumer<Event> inbox;
  private final BiConsumer<String, String> log;
  private final ScriptLog scriptLog;
  private final Map<Long, Launched> launched = new TreeMap<>();
  private final Map<Long, Set<Long>> surveys = new HashMap<>();
  private final Map<Long, Frame> whoIsLeft = new HashMap<>();

  /** When one was begun in another's place, or was to be. */
  private final ArrayDeque<Long> restarts = new ArrayDeque<>();

  private @Nullable Companion launcher;

  /** Why there is none. */
  private String missing = "";

  private boolean closed;

  /**
   * Begins the launcher.
   *
   * @param home binary and folder
   * @param seats the guards' cells, null: there are no guards, and nothing runs in a tree. With guards, both
   *     have begun
   * @param log gets each line of output, with the label of its launch; see {@link ScriptLog} for the limit
   * @throws IOException if the launcher cannot be begun
   * @param kept the predecessor's launcher, which becomes this version's program; null: a new one is begun
   */
  public RealScripts(
      Home home,
      @Nullable Seats seats,
      @Nullable LauncherPipes kept,
      Consumer<Event> inbox,
      BiConsumer<String, String> log)
      throws IOException {
    List<String> command = List.of("launcher", home.runDir.toString());
    this.plan = new Companion.Plan(home.guardBinary, home.runDir, "launcher", command, Map.of());
    this.seats = seats;
    this.inbox = inbox;
    this.log = log;
    this.scriptLog = new ScriptLog(log, System::nanoTime);
    String failure = kept == null ? null : kept.upgrade(home.guardBinary, new RealEntropy().draw());
    if (failure != null) {
      log.accept("launcher", "it keeps its old version, since it cannot execute the new one: " + failure);
    }
    this.launcher =
        kept == null ? Companion.begin(plan, listener()) : Companion.keep(plan, kept, listener());
  }

  private Companion.Listener listener() {
    return new Companion.Listener() {
      @Override
      public boolean heard(Frame frame) {
        Report report = Report.parse(frame);
        if (report != null) {
          RealScripts.this.heard(report);
        }
        return report != null;
      }

      @Override
      public void lost(Companion dead, String why) {
        RealScripts.this.lost(why);
      }
    };
  }

  @Override
  public synchronized void launch(Launch launch) {
    if (launcher == null) {
      notBegun(launch.id(), "the launcher is gone" + missing);
      return;
    }
    List<String> words = new ArrayList<>();
    words.add(launch.folder());
    words.addAll(launch.command());
    Map<String, String> variables = new LinkedHashMap<>(ofThisVersion);
    variables.putAll(launch.environment());
    variables.forEach((name, value) -> words.add(name + "=" + value));
    Frame frame;
    try {
      frame = frame(launch, words);
    } catch (IllegalArgumentException e) {
      notBegun(launch.id(), String.valueOf(e.getMessage()));
      return;
    }
    launched.put(launch.id(), track(launch.id(), launch.label()));
    launcher.send(launch.reserved() ? frame.reserved() : frame);
  }

  private Frame frame(Launch launch, List<String> words) {
    if (launch.place() == null) {
      return Frame.launch(launch.id(), launch.command().size(), words);
    }
    if (seats == null) {
      throw new IllegalArgumentException("it is to run in a process tree, and there are no guards");
    }
    return Frame.launchIn(seats.seat(launch.place()), launch.id(), launch.command().size(), words);
  }

  @Override
  public synchronized void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
    if (launcher == null || seats == null) {
      inbox.accept(new Event.Left(ticket, true)); // nobody can say that they are gone
      return;
    }
    try {
      Frame question = seats.left(group, epoch, kill, ticket);
      whoIsLeft.put(ticket, question);
      launcher.send(question);
    } catch (IllegalArgumentException _) {
      inbox.accept(new Event.Left(ticket, true)); // it has no cell, and gets none
    }
  }

  @Override
  public void conceal(GroupName group, Redaction secrets) {
    scriptLog.conceal(group, secrets);
  }

  @Override
  public ServerProcess.State lookAt(long pid, Duration age) {
    return ServerLook.at(pid, age);
  }

  @Override
  public synchronized void terminate(long id) {
    send(Frame.terminate(id));
  }

  @Override
  public synchronized void kill(Set<Long> ids) {
    send(Frame.kill(known(ids)));
  }

  @Override
  public synchronized void survey(Set<Long> ids, long ticket) {
    Set<Long> asked = known(ids);
    if (launcher == null) {
      inbox.accept(new Event.Surveyed(ticket, asked)); // nobody can say that they are gone
      return;
    }
    surveys.put(ticket, asked);
    launcher.send(Frame.survey(asked, ticket));
  }

  @Override
  public synchronized @Nullable SortedMap<Long, Session> sessions() {
    if (launcher == null || launched.values().stream().anyMatch(l -> l.session == 0)) {
      return null;
    }
    SortedMap<Long, Session> sessions = new TreeMap<>();
    launched.forEach((id, l) -> sessions.put(id, new Session(l.session, l.label)));
    return sessions;
  }

  @Override
  public synchronized void adopt(long id, Session session) {
    Launched kept = track(id, session.label());
    kept.session = session.number();
    kept.running = false;
    launched.put(id, kept);
    send(Frame.adopt(id, session.number()));
  }

  /** The launcher's process, or empty while there is none. For people and tests. */
  public synchronized OptionalLong launcherPid() {
    return launcher == null ? OptionalLong.empty() : OptionalLong.of(launcher.pid());
  }

  /** Leaves what runs alone; the launcher ends when nothing is left to it. */
  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
    if (launcher != null) {
      launcher.close();
    }
  }

  synchronized boolean isRunning(long id) {
    Launched l = launched.get(id);
    return l != null && l.running;
  }

  private Set<Long> known(Set<Long> ids) {
    return ids.stream().filter(launched::containsKey).collect(Collectors.toSet());
  }

  private void send(Frame frame) {
    if (launcher != null) {
      launcher.send(frame);
    }
  }

  ScriptLog.Output output(String label) {
    return scriptLog.open(label);
  }

  private Launched track(long id, String label) {
    ProgressReader progress =
        new ProgressReader(text -> inbox.accept(new Event.Progressed(id, text)), System::nanoTime);
    return new Launched(label, scriptLog.open(label), progress);
  }

  private void notBegun(long id, String why) {
    inbox.accept(new Event.Ended(id, new Ending.Report(new Ending.NotBegun(why), List.of())));
  }

  /** From the launcher's reader. What is said goes to the log outside the lock, which the loop takes too. */
  private void heard(Report report) {
    switch (report) {
      case Report.Begun(long id, int session) -> begun(id, session);
      case Report.Output(long id, byte[] bytes) -> withLaunch(id, l -> l.output(bytes));
      case Report.Dropped(long id, long bytes) -> withLaunch(id, l -> l.lines.dropped(bytes));
      case Report.Exited(long id, int code, byte[] tail) -> ended(id, new Ending.Exited(code), tail);
      case Report.Signalled(long id, int signal, byte[] tail) ->
          ended(id, new Ending.Signalled(signal), tail);
      case Report.NotBegun(long id, String why) -> ended(id, new Ending.NotBegun(why), new byte[0]);
      case Report.Gone(long id) -> {
        withLaunch(id, l -> l.lines.finish());
        forget(id);
      }
      case Report.Left(long ticket, boolean anyone) -> left(ticket, anyone);
      case Report.Alive(long ticket, Set<Long> alive) -> surveyed(ticket, alive);
    }
  }

  private void withLaunch(long id, Consumer<Launched> action) {
    Launched l = find(id);
    if (l != null) {
      action.accept(l);
    }
  }

  private synchronized @Nullable Launched find(long id) {
    return launched.get(id);
  }

  private synchronized void forget(long id) {
    launched.remove(id);
  }

  private synchronized void begun(long id, int session) {
    withLaunch(id, l -> l.session = session);
  }

  private synchronized boolean isStatus(long id) {
    Launched l = launched.get(id);
    return l != null && l.label.endsWith(" status");
  }

  private void ended(long id, Ending ending, byte[] tail) {
    withLaunch(id, l -> l.lines.finish());
    boolean cut = tail.length == TAIL_BYTES;
    List<String> last = isStatus(id) ? OutputLines.lastOfStatus(tail, cut) : OutputLines.lastOf(tail, cut);
    synchronized (this) {
      Launched l = launched.get(id);
      if (l != null && l.running) {
        l.running = false;
        inbox.accept(new Event.Ended(id, new Ending.Report(ending, last)));
      }
      if (l != null && l.session == 0) {
        launched.remove(id); // refused before there was a process
      }
    }
  }

  private synchronized void surveyed(long ticket, Set<Long> alive) {
    Set<Long> all = new HashSet<>(alive);
    for (long id : surveys.getOrDefault(ticket, Set.of())) {
      Launched l = launched.get(id);
      if (l != null && l.untraceable) {
        all.add(id);
      }
    }
    surveys.remove(ticket);
    inbox.accept(new Event.Surveyed(ticket, all));
  }

  private synchronized void left(long ticket, boolean anyone) {
    whoIsLeft.remove(ticket);
    inbox.accept(new Event.Left(ticket, anyone));
  }

  /** On the reader of the one that died, which has nothing else to do: it may wait for a better time. */
  private void lost(String why) {
    try {
      if (!replaced(why) && replacedLater()) {
        log.accept("launcher", "there is one again");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether there is another at once, or none is needed. */
  private synchronized boolean replaced(String why) {
    launcher = null;
    if (closed) {
      return true;
    }
    launched.forEach(
        (id, l) -> {
          l.untraceable |= l.session == 0;
          if (l.running) {
            l.running = false;
            notBegun(id, "the launcher was lost while it ran (" + why + ")");
          }
        });
    Duration pause = pause();
    if (pause.isZero()) {
      beginAgain();
    } else {
      missing = "; it dies again and again, and the next one waits " + pause.toMillis() + " ms";
    }
    inbox.accept(new Event.LauncherLost("the launcher was lost: " + why + missing));
    Map<Long, Set<Long>> unanswered = Map.copyOf(surveys);
    surveys.clear();
    unanswered.forEach((ticket, ids) -> survey(ids, ticket));
    if (launcher == null) {
      Set.copyOf(whoIsLeft.keySet()).forEach(ticket -> left(ticket, true));
    } else {
      whoIsLeft.values().forEach(launcher::send);
    }
    return launcher != null;
  }

  private synchronized boolean replacedLater() throws InterruptedException {
    while (!closed && launcher == null) {
      Duration pause = pause();
      if (pause.isPositive()) {
        wait(pause.toMillis());
      }
      if (!closed) {
        beginAgain();
      }
    }
    return !closed;
  }

  private Duration pause() {
    long now = System.nanoTime();
    restarts.removeIf(then -> now - then > RESTARTS_WITHIN_NANOS);
    return Companion.pause(Math.max(0, restarts.size() - MOST_AT_ONCE + 1));
  }

  private void beginAgain() {
    restarts.add(System.nanoTime());
    try {
      Companion next = Companion.begin(plan, listener());
      launched.forEach(
          (id, l) -> {
            if (!l.untraceable) {
              next.send(Frame.adopt(id, l.session));
            }
          });
      launcher = next;
      missing = "";
    } catch (IOException | OutOfMemoryError e) { // without a free process there is no thread either
      missing = "; a replacement cannot be started yet: " + e.getMessage();
    }
  }
}
