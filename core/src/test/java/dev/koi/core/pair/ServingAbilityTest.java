package dev.koi.core.pair;

import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Specs;
import dev.koi.core.agreed.Wish;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ReportBuilder;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.replication.ReplicaReport;
import java.util.List;
import org.junit.jupiter.api.Test;

/** SAFETY P5, for node a. Unchanged, it is a healthy standby of db and has its link. */
class ServingAbilityTest {

  private static final NodeId A = Cast.node("a");

  private final ReportBuilder db = new ReportBuilder(DB);
  private final ReportBuilder other = new ReportBuilder(GroupName.DEFAULT);
  private boolean linked = true;
  private boolean hasAddress;

  ServingAbilityTest() {
    other.services = List.of();
  }

  private ServingAbility ability(Change... changes) {
    List<GroupReport> reports = List.of(db.build(), other.build());
    return ServingAbility.of(reports, Specs.agreed(changes), A, linked, _ -> hasAddress);
  }

  @Test
  void aDrainedOrStoppedStandbyFencesNobody() {
    assertThat(ability()).isEqualTo(ServingAbility.FULL);
    assertThat(ability(new Change.Drained(A, true))).isEqualTo(ServingAbility.NONE);
    assertThat(ability(new Change.Wished(A, new Wish(true, 0)))).isEqualTo(ServingAbility.NONE);
  }

  @Test
  void aLostLinkOnlyLetsThePeerFenceFirstUnlessAVirtualIpChecksTheNetwork() {
    linked = false;
    assertThat(ability()).isEqualTo(ServingAbility.DOUBTFUL);
    hasAddress = true;
    assertThat(ability()).isEqualTo(ServingAbility.FULL);
  }

  @Test
  void aFailedMasterFencesOnlyForAnotherGroupAndLetsThePeerGoFirst() {
    db.holds(Held.Phase.PROMOTED);
    db.state = NodeState.FAILED;
    assertThat(ability()).isEqualTo(ServingAbility.NONE);
    other.services = db.services;
    assertThat(ability()).isEqualTo(ServingAbility.DOUBTFUL);
  }

  @Test
  void aStandbyThatMayBeUnreadyOnlyBecauseItsMasterIsGoneStillFences() {
    db.state = NodeState.LIVE;
    assertThat(ability()).isEqualTo(ServingAbility.NONE);
    assertThat(ability(Specs.granted(DB, "b"))).isEqualTo(ServingAbility.FULL);
    linked = false;
    db.replicates(ReplicaReport.State.FOLLOWING, 1);
    assertThat(ability(Specs.granted(DB, "b"))).isEqualTo(ServingAbility.DOUBTFUL);
  }
}
