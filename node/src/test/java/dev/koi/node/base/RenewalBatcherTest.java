package dev.koi.node.base;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.frame.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RenewalBatcherTest {

  private static final NodeId LEADER = new NodeId(new UUID(-1, -2));
  private static final Incarnation HOLDER =
      new Incarnation(new NodeId(new UUID(-3, -4)), new UUID(5, 6), -7);
  private static final Epoch LARGE = new Epoch((1L << 53) - 1);

  private final RenewalBatcher batcher = new RenewalBatcher();

  @ParameterizedTest
  @ValueSource(ints = {3, 17, 64})
  void everyBatchFitsOneDatagramAndNoEntryIsLost(int nameLength) throws Exception {
    List<Message> sent = new ArrayList<>();
    for (int i = 0; i < 255; i++) {
      GroupName group = new GroupName(("%0" + nameLength + "d").formatted(i));
      sent.add(new Renew(group, LARGE, HOLDER, -1 - i, Integer.MAX_VALUE));
      sent.add(new Lease(group, LARGE, HOLDER, -1 - i, longest(i / 2), true, true));
    }
    sent.forEach(message -> assertThat(batcher.add(LEADER, message)).isTrue());

    List<Message> received = new ArrayList<>();
    for (RenewalBatcher.Addressed batch : batcher.drain()) {
      byte[] bytes = MessageCodec.encode(batch.message());
      assertThat(bytes.length).isLessThanOrEqualTo(Frame.MAX_WHOLE);
      Message message = MessageCodec.decode(bytes);
      received.addAll(
          message instanceof Message.RenewalBatch renewals
              ? renewals.entries()
              : ((Message.LeaseBatch) message).entries());
    }
    assertThat(received).containsExactlyInAnyOrderElementsOf(sent);
    assertThat(batcher.isEmpty()).isTrue();
  }

  @Test
  void theRenewalsOfTenGroupsAreOneMessage() {
    for (int i = 0; i < 10; i++) {
      batcher.add(LEADER, new Renew(new GroupName("group" + i), LARGE, HOLDER, i, 0));
    }
    assertThat(batcher.drain()).hasSize(1);
  }

  @Test
  void theDefaultGroupIsNeverBatchedSoThatALevel1NodeCanReadIt() {
    assertThat(batcher.add(LEADER, new Renew(GroupName.DEFAULT, LARGE, HOLDER, 1, 0))).isFalse();
    assertThat(
            batcher.add(
                LEADER, new Lease(GroupName.DEFAULT, LARGE, HOLDER, 1, longest(0), false, false)))
        .isFalse();
  }

  private static Timing longest(int variant) {
    return new Timing(
        Duration.ofMinutes(10).plusMillis(variant),
        Duration.ofMinutes(31),
        Duration.ofMinutes(40),
        Duration.ofMinutes(10),
        Duration.ofMinutes(59),
        GroupClass.FENCE);
  }
}
