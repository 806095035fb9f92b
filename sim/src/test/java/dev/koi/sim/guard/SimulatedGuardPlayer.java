package dev.koi.sim.guard;

import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts.Place;
import dev.koi.node.port.Scripts.Tree;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Plays one transcript against the simulation's guards; the counterpart of driver/main.c. */
final class SimulatedGuardPlayer {

  private static final Timing TIMING =
      Timing.of(millis(100), millis(300), millis(500), millis(200));
  private static final Duration RETRY = millis(1000);

  private final List<String> lines = new ArrayList<>();
  private final TranscriptMachine machine = new TranscriptMachine(this::print);
  private final Board board = new Board(TIMING.budget());
  private final Cell cell = board.cell(GroupName.DEFAULT);
  private final Map<String, Integer> numbers = new TreeMap<>();
  private final List<GuardProcess> guards = new ArrayList<>();
  private Epoch printedLatch = Epoch.NONE;
  private boolean crashOnly;

  /** A guard that wakes without delay. It plans one turn at a time. */
  private final class GuardProcess implements Guard.Scheduler {

    private final Guard guard;
    private long dueAt = Long.MAX_VALUE;
    private Runnable turn = () -> {};

    GuardProcess(int index) {
      guard = new Guard(index, board, machine, this, SimulatedGuardPlayer.this::told);
    }

    @Override
    public long now() {
      return machine.nanos();
    }

    @Override
    public void at(long when, Runnable what) {
      dueAt = when;
      turn = what;
    }

    @Override
    public long wakeDelay() {
      return 0;
    }

    boolean runIfDue() {
      if (dueAt > now() || !guard.isWatching()) {
        return false;
      }
      dueAt = Long.MAX_VALUE;
      run(turn);
      return true;
    }

    void run(Runnable action) {
      machine.runningGuard = guard.index;
      action.run();
      printLatch();
      if (guard.isDead()) {
        machine.print("exits");
      }
    }
  }

  private SimulatedGuardPlayer() {}

  static Transcript play(Transcript transcript) {
    SimulatedGuardPlayer player = new SimulatedGuardPlayer();
    transcript.inputs().forEach(player::read);
    return new Transcript(player.lines);
  }

  private void read(String line) {
    List<String> words = List.of(line.trim().split(" +"));
    boolean timed = !line.isBlank() && Character.isDigit(words.getFirst().charAt(0));
    if (timed && guards.isEmpty()) {
      start();
    }
    if (timed) {
      advanceTo(Integer.parseInt(words.getFirst()));
    }
    lines.add(line);
    if (timed) {
      input(words.get(1), words.subList(2, words.size()));
    } else if (!line.isBlank() && !line.startsWith("#") && !line.startsWith("case ")) {
      setting(words);
    }
  }

  private void setting(List<String> words) {
    switch (words.getFirst()) {
      case "crash-only" -> crashOnly = true;
      case "rank", "timeout" ->
          numbers.put(words.get(1) + "/" + words.get(0), Integer.valueOf(words.get(2)));
      case "demote", "stop", "status", "leftover" ->
          machine.outcomes.put(
              words.get(1) + "/" + words.get(0), new ArrayList<>(words.subList(2, words.size())));
      default -> throw new IllegalArgumentException("not a setting: " + words);
    }
  }

  private void input(String word, List<String> arguments) {
    switch (word) {
      case "arm" -> arm(epoch(arguments));
      case "renew" ->
          cell.answered = machine.now().plus(millis(number(arguments) - machine.millis));
      case "disarm" -> request(vigil -> vigil.disarm(epoch(arguments)));
      case "cut" -> request(vigil -> vigil.cut(epoch(arguments)));
      case "recover" -> request(vigil -> vigil.recover(epoch(arguments)));
      case "handover" -> board.awaitsSuccessor = true;
      case "daemon-dies" -> {
        board.isDaemonGone = true;
        guards.forEach(each -> each.guard.hear(() -> {}));
      }
      case "successor" -> {
        guards.forEach(each -> each.guard.kill());
        board.isDaemonGone = false;
        board.awaitsSuccessor = false;
        startGuard(0);
        startGuard(1);
      }
      case "next-daemon" -> board.isOver = true;
      case "suspend" -> machine.suspendedMillis += number(arguments);
      case "process" -> addProcess(arguments.getFirst(), arguments.contains("unkillable"));
      case "killable" -> machine.makeKillable();
      case "guard" -> guardInput(number(arguments), arguments.get(1));
      case "end" -> machine.printTotals();
      default -> throw new IllegalArgumentException("not an input: " + word);
    }
  }

  private void guardInput(int index, String word) {
    GuardProcess process = guards.get(index);
    switch (word) {
      case "starts" -> startGuard(index);
      case "dies" -> process.guard.kill();
      case "stops" -> process.guard.pause();
      case "resumes" -> {
        if (!process.guard.isDead()) {
          process.run(process.guard::resume);
        }
      }
      default -> throw new IllegalArgumentException("not what a guard does: " + word);
    }
  }

  private void addProcess(String name, boolean unkillable) {
    Epoch epoch = new Epoch(cell.epoch().number() - (name.equals("older") ? 1 : 0));
    Tree tree = name.equals("server") ? Tree.BASE : Tree.PROMOTED;
    machine.addProcess(name, new Place(cell.group, tree, epoch), unkillable);
  }

  private void start() {
    board.daemonGone = ticket("GONE");
    board.electorWait = TIMING.electorWait();
    guards.addAll(List.of(new GuardProcess(0), new GuardProcess(1)));
    startGuard(0);
    startGuard(1);
  }

  private void startGuard(int index) {
    guards.get(index).guard.kill();
    GuardProcess process = new GuardProcess(index);
    guards.set(index, process);
    process.run(process.guard::begin);
    process.runIfDue();
  }

  private void advanceTo(int millis) {
    while (machine.millis < millis) {
      boolean ran = true;
      while (ran) {
        ran = guards.get(0).runIfDue();
        ran |= guards.get(1).runIfDue();
      }
      machine.tick();
    }
  }

  private void arm(Epoch epoch) {
    if (!cell.epoch().equals(epoch)) {
      List<Guards.Program> programs =
          machine.outcomes.keySet().stream().map(this::program).toList();
      Guards.Duties duties = new Guards.Duties(programs, ticket("RELEASED"), ticket("UNCONFIRMED"));
      cell.fill(
          new Guards.Handover(cell.group, epoch, TIMING, machine.now(), crashOnly, RETRY, duties),
          machine.now());
    }
    request(vigil -> vigil.arm(epoch, false));
  }

  private Guards.Program program(String name) {
    char service = name.charAt(0);
    return new Guards.Program(
        Guards.Use.valueOf(name.substring(2).toUpperCase(Locale.ROOT)),
        service - 'a',
        numbers.getOrDefault(service + "/rank", 0),
        millis(numbers.getOrDefault(service + "/timeout", 60_000)),
        List.of(name),
        "/",
        Map.of());
  }

  private void request(Consumer<Vigil> request) {
    guards.forEach(each -> each.guard.hear(() -> request.accept(each.guard.vigil(cell))));
  }

  private void told(GuardWord word) {
    machine.print(
        switch (word) {
          case GuardWord.Armed armed -> "arms " + armed.epoch();
          case GuardWord.Disarmed disarmed -> "disarms " + disarmed.epoch();
          case GuardWord.Refused refused -> "refuses " + refused.epoch() + ": " + refused.why();
          case GuardWord.SuspensionChanged _ -> throw new AssertionError("no transcript suspends");
          case GuardWord.Entered entered ->
              "enters " + entered.phase().name().toLowerCase(Locale.ROOT);
          case GuardWord.Hello _, GuardWord.Said _, GuardWord.Lost _, GuardWord.DiskWait _ ->
              "says " + word;
        });
  }

  private void print(String output) {
    printLatch();
    lines.add("> " + machine.millis + " " + output);
  }

  private void printLatch() {
    if (!cell.latch.equals(printedLatch)) {
      printedLatch = cell.latch;
      lines.add("> " + machine.millis + " latch " + printedLatch);
    }
  }

  private static List<Guards.Datagram> ticket(String kind) {
    byte[] bytes = {(byte) TranscriptMachine.TICKETS.indexOf(kind)};
    return List.of(new Guards.Datagram(InetSocketAddress.createUnresolved("elector", 1), bytes));
  }

  private static int number(List<String> arguments) {
    return Integer.parseInt(arguments.getFirst());
  }

  private static Epoch epoch(List<String> arguments) {
    return new Epoch(number(arguments));
  }

  private static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }
}
