package dev.koi.core.replica;

import dev.koi.core.name.Epoch;
import dev.koi.core.replication.ReplicaReport.FinalAnswer;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The final calls of {@code position} after an epoch has ended, and the answer that they gave. */
final class FinalCalls {

  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  final RetryTimer timer = new RetryTimer();

  /** The latest epoch that is known to have ended. */
  Epoch ended = Epoch.NONE;

  @Nullable FinalAnswer answer;

  /** Whether the data counted as lost at that answer. */
  boolean wiped;

  boolean hasAnswered(Epoch vacancy) {
    return answer != null && answer.vacancy().equals(vacancy);
  }

  void begin(Epoch vacancy) {
    if (!hasAnswered(vacancy)) {
      timer.reset();
    }
    ended = vacancy;
  }

  /** Returns whether its position is news. */
  boolean answered(FinalAnswer next, boolean lostData, Moment now) {
    FinalAnswer before = hasAnswered(next.vacancy()) ? answer : null;
    timer.backOff(now, LONGEST_WAIT);
    answer = next;
    wiped = lostData;
    return next.position() != null
        && (before == null || !next.position().equals(before.position()));
  }
}
