package dev.koi.core.status;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.drill.ProofSchedule;
import dev.koi.core.message.Evidence;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.status.ProofStanding.State;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ProofStandingTest {

  private static final Epoch EPOCH = new Epoch(7);

  private final ProofSchedule schedule = new ProofSchedule(EPOCH, ofSeconds(0));
  private final ObservedCluster cluster = new ObservedCluster(Cast.DB);

  private ProofStanding at(int seconds, Epoch epoch) {
    Evidence evidence = schedule.evidence(Evidence.Kind.CLIENT, GroupName.DEFAULT, "");
    return ProofStanding.of(new NodeId(new UUID(0, 1)), evidence, epoch, ofSeconds(seconds), true);
  }

  @Test
  void aPassCountsForItsMasterUntilItIsTooOld() {
    assertThat(at(0, EPOCH).state()).isEqualTo(State.MISSING);

    schedule.passed(ofSeconds(15), ofSeconds(10));

    assertThat(at(70, EPOCH).state()).isEqualTo(State.PROVEN);
    assertThat(at(70, EPOCH).age()).isEqualTo(ofSeconds(60));
    assertThat(at(71, EPOCH).state()).isEqualTo(State.OLD);
    assertThat(at(11, EPOCH.next()).state()).isEqualTo(State.MISSING);
  }

  @Test
  void onlyTheThirdFailureInARowEndsAPass() {
    schedule.passed(ofSeconds(15), ofSeconds(0));
    schedule.failed("no", ofSeconds(15));
    schedule.failed("no", ofSeconds(17));
    assertThat(at(18, EPOCH).state()).isEqualTo(State.PROVEN);
    assertThat(schedule.isDue(ofSeconds(19))).isTrue();

    schedule.failed("no", ofSeconds(19));
    assertThat(at(20, EPOCH).state()).isEqualTo(State.FAILED);
  }

  @Test
  void oneClientProvesAMasterButHidesNoFailure() {
    ProofStanding missing = at(0, EPOCH);
    schedule.passed(ofSeconds(15), ofSeconds(0));
    ProofStanding proven = at(1, EPOCH);
    List.of(1, 2, 3).forEach(second -> schedule.failed("no", ofSeconds(second)));
    ProofStanding failed = at(4, EPOCH);

    assertThat(ProofStanding.gaps(List.of(missing))).containsExactly(missing);
    assertThat(ProofStanding.gaps(List.of(missing, proven, failed))).containsExactly(failed);
  }

  @Test
  void eachProofCountsOnlyOnTheNodesWhoseRoleItConcerns() {
    cluster.c.group(Cast.DB).state = NodeState.LIVE;

    assertThat(nodesThatCount(Evidence.Kind.CLIENT, "")).containsExactly("b", "c");
    assertThat(nodesThatCount(Evidence.Kind.SUCCESSOR, "")).containsExactly("b");
    assertThat(nodesThatCount(Evidence.Kind.OWNER, "")).containsExactly("a");
    assertThat(nodesThatCount(Evidence.Kind.FIREWALL, "")).containsExactly("a", "b");
    assertThat(nodesThatCount(Evidence.Kind.STANDBY, "b")).containsExactly("a");
    assertThat(nodesThatCount(Evidence.Kind.STANDBY, "c")).isEmpty();
  }

  @Test
  void nothingIsProvenByANodeInMaintenanceOrForAGroupWithoutAMaster() {
    cluster.with(new Change.NodeMaintained(Cast.node("c"), true, 0));
    assertThat(nodesThatCount(Evidence.Kind.POOLER, "")).containsExactly("a", "b");
    cluster.withoutMaster();
    assertThat(nodesThatCount(Evidence.Kind.POOLER, "")).isEmpty();
  }

  /** The nodes whose evidence the verdict needs, if every node reports some of this kind. */
  private List<String> nodesThatCount(Evidence.Kind kind, String subject) {
    List<Evidence> evidence = List.of(schedule.evidence(kind, Cast.DB, subject));
    return ProofStanding.gaps(ProofStanding.of(cluster.facts(), _ -> evidence)).stream()
        .map(standing -> Cast.letter(standing.node()))
        .toList();
  }
}
