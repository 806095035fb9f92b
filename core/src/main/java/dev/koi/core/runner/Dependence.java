package dev.koi.core.runner;

import dev.koi.core.service.DependencyState;
import dev.koi.core.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * What {@link DependencyRules} remembers of one service.
 *
 * @param known null before the first news
 * @param begun when its start or promote was last launched; null if not by this daemon
 * @param doubted when it began to fail, while that does not count yet
 * @param failedStart the start or promote that has failed then; null if it is its status
 */
record Dependence(
    @Nullable DependencyState known,
    @Nullable Moment begun,
    @Nullable Moment doubted,
    Endings.@Nullable End failedStart) {

  static final Dependence NONE = new Dependence(null, null, null, null);

  Dependence with(DependencyState next) {
    return new Dependence(next, begun, doubted, failedStart);
  }

  Dependence begunAt(Moment now) {
    return new Dependence(known, now, null, null);
  }

  Dependence doubtedAt(@Nullable Moment moment) {
    return new Dependence(known, begun, moment, null);
  }

  Dependence failed(Endings.End start, Moment now) {
    return new Dependence(known, begun, now, start);
  }
}
