package dev.koi.core.tenure;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.time.Moment;
import dev.koi.core.time.RecentTimes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Counts the suspensions of one group on this node, and reports when they are frequent (SAFETY L5).
 */
public final class RepeatedSuspensions {

  private static final int LIMIT = 5;
  private static final Duration PERIOD = Duration.ofMinutes(1);

  /** Longer than the time between two suspensions that count, on average. */
  private static final Duration ASKS_FOR = Duration.ofSeconds(20);

  /** For so long the node is chosen last. */
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(10);

  private final RecentTimes times = new RecentTimes(LIMIT, PERIOD);
  private boolean suspended;
  private @Nullable Moment frequent;
  private boolean inThisEpoch;

  /** Call it whenever the lease or the suspension may have changed. */
  public void step(boolean holds, boolean isSuspended, Moment now) {
    if (!holds) {
      times.clear();
      inThisEpoch = false;
    } else if (isSuspended && !suspended && times.add(now)) {
      frequent = now;
      inThisEpoch = true;
    }
    suspended = isSuspended;
  }

  /** Null if there is nothing to report. */
  public @Nullable ServiceProblem problem(GroupName group, Moment now) {
    Duration ago = frequent == null ? REMEMBERED_FOR : now.since(frequent);
    if (ago.compareTo(REMEMBERED_FOR) >= 0) {
      return null;
    }
    String text =
        "it was suspended five times within a minute as master of %s, so it is chosen last for ten minutes"
            .formatted(group);
    String next =
        ago.compareTo(PERIOD) >= 0
            ? "`koi doctor` shows whether it still loses packets or stands still"
            : "check the network and its load with `koi doctor`. koi moves the group unless the"
                + " other nodes were disturbed too; `koi move "
                + group
                + " NODE` does so anyway";
    return ServiceProblem.of(
        ProblemKind.MASTER_UNSTEADY
            .of(text, next)
            .inGroup(group)
            .askingForMove(inThisEpoch && ago.compareTo(ASKS_FOR) < 0)
            .noticeUnless(ago.compareTo(PERIOD) < 0));
  }
}
