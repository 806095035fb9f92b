package dev.koi.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.Forwarded.Question;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Request;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ForwardedTest {

  private static final NodeId B = new NodeId(new UUID(0, 2));
  private static final Moment NOW = Moment.ofMillis(1_000);
  private static final Request ORDER = Request.of(Command.ELECT);
  private static final Request WRITE = Request.ofStore(Command.KV_SET, KvRequest.set("a", "1"));
  private static final Request READ = Request.ofStore(Command.KV_GET, KvRequest.of("a"));
  private static final Request WATCH = watch(null);
  private static final Request LATER = watch("a/b");

  private static Request watch(@Nullable String after) {
    KvRequest kv = new KvRequest("a", null, null, null, null, null, false, 1L, after, null, null);
    return Request.ofStore(Command.KV_WATCH, kv);
  }

  private final Forwarded forwarded = new Forwarded();
  private long last;

  private boolean begins(long id, Request request) {
    return forwarded.begin(new Question(B, id), request, NOW);
  }

  @Test
  void anOrderIsDoneOnceAndItsAnswerGivenAgain() {
    assertThat(begins(1, ORDER)).isTrue();
    assertThat(begins(1, ORDER)).isFalse();
    assertThat(forwarded.answer(new Question(B, 1))).isNull();
    forwarded.answered(new Question(B, 1), "done", NOW);
    assertThat(forwarded.answer(new Question(B, 1))).isEqualTo("done");
    forwarded.step(Moment.ofMillis(31_000));
    assertThat(forwarded.answer(new Question(B, 1))).isEqualTo("done");
    forwarded.step(Moment.ofMillis(31_001));
    assertThat(forwarded.answer(new Question(B, 1))).isNull();
  }

  /** Or it would be proposed with each repetition, ten times a second for as long as the disks are slow. */
  @Test
  void aWriteIsBegunOnceWhileItIsUndecided() {
    assertThat(begins(1, WRITE)).isTrue();
    assertThat(begins(1, WRITE)).isFalse();
    forwarded.answered(new Question(B, 1), "done", NOW);
    assertThat(forwarded.answer(new Question(B, 1))).isNull();
    assertThat(begins(1, WRITE)).as("its answer was lost: the store knows it").isTrue();
    forwarded.forget(new Question(B, 1));
    assertThat(begins(1, WRITE)).as("it was not done here").isTrue();
  }

  @Test
  void whatIsReadIsReadAnewEachTime() {
    for (Request request : new Request[] {READ, LATER}) {
      assertThat(begins(1, request)).isTrue();
      assertThat(begins(1, request)).isTrue();
    }
  }

  /** However many watch and write on other nodes, and however much changes there. */
  @Test
  void watchesAndWritesLeaveRoomForOrders() {
    for (Request request : new Request[] {WATCH, LATER, WRITE, READ}) {
      for (int i = 0; i < 2 * Forwarded.MOST_WAITING; i++) {
        assertThat(begins(++last, request)).isTrue();
        forwarded.answered(new Question(B, last), "changed", NOW);
      }
    }
    for (int i = 0; i < Forwarded.MOST_WAITING; i++) {
      assertThat(begins(++last, WATCH)).isTrue();
    }
    assertThat(begins(++last, WATCH)).isFalse();
    for (int i = 0; i < Forwarded.MOST_ORDERS; i++) {
      assertThat(begins(++last, ORDER)).isTrue();
    }
    assertThat(begins(++last, ORDER)).isFalse();
  }
}
