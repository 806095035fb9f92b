package dev.koi.core.elector;

import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Condition;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.Survey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Whose answer a replicated group waits for; see "The first master" in
 * docs/reference/replication.md.
 */
class ExpectedReplicasTest {

  private final ReplicatedCluster cluster = new ReplicatedCluster();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nodes a b c listed, c down        | c NotHeard
          nodes a b c listed, c plain       | c NotReplicated
          nodes a b c, c plain, +50, c down | c NotHeard
          nodes a b z, z plain              | z Pending
          nodes a b c, c plain              |
          """)
  void aFirstGrantWaitsForEveryNodeThatMayHaveData(String setup, String awaited) {
    play(setup + ", +1000"); // z has just started, the others have been up for a while

    assertThat(cluster.master() == null).isEqualTo(awaited != null);
    assertThat(absent()).isEqualTo(awaited == null ? List.of() : List.of(awaited));
  }

  /** SAFETY D5. */
  @Test
  void afterAPossibleRestoreOfEtcdEveryElectorMustReport() {
    play("nodes a b, +1000, demote, +200, snapshot, rollback, +50");
    Situation at = cluster.situation();
    RestoreGuard guard = ((Backing.Store) at.settings().backing()).guard();
    var backing =
        new Backing.Store(Subject.STORE, guard, List.of(new NodeName("a"), new NodeName("e")));

    Survey survey = survey(Peers.settings("z", backing), at.heard());

    assertThat(survey.absent()).isEqualTo(Map.of(new NodeName("e"), new Condition.NotHeard()));
    assertThat(survey.threshold()).isNull();
  }

  /** SAFETY D5. */
  @Test
  void aSetIsOutdatedOnceANodeHasSeenAMasterOfALaterStore() {
    play("nodes a b, +1000, demote, +200");
    Situation at = cluster.situation();
    assertThat(survey(at.settings(), at.heard()).outdated()).isFalse();
    Epoch later = Epoch.of(cluster.group().epoch().generation() + 1, 1);
    var report =
        new GroupReport(
            DB,
            NodeState.SLAVE,
            later,
            later,
            null,
            true,
            false,
            false,
            false,
            null,
            List.of(),
            List.of());

    Survey survey = survey(at.settings(), Peers.reporting(at.heard(), "c", report, at.now()));

    assertThat(survey.outdated()).isTrue();
  }

  /** SAFETY D3 and D7. */
  @Test
  void aMasterThatHasLostAllDataGivesALagLimitNoPosition() {
    play("nodes a b, +2000, write 5, +100");
    cluster.master().log.clear(); // `wipe` would also demote it
    play("+50");
    var unknown = new LagLimit(5, null);
    var set = cluster.group().replicas().with(unknown);
    cluster.agreed = cluster.agreed.replay(new Change.ReplicasChanged(DB, set.epoch(), set));

    assertThat(GroupReplicas.of(DB, cluster.situation()).lagLimit()).isEqualTo(unknown);
  }

  private Survey survey(ElectorSettings settings, Heard heard) {
    Situation at = cluster.situation();
    return GroupReplicas.of(
            DB, new Situation(settings, at.agreed(), heard, at.leadership(), true, at.now(), 0))
        .survey();
  }

  private List<String> absent() {
    return GroupReplicas.of(DB, cluster.situation()).survey().absent().entrySet().stream()
        .map(entry -> entry.getKey() + " " + entry.getValue().getClass().getSimpleName())
        .toList();
  }

  private void play(String lines) {
    List.of(lines.split(", ", -1)).forEach(line -> cluster.play(line.split(" ", -1)));
  }
}
