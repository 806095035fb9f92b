package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Readiness;
import dev.koi.drivers.postgresql.io.EarlyCheckpoint;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.plan.Pooler;

/** The master's part in the preparation of a planned move. */
public record PrepareMaster(Instance pg) {

  public Readiness run() {
    EarlyCheckpoint checkpoint = new EarlyCheckpoint(pg);
    // A slow disk must not prevent a move: `demote` waits for as long as its checkpoint advances.
    // Paused clients would wait with it.
    if (!checkpoint.advance() && (!checkpoint.isOverdue() || Pooler.anyListed(pg.call()))) {
      return Readiness.notYet("it is writing a checkpoint");
    }
    return new PoolerPause(pg).pause();
  }

  /** Undoes the preparation, because the group stays. */
  public Readiness cancel() {
    new EarlyCheckpoint(pg).forget();
    return Readiness.READY;
  }
}
