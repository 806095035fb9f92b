package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Text;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Checks periodically what a driver relies on. The driver keeps one, and each {@code status} passes
 * it the list. The checks run in the background, and {@code status} prints their last results.
 */
public final class Checklist {
  public static final Duration PERIOD = Duration.ofSeconds(20);

  private static final Duration AFTER_FIRST_FAILURE = Duration.ofSeconds(2);

  /**
   * One entry of the list.
   *
   * @param name names its files
   * @param subject completes the sentence "koi cannot check ..."
   * @param input one line. When it changes, the last result is dropped and the check is due.
   * @param check logs in anew, restores what is koi's own, and throws if it cannot tell. Its
   *     findings and {@link Output#usable} stand until it has run again. Its repairs and other
   *     lines are printed once.
   */
  public record Item(
      String name, String subject, Duration period, String input, Consumer<Output> check) {
    public Item(String name, String subject, Duration period, Consumer<Output> check) {
      this(name, subject, period, "", check);
    }

    public Item(String name, String subject, Consumer<Output> check) {
      this(name, subject, PERIOD, check);
    }
  }

  private final LongSupplier millis;
  private final Map<String, Result> results = new HashMap<>();
  private final Map<String, Long> runningSince = new HashMap<>();
  private final List<String> unprinted = new ArrayList<>();

  /** The failure is empty unless the check could not run. */
  private record Result(String situation, List<String> lines, Duration pause, String failure) {}

  public Checklist() {
    this(Time::millis);
  }

  Checklist(LongSupplier millis) {
    this.millis = millis;
  }

  /**
   * Prints the last results, and starts the checks that are due. {@link Conditions#clear} with an
   * item's name makes it due.
   *
   * @param situation one line, such as the server's role and pid. When it changes, the results are
   *     dropped and every check is due.
   */
  public synchronized void report(
      Invocation call, Output out, Conditions conditions, String situation, List<Item> items) {
    unprinted.forEach(out::line);
    unprinted.clear();
    for (Item item : items) {
      Path file = file(conditions, item.name());
      Result last = results.computeIfAbsent(item.name(), _ -> load(file));
      String wanted = item.input().isEmpty() ? situation : situation + " " + item.input();
      if (!last.situation().equals(wanted)) {
        last = new Result(wanted, List.of(), Duration.ZERO, "");
      }
      last.lines().forEach(out::line);
      Long since = runningSince.get(item.name());
      Duration limit = item.period().multipliedBy(3);
      if (since == null && conditions.isDue(item.name(), last.pause())) {
        if (last.pause().equals(AFTER_FIRST_FAILURE) && !last.failure().isEmpty()) {
          out.line("Checking " + item.subject() + " again: " + last.failure().replace('\n', ' '));
        }
        start(call, item, last, file);
      } else if (since != null && millis.getAsLong() - since > limit.toMillis()) {
        out.finding(cannotCheck(call, item, "no answer for " + limit.toSeconds() + " s"));
      }
    }
  }

  /** Prints the last result of a check that cannot run now, if its situation began like this. */
  public synchronized void repeat(
      Output out, Conditions conditions, String name, String situationStart) {
    Result last = results.computeIfAbsent(name, _ -> load(file(conditions, name)));
    if (last.situation().startsWith(situationStart)) {
      last.lines().forEach(out::line);
    }
  }

  private static Path file(Conditions conditions, String name) {
    return conditions.folder().resolve(name + ".found");
  }

  /** The findings outlast the driver, so that its restart does not hide a problem for a moment. */
  private static Result load(Path file) {
    String text = Disk.read(file);
    return new Result(
        Text.before(text, "\n"), Text.lines(Text.after(text, "\n")), Duration.ZERO, "");
  }

  private void start(Invocation call, Item item, Result last, Path file) {
    Runnable task = () -> finish(item, run(call, item, last), file);
    if (Background.start("Checking " + file, task, this::printOnce)) {
      runningSince.put(item.name(), millis.getAsLong());
    }
  }

  private Result run(Invocation call, Item item, Result last) {
    List<Finding> findings = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    Output stored = lines::add;
    String failure = "";
    try {
      item.check().accept(collecting(findings, stored));
    } catch (RuntimeException e) {
      failure = e instanceof Failure known ? known.text() : e.toString();
      if (last.failure().isEmpty()) {
        // One failure is normal when the server stops or changes its role during the check.
        return new Result(last.situation(), last.lines(), AFTER_FIRST_FAILURE, failure);
      }
      findings.add(cannotCheck(call, item, failure));
    }
    findings.forEach(stored::finding);
    // A check is repeated sooner while it finds a problem, so that a correction shows soon.
    Duration pause = item.period();
    if (!failure.isEmpty() || findings.stream().anyMatch(Finding::degrades)) {
      pause = Collections.min(List.of(pause.dividedBy(2), PERIOD));
    }
    return new Result(last.situation(), lines, pause, failure);
  }

  private Output collecting(List<Finding> findings, Output stored) {
    return new Output() {
      @Override
      public void line(String text) {
        printOnce(text);
      }

      @Override
      public void finding(Finding finding) {
        findings.add(finding);
      }

      @Override
      public void usable(String token) {
        stored.usable(token);
      }
    };
  }

  private synchronized void printOnce(String line) {
    unprinted.add(line);
  }

  private void finish(Item item, Result result, Path file) {
    // On a full disk the result is only in memory.
    Disk.tryWrite(file, result.situation() + "\n" + Text.ofLines(result.lines()));
    synchronized (this) {
      results.put(item.name(), result);
      runningSince.remove(item.name());
    }
  }

  private static Finding cannotCheck(Invocation call, Item item, String cause) {
    return Finding.problem(
            "CHECK_IMPOSSIBLE",
            "koi cannot check " + item.subject() + " on " + call.node() + ": " + cause,
            "correct that; the server's log may say more")
        .fromLevel(5, call);
  }
}
