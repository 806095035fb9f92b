package dev.koi.drivers.mariadb.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.mariadb.facts.ArchivedRun;
import dev.koi.drivers.mariadb.facts.ArchivedTerm;
import dev.koi.drivers.mariadb.facts.BackupSet;
import dev.koi.drivers.mariadb.facts.Gtid;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Transactions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Master 1 fails at 200. Its successor 2 is restored at 400 to the time 250, which makes 3. */
class RestorePlannerTest {
  private static final List<ArchivedTerm> TERMS =
      List.of(
          ArchivedTerm.parse("1", "100 190 0-1-18"),
          ArchivedTerm.parse("2", "202 399 0-1-20,0-2-40"),
          ArchivedTerm.parse("3", "400 500 0-1-20,0-2-25,0-3-50"));
  private static final List<BackupSet> BACKUPS =
      List.of(BackupSet.parse("A", "110 1 0-1-11"), BackupSet.parse("B", "300 1 0-1-20,0-2-30"));

  private static final List<ArchivedRun> RUNS =
      List.of(
          run("1", "0-1-5", "0-1-18"),
          run("2", "0-1-15", "0-1-20,0-2-40"),
          run("3", "0-1-20,0-2-25", "0-1-20,0-2-25,0-3-50"));

  private static ArchivedRun run(String term, String start, String end) {
    return new ArchivedRun(term, GtidState.parse(start), GtidState.parse(end));
  }

  private static RestorePlan plan(String to, String backup) {
    String target = Text.isNumber(to) ? Instant.ofEpochSecond(Long.parseLong(to)).toString() : to;
    Map<String, String> variables = Map.of("KOI_RESTORE_TO", target, "KOI_RESTORE_BACKUP", backup);
    return RestorePlanner.plan(new Invocation("restore", Path.of("/"), variables), BACKUPS, TERMS);
  }

  @Test
  void aTargetChoosesItsHistoryAndTheNewestBackupOfThat() {
    Map.of(
            "150", "A 0-1-18",
            "195", "A 0-2-40",
            "350", "B 0-2-40",
            "450", "A 0-3-50",
            "latest", "A 0-3-50",
            "backup", "B 0-2-30",
            "position 0-2-35", "B 0-2-40",
            "position 0-2-28", "A 0-2-40")
        .forEach((to, expected) -> {
          RestorePlan plan = plan(to, "");
          assertThat(plan.backup().label() + " " + plan.history().tips().text())
              .as(to)
              .isEqualTo(expected);
        });
  }

  @Test
  void whatCannotBeRestoredIsRefused() {
    Map.of(
            "105", "No backup leads",
            "501", "The archive ends at",
            "position 0-2-41", "no transaction",
            "position 1/A0", "expected a GTID",
            "point x", "no named restore points")
        .forEach((to, cause) -> assertThatThrownBy(() -> plan(to, "")).hasMessageContaining(cause));
    assertThatThrownBy(() -> plan("latest", "B")).hasMessageContaining("No backup leads");
    assertThatThrownBy(() -> plan("latest", "C")).hasMessageContaining("no backup C");
  }

  @Test
  void transactionsOfAnotherHistoryOrOfTheTargetsSecondAreLeftOut() {
    RestorePlan plan = plan("450", "");
    GtidState held = GtidState.parse("0-1-20,0-2-25");
    Map.of(
            "0-2-25 250", RestorePlan.Choice.SKIP,
            "0-2-26 260", RestorePlan.Choice.LEAVE_TERM,
            "0-3-26 449", RestorePlan.Choice.APPLY,
            "0-3-26 450", RestorePlan.Choice.END)
        .forEach((next, choice) -> {
          Gtid gtid = Gtid.parse(Text.before(next, " "));
          long time = Long.parseLong(Text.after(next, " "));
          assertThat(plan.choose(held, new Transactions.Whole(gtid, "", 0, 0, time)))
              .isEqualTo(choice);
        });
  }

  @Test
  void periodsAndExpiryFollowTheBackupsThatAreKept() {
    assertThat(RestorePlanner.periods(BACKUPS, TERMS, RUNS))
        .containsExactly(new RestorePlanner.Period(110, 500));
    List<BackupSet> newest = BACKUPS.subList(1, 2);
    assertThat(RestorePlanner.periods(newest, TERMS, RUNS))
        .containsExactly(new RestorePlanner.Period(300, 399));
    assertThat(TERMS).noneMatch(term -> RestorePlanner.isObsolete(term, BACKUPS));
    assertThat(TERMS)
        .filteredOn(term -> RestorePlanner.isObsolete(term, newest))
        .containsExactly(TERMS.getFirst());
  }

  @Test
  void aBackupCountsOnlyIfTheFilesSinceItFormAChain() {
    Map.of(
            List.of(run("1", "0-1-11", "0-1-18")), true,
            List.of(run("1", "0-1-12", "0-1-18")), false,
            List.of(run("1", "0-1-5", "0-1-14")), false,
            List.of(run("1", "0-1-5", "0-1-15")), true,
            List.of(run("1", "0-1-5", "0-1-12"), run("1", "0-1-12", "0-1-18")), true,
            List.of(run("1", "0-1-5", "0-1-12"), run("1", "0-1-13", "0-1-18")), false,
            List.of(run("1", "0-1-5", "0-1-7"), run("1", "0-1-9", "0-1-18")), true)
        .forEach((first, leads) -> {
          List<ArchivedRun> runs = new ArrayList<>(first);
          runs.addAll(RUNS.subList(1, 3));
          GtidState history = TERMS.getLast().state();
          assertThat(RestorePlanner.leadsTo(BACKUPS.getFirst(), history, TERMS, runs))
              .as(first.toString())
              .isEqualTo(leads);
        });
  }

  @Test
  void aPeriodEndsBeforeAMissingPromotion() {
    assertThat(
            RestorePlanner.periods(
                BACKUPS,
                List.of(TERMS.getFirst(), TERMS.getLast()),
                List.of(RUNS.getFirst(), RUNS.getLast())))
        .containsExactly(new RestorePlanner.Period(110, 190));
  }

  @Test
  void aPeriodBeginsAnewAfterAPurgedLog() {
    ArchivedTerm term =
        new ArchivedTerm("7", 0, 90, GtidState.parse("0-7-100"))
            .resumedAt(GtidState.parse("0-7-50"));
    List<BackupSet> backups =
        List.of(
            new BackupSet("old", 10, 1, GtidState.parse("0-7-49")),
            new BackupSet("new", 60, 1, GtidState.parse("0-7-50")));
    assertThat(RestorePlanner.periods(backups, List.of(term), List.of(run("7", "", "0-7-100"))))
        .containsExactly(new RestorePlanner.Period(60, 90));
  }

  @Test
  void aBackupFromBeforeUnloggedCommitsDoesNotLeadPastThem() {
    GtidState before = GtidState.parse("0-7-100");
    GtidState after = Identities.withGap(before, 7);
    List<ArchivedRun> runs = List.of(new ArchivedRun("7", before, after));
    assertThat(RestorePlanner.leadsTo(new BackupSet("old", 1, 1, before), before, List.of(), runs))
        .isTrue();
    assertThat(RestorePlanner.leadsTo(new BackupSet("old", 1, 1, before), after, List.of(), runs))
        .isFalse();
    assertThat(RestorePlanner.leadsTo(new BackupSet("new", 2, 1, after), after, List.of(), runs))
        .isTrue();
  }
}
