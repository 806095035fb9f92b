package dev.koi.core.agreed;

import static dev.koi.core.agreed.Specs.declared;
import static dev.koi.core.agreed.Specs.granted;
import static dev.koi.core.agreed.Specs.runners;
import static dev.koi.core.name.Cast.DB;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import org.junit.jupiter.api.Test;

/** The partial copy of runner a, as node/network.md describes it. */
class RunnerScopeTest {

  private final RunnerScope scope = new RunnerScope(Cast.node("a"), new NodeName("a"));
  private final Agreed foreign = Specs.agreed(declared(runners("b")));
  private final Agreed shared = Specs.agreed(declared(runners("a", "b")));

  @Test
  void changesAreOmittedFromLevelThreeWithMoreThanFortyGroups() {
    Agreed forty = Specs.agreed();
    for (int i = 0; i < 40; i++) {
      forty = forty.replay(new Change.GroupDeclared(new GroupName("g" + i), Specs.ANY_RUNNER));
    }
    Agreed more = forty.replay(declared(Specs.ANY_RUNNER));
    assertThat(RunnerScope.appliesTo(more.spec())).isFalse();
    assertThat(RunnerScope.appliesTo(forty.replay(new Change.LevelRaised(3)).spec())).isFalse();
    assertThat(RunnerScope.appliesTo(more.replay(new Change.LevelRaised(3)).spec())).isTrue();
  }

  @Test
  void onlyChangesOfGroupsThatTheRunnerMayNotHoldAreOmitted() {
    assertThat(scope.mayOmit(foreign.spec(), granted(DB, "b"))).isTrue();
    assertThat(scope.mayOmit(shared.spec(), granted(DB, "b"))).isFalse();
    assertThat(scope.mayOmit(foreign.spec(), granted(DB, "a"))).isFalse();
    Change adopted = new Change.Adopted(DB, Cast.epoch(1), Specs.holder("a"));
    assertThat(scope.mayOmit(foreign.spec(), adopted)).isFalse();
    assertThat(scope.mayOmit(foreign.spec(), declared(runners("c")))).isFalse();
  }

  @Test
  void aPartialCopyKeepsDefaultAndCountsTheChangesThatItSkips() {
    Agreed full =
        foreign
            .replay(new Change.GroupDeclared(GroupName.DEFAULT, runners("b")))
            .replay(granted(GroupName.DEFAULT, "b"));
    Agreed copy = requireNonNull(scope.replay(full, granted(DB, "b")));
    assertThat(copy.groups()).containsOnlyKeys(GroupName.DEFAULT);
    assertThat(copy).isEqualTo(scope.partial(full.replay(granted(DB, "b"))));
  }

  @Test
  void aGroupThatTheRunnerHasNotFollowedNeedsASnapshot() {
    assertThat(scope.replay(foreign, declared(runners("a")))).isNull();
    assertThat(scope.replay(foreign, granted(DB, "a"))).isNull();
  }

  @Test
  void aGroupIsDroppedWhenItsSettingsExcludeTheRunner() {
    Agreed held = requireNonNull(scope.replay(shared, granted(DB, "b")));
    assertThat(held.groups()).containsOnlyKeys(DB);
    assertThat(requireNonNull(scope.replay(held, declared(runners("b")))).groups()).isEmpty();
  }

  @Test
  void anExcludedHolderFollowsItsGroupUntilItHasSeenItsRelease() {
    Agreed held = shared.replay(granted(DB, "a"));
    assertThat(scope.acceptsOmissions(held)).isTrue();
    Agreed excluded = requireNonNull(scope.replay(held, declared(runners("b"))));
    assertThat(scope.acceptsOmissions(excluded)).isFalse();
    Change release = new Change.Released(DB, Cast.epoch(1), Cast.run("a"), new Proof.Demoted(), 0);
    assertThat(scope.replay(excluded, release)).isEqualTo(excluded.replay(release));
  }
}
