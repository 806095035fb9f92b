package dev.koi.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadQueueTest {
  private static final Request STATUS = Request.of(Command.STATUS);
  private static final Moment NEVER = Moment.ofMillis(1_000_000);

  private Moment now = Moment.ofMillis(0);
  private final ReadQueue queue = new ReadQueue(() -> now, now);
  private final List<Response> answers = new ArrayList<>();
  private int computed;
  private int returned;

  private final Reply reply =
      new Reply() {
        @Override
        public void with(Response response) {
          now = now.plus(Duration.ofMillis(1));
          answers.add(response);
        }

        @Override
        public void again() {
          returned++;
        }
      };

  private void ask(int asker, Request request, int millis) {
    queue.add(
        asker,
        request,
        reply,
        (_, to) -> {
          now = now.plus(Duration.ofMillis(millis - 1));
          to.with(answer(++computed));
        },
        now);
  }

  private static Response answer(int number) {
    return Response.done("answer " + number);
  }

  private long awaitPause() {
    Duration pause = queue.nextWake(NEVER).since(now);
    now = now.plus(pause);
    queue.step(now);
    return pause.toMillis();
  }

  @Test
  void quickReadsAreAnsweredAtOnce() {
    for (int asker = 1; asker <= 100; asker++) {
      ask(asker, STATUS, 2);
      assertThat(answers).hasSize(asker).endsWith(answer(asker));
      now = now.plus(Duration.ofMillis(2));
    }
    assertThat(queue.nextWake(NEVER)).isEqualTo(NEVER);
  }

  @Test
  void slowReadsLeaveTheLoopFreeBetweenThem() {
    for (int asker = 0; asker < 20; asker++) {
      ask(asker, STATUS.aboutNode("n" + asker), 40);
    }
    for (int done = 1; done < 20; done++) {
      assertThat(answers).hasSize(done);
      assertThat(awaitPause()).isEqualTo(40);
    }
  }

  @Test
  void equalReadsShareOnlyAnAnswerThatIsNewerThanThey() {
    for (int asker = 0; asker < 22; asker++) {
      ask(asker, STATUS.by("user " + asker), 40);
    }
    awaitPause();
    ask(22, STATUS, 40);
    awaitPause();
    assertThat(answers).as("sending takes time too").hasSize(12);
    awaitPause();
    awaitPause();
    assertThat(answers).startsWith(answer(1)).endsWith(answer(3));
    assertThat(answers.subList(1, 22)).containsOnly(answer(2));
  }

  @Test
  void aRepetitionIsAnsweredOnceAndAStallDelaysItLittle() {
    ask(0, STATUS, 5000);
    ask(1, STATUS, 1);
    ask(1, STATUS, 1);
    assertThat(awaitPause()).isEqualTo(50);
    assertThat(answers).hasSize(2);
  }

  @Test
  void aFullQueueRefusesAndAClosedOneReturnsItsReads() {
    for (int asker = 0; asker < ReadQueue.MAX_WAITING + 2; asker++) {
      ask(asker, STATUS, 40);
    }
    assertThat(answers.getLast().refusal()).isEqualTo(Refusal.OVERLOADED);
    queue.close();
    assertThat(returned).isEqualTo(ReadQueue.MAX_WAITING);
  }
}
