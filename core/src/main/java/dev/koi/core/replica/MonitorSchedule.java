package dev.koi.core.replica;

import dev.koi.core.runner.ReplicatedService;
import dev.koi.core.runner.ReplicatedService.Stage;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** When the next monitoring call of {@code position} is due. */
final class MonitorSchedule {

  final RetryTimer timer = new RetryTimer();
  private boolean busy;

  /** From when a {@code status} brings the next call forward; null if it does not. */
  private @Nullable Moment earliest;

  /** Whether the call began with a {@code status}, so that the next one can too. */
  private boolean withStatus;

  /** Joins a {@code status} that begins, so that daemon, driver and server wake once for both. */
  void observe(ReplicatedService service, Stage before, Moment now) {
    boolean statusBegins = service.busy() && !busy && service.stage() == before;
    if (statusBegins && earliest != null && !now.isBefore(earliest)) {
      withStatus = true;
      timer.waitFor(now, Duration.ZERO);
    }
    busy = service.busy();
  }

  void scriptBegins() {
    earliest = null;
  }

  /** A call has ended. Unless all is {@code settled}, the next one follows soon. */
  void ended(boolean settled, Duration interval, Moment now) {
    if (settled) {
      earliest = now.plus(interval.dividedBy(2));
      timer.waitFor(now, withStatus ? interval.plus(interval.dividedBy(10)) : interval);
    } else {
      timer.backOff(now, interval);
    }
    withStatus = false;
  }
}
