package dev.koi.node.membership;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Seat;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Nodes and heartbeats for the tests of deltas. */
final class Fixtures {

  static final Incarnation A = run('a', 1);
  static final Incarnation B = run('b', 1);
  static final UUID STORE = new UUID(7, 7);

  private Fixtures() {}

  static Incarnation run(char node, long start) {
    return new Incarnation(new NodeId(new UUID(0, node)), new UUID(1, node), start);
  }

  static GroupName group(int number) {
    return new GroupName("group-" + number);
  }

  /** Of the leader of a store, or of a Bully leader if {@code store} is null. */
  static Heartbeat heartbeat(
      Incarnation run, int level, @Nullable UUID store, Agreed agreed, long pulse) {
    Card card =
        new Card(
            run, new NodeName("n"), true, true, 0, "1", Duration.ZERO, null, HighWater.NONE, level);
    Seat seat = store == null ? null : new Seat(run.boot(), store, true);
    Claim claim = new Claim.Leading(2, true, 1);
    return new Heartbeat(card, claim, agreed, List.of(), Duration.ZERO, List.of(), pulse, 0, seat);
  }
}
