package dev.koi.wire.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.GroupRun;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.agreed.Traces;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.wire.datagram.Golden;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Version 2 of the state, frozen with every field set. */
class Level2StateTest {

  private static final Golden GOLDEN = new Golden("state/level2");
  private static final NodeId NODE = new NodeId(new UUID(1, 2));
  private static final GroupName WEB = new GroupName("web");

  @Test
  void aStateHasItsGoldenBytes() throws Exception {
    GOLDEN.assertWritten("state", StateCodec.encode(state(7)));
    assertThat(StateCodec.decode(GOLDEN.read("state"))).isEqualTo(state(7));
  }

  @Test
  void aDeltaHasItsGoldenBytesAndOnlyTheChangedGroup() throws Exception {
    byte[] before = StateCodec.encode(state(7));
    GOLDEN.assertWritten("delta", StateDelta.between(before, StateCodec.encode(state(8))));
    byte[] delta = GOLDEN.read("delta");
    assertThat(StateCodec.decode(StateDelta.apply(before, List.of(delta)))).isEqualTo(state(8));
    assertThat(new String(delta, StandardCharsets.ISO_8859_1))
        .contains("web")
        .doesNotContain("default");
  }

  private static DurableState state(long epochOfWeb) {
    Incarnation earlier = new Incarnation(NODE, new UUID(3, 4), 5);
    Incarnation later = new Incarnation(NODE, new UUID(3, 4), 6);
    Epoch web = new Epoch(epochOfWeb);
    Epoch nine = new Epoch(9);
    Traces ofPackage =
        new Traces(
            Set.of("10.0.0.2"),
            Set.of(new ServiceName("web")),
            "/etc/koi/packages",
            GroupSpec.Type.PACKAGE);
    List<Change> declared =
        List.of(
            new Change.LevelRaised(2),
            new Change.GroupDeclared(WEB, GroupSpec.of(Profile.NORMAL.lease())));
    return new DurableState(
        NODE.uuid(),
        true,
        earlier,
        new Traces(Set.of("10.0.0.1"), Set.of(new ServiceName("db"))),
        new HighWater(nine, Duration.ofSeconds(2), 2),
        true,
        new TreeMap<>(
            Map.of(
                GroupName.DEFAULT,
                new Marks(nine, new Epoch(8), nine),
                WEB,
                new Marks(web, new Epoch(6), web))),
        new TreeMap<>(
            Map.of(WEB, new Pledge(web, later, Profile.NORMAL.lease(), new Arming(3, true)))),
        new TreeMap<>(Map.of(WEB, new GroupRun(later, ofPackage))),
        new TreeSet<>(Set.of(WEB)),
        Agreed.EMPTY.replay(declared).spec());
  }
}
