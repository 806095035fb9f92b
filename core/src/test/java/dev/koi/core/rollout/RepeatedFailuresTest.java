package dev.koi.core.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.failover.Cause;
import dev.koi.core.failover.FailoverHistory;
import dev.koi.core.message.Failover;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times are seconds. */
class RepeatedFailuresTest {
  private FailoverHistory history = FailoverHistory.EMPTY;
  private DefinitionLog log = DefinitionLog.EMPTY;

  private void add(String group, Cause cause, String by, long... times) {
    for (long time : times) {
      history =
          history.with(
              List.of(
                  new Failover(
                      new GroupName(group),
                      new Epoch(time),
                      "a",
                      Instant.ofEpochSecond(time),
                      cause.word(),
                      cause.planned(),
                      "",
                      by,
                      null,
                      null,
                      List.of(),
                      1,
                      false)));
    }
  }

  private void crash(long... times) {
    add("web", Cause.SERVICE_FAILED, null, times);
  }

  private void apply(String bundle, long time) {
    long number = log.highest() + 1;
    log =
        log.begin(
            new Revision(number, number, bundle, 1, time * 1000, null, null, "", null),
            new Rollout.Start(number, RolloutOptions.DEFAULT, time * 1000, null, null, null),
            true);
  }

  private List<RepeatedFailures> at(long time) {
    return RepeatedFailures.find(
        history,
        log,
        (group, service) -> group.text().equals("web") && service.text().equals("shop"),
        Duration.ofMinutes(30),
        Instant.ofEpochSecond(time));
  }

  @Test
  void itLastsFromTheThirdFailureUntilTheGroupWasQuiet() {
    crash(100, 200);
    assertThat(at(210)).isEmpty();
    crash(220);
    assertThat(at(519)).hasSize(1);
    assertThat(at(520)).isEmpty();
    crash(3000, 3001);
    assertThat(at(3002)).isEmpty();
    crash(3002);
    assertThat(at(3061)).hasSize(1);
    assertThat(at(3062)).isEmpty();
  }

  @Test
  void movesDrillsLostMachinesAndOtherGroupsDoNotCount() {
    crash(1, 2);
    add("web", Cause.MOVE, null, 3);
    add("web", Cause.NODE_LOST, null, 4);
    add("web", Cause.SERVICE_FAILED, "a drill", 5);
    add("db", Cause.SERVICE_FAILED, null, 6);
    assertThat(at(7)).isEmpty();
  }

  @Test
  void theWayBackLeadsBeforeTheFirstFailurePastFailedRevisions() {
    apply("good", 0);
    apply("taken back", 10);
    crash(15);
    log = log.failed("it crashed").finished();
    apply("bad", 20);
    crash(30, 40, 50);
    assertThat(at(51).getFirst().suspect().bundle()).isEqualTo("bad");
    assertThat(at(51).getFirst().wayBack().bundle()).isEqualTo("good");
    apply("a new password", 55);
    crash(60, 70);
    assertThat(at(71).getFirst().suspect().bundle()).isEqualTo("bad");
    assertThat(at(71).getFirst().wayBack()).as("it would undo the later change").isNull();
  }

  @Test
  void failuresBeforeAQuietTimeDoNotBlameTheirRevision() {
    apply("good", 0);
    crash(100, 300);
    apply("bad", 500);
    crash(510, 515, 520, 530);
    assertThat(at(531).getFirst().failures()).hasSize(4);
    assertThat(at(531).getFirst().wayBack().bundle()).isEqualTo("good");
  }

  @Test
  void aSingleFailureDoesNotBlameItsRevision() {
    apply("good", 0);
    crash(30);
    apply("bad", 50);
    crash(70, 82, 94);
    assertThat(at(95).getFirst().failures()).hasSize(3);
    assertThat(at(95).getFirst().suspect().bundle()).isEqualTo("bad");
  }

  @Test
  void onceItHasEndedItNeedsThreeNewFailures() {
    crash(10, 15, 20, 25, 900);
    assertThat(at(901)).isEmpty();
    crash(1000, 1100);
    assertThat(at(1101).getFirst().failures()).hasSize(3);
  }

  @Test
  void aRollbackEndsItAndIsNotAdvisedTwice() {
    apply("good", 0);
    apply("bad", 10);
    crash(20, 30, 40);
    apply("good", 45);
    crash(46);
    assertThat(at(47)).isEmpty();
    crash(60);
    assertThat(at(61).getFirst().wayBack()).isNull();
  }

  @Test
  void aRevisionThatHasWorkedForLongIsNotSuspected() {
    apply("good", 0);
    crash(4000, 4010, 4020);
    assertThat(at(4021).getFirst().suspect()).isNull();
  }

  @Test
  void aConversionHasNoWayBack() {
    apply("17", 0);
    apply("18", 10);
    log =
        log.with(
                Operation.ofUpgrade(null, null, Upgrade.asked("18", null).in(Upgrade.Stage.FINISH)))
            .finished();
    crash(20, 30, 40);
    assertThat(at(41).getFirst().suspect().bundle()).isEqualTo("18");
    assertThat(at(41).getFirst().wayBack()).isNull();
  }

  @Test
  void aRestartEndsItUnlessTheFailuresGoOn() {
    crash(20, 30, 40);
    log =
        log.begin(
            Operation.of(Operation.Verb.RESTART, new ServiceName("shop"), null, null),
            new Rollout.Start(1, RolloutOptions.DEFAULT, 45_000, null, null, null));
    assertThat(at(46)).isEmpty();
    crash(50, 60);
    assertThat(at(61)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"mail, , 1", "shop, db, 1", "shop, web, 0"})
  void aRestartEndsItOnlyInItsGroup(String service, String group, int remaining) {
    crash(20, 30, 40);
    GroupName named = group == null ? null : new GroupName(group);
    log =
        log.begin(
            Operation.of(Operation.Verb.RESTART, new ServiceName(service), named, null),
            new Rollout.Start(1, RolloutOptions.DEFAULT, 45_000, null, null, null));
    assertThat(at(46)).hasSize(remaining);
  }
}
