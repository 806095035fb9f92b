package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import java.time.Duration;

/**
 * The checkpoint before a planned move, which leaves little for the one at shutdown. Clients change
 * many pages during a slow one, so a second one follows that if there is time.
 */
public record EarlyCheckpoint(Instance pg) {
  private static final int QUICK_SECONDS = 2;
  private static final int MAX_ROUNDS = 2;
  private static final String WAITING = "checkpoint";

  /** The script {@code demote} accepts twice this age. */
  private static final long FRESH_MILLIS = 10_000;

  private static final String IS_RUNNING =
      "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE application_name = 'koi check'"
          + " AND wait_event IN ('CheckpointStart', 'CheckpointDone'))";

  /**
   * Returns within seconds, with false while the server still writes. A server that cannot be asked
   * may be the reason for the move, so it holds nothing up.
   */
  public boolean advance() {
    long ended = number(Marker.CHECKPOINTED);
    if (ended > 0 && Time.uptime() - ended < FRESH_MILLIS) {
      return true;
    }
    Server server = new Server(pg);
    Command.Result result = server.sql().within(5).run(IS_RUNNING);
    if (result.out().equals("t")) {
      return false;
    }
    long rounds = number(Marker.CHECKPOINT_ROUNDS);
    if (result.ok() && (rounds == 0 || (rounds < MAX_ROUNDS && !isOverdue()))) {
      Disk.tryWrite(pg.file(Marker.CHECKPOINT_ROUNDS), (rounds + 1) + "\n");
      result = server.sql().within(QUICK_SECONDS).runScript("early-checkpoint");
      if (result.timedOut()) {
        return false; // The server goes on without its client.
      }
    }
    pg.clear(Marker.CHECKPOINT_ROUNDS);
    if (result.ok()) {
      Disk.tryWrite(pg.file(Marker.CHECKPOINTED), Time.uptime() + "\n");
    } else {
      pg.out().line("Cannot write a checkpoint in advance: " + Psql.cause(result));
    }
    return true;
  }

  /** Whether half of prepare_timeout has passed since the first such question for this move. */
  public boolean isOverdue() {
    long limit = pg.call().number("KOI_TIMEOUT_MS", 60_000);
    return pg.conditions().hasLasted(WAITING, Duration.ofMillis(limit / 2));
  }

  public void forget() {
    pg.clear(Marker.CHECKPOINTED, Marker.CHECKPOINT_ROUNDS);
    pg.conditions().clear(WAITING);
  }

  private long number(Marker marker) {
    String text = pg.read(marker);
    return Text.isNumber(text) ? Long.parseLong(text) : 0;
  }
}
