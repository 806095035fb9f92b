package dev.koi.core.upgrade;

import static dev.koi.core.upgrade.Peers.NOW;
import static dev.koi.core.upgrade.Peers.heard;
import static dev.koi.core.upgrade.Peers.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.ElectorSettings;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.Situation;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LevelPolicyTest {

  private static final HighWater FRESH = HighWater.NONE;
  private static final HighWater RAN_AT_1 = new HighWater(new Epoch(3), Duration.ofSeconds(2), 1);
  private static final HighWater RAN_AT_2 = new HighWater(new Epoch(3), Duration.ofSeconds(2), 2);
  private static final HighWater RAN_AT_3 = new HighWater(new Epoch(3), Duration.ofSeconds(2), 3);
  private static final Backing STORE =
      new Backing.Store(Peers.CLUSTER, RestoreGuard.NONE, List.of());
  private static final Backing BULLY = new Backing.Promises(2, null);

  @Test
  void foundersRecordTheLevelThatAllSupportOnceAllAreHeard() {
    assertThat(founded(founder('a', 2, FRESH), founder('b', 2, FRESH))).isEqualTo(2);
    assertThat(founded(founder('a', 2, FRESH), founder('b', 1, FRESH))).isEqualTo(1);
    assertThat(founded(founder('a', 2, FRESH))).isEqualTo(1);
  }

  @Test
  void whoJoinsAStoreRecordsNothing() {
    assertThat(founded(founder('a', 2, FRESH), member('b', 2, FRESH))).isEqualTo(1);
  }

  @Test
  void aStoreThatIsFoundedAgainKeepsItsLevel() {
    assertThat(founded(founder('a', 2, FRESH), founder('b', 2, RAN_AT_1))).isEqualTo(1);
    assertThat(founded(founder('a', 2, RAN_AT_1), founder('b', 2, RAN_AT_2))).isEqualTo(2);
    Heartbeat runner = node('d', false, 2, RAN_AT_1, null);
    assertThat(founded(founder('a', 2, FRESH), founder('b', 2, FRESH), runner)).isEqualTo(1);
  }

  @Test
  void aStoreCommitsOnlyWhatMostMembersRecordedAndAllSupport() {
    assertThat(led(STORE, member('a', 2, RAN_AT_2), member('b', 2, RAN_AT_2))).isEqualTo(2);
    assertThat(led(STORE, member('a', 2, FRESH), member('b', 2, FRESH)))
        .as("keys, no epochs")
        .isEqualTo(1);
    assertThat(led(STORE, member('a', 2, RAN_AT_2), member('b', 2, RAN_AT_1))).isEqualTo(1);
    assertThat(
            led(
                STORE,
                member('a', 2, RAN_AT_2),
                member('b', 2, RAN_AT_2),
                member('c', 1, RAN_AT_1)))
        .isEqualTo(1);
  }

  @Test
  void withoutAStoreOnlyAQuorumThatKnowsNoEpochIsANewCluster() {
    assertThat(led(BULLY, elector('a', 2, FRESH), elector('b', 2, FRESH))).isEqualTo(2);
    assertThat(led(BULLY, elector('a', 2, FRESH))).isEqualTo(1);
    assertThat(led(BULLY, elector('a', 2, FRESH), elector('b', 1, FRESH))).isEqualTo(1);
    assertThat(led(BULLY, elector('a', 2, FRESH), elector('b', 2, RAN_AT_1))).isEqualTo(1);
  }

  @Test
  void withoutAStoreTheLevelOfMostElectorsIsRestored() {
    assertThat(led(BULLY, elector('a', 2, FRESH), elector('b', 2, RAN_AT_2))).isEqualTo(2);
    assertThat(led(BULLY, elector('a', 2, RAN_AT_2), elector('b', 2, RAN_AT_1))).isEqualTo(1);
    assertThat(
            led(
                BULLY,
                elector('a', 2, RAN_AT_2),
                elector('b', 2, RAN_AT_2),
                elector('c', 1, RAN_AT_1)))
        .isEqualTo(2);
  }

  @Test
  void aNewClusterStartsAtLevel3IfAllFoundersSupportIt() {
    assertThat(founded(founder('a', 3, FRESH), founder('b', 3, FRESH))).isEqualTo(3);
    assertThat(founded(founder('a', 3, FRESH), founder('b', 2, FRESH))).isEqualTo(2);
    HighWater recorded = HighWater.ofLevel(3);
    assertThat(led(STORE, member('a', 3, recorded), member('b', 3, recorded))).isEqualTo(3);
    assertThat(led(BULLY, elector('a', 3, FRESH), elector('b', 3, FRESH))).isEqualTo(3);
    assertThat(led(BULLY, elector('a', 3, FRESH), elector('b', 2, FRESH))).isEqualTo(2);
    assertThat(led(BULLY, elector('a', 3, recorded), elector('b', 3, FRESH))).isEqualTo(3);
  }

  @Test
  void theRecordedLevelIsRestoredAndNoHigherOne() {
    for (HighWater ran : List.of(RAN_AT_2, RAN_AT_3)) {
      assertThat(founded(founder('a', 3, ran), founder('b', 3, FRESH))).isEqualTo(ran.level());
      for (int active = 1; active <= 2; active++) {
        assertThat(led(active, STORE, member('a', 3, ran), member('b', 3, ran)))
            .isEqualTo(ran.level());
        assertThat(led(active, BULLY, elector('a', 3, ran), elector('b', 3, ran)))
            .isEqualTo(ran.level());
      }
    }
    assertThat(led(STORE, member('a', 3, RAN_AT_3), member('b', 2, RAN_AT_3))).isEqualTo(2);
  }

  @Test
  void aClusterAtLevel2ThatNeverHadAMasterIsNotNew() {
    HighWater recorded = HighWater.ofLevel(2);
    assertThat(led(2, BULLY, elector('a', 3, FRESH), elector('b', 3, FRESH))).isEqualTo(2);
    assertThat(led(BULLY, elector('a', 3, recorded), elector('b', 3, recorded))).isEqualTo(2);
    assertThat(founded(founder('a', 3, recorded), founder('b', 3, FRESH))).isEqualTo(2);
  }

  @Test
  void nodesFromAnotherClusterDoNotRaiseLevel2() {
    assertThat(
            led(
                2,
                STORE,
                member('a', 3, RAN_AT_3),
                member('b', 3, RAN_AT_3),
                member('c', 3, RAN_AT_2)))
        .isEqualTo(2);
    assertThat(led(2, BULLY, elector('a', 3, RAN_AT_3), elector('b', 3, RAN_AT_2))).isEqualTo(2);
    assertThat(led(BULLY, elector('a', 3, RAN_AT_3), elector('b', 3, RAN_AT_2))).isEqualTo(2);
  }

  private static int founded(Heartbeat... heartbeats) {
    List<NodeName> listed = List.of(new NodeName("a"), new NodeName("b"));
    return LevelPolicy.ofFounders(listed, List.copyOf(heard(heartbeats).peers().values()));
  }

  private static int led(Backing backing, Heartbeat... heartbeats) {
    return led(1, backing, heartbeats);
  }

  /** The level after node a has decided. */
  private static int led(int active, Backing backing, Heartbeat... heartbeats) {
    Agreed agreed =
        active == 1 ? Agreed.EMPTY : Agreed.EMPTY.replay(new Change.LevelRaised(active));
    Duration none = Duration.ZERO;
    ElectorSettings settings =
        new ElectorSettings(
            Peers.run('a').node(),
            backing,
            Duration.ofMillis(100),
            Profile.NORMAL.lease(),
            none,
            none,
            none,
            none);
    Leadership leadership = Leadership.begin(agreed, NOW, NOW, NOW);
    Change.LevelRaised raise =
        LevelPolicy.automatic(
            new Situation(settings, agreed, heard(heartbeats), leadership, true, NOW, 0));
    return raise == null ? active : raise.level();
  }

  private static Heartbeat founder(char name, int supported, HighWater recorded) {
    return node(name, true, supported, recorded, Peers.seat(name, false));
  }

  private static Heartbeat member(char name, int supported, HighWater recorded) {
    return node(name, true, supported, recorded, Peers.seat(name, true));
  }

  private static Heartbeat elector(char name, int supported, HighWater recorded) {
    return node(name, true, supported, recorded, null);
  }
}
