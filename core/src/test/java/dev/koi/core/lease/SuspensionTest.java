package dev.koi.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Suspension.Scope;
import dev.koi.core.lease.Suspension.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The word that the daemon shares with the guards, whose layout is in guard/README.md. */
class SuspensionTest {
  private static final Suspension PERMITTED = Suspension.NONE.requested(Scope.BASE_TREE, false);
  private static final Suspension FROZEN = PERMITTED.in(State.SUSPENDING).in(State.SUSPENDED);

  @ParameterizedTest
  @CsvSource({
    "EPOCH_TREE, 0x14, false",
    "LOCAL_DATABASES, 0x58, true",
    "BASE_TREE, 0x18, true",
    "DECLARED_TREES, 0x1c, true"
  })
  void aPermitNamesWhatTheGuardsFreeze(Scope scope, long word, boolean baseTree) {
    Suspension permitted = PERMITTED.requested(scope, false);

    assertThat(permitted.word()).isEqualTo(word);
    assertThat(permitted.freezesBaseTree()).isEqualTo(baseTree);
  }

  @ParameterizedTest
  @EnumSource
  void aChangeOfStateIsCountedAndKeepsThePermit(State next) {
    Suspension changed = FROZEN.in(next);

    assertThat(changed.state()).isEqualTo(next);
    assertThat(changed.word() & ~0b11).isEqualTo(0x318);
    assertThat(changed.isActive()).isEqualTo(next != State.RUNNING);
  }

  @Test
  void aLapseIsCoveredByAPermitOrByASuspensionThatHasBegun() {
    assertThat(Suspension.NONE.coversLapse()).isFalse();
    assertThat(PERMITTED.coversLapse()).isTrue();
    assertThat(PERMITTED.requested(null, false).coversLapse()).isFalse();
    assertThat(FROZEN.requested(null, false).coversLapse()).isTrue();
  }

  @Test
  void anotherScopeWithdrawsThePermitWhileTreesMayBeFrozen() {
    Suspension narrowed = FROZEN.requested(Scope.EPOCH_TREE, false);

    assertThat(narrowed.isPermitted()).isFalse();
    assertThat(narrowed.freezesBaseTree()).as("the thaw needs it").isTrue();
    assertThat(narrowed.requested(Scope.BASE_TREE, false)).isEqualTo(FROZEN);
  }

  @Test
  void localWritesAreWithdrawnAlsoDuringASuspension() {
    Suspension local = FROZEN.requested(Scope.LOCAL_DATABASES, false);

    assertThat(local.requested(Scope.BASE_TREE, false)).isEqualTo(FROZEN);
    assertThat(local.requested(null, false)).isEqualTo(FROZEN.requested(null, false));
  }

  @Test
  void onlyASuspendedGroupIsResumedAndOnlyOnce() {
    Suspension resuming = FROZEN.requested(Scope.BASE_TREE, true);

    assertThat(resuming).isEqualTo(FROZEN.in(State.RESUMING));
    assertThat(resuming.requested(Scope.BASE_TREE, true)).isEqualTo(resuming);
    assertThat(PERMITTED.requested(Scope.BASE_TREE, true)).isEqualTo(PERMITTED);
  }

  @Test
  void theNextEpochBeginsWithoutAPermitAndWithAnotherWord() {
    assertThat(FROZEN.cleared().coversLapse()).isFalse();
    assertThat(Suspension.NONE.cleared()).isNotEqualTo(Suspension.NONE);
  }

  @Test
  void noScopeIsWiderThanItself() {
    assertThat(Scope.BASE_TREE.isWiderThan(Scope.EPOCH_TREE)).isTrue();
    assertThat(Scope.BASE_TREE.isWiderThan(Scope.BASE_TREE)).isFalse();
    assertThat(Scope.BASE_TREE.isWiderThan(Scope.DECLARED_TREES)).isFalse();
  }
}
