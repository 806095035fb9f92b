package dev.koi.wire.datagram;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class Level2HeartbeatTest {

  @Test
  void levelsAndDeclaredGroupsHaveTheirGoldenBytes() throws Exception {
    Incarnation run = new Incarnation(new NodeId(new UUID(1, 2)), new UUID(3, 4), 5);
    Card card =
        new Card(
            run,
            new NodeName("a"),
            true,
            true,
            0,
            "2",
            Duration.ZERO,
            null,
            HighWater.ofLevel(2),
            2);
    Agreed agreed =
        Agreed.EMPTY
            .replay(new Change.LevelRaised(2))
            .replay(
                new Change.GroupDeclared(
                    new GroupName("web"), GroupSpec.of(Profile.NORMAL.lease())));
    Heartbeat heartbeat =
        new Heartbeat(
            card, new Claim.Listening(), agreed, List.of(), Duration.ZERO, List.of(), 1, 0, null);
    Golden golden = new Golden("datagram/level2");
    golden.assertWritten("heartbeat", MessageCodec.encode(heartbeat));
    assertThat(MessageCodec.decode(golden.read("heartbeat"))).isEqualTo(heartbeat);
  }
}
