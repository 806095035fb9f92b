package dev.koi.node.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryShareTest {

  private static final Moment NOW = Moment.ofMillis(0);
  private static final long GB = 1L << 30;

  private Heard heard = Heard.NOBODY;

  private void hear(String name, boolean runner, long memory, String... databases) {
    NodeId id = new NodeId(new UUID(0, name.charAt(0)));
    Incarnation run = new Incarnation(id, new UUID(0, 1), 1);
    Card card =
        new Card(
            run,
            new NodeName(name),
            true,
            runner,
            0,
            "1",
            Duration.ZERO,
            null,
            HighWater.NONE,
            FeatureLevel.INITIAL);
    var heartbeat =
        new Message.Heartbeat(
            new Card(
                card.incarnation(),
                card.name(),
                card.elector(),
                card.runner(),
                card.priority(),
                card.version(),
                card.uptime(),
                card.machine(),
                card.highWater(),
                card.supportedLevel(),
                false,
                null,
                false,
                memory),
            new Claim.Listening(),
            Agreed.EMPTY,
            List.of(),
            Duration.ZERO,
            List.of(),
            1,
            0,
            null);
    var policy = new ReplicationPolicy(1, false, true, true, null);
    var replica =
        new ReplicaReport(policy, ReplicaReport.State.IDLE, Epoch.NONE, null, false, null, null);
    List<GroupReport> groups =
        Stream.concat(
                Stream.of(databases).map(each -> group(each).with(replica)),
                Stream.of(group("pool")))
            .toList();
    heard =
        heard
            .heartbeat(heartbeat, NOW)
            .report(id, new Message.Report(1, groups, Safeguards.NONE), NOW);
  }

  private static GroupReport group(String name) {
    return SelfReport.ofElector(new GroupName(name), Epoch.NONE, Epoch.NONE);
  }

  private OptionalLong share(String... nodes) {
    return MemoryShare.of(new GroupName("db"), Stream.of(nodes).map(NodeName::new).toList(), heard);
  }

  @Test
  void theNodeWithTheLeastForEachDatabaseDecides() {
    hear("a", true, 8 * GB, "db");
    hear("b", true, 12 * GB, "cache", "db");
    hear("c", true, 8 * GB, "cache"); // has not installed db yet
    hear("w", false, GB);

    assertThat(share("a", "w")).hasValue(8 * GB);
    assertThat(share("a", "b", "w")).hasValue(6 * GB);
    assertThat(share("a", "b", "c")).hasValue(4 * GB);
  }

  @Test
  void itIsUnknownWhileANodeIsUnheardOrOlder() {
    hear("a", true, 8 * GB, "db");
    hear("b", true, 0, "db");

    assertThat(share("a", "b")).isEmpty();
    assertThat(share("a", "c")).isEmpty();
  }
}
