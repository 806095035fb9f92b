package dev.koi.node.state;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Traces;
import dev.koi.core.message.Message.Released;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Disk;
import dev.koi.wire.state.StateCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What one run saves of several groups, and what the next run learns from it. */
class GroupRecoveryTest {

  private static final NodeId NODE = new NodeId(new UUID(1, 2));
  private static final UUID BOOT = new UUID(3, 4);
  private static final GroupName WEB = new GroupName("web");
  private static final GroupName MAIL = new GroupName("mail");
  private static final Epoch EPOCH = new Epoch(7);
  private static final Traces TRACES =
      new Traces(
          Set.of("10.0.0.1"), Set.of(new ServiceName("s")), "/srv/scripts", GroupSpec.Type.PACKAGE);

  private final List<byte[]> saves = new ArrayList<>();
  private final Disk disk =
      new Disk() {
        @Override
        public byte[] read(String name) {
          return saves.getLast();
        }

        @Override
        public void save(String name, byte[] content, long ticket) {
          saves.add(content);
        }
      };

  @Test
  void version2IsWrittenWithTheFirstNamedGroupAndAllGroupsShareOneSave() throws Exception {
    Memory first = memory(1, fresh());
    take(first, GroupName.DEFAULT);
    Memory second = memory(2, flush(first));
    assertThat(StateCodec.isVersion2(saves.getLast())).isFalse();
    take(second, WEB);
    take(second, MAIL);
    assertThat(EarlierRun.groups(flush(second))).containsExactly(GroupName.DEFAULT, MAIL, WEB);
    assertThat(saves).hasSize(2);
    assertThat(StateCodec.isVersion2(saves.getLast())).isTrue();
  }

  @Test
  void eachGroupIsReleasedForTheRunThatHeldIt() throws Exception {
    Memory first = memory(1, fresh());
    take(first, WEB);
    Memory second = memory(2, flush(first));
    take(second, MAIL);
    DurableState loaded = flush(second);
    assertThat(EarlierRun.of(loaded, WEB, BOOT, null))
        .isEqualTo(new Before(true, new Released(WEB, EPOCH, run(1)), true, TRACES));
    assertThat(requireNonNull(EarlierRun.of(loaded, MAIL, BOOT, null).held()).holder())
        .isEqualTo(run(2));
    assertThat(EarlierRun.of(loaded, WEB, new UUID(5, 6), null).traces())
        .isEqualTo(TRACES.withoutServices());
  }

  @Test
  void aGroupThatWasCleanedUpKeepsOnlyItsEpochs() throws Exception {
    Memory memory = memory(1, fresh());
    take(memory, WEB);
    memory.mark(WEB, new Marks(EPOCH, EPOCH, Epoch.NONE));
    memory.markCleanedUp(WEB);
    DurableState loaded = flush(memory);
    assertThat(EarlierRun.groups(loaded)).isEmpty();
    assertThat(memory(2, loaded).marks(WEB).dead()).isEqualTo(EPOCH);
  }

  @Test
  void maintenanceOfOneGroupIsNotThatOfTheCluster() throws Exception {
    Memory memory = memory(1, fresh());
    take(memory, WEB);
    take(memory, MAIL);
    memory.markMaintained(WEB, true);
    Memory next = memory(2, flush(memory));
    assertThat(List.of(next.isMaintained(WEB), next.isMaintained(MAIL), next.isMaintained()))
        .containsExactly(true, false, false);
    assertThat(EarlierRun.heldUnderLeases(disk, BOOT)).containsOnlyKeys(MAIL);
  }

  private static void take(Memory memory, GroupName group) {
    memory.markThisRun(group, TRACES);
    memory.mark(group, new Marks(EPOCH, Epoch.NONE, EPOCH));
  }

  private DurableState flush(Memory memory) throws Exception {
    memory.flush(Moment.ofNanos(0));
    return StateCodec.decode(saves.getLast());
  }

  private Memory memory(long start, DurableState loaded) {
    return new Memory(disk, run(start), Duration.ofMillis(100), loaded);
  }

  private static Incarnation run(long start) {
    return new Incarnation(NODE, BOOT, start);
  }

  private static DurableState fresh() {
    return new DurableState(
        NODE.uuid(),
        false,
        null,
        Traces.NONE,
        HighWater.NONE,
        false,
        new TreeMap<>(),
        new TreeMap<>());
  }
}
