package dev.koi.core.runner;

import dev.koi.core.time.Moment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How often the group failed.
 *
 * @param count since it last ran for long enough
 * @param last when; null if never since someone asked to forget
 * @param recovered when it last began again; null if it did not
 * @param asked someone wants it to begin again as soon as everything is down
 * @param log the last {@value #KEPT} since the daemon began, oldest first; they are never forgotten
 * @param critical the last one needs an administrator: it does not begin again by itself
 * @param ofAddress the last one was the check of a virtual IP, which fails with its link
 */
record Failures(
    int count,
    @Nullable Moment last,
    @Nullable Moment recovered,
    boolean asked,
    List<FailureEntry> log,
    boolean critical,
    boolean ofAddress) {

  /** As many as the original shows. */
  private static final int KEPT = 10;

  static final Failures NONE = new Failures(0, null, null, false, List.of(), false, false);

  Failures {
    log = List.copyOf(log);
  }

  Failures another(int counts, Moment now, String what, boolean isCritical, boolean isOfAddress) {
    long number = log.isEmpty() ? 1 : log.getLast().number() + 1;
    List<FailureEntry> next = new ArrayList<>(log);
    next.add(new FailureEntry(number, now, what));
    List<FailureEntry> last = next.subList(Math.max(0, next.size() - KEPT), next.size());
    return new Failures(counts, now, recovered, false, last, isCritical, isOfAddress);
  }

  Failures askedToRecover() {
    return new Failures(0, last, recovered, true, log, false, false);
  }

  Failures forgotten(@Nullable Moment since) {
    return new Failures(0, null, since, false, log, false, false);
  }

  Failures recoveredBy(Moment now) {
    return new Failures(count, last, now, false, log, false, false);
  }
}
