package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.mariadb.facts.BackupSet;
import dev.koi.drivers.mariadb.facts.Gtid;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Transactions;
import java.util.Optional;

/**
 * The backup that a restore starts from, and which transactions it adds.
 *
 * @param history has every transaction that may be added
 * @param before the first one that was committed in this second or later ends the restore
 * @param last the restore ends after this one
 */
public record RestorePlan(BackupSet backup, GtidState history, long before, Optional<Gtid> last) {

  /** What becomes of the next transaction of an archived log. */
  public enum Choice {
    SKIP,
    APPLY,
    /** This master's later transactions were lost in a failover, or undone by a restore. */
    LEAVE_TERM,
    END
  }

  public Choice choose(GtidState held, Transactions.Whole next) {
    if (held.has(next.gtid())) {
      return Choice.SKIP;
    }
    if (isComplete(held)) {
      return Choice.END;
    }
    if (!history.has(next.gtid())) {
      return Choice.LEAVE_TERM;
    }
    return next.time() >= before ? Choice.END : Choice.APPLY;
  }

  public boolean isComplete(GtidState held) {
    return held.includes(history) || last.map(held::has).orElse(false);
  }
}
