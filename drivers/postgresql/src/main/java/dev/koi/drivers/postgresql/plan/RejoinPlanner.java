package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.LocalData;
import dev.koi.drivers.postgresql.facts.LocalData.Trait;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.plan.RejoinPlan.Reason;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** Decides whether a node's data is kept, rewound or replaced when it follows a master. */
public final class RejoinPlanner {
  private RejoinPlanner() {}

  /** The archive is asked for a segment only if that decides the case, since it may be slow. */
  public static RejoinPlan plan(LocalData local, MasterFacts master, Predicate<String> isArchived) {
    LocalData.Database database = local.database();
    if (database == null) {
      return new RejoinPlan(withoutUsableData(local), false);
    }
    long lsn = database.position().lsn();
    LongPredicate canReplay =
        from ->
            master.hasWal(from)
                || isArchived.test(master.history().segmentAt(from, master.segments()));
    Reason reason = byOrigin(local, database, master, canReplay);
    long from = reason == Reason.AHEAD ? database.fork(master).orElseThrow() : lsn;
    boolean replays =
        (reason == Reason.IN_HISTORY && !local.is(Trait.RECEIVED_WAL))
            || reason == Reason.BACKUP_FITS
            || reason == Reason.AHEAD;
    return new RejoinPlan(reason, replays && !master.hasWal(from));
  }

  /**
   * What the master lacks of a database that is ahead of it, or on a timeline that it has never
   * had.
   */
  public static String lostWrites(LocalData.Database database, MasterFacts master) {
    long end = database.position().lsn();
    if (database.history() == null || database.fork(master).isEmpty()) {
      return "the writes of its timeline %d, up to %s"
          .formatted(database.position().timeline(), Lsn.format(end));
    }
    long fork = database.fork(master).orElseThrow();
    return "%d bytes of WAL, from %s to %s"
        .formatted(end - fork, Lsn.format(fork), Lsn.format(end));
  }

  private static Reason withoutUsableData(LocalData local) {
    if (!local.is(Trait.INCOMPLETE)) {
      return Reason.NO_DATA;
    }
    if (local.is(Trait.REINIT_ORDERED)) {
      return Reason.ORDERED;
    }
    if (local.is(Trait.FRESH_CLONE)) {
      return Reason.CLONE_IN_PLACE; // if it does not start, more copies only fill the disk
    }
    // It was redundant beside an earlier master, whose commits this one may lack.
    return local.is(Trait.REDUNDANT) && !local.is(Trait.MAY_HOLD_ACKNOWLEDGED)
        ? Reason.UNFINISHED_AND_REDUNDANT
        : Reason.UNFINISHED;
  }

  private static Reason byOrigin(
      LocalData local, LocalData.Database database, MasterFacts master, LongPredicate canReplay) {
    if (local.is(Trait.REINIT_ORDERED)) {
      return Reason.ORDERED;
    }
    if (!database.systemId().equals(master.systemId()) || local.is(Trait.INDEPENDENT)) {
      return local.is(Trait.USER_DATA) ? Reason.OTHER_DATABASE : Reason.UNUSED_DATABASE;
    }
    if (local.is(Trait.DIVERGED)) {
      return Reason.PROMOTED_BY_HAND;
    }
    if (local.is(Trait.BACKUP)) {
      // It need not have history files to compare. One from another history never becomes
      // consistent, and is then replaced.
      return master.history().contains(database.position())
              && canReplay.test(database.position().lsn())
          ? Reason.BACKUP_FITS
          : Reason.BACKUP_LACKS_WAL;
    }
    return byHistory(local, database, master, canReplay);
  }

  private static Reason byHistory(
      LocalData local, LocalData.Database database, MasterFacts master, LongPredicate canReplay) {
    TimelineHistory history = database.history();
    Optional<Long> fork = database.fork(master);
    if (history == null || fork.isEmpty()) {
      return local.is(Trait.RESTORED_BY_HAND) ? Reason.RESTORED_BY_HAND : Reason.OTHER_HISTORY;
    }
    boolean ahead = database.position().lsn() > fork.get();
    if (!ahead && (local.is(Trait.RECEIVED_WAL) || canReplay.test(database.position().lsn()))) {
      return Reason.IN_HISTORY;
    }
    if (master.history().restores().size() > history.restores().size()) {
      return Reason.MASTER_RESTORED;
    }
    if (ahead && local.is(Trait.MAY_HOLD_ACKNOWLEDGED)) {
      return Reason.AHEAD_AND_ACKNOWLEDGED;
    }
    if (ahead && canReplay.test(fork.get())) {
      return Reason.AHEAD;
    }
    return local.is(Trait.CLONED_IN_VAIN) ? Reason.WAL_GONE_AGAIN : Reason.WAL_GONE;
  }

  /**
   * Why pg_rewind must not run on a stopped server whose WAL ends here; empty if it may. It
   * restores only the pages that WAL up to the control file's position has changed.
   */
  public static Optional<String> rewindObstacle(ControlData control, Position end, long version) {
    if (!control.confirms(end) || !control.isStoppedStandby()) {
      return Optional.of("The control file does not confirm that all WAL was replayed");
    }
    return version <= 15 && control.checkpoint().timeline() != end.timeline()
        ? Optional.of(
            "pg_rewind 15 needs a checkpoint on this node's last timeline, which has none")
        : Optional.empty();
  }

  /**
   * The segments that the master has, but cannot stream to a standby on this timeline.
   *
   * <p>It streams the end of a timeline from the next timeline's file. If that one ended in the
   * same segment, the file was renamed to {@code .partial}, or never reached this master.
   */
  public static Set<String> unstreamableSegments(long timeline, MasterFacts master) {
    Set<String> names = new TreeSet<>();
    List<Position> switches = master.history().switches();
    for (int i = 0; i + 1 < switches.size(); i++) {
      Position end = switches.get(i);
      String streamed = master.segments().name(switches.get(i + 1).timeline(), end.lsn());
      String whole = master.history().segmentAt(end.lsn(), master.segments());
      if (end.timeline() >= timeline
          && !master.files().contains(streamed)
          && master.files().contains(whole)) {
        names.add(whole);
      }
    }
    return names;
  }

  /**
   * pg_rewind installs the master's control file, and the pages that it leaves would then be
   * invalid.
   */
  public static Optional<String> checksumObstacle(
      boolean hasChecksums, boolean masterHasChecksums) {
    return masterHasChecksums && !hasChecksums
        ? Optional.of("the master has data checksums, and this node has none")
        : Optional.empty();
  }
}
