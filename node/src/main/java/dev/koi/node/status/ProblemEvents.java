package dev.koi.node.status;

import dev.koi.core.event.Timeline;
import dev.koi.core.message.Happening;
import dev.koi.core.time.Moment;
import dev.koi.node.base.ReadFaults;
import dev.koi.node.events.Chronicle;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads the problems regularly while this node leads, and records their changes as events. */
public final class ProblemEvents {

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(30);

  /**
   * An event takes two samples in one term. After so many terms in a row that ended sooner, the
   * first two are taken in quick succession.
   */
  private static final int MAX_SHORT_TERMS = 2;

  private static final Duration QUICK_INTERVAL = Duration.ofSeconds(1);

  /** A large cluster is read less often, so that this takes about 1 % of the event loop. */
  private static final int PAUSE_PER_WORK = 100;

  private final ClusterView cluster;
  private final StatusBuilder status;
  private final Chronicle chronicle;
  private final Diary diary;
  private final Clock clock;
  private final ReadFaults faults;
  private @Nullable ProblemChanges changes;
  private @Nullable Moment due;

  /** The terms that this node has begun since it last took a second sample in one. */
  private int terms;

  public ProblemEvents(
      ClusterView cluster,
      StatusBuilder status,
      Chronicle chronicle,
      Diary diary,
      Clock clock,
      ReadFaults faults) {
    this.cluster = cluster;
    this.status = status;
    this.chronicle = chronicle;
    this.diary = diary;
    this.clock = clock;
    this.faults = faults;
  }

  public void step(Moment now) {
    if (!cluster.leads()) {
      changes = null;
      status.dateProblemsBy(UnaryOperator.identity());
      due = null;
    } else if (due == null) {
      terms++;
      due = now.plus(interval()); // A new leader may have a failover to make first.
    } else if (!now.isBefore(due)) {
      Moment began = clock.now();
      terms = changes == null ? terms : 0;
      sample(now);
      Duration pause = clock.now().since(began).multipliedBy(PAUSE_PER_WORK);
      due = now.plus(pause).max(now.plus(interval())).min(now.plus(LONGEST_INTERVAL));
    }
  }

  private Duration interval() {
    return terms > MAX_SHORT_TERMS ? QUICK_INTERVAL : INTERVAL;
  }

  private void sample(Moment now) {
    if (changes == null) {
      changes = new ProblemChanges(Timeline.of(chronicle.all()));
      status.dateProblemsBy(changes::dated);
    }
    ProblemChanges known = changes;
    Supplier<List<Happening>> update = () -> known.update(status.problems(now), clock.wall());
    for (Happening event : faults.attempt("sampling the problems", update, _ -> List.of())) {
      diary.info(event.why());
      chronicle.add(event);
    }
  }
}
