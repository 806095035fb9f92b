package dev.koi.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** SAFETY D5, seen by a voter of the store that was replaced. */
class LaterStoresTest {

  private static final Moment NOW = Moment.ofMillis(1_000_000);
  private static final UUID REPLACED = new UUID(0, 1);
  private static final UUID FORCED = new UUID(0, 2);
  private static final Epoch OLD = Epoch.of(1, 7);
  private static final Epoch NEW = Epoch.of(2, 1);

  /** c is the forced store's voter, b is a voter of the replaced one, and d is no elector. */
  private final Heard heard =
      Heard.NOBODY
          .heartbeat(heartbeat("b", REPLACED), NOW)
          .heartbeat(heartbeat("c", FORCED), NOW)
          .heartbeat(heartbeat("d", null), NOW);

  @Test
  void theEpochOfAMasterThatVotesInTheLaterStoreIsKept() {
    assertThat(kept(holding(heard, "c", NEW))).isEqualTo(Map.of(Cast.DB, NEW));
  }

  @Test
  void theEpochOfAMasterThatIsNoElectorIsKept() {
    assertThat(kept(holding(heard, "d", NEW))).isEqualTo(Map.of(Cast.DB, NEW));
  }

  @Test
  void nothingIsKeptWhileThisStoreHasAMaster() {
    assertThat(kept(holding(holding(heard, "c", NEW), "b", OLD))).isEmpty();
    assertThat(kept(holding(holding(heard, "c", NEW), "d", OLD))).isEmpty();
  }

  @Test
  void nothingIsKeptWithoutAVoterOfALaterStore() {
    assertThat(kept(holding(heard, "c", OLD.next()))).isEmpty();
    assertThat(kept(holding(heard.without(Cast.node("c")), "d", NEW))).isEmpty();
  }

  private static Map<GroupName, Epoch> kept(Heard heard) {
    return LaterStores.heldElsewhere(REPLACED, _ -> OLD, heard, Duration.ofSeconds(1), NOW);
  }

  private static Heard holding(Heard heard, String node, Epoch epoch) {
    Held held = new Held(epoch, Profile.FAST.lease(), Held.Phase.PROMOTED, Held.Continuity.STEADY);
    ReplicaReport replica =
        new ReplicaReport(
            new ReplicationPolicy(1, true, true, true, null),
            ReplicaReport.State.MASTER,
            epoch,
            null,
            false,
            null,
            null);
    GroupReport group =
        new GroupReport(
            Cast.DB,
            NodeState.MASTER,
            epoch,
            Epoch.NONE,
            held,
            true,
            false,
            false,
            false,
            null,
            List.of(),
            List.of(),
            List.of(),
            GroupDigests.NONE,
            replica,
            List.of(),
            null,
            Duration.ZERO,
            false);
    return heard.report(Cast.node(node), new Report(1, List.of(group), Safeguards.NONE), NOW);
  }

  private static Heartbeat heartbeat(String node, UUID store) {
    Card card =
        new Card(
            Cast.run(node),
            new NodeName(node),
            store != null,
            true,
            0,
            "1",
            Duration.ofHours(1),
            null,
            HighWater.NONE,
            FeatureLevel.INITIAL);
    Seat seat =
        store == null
            ? null
            : new Seat(UUID.nameUUIDFromBytes(new byte[] {(byte) node.charAt(0)}), store, true, 0);
    return new Heartbeat(
        card,
        new Claim.Following(Cast.node("c")),
        null,
        List.of(),
        Duration.ZERO,
        List.of(),
        1,
        0,
        seat);
  }
}
