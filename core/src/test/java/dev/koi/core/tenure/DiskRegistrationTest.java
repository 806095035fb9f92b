package dev.koi.core.tenure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.tenure.DiskRegistration.Action;
import dev.koi.core.tenure.DiskRegistration.Facts;
import dev.koi.core.tenure.DiskRegistration.Result;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiskRegistrationTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final GroupName DB = new GroupName("db");
  private static final Facts IDLE = new Facts(null, false, false, TIMEOUT);
  private static final Facts IN_USE = new Facts(DB, false, false, TIMEOUT);
  private static final Facts AT_RISK = new Facts(null, true, false, TIMEOUT);
  private static final Result REGISTERED = new Result.Registered(null);
  private static final Result MISSING = new Result.Missing("no key");
  private static final Result FAILED = new Result.Failed("no device");

  private final DiskRegistration registration = new DiskRegistration();
  private Moment now = Moment.ofNanos(0);

  private void run(Facts facts, Action expected, Result result) {
    assertThat(registration.step(facts, now)).isEqualTo(expected);
    registration.ended(result, now);
  }

  private void awaitNext(Facts facts) {
    assertThat(registration.step(facts, now)).isNull();
    now = now.plus(DiskRegistration.INTERVAL);
    assertThat(registration.nextWake()).isEqualTo(now);
  }

  private boolean isCandidate() {
    return registration.standing().candidate();
  }

  @Test
  void aNodeIsACandidateOnlyWithEvidence() {
    run(IDLE, Action.CHECK, MISSING);
    assertThat(registration.step(IDLE, now)).isEqualTo(Action.REGISTER);
    assertThat(isCandidate()).isFalse();
    registration.ended(REGISTERED, now);
    assertThat(isCandidate()).isTrue();

    awaitNext(IDLE);
    run(IDLE, Action.CHECK, FAILED);
    assertThat(isCandidate()).isFalse();
  }

  @Test
  void aMasterGivesUpOnlyForAMissingKeyAndRegistersOnlyAfterwards() {
    assertThat(registration.standing().mustGiveUp()).as("after a handover").isFalse();
    run(IN_USE, Action.CHECK, FAILED);
    assertThat(registration.standing().mustGiveUp()).isFalse();

    awaitNext(IN_USE);
    run(IN_USE, Action.CHECK, MISSING);
    awaitNext(IN_USE);
    run(IN_USE, Action.CHECK, MISSING);
    assertThat(registration.standing())
        .isEqualTo(new DiskRegistration.Standing(MISSING, false, true, DB));
    assertThat(registration.step(IDLE, now)).isEqualTo(Action.REGISTER);
  }

  @Test
  void aFailedRegistrationIsRepeatedAfterAPause() {
    run(IDLE, Action.CHECK, MISSING);
    run(IDLE, Action.REGISTER, FAILED);
    awaitNext(IDLE);
    run(IDLE, Action.REGISTER, MISSING);
    awaitNext(IDLE);
    run(IDLE, Action.REGISTER, REGISTERED);
    assertThat(isCandidate()).isTrue();
  }

  @Test
  void onlyACheckThatBeganAfterAPossibleFenceCounts() {
    assertThat(registration.step(IDLE, now)).isEqualTo(Action.CHECK);
    assertThat(registration.step(AT_RISK, now)).isNull();
    assertThat(registration.step(IDLE, now)).isNull();
    registration.ended(REGISTERED, now);
    assertThat(isCandidate()).isFalse();

    awaitNext(AT_RISK);
    run(AT_RISK, Action.CHECK, REGISTERED);
    assertThat(isCandidate()).isFalse();
    run(IDLE, Action.CHECK, REGISTERED);
    assertThat(isCandidate()).isTrue();
  }

  @Test
  void aProgramThatHangsIsKilledOnceAndNoneStartsBesideIt() {
    run(IDLE, Action.CHECK, REGISTERED);
    awaitNext(IDLE);
    assertThat(registration.step(IDLE, now)).isEqualTo(Action.CHECK);
    now = now.plus(TIMEOUT);
    assertThat(registration.step(IDLE, now)).isEqualTo(Action.KILL);
    assertThat(isCandidate()).isFalse();
    now = now.plus(TIMEOUT);
    assertThat(registration.step(IDLE, now)).isNull();
    assertThat(registration.nextWake()).isNull();
    registration.ended(FAILED, now);
    assertThat(registration.standing().last()).isEqualTo(new Result.TimedOut(TIMEOUT));
  }

  @Test
  void aResultForOtherSettingsIsDiscarded() {
    assertThat(registration.step(IDLE, now)).isEqualTo(Action.CHECK);
    registration.forget();
    registration.ended(REGISTERED, now);
    assertThat(isCandidate()).isFalse();
    assertThat(registration.step(IDLE, now)).isEqualTo(Action.CHECK);
  }

  @Test
  void nothingRunsInMaintenance() {
    assertThat(registration.step(new Facts(null, false, true, TIMEOUT), now)).isNull();
    assertThat(registration.nextWake()).isNull();
  }
}
