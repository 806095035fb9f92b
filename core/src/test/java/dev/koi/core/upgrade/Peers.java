package dev.koi.core.upgrade;

import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Nodes named by one letter, which follow node a. */
final class Peers {

  static final Moment NOW = Moment.ofNanos(100_000_000_000L);
  static final UUID CLUSTER = new UUID(9, 9);

  private Peers() {}

  static Incarnation run(char name) {
    return new Incarnation(new NodeId(new UUID(1, name)), new UUID(2, name), 1);
  }

  static MemberId member(char name) {
    return new MemberId(new NodeName(String.valueOf(name)), new UUID(3, name));
  }

  static Seat seat(char name, boolean founded) {
    return new Seat(member(name).drawn(), founded ? CLUSTER : null, founded);
  }

  static Heartbeat node(
      char name, boolean elector, int supported, HighWater recorded, @Nullable Seat seat) {
    Card card =
        new Card(
            run(name),
            member(name).name(),
            elector,
            true,
            0,
            "v" + supported,
            Duration.ZERO,
            null,
            recorded,
            supported);
    return new Heartbeat(
        card,
        new Claim.Following(run('a').node()),
        null,
        List.of(),
        Duration.ZERO,
        List.of(),
        1,
        0,
        seat);
  }

  static Heard heard(Heartbeat... heartbeats) {
    Heard heard = Heard.NOBODY;
    for (Heartbeat heartbeat : heartbeats) {
      heard = heard.heartbeat(heartbeat, NOW);
    }
    return heard;
  }
}
