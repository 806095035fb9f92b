package dev.koi.sim.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.core.time.Moment;
import dev.koi.node.real.RealClock;
import dev.koi.node.real.RealEntropy;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Runs the light runners of a {@link Manifest} until standard input ends. It prints {@code started}
 * when all run, and answers each line of input with one line:
 *
 * <ul>
 *   <li>{@code kill NAME...}: these runners stop as by a power cut; answers with the time, in
 *       milliseconds
 *   <li>{@code late}: the longest that a runner had to wait since the last question, in
 *       milliseconds
 * </ul>
 */
public final class Fleet {

  private static final String END = "end";
  private static final long MILLI = 1_000_000;
  private static final long START_PAUSE = 5 * MILLI;

  /** A machine that is never idle still gets a runner this often. */
  private static final long SLOWEST_START = 150 * MILLI;

  /** A runner that had to wait longer shows that the thread does not keep up. */
  private static final long BEHIND = 150 * MILLI;

  /** For so long other runners are served before the holders of leases are looked at again. */
  private static final long SLICE = 2 * MILLI;

  private record Timer(long at, String runner) {}

  private final RealClock clock = new RealClock();
  private final Selector selector;
  private final Map<String, LightRunner> runners = new HashMap<>();
  private final Map<String, Timer> timerOf = new HashMap<>();
  private final NavigableSet<Timer> timers =
      new TreeSet<>(Comparator.comparingLong(Timer::at).thenComparing(Timer::runner));

  /** The runners that have work, and since when. */
  private final SequencedMap<LightRunner, Long> waiting = new LinkedHashMap<>();

  private final Queue<String> commands = new ConcurrentLinkedQueue<>();
  private final Queue<Manifest.Entry> unstarted;
  private final LightRunner.Shared shared;
  private long nextStart = Long.MIN_VALUE;
  private long lateNanos;

  /** How long the thread had nothing to do since it started a runner. */
  private long idleNanos;

  private long idleTicksAtStart;
  private long startedAt;

  private Fleet(Selector selector, List<Manifest.Entry> entries, PrintStream log) {
    this.unstarted = new ArrayDeque<>(entries);
    this.shared =
        new LightRunner.Shared(clock, new RealEntropy(), ByteBuffer.allocateDirect(2048), log);
    this.selector = selector;
  }

  /** The arguments are the manifest, and the log to which scripts append. */
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 2) {
      throw new IllegalArgumentException("usage: Fleet MANIFEST SCRIPTS-LOG");
    }
    try (Selector selector = Selector.open();
        PrintStream log = new PrintStream(new FileOutputStream(arguments[1], true), true, UTF_8)) {
      Fleet fleet = new Fleet(selector, Manifest.read(Path.of(arguments[0])), log);
      Thread.ofPlatform().daemon().start(fleet::readCommands);
      while (fleet.obey()) {
        fleet.collect();
        fleet.runWaiting();
        fleet.startNext();
      }
    }
  }

  /**
   * Starts one more runner if the thread keeps up. Machines would start side by side, but a
   * thousand starts in one thread would make every runner miss its deadlines.
   */
  private void startNext() throws IOException {
    if (unstarted.isEmpty() || !waiting.isEmpty() || idleNanos < START_PAUSE || now() < nextStart) {
      return;
    }
    idleNanos = 0;
    long idle = machineIdleTicks();
    if (idle == idleTicksAtStart && now() < startedAt + SLOWEST_START) {
      return; // the compiler or the electors still need the processors
    }
    idleTicksAtStart = idle;
    startedAt = now();
    Manifest.Entry entry = unstarted.remove();
    DatagramChannel channel =
        DatagramChannel.open(StandardProtocolFamily.INET).bind(entry.address());
    LightRunner runner = new LightRunner(entry.settings(), channel, shared);
    channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, runner);
    runners.put(runner.name(), runner);
    run(runner, now());
    if (unstarted.isEmpty()) {
      System.out.println("started");
    }
  }

  /** For how long processors have been idle since the boot, in the kernel's ticks. */
  private static long machineIdleTicks() throws IOException {
    try (BufferedReader stat = Files.newBufferedReader(Path.of("/proc/stat"))) {
      return Long.parseLong(stat.readLine().split(" +", -1)[4]);
    }
  }

  /** Waits for datagrams and timers, unless a runner has work. */
  private void collect() throws IOException {
    long wait = unstarted.isEmpty() ? 1000 * MILLI : START_PAUSE;
    wait = timers.isEmpty() ? wait : Math.min(wait, timers.first().at() - now());
    if (wait <= 0 || !waiting.isEmpty()) {
      selector.selectNow();
    } else {
      long asleep = now();
      selector.select(Math.ceilDiv(wait, MILLI));
      idleNanos += now() - asleep;
    }
    long woken = now();
    for (SelectionKey key : selector.selectedKeys()) {
      LightRunner runner = (LightRunner) key.attachment();
      runner.receive();
      wake(runner, woken);
    }
    selector.selectedKeys().clear();
    while (!timers.isEmpty() && timers.first().at() < woken) {
      Timer timer = timers.first();
      cancel(timer.runner());
      LightRunner runner = runner(timer.runner());
      runner.tick();
      wake(runner, timer.at());
    }
  }

  /** On a machine of its own no runner would wait for another, and a holder of a lease must not. */
  private void wake(LightRunner runner, long since) {
    if (runner.holdsLease()) {
      run(runner, since);
    } else {
      waiting.putIfAbsent(runner, since);
    }
  }

  private void runWaiting() {
    long end = now() + SLICE;
    while (!waiting.isEmpty() && now() < end) {
      Map.Entry<LightRunner, Long> next = waiting.pollFirstEntry();
      run(next.getKey(), next.getValue());
    }
  }

  private void run(LightRunner runner, long since) {
    long late = now() - since;
    lateNanos = Math.max(lateNanos, late);
    if (late > BEHIND) {
      nextStart = now() + 2 * BEHIND;
    }
    Moment wake = runner.run();
    Timer old = timerOf.get(runner.name());
    if (old == null || old.at() != wake.monotonic()) {
      cancel(runner.name());
      Timer timer = new Timer(Math.max(wake.monotonic(), now()), runner.name());
      timerOf.put(runner.name(), timer);
      timers.add(timer);
    }
  }

  private long now() {
    return clock.now().monotonic();
  }

  private void cancel(String name) {
    Timer old = timerOf.remove(name);
    if (old != null) {
      timers.remove(old);
    }
  }

  private LightRunner runner(String name) {
    LightRunner runner = runners.get(name);
    if (runner == null) {
      throw new IllegalArgumentException("no runner " + name + " is running");
    }
    return runner;
  }

  /** Returns false once the input has ended. */
  private boolean obey() throws IOException {
    for (String line = commands.poll(); line != null; line = commands.poll()) {
      List<String> words = List.of(line.split(" ", -1));
      switch (words.getFirst()) {
        case END -> {
          return false;
        }
        case "kill" -> {
          long killed = clock.wall().toEpochMilli();
          for (String name : words.subList(1, words.size())) {
            runner(name).kill();
            waiting.remove(runners.remove(name));
            cancel(name);
          }
          System.out.println(killed);
        }
        case "late" -> {
          System.out.println(lateNanos / MILLI);
          lateNanos = 0;
        }
        default -> throw new IllegalArgumentException("unknown command: " + line);
      }
    }
    return true;
  }

  private void readCommands() {
    try {
      new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(this::post);
    } finally {
      post(END);
    }
  }

  private void post(String command) {
    commands.add(command);
    selector.wakeup();
  }
}
