package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.mariadb.facts.ArchivedRun;
import dev.koi.drivers.mariadb.facts.ArchivedTerm;
import dev.koi.drivers.mariadb.facts.BackupSet;
import dev.koi.drivers.mariadb.facts.Gtid;
import dev.koi.drivers.mariadb.facts.GtidState;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Chooses the backup and the history for a restore, and what a repository no longer needs. */
public final class RestorePlanner {

  /** Any second from the first to the last can be restored. */
  public record Period(long from, long to) {}

  private RestorePlanner() {}

  /** Both lists have the oldest first. */
  public static RestorePlan plan(Invocation call, List<BackupSet> all, List<ArchivedTerm> terms) {
    if (call.has("KOI_RESTORE_TIMELINE")) {
      throw new Failure("--timeline: MariaDB has no timelines. A time chooses the history.");
    }
    String label = call.get("KOI_RESTORE_BACKUP");
    List<BackupSet> backups =
        all.stream().filter(backup -> label.isEmpty() || backup.label().equals(label)).toList();
    if (backups.isEmpty() || terms.isEmpty()) {
      throw new Failure(
          label.isEmpty()
              ? "There is no backup yet."
              : "There is no backup " + label + ". `koi replica backups` lists them.");
    }
    String to = call.require("KOI_RESTORE_TO");
    BackupSet newest = backups.getLast();
    return switch (Text.before(to, " ")) {
      case "backup" -> new RestorePlan(newest, newest.state(), Long.MAX_VALUE, Optional.empty());
      case "latest" -> from(backups, terms.getLast().state(), Long.MAX_VALUE, Optional.empty());
      case "position" -> toTransaction(backups, terms, Text.after(to, " "));
      case "point" -> throw new Failure("--to-point: MariaDB has no named restore points.");
      default -> toTime(backups, terms, seconds(to));
    };
  }

  /** Whether one is of another database. Each promotion has a server id of its own. SAFETY Q4. */
  public static boolean hasForeign(List<BackupSet> backups, GtidState history) {
    return backups.stream()
        .anyMatch(backup ->
            backup.state().entries().stream()
                .filter(Identities::isOfKoi)
                .noneMatch(history::knowsWriter));
  }

  private static long seconds(String time) {
    try {
      return OffsetDateTime.parse(time).toEpochSecond();
    } catch (DateTimeParseException _) {
      throw Failure.unparsable("the time to restore", time);
    }
  }

  private static RestorePlan toTransaction(
      List<BackupSet> backups, List<ArchivedTerm> terms, String text) {
    if (!text.matches("\\d{1,10}-\\d{1,10}-\\d{1,18}")) {
      throw new Failure("--to-position: expected a GTID such as 0-1-100, found '" + text + "'.");
    }
    Gtid gtid = Gtid.parse(text);
    ArchivedTerm term =
        terms.reversed().stream()
            .filter(one -> one.state().has(gtid))
            .findFirst()
            .orElseThrow(() -> new Failure("The archive has no transaction " + text + "."));
    List<BackupSet> earlier =
        backups.stream()
            .filter(backup -> backup.state().sequenceIn(gtid.domain()) <= gtid.sequence())
            .toList();
    return from(earlier, term.state(), Long.MAX_VALUE, Optional.of(gtid));
  }

  private static RestorePlan toTime(List<BackupSet> backups, List<ArchivedTerm> terms, long time) {
    long end = terms.getLast().archived();
    if (time > end) {
      throw new Failure(
          "The archive ends at %s. Choose an earlier time, or latest."
              .formatted(Instant.ofEpochSecond(end)));
    }
    return from(
        backups.stream().filter(backup -> backup.time() <= time).toList(),
        historyAt(terms, time),
        time,
        Optional.empty());
  }

  /** A master that was lost has not archived its last seconds. Its successor has them. */
  private static GtidState historyAt(List<ArchivedTerm> terms, long time) {
    ArchivedTerm chosen = terms.getFirst();
    for (ArchivedTerm term : terms) {
      if (term.begun() <= time
          || (chosen.archived() < time && term.state().includes(chosen.state()))) {
        chosen = term;
      }
    }
    return chosen.state();
  }

  private static RestorePlan from(
      List<BackupSet> backups, GtidState history, long before, Optional<Gtid> last) {
    return backups.reversed().stream()
        .filter(backup -> history.includes(backup.state()))
        .findFirst()
        .map(backup -> new RestorePlan(backup, history, before, last))
        .orElseThrow(() ->
            new Failure("No backup leads to that point. `koi replica backups` lists the periods."));
  }

  public static List<Period> periods(
      List<BackupSet> backups, List<ArchivedTerm> terms, List<ArchivedRun> runs) {
    List<Period> periods = new ArrayList<>();
    for (int i = 0; i < terms.size(); i++) {
      ArchivedTerm term = terms.get(i);
      long to = isContinued(terms, i, runs) ? terms.get(i + 1).begun() - 1 : term.archived();
      long from =
          backups.stream()
              .filter(backup -> leadsTo(backup, term.state(), terms, runs))
              .mapToLong(backup -> Math.max(backup.time(), term.begun()))
              .min()
              .orElse(Long.MAX_VALUE);
      if (from <= to) {
        boolean continues = !periods.isEmpty() && periods.getLast().to + 1 >= from;
        periods.add(new Period(continues ? periods.removeLast().from : from, to));
      }
    }
    return periods;
  }

  /** Whether the next term begins within the terms up to this one, so that none is missing. */
  private static boolean isContinued(List<ArchivedTerm> terms, int index, List<ArchivedRun> runs) {
    List<ArchivedTerm> earlier = terms.subList(0, index + 1);
    return index + 1 < terms.size()
        && runs.stream()
            .filter(run -> run.term().equals(terms.get(index + 1).name()))
            .anyMatch(run -> earlier.stream().anyMatch(term -> term.state().includes(run.start())));
  }

  /** Whether none of the backups needs this master's log. The present master's always stays. */
  public static boolean isObsolete(ArchivedTerm term, List<BackupSet> backups) {
    return backups.stream()
        .allMatch(backup ->
            term.archived() < backup.time()
                && (backup.state().includes(term.state())
                    || !term.state().includes(backup.state())));
  }

  /** Whether the archived logs can bring this backup to the end of the history. */
  public static boolean leadsTo(
      BackupSet backup, GtidState history, List<ArchivedTerm> terms, List<ArchivedRun> runs) {
    GtidState reached = backup.state();
    for (ArchivedRun run : runs) {
      if (reached.includes(run.start())) {
        reached = reached.plus(run.end());
      }
    }
    return history.includes(backup.state())
        && reached.includes(history)
        && terms.stream()
            .map(ArchivedTerm::resumed)
            .filter(history::includes)
            .allMatch(backup.state()::includes)
        && history.entries().stream().filter(Identities::isGap).allMatch(backup.state()::has);
  }
}
