package dev.koi.node.base;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Message;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.PeerAnswer.Outcome;
import dev.koi.node.real.RealEntropy;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.ImpactAnswer;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PeerCallsTest {

  private static final NodeId A = new NodeId(new UUID(0, 1));
  private static final NodeId B = new NodeId(new UUID(0, 2));
  private static final Moment NEVER = Moment.ofMillis(1_000_000);
  private static final PeerRequest<ImpactAnswer> REQUEST =
      PeerRequest.of(Request.of(Command.IMPACT), ImpactAnswer.class);
  private static final Response GOOD =
      Response.done(DefinitionJson.pack(ImpactAnswer.class, new ImpactAnswer(List.of())));

  private final List<NodeId> receivers = new ArrayList<>();
  private final List<Long> ids = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final PeerCalls calls =
      new PeerCalls(
          (to, message, _) -> {
            receivers.add(to);
            ids.add(((Message.Ask) message).id());
          },
          new RealEntropy());
  private NodeId leader = A;

  private static Moment at(long millis) {
    return Moment.ofMillis(millis);
  }

  private PeerCalls.Call<?> ask() {
    return calls.ask(
        () -> leader,
        REQUEST,
        Duration.ofMillis(100),
        at(350),
        at(0),
        (answer, _) -> outcomes.add(answer.outcome()));
  }

  private boolean answer(Response response) {
    return calls.answered(new Message.Answer(ids.getLast(), ApiJson.write(response)), at(1));
  }

  @Test
  void repeatsOneRequestToWhoeverLeadsUntilItsDeadline() {
    ask();
    leader = null;
    calls.step(at(100));
    leader = B;
    calls.step(at(199));
    assertThat(calls.nextWake(at(199), NEVER)).isEqualTo(at(200));
    calls.step(at(200));
    calls.step(at(350));

    assertThat(receivers).containsExactly(A, B);
    assertThat(ids).containsOnly(ids.getFirst());
    assertThat(outcomes).containsExactly(Outcome.TIMED_OUT);
    assertThat(answer(GOOD)).isFalse();
    assertThat(calls.nextWake(at(350), NEVER)).isEqualTo(NEVER);
  }

  @Test
  void tellsAnswersFromRefusalsAndUnreadableAnswersOnce() {
    for (Response each :
        List.of(GOOD, Response.refused(Refusal.FAILED, "no"), Response.done("{["))) {
      ask();
      assertThat(answer(each)).isTrue();
      assertThat(answer(each)).isFalse();
    }

    assertThat(outcomes).containsExactly(Outcome.ANSWERED, Outcome.REFUSED, Outcome.UNREADABLE);
  }

  @Test
  void aCancelledCallIsNeitherRepeatedNorEnded() {
    ask().cancel();
    calls.step(at(1_000));

    assertThat(answer(GOOD)).isFalse();
    assertThat(receivers).hasSize(1);
    assertThat(outcomes).isEmpty();
  }

  @Test
  void onlyItsOwnerRepeatsASingleRequestWhichEndsAMinuteAfterThat() {
    var call = calls.askOnce(A, REQUEST, at(0), (answer, _) -> outcomes.add(answer.outcome()));
    calls.step(at(50_000));
    call.repeat(at(50_000));
    calls.step(at(109_000));
    assertThat(outcomes).isEmpty();
    calls.step(at(110_000));

    assertThat(receivers).hasSize(2);
    assertThat(outcomes).containsExactly(Outcome.TIMED_OUT);
  }
}
