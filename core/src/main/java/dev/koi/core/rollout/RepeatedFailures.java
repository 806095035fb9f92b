package dev.koi.core.rollout;

import dev.koi.core.failover.Cause;
import dev.koi.core.failover.FailoverHistory;
import dev.koi.core.message.Failover;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A group whose masters fail one after the other. It follows from the history of failovers and the
 * revisions, so every leader finds the same.
 *
 * @param failures the failovers that a service has caused, newest first
 * @param quiet how long after the last failure this ends
 * @param suspect the revision that came just before the failures; null if none did
 * @param wayBack the revision that takes the suspect back; null if none can, or if a rollback would
 *     undo later changes too
 */
public record RepeatedFailures(
    GroupName group,
    List<Failover> failures,
    Duration quiet,
    @Nullable Revision suspect,
    @Nullable Revision wayBack) {
  private static final int MIN_FAILURES = 3;

  /** A new revision may be the repair, and one more failure may come before a node has it. */
  private static final int MIN_SINCE_REVISION = 2;

  /** The group must last this many times as long as it did between its latest failures. */
  private static final int QUIET_FACTOR = 3;

  private static final Duration MIN_QUIET = Duration.ofMinutes(1);

  /** A revision that has worked for longer is not suspected. */
  private static final Duration SUSPECTED_FOR = Duration.ofHours(1);

  /** Of all groups. Failures that are {@code memory} or more apart are unrelated. */
  public static List<RepeatedFailures> find(
      FailoverHistory history,
      DefinitionLog log,
      BiPredicate<GroupName, ServiceName> hasService,
      Duration memory,
      Instant now) {
    SortedMap<GroupName, List<Failover>> series = new TreeMap<>();
    for (Failover entry : history.entries()) {
      if (entry.cause().equals(Cause.SERVICE_FAILED.word()) && entry.by() == null) {
        List<Failover> later = series.computeIfAbsent(entry.group(), _ -> new ArrayList<>());
        if (apart(entry.began(), later.isEmpty() ? now : later.getLast().began()).compareTo(memory)
            < 0) {
          later.add(entry);
        }
      }
    }
    List<RepeatedFailures> found = new ArrayList<>();
    series.forEach((group, related) -> {
      List<Failover> all = afterLastEnd(related, memory);
      if (all.size() < MIN_FAILURES || mayBeRepaired(all, log, hasService)) {
        return;
      }
      Duration quiet = quiet(all, memory);
      List<Failover> failures = withoutSingle(sinceQuiet(all, quiet), log);
      if (failures.size() >= MIN_FAILURES
          && apart(failures.getFirst().began(), now).compareTo(quiet) < 0) {
        Revision suspect = suspect(failures, log);
        found.add(new RepeatedFailures(group, failures, quiet, suspect, wayBack(suspect, log)));
      }
    });
    return found;
  }

  /** Failures whose problem has ended do not count again with the next one. */
  private static List<Failover> afterLastEnd(List<Failover> failures, Duration memory) {
    int end = failures.size();
    for (int next = end - MIN_FAILURES - 1; next >= 0; next--) {
      List<Failover> before = failures.subList(next + 1, end);
      Duration gap = apart(before.getFirst().began(), failures.get(next).began());
      if (before.size() >= MIN_FAILURES && gap.compareTo(quiet(before, memory)) >= 0) {
        end = next + 1;
      }
    }
    return failures.subList(0, end);
  }

  /** The group has worked after the earlier ones, so they had another cause. */
  private static List<Failover> sinceQuiet(List<Failover> failures, Duration quiet) {
    int end = MIN_FAILURES;
    while (end < failures.size()
        && apart(failures.get(end).began(), failures.get(end - 1).began()).compareTo(quiet) < 0) {
      end++;
    }
    return failures.subList(0, end);
  }

  /** A revision's only failure may have had any cause, so a series does not begin with it. */
  private static List<Failover> withoutSingle(List<Failover> failures, DefinitionLog log) {
    int end = failures.size();
    while (end > 1
        && !Objects.equals(
            revisionAt(failures.get(end - 1), log), revisionAt(failures.get(end - 2), log))) {
      end--;
    }
    return failures.subList(0, end);
  }

  private static @Nullable Revision revisionAt(Failover failure, DefinitionLog log) {
    long millis = failure.began().toEpochMilli();
    return log.revisions().stream()
        .filter(each -> each.timeMillis() <= millis)
        .findFirst()
        .orElse(null);
  }

  /** In either order, so that a clock that was set back does not prolong the problem by as much. */
  private static Duration apart(Instant one, Instant other) {
    return Duration.between(one, other).abs();
  }

  private static boolean mayBeRepaired(
      List<Failover> failures, DefinitionLog log, BiPredicate<GroupName, ServiceName> hasService) {
    Failover failure = failures.get(MIN_SINCE_REVISION - 1);
    long failed = failure.began().toEpochMilli();
    Rollout latest = log.rollout();
    // A repair outside the definition, such as a new package, ends with a restart.
    boolean restarted =
        latest != null
            && latest.operation() != null
            && log.procedure().step() == ServiceChange.Kind.RESTART
            && failed < latest.startedMillis()
            && actsOn(latest.operation(), failure.group(), hasService);
    return restarted
        || (!log.revisions().isEmpty() && failed < log.revisions().getFirst().timeMillis());
  }

  /** An operation that names its service needs no group. */
  private static boolean actsOn(
      Operation operation, GroupName group, BiPredicate<GroupName, ServiceName> hasService) {
    return operation.group() == null
        ? operation.service() != null && hasService.test(group, operation.service())
        : operation.group().equals(group);
  }

  private static Duration quiet(List<Failover> failures, Duration memory) {
    long millis = MIN_QUIET.toMillis();
    for (int i = 1; i < MIN_FAILURES; i++) {
      millis =
          Math.max(
              millis,
              QUIET_FACTOR
                  * apart(failures.get(i).began(), failures.get(i - 1).began()).toMillis());
    }
    return Duration.ofMillis(Math.min(millis, memory.toMillis()));
  }

  /** Failures under a revision that has failed are passed over, since that is known already. */
  private static @Nullable Revision suspect(List<Failover> failures, DefinitionLog log) {
    for (Failover failure : failures.reversed()) {
      long millis = failure.began().toEpochMilli();
      Revision before = revisionAt(failure, log);
      if (before == null || millis - before.timeMillis() > SUSPECTED_FOR.toMillis()) {
        return null;
      }
      if (before.failure() == null) {
        Revision former = log.before(before.number());
        boolean undone = former != null && former.bundle().equals(log.currentRevision().bundle());
        return undone ? null : before;
      }
    }
    return null;
  }

  private static @Nullable Revision wayBack(@Nullable Revision suspect, DefinitionLog log) {
    return suspect == null
            || !suspect.bundle().equals(log.currentRevision().bundle())
            || (log.rollout() != null && !log.procedure().allowsRollback())
        ? null
        : log.before(suspect.number());
  }
}
