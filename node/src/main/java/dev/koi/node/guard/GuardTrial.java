package dev.koi.node.guard;

import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.SelfCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks both guards for a trial, and joins their answers. The worker owns it. */
final class GuardTrial implements SelfCheck {

  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final List<Watchman> guards;
  private final Worker worker;
  private final Consumer<Event> inbox;
  private final SortedSet<Integer> awaited = new TreeSet<>();
  private @Nullable Job<Optional<String>> running;

  GuardTrial(List<Watchman> guards, Worker worker, Consumer<Event> inbox) {
    this.guards = guards;
    this.worker = worker;
    this.inbox = inbox;
  }

  @Override
  public void begin(Job<Optional<String>> job) {
    worker.execute(() -> {
      running = job;
      for (Watchman guard : guards) {
        awaited.add(guard.index);
        guard.send(Frame.toGuard('T', 0, 0));
      }
    });
    worker.after(
        LIMIT,
        () -> {
          if (job.equals(running)) {
            answered(awaited.first(), "has not answered within " + LIMIT.toSeconds() + " s");
          }
        });
  }

  /** With an empty failure, that guard has passed. */
  void answered(int guard, String failure) {
    Job<Optional<String>> job = running;
    awaited.remove(guard);
    if (job != null && (awaited.isEmpty() || !failure.isEmpty())) {
      running = null;
      inbox.accept(
          job.ended(
              failure.isEmpty()
                  ? Optional.empty()
                  : Optional.of("guard " + guard + " " + failure)));
    }
  }
}
