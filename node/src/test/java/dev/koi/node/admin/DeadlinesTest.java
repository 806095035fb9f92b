package dev.koi.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadlinesTest {

  private static final Request WRITE = Request.ofStore(Command.KV_SET, KvRequest.set("a", "1"));
  private static final Response DONE = Response.done("a is set");
  private static final Response LATE = Response.refused(Refusal.NO_QUORUM, "it may be done yet");
  private static final Moment FAR = Moment.ofMillis(100_000);

  private final Deadlines deadlines = new Deadlines();
  private final List<Object> told = new ArrayList<>();

  private Reply ask(long connection, long untilMillis) {
    Reply plain =
        new Reply() {
          @Override
          public void with(Response response) {
            told.add(response);
          }

          @Override
          public void again() {
            told.add("again");
          }
        };
    return deadlines.add(connection, WRITE, Moment.ofMillis(untilMillis), plain);
  }

  private void step(long millis) {
    deadlines.step(Moment.ofMillis(millis), _ -> LATE);
  }

  /** The disks of a majority hang: what is written there is decided when they go on, or never. */
  @Test
  void whoeverAskedIsToldInTimeAndOnce() {
    Reply reply = ask(1, 500);
    assertThat(deadlines.nextWake(FAR)).isEqualTo(Moment.ofMillis(500));
    step(499);
    assertThat(told).isEmpty();
    step(500);
    assertThat(told).containsExactly(LATE);
    reply.with(DONE);
    reply.again();
    step(600);
    assertThat(told).containsExactly(LATE);
    assertThat(deadlines.nextWake(FAR)).isEqualTo(FAR);
  }

  @Test
  void whoWasAnsweredIsToldNothingMore() {
    ask(1, 500).with(DONE);
    ask(2, 500).again();
    step(500);
    assertThat(told).containsExactly(DONE, "again");
  }

  @Test
  void whoHungUpIsToldNothing() {
    ask(1, 500);
    ask(2, 500);
    deadlines.hungUp(1);
    deadlines.close(DONE);
    assertThat(told).containsExactly(DONE);
  }
}
