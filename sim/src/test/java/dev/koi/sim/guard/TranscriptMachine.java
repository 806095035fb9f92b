package dev.koi.sim.guard;

import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The machine that simulated guards see in a transcript; the counterpart of driver/system.c. */
final class TranscriptMachine implements Machine {

  static final List<String> TICKETS = List.of("RELEASED", "UNCONFIRMED", "GONE");
  private static final int NEVER = 1 << 30;
  private static final long START_NANOS = Duration.ofSeconds(1000).toNanos();

  /** By names such as a/demote: how the next runs end. The last outcome repeats. */
  final Map<String, List<String>> outcomes = new TreeMap<>();

  int millis;
  int suspendedMillis;
  int runningGuard;

  private final Consumer<String> output;
  private final List<Task> tasks = new ArrayList<>();
  private final List<Sent> sent = List.of(new Sent(), new Sent(), new Sent());

  private static final class Task {
    String name = "";
    Place place;
    IntConsumer ended = _ -> {};
    int endsAt = NEVER;
    int code;
    boolean lives = true;
    boolean killed;
    boolean unkillable;

    Task(Place place) {
      this.place = place;
    }
  }

  private static final class Sent {
    int count;
    int last;
    int pause;
  }

  TranscriptMachine(Consumer<String> output) {
    this.output = output;
  }

  long nanos() {
    return START_NANOS + millis * 1_000_000L;
  }

  @Override
  public Moment now() {
    return new Moment(nanos(), nanos(), nanos() + suspendedMillis * 1_000_000L);
  }

  void tick() {
    millis++;
    for (Task task : tasks) {
      boolean dies = task.killed && !task.unkillable;
      if (task.lives && (dies || task.endsAt <= millis)) {
        task.lives = false;
        task.ended.accept(dies && task.code != NOT_STARTED ? KILLED : task.code);
      }
    }
  }

  void addProcess(String name, Place place, boolean unkillable) {
    Task task = new Task(place);
    task.name = name;
    task.unkillable = unkillable;
    tasks.add(task);
  }

  void makeKillable() {
    tasks.forEach(task -> task.unkillable = false);
  }

  @Override
  public boolean empty(GroupName group, Predicate<Place> trees) {
    boolean found = false;
    for (Task task : tasks) {
      if (task.lives && task.place != null && trees.test(task.place)) {
        found = true;
        kill(task);
      }
    }
    return found;
  }

  @Override
  public void setFrozen(Place tree, boolean frozen) {
    throw new AssertionError("no transcript suspends");
  }

  @Override
  public boolean isPromoting(GroupName group) {
    return tasks.stream().anyMatch(task -> task.lives && task.name.equals("promote"));
  }

  @Override
  public Runnable run(Guards.Program program, Place place, IntConsumer ended) {
    String name = program.command().getFirst();
    List<String> next = outcomes.get(name);
    String outcome = next.size() > 1 ? next.removeFirst() : next.getFirst();
    String tree = place == null ? "no tree" : place.tree().name().toLowerCase(Locale.ROOT);
    print("starts " + name + " in " + tree);
    addProcess(name, place, outcome.equals("unkillable"));
    Task task = tasks.getLast();
    task.ended = ended;
    int at = outcome.indexOf('@');
    if (at >= 0) {
      task.code =
          outcome.startsWith("signal") ? KILLED : Integer.parseInt(outcome.substring(0, at));
      task.endsAt = millis + Integer.parseInt(outcome.substring(at + 1));
    } else if (outcome.equals("missing")) {
      task.code = NOT_STARTED;
      task.endsAt = millis + 1;
    }
    return () -> kill(task);
  }

  private void kill(Task task) {
    if (task.lives && !task.killed) {
      task.killed = true;
      print("kills " + task.name);
    }
  }

  @Override
  public void send(Guards.Datagram datagram) {
    Sent before = sent.get(datagram.bytes()[0]);
    String ticket = TICKETS.get(datagram.bytes()[0]);
    int pause = millis - before.last;
    if (before.count == 0) {
      print("sends " + ticket);
    } else if (before.count == 1 || pause != before.pause) {
      print("sends " + ticket + " again after " + pause);
    }
    before.count++;
    before.last = millis;
    before.pause = pause;
  }

  void printTotals() {
    for (int kind = 0; kind < sent.size(); kind++) {
      Sent all = sent.get(kind);
      if (all.count > 0) {
        output.accept(TICKETS.get(kind) + " was sent " + all.count + " times, last at " + all.last);
      }
    }
  }

  void print(String action) {
    output.accept("guard " + runningGuard + " " + action);
  }

  @Override
  public void say(Supplier<String> what) {}
}
