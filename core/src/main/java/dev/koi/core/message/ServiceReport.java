package dev.koi.core.message;

import dev.koi.core.name.ServiceName;
import org.jspecify.annotations.Nullable;

/**
 * One service as its runner sees it.
 *
 * @param action the script that runs now, null if none
 * @param failed whether it is a failure of this service that keeps the group down
 * @param message what went wrong, or what the script said last; null if nothing
 * @param ranking null unless it has {@code on_failure rank}
 * @param unconfirmed its latest check has failed, which does not count yet, or it is a unit that
 *     has not outlasted the time between two checks
 */
public record ServiceReport(
    ServiceName name,
    ServiceState state,
    @Nullable Action action,
    boolean failed,
    @Nullable String message,
    @Nullable RankingCheck ranking,
    boolean unconfirmed) {

  /** Of a service that is no ranking check. */
  public ServiceReport(
      ServiceName name,
      ServiceState state,
      @Nullable Action action,
      boolean failed,
      @Nullable String message) {
    this(name, state, action, failed, message, null, false);
  }

  public ServiceReport with(@Nullable RankingCheck check) {
    return new ServiceReport(name, state, action, failed, message, check, unconfirmed);
  }

  /** Whether it is a ranking check with this result. */
  public boolean is(RankingCheck.Result result) {
    return ranking != null && ranking.result() == result;
  }
}
