package dev.koi.node.base;

import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import dev.koi.node.port.Journal;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Catches the unexpected exceptions of code that only reads, which leave the daemon's state intact.
 * Any other exception must end the daemon, so that its guards demote its masters.
 */
public final class ReadFaults implements Component {

  /** A fault is a notice for so long, and is logged again only after that. */
  private static final Duration KEPT = Duration.ofHours(1);

  private final Journal journal;
  private final Clock clock;
  private final SortedMap<String, Moment> logged = new TreeMap<>();

  public ReadFaults(Journal journal, Clock clock) {
    this.journal = journal;
    this.clock = clock;
  }

  /**
   * Returns the result of the work.
   *
   * @param what names the work, such as "the request `status`"
   * @param otherwise makes the result after a fault, from a sentence about it
   */
  public <T> T attempt(String what, Supplier<T> work, Function<String, T> otherwise) {
    try {
      return work.get();
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
      return otherwise.apply(report(what, e));
    }
  }

  /** Logs a fault and raises its notice. Returns a sentence about it. */
  String report(String what, Throwable fault) {
    // Every reader sees this sentence, and the exception's message may quote a secret.
    String place =
        Stream.of(fault.getStackTrace())
            .map(String::valueOf)
            .filter(frame -> frame.contains("dev.koi."))
            .findFirst()
            .orElse("no known place");
    String text =
        "%s failed because of a defect in koi (%s at %s)"
            .formatted(what, fault.getClass().getName(), place);
    if (logged.putIfAbsent(text, clock.now()) == null) {
      journal.fault(text, fault);
    }
    return text;
  }

  /** The same for work without a result. */
  public void run(String what, Runnable work, Consumer<String> otherwise) {
    try {
      work.run();
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
      otherwise.accept(report(what, e));
    }
  }

  @Override
  public void step(Moment now) {
    logged.values().removeIf(at -> now.since(at).compareTo(KEPT) > 0);
  }

  @Override
  public List<Finding> findings() {
    return logged.keySet().stream().map(ReadFaults::finding).toList();
  }

  public static Finding finding(String text) {
    return ProblemKind.INTERNAL_ERROR.of(text, "report it, with the stack trace in the log there");
  }
}
