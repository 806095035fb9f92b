package dev.koi.node.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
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
import org.junit.jupiter.api.Test;

class PlacesTest {

  private static final MemberId B = new MemberId(new NodeName("b"), new UUID(0, 'b'));
  private static final NodeId ONE = new NodeId(new UUID(0, 1));
  private static final NodeId TWO = new NodeId(new UUID(0, 2));

  private final Places places = new Places();

  /** Its state file was lost, its store was not: it is another node, and the same member. */
  @Test
  void aMemberIsWhereItWasHeardLastWhicheverIdComesFirst() {
    for (List<NodeId> run : List.of(List.of(ONE, TWO), List.of(TWO, ONE))) {
      Places fresh = new Places();
      Heard heard =
          Heard.NOBODY.heartbeat(of(run.getFirst()), at(1)).heartbeat(of(run.getLast()), at(2));
      fresh.learn(heard);
      assertThat(fresh.of(B)).isEqualTo(run.getLast());
    }
  }

  @Test
  void aLetterFromElsewhereCountsMoreThanAnOlderHeartbeat() {
    assertThat(places.of(B)).isNull();
    Heard heard = Heard.NOBODY.heartbeat(of(TWO), at(1));
    places.learn(heard);
    places.learn(B, ONE, at(2));
    places.learn(heard);
    assertThat(places.of(B)).isEqualTo(ONE);
  }

  private static Heartbeat of(NodeId node) {
    Incarnation run = new Incarnation(node, new UUID(0, 1), 5);
    Card card =
        new Card(run, B.name(), true, true, 0, "1", Duration.ZERO, null, HighWater.NONE,
            FeatureLevel.INITIAL);
    Seat seat = new Seat(B.drawn(), new UUID(0, 13), true);
    return new Heartbeat(
        card, new Claim.Listening(), Agreed.EMPTY, List.of(), Duration.ZERO, List.of(), 1, 0, seat);
  }

  private static Moment at(long millis) {
    return Moment.ofMillis(millis);
  }
}
