package dev.koi.node.guarding;

import dev.koi.core.guard.Guarding;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.events.Diary;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Guards that do not take an epoch: their folder is full, or memory is short. What they have armed stays so;
 * what was not taken is handed over again every second. Who holds an epoch that they do not take can promote
 * nothing under it: it gives the epoch up, and takes none for a while (SAFETY R3).
 */
final class Refusals {

  private static final Duration TRIES_EACH = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Diary diary;
  private final GroupName group;
  private @Nullable String told;
  private @Nullable Moment refused;

  Refusals(Diary diary, GroupName group) {
    this.diary = diary;
    this.group = group;
  }

  /** A guard has answered. */
  void heard(Guarding guarding, Moment now) {
    String why = guarding.refusal();
    if (why != null) {
      refused = now;
      if (!why.equals(told)) {
        diary.warn(group + ": a guard does not take epoch " + guarding.epoch() + ": " + why);
      }
      told = why;
    } else if (guarding.holds(guarding.epoch())) {
      told = null;
    }
  }

  /** Whether it is better that this node takes no epoch just now. */
  boolean isFresh(Moment now) {
    return refused != null && now.since(refused).compareTo(PATIENCE) < 0;
  }

  /** Whether what was not taken is to be handed over again. */
  boolean isDue(Guarding guarding, Moment now) {
    Moment next = nextWake(guarding);
    return next != null && !now.isBefore(next);
  }

  /** Null: there is nothing to try again. */
  @Nullable Moment nextWake(Guarding guarding) {
    return refused == null || guarding.refusal() == null ? null : refused.plus(TRIES_EACH);
  }
}
