package dev.koi.drivers.postgresql.facts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.kit.contract.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParsersTest {
  private static final String INFO =
      """
      [{"archive":[{"database":{"id":2,"repo-key":1},"id":"15-2","max":null}],
        "backup":[{"database":{"id":1,"repo-key":1}},{"database":{"id":2,"repo-key":2}},
          {"archive":{"stop":"000000030000000000000009"},"database":{"id":2,"repo-key":1},"error":false,
           "info":{"size":7},"label":"F","lsn":{"start":"0/28","stop":"0/9000100"},
           "timestamp":{"stop":5},"type":"full"}],
        "db":[{"id":1,"repo-key":1,"system-id":1,"version":"14"},
              {"id":2,"repo-key":1,"system-id":17725123456789012345,"version":"15"}],
        "repo":[{"key":1,"status":{"code":0}},{"key":2,"status":{"code":99,"message":"denied\\nHINT"}},
                {"key":3,"status":{"code":1}}]}]
      """;

  @Test
  void eachRepositoryIsReadAlone() {
    BackupSet backup =
        new BackupSet(
            1, "F", "full", 5, new Position(3, 0x9000100), 7, "000000030000000000000009", 0x28);
    assertThat(List.of(1L, 2L, 3L))
        .map(key -> RepositoryFacts.parse(INFO, key))
        .containsExactly(
            new RepositoryFacts.Stanza(
                1, "17725123456789012345", 15, "15-2", "", List.of(backup), List.of()),
            new RepositoryFacts.Failing("denied"),
            new RepositoryFacts.Missing());
  }

  @Test
  void whatCannotBeParsedIsQuoted() {
    List<Function<String, Object>> parsers =
        List.of(
            Lsn::parse,
            Position::parse,
            MasterFacts::parse,
            ServerFacts::parse,
            ServerPosition::parse,
            Segments.DEFAULT::start,
            text -> ControlData.parse("/data", text),
            text -> RepositoryFacts.parse(text, 1),
            text -> new TimelineHistory(2, text).switches(),
            text -> Position.ofBackupLabel(text, 1),
            text -> Position.ofWalDump(1, text, ""));
    for (Function<String, Object> parser : parsers) {
      for (String text : List.of("surprise", "[{", "[]")) {
        assertThatThrownBy(() -> parser.apply(text))
            .isInstanceOf(Failure.class)
            .hasMessageContaining(text);
      }
    }
  }

  @Test
  void anUnreadableSegmentIsNotTheEndOfTheWal() {
    String statistics = "WAL statistics between 0/10 and 1/20:\n";
    assertThat(Position.ofWalDump(2, statistics, "invalid record length"))
        .contains(new Position(2, 0x100000020L));
    assertThatThrownBy(() -> Position.ofWalDump(2, statistics, "could not read from file"))
        .isInstanceOf(Failure.class);
  }

  @ParameterizedTest
  @CsvSource({"09, 16", "02, 64", "90, 1"})
  void theSegmentSizeFollowsFromABackup(String number, long megabytes) {
    assertThat(Segments.fitting(Lsn.parse("3/9000100"), "0000000100000003000000" + number).size())
        .isEqualTo(megabytes << 20);
  }

  @Test
  void aWarningIsNotTheCause() {
    assertThat(Messages.withoutWarnings("WARNING: w\nHINT: h\nERROR: e\nHINT: i"))
        .isEqualTo("ERROR: e\nHINT: i");
  }

  @Test
  void aHalfWrittenLockFileIsOfAServerThatStarts() {
    assertThat(Postmaster.parse("/d", "7\n/d\n1\n5432\n.\n*\n1 2\nrea"))
        .isEqualTo(new Postmaster(7, "5432", "/d/.", "*", "starting"));
  }

  @ParameterizedTest
  @CsvSource({
    "postgres: 15/main: startup, true",
    "postgres: startup app [local] idle, false",
    "postgres: app startup ::1(4) idle, false"
  })
  void aClientIsNoServerProcess(String title, boolean is) {
    assertThat(Messages.isTitleOf("startup", title)).isEqualTo(is);
  }

  @Test
  void theValuesInAClientsErrorAreNoCauseOfAFailure() {
    List<String> fatal = List.of("12:00 [7] FATAL:  no space left", "12:00 [7] HINT:  Free some.");
    List<String> log = new ArrayList<>(fatal);
    log.add("12:01 [8] app@shop ERROR:  invalid input syntax for type integer: \"PANIC:  4111\"");
    log.add("12:01 [8] app@shop DETAIL:  Key (card)=(4111) already exists.");
    log.add("\tFATAL:  4111 is the second line of a statement");

    assertThat(Messages.fatalLines(log)).isEqualTo(fatal);
    assertThat(Messages.lastError(log)).isEqualTo("no space left");
  }

  @Test
  void replayThatEndsWithAnErrorIsACrash() {
    String error = "FATAL:  directory \"/ssd\" does not exist";
    assertThat(
            Messages.crash(
                List.of(
                    error,
                    "LOG:  startup process (PID 7) exited with exit code 1",
                    "FATAL:  later")))
        .contains("directory \"/ssd\" does not exist");
    assertThat(Messages.crash(List.of(error))).isEmpty();
  }
}
