package dev.koi.node.admin;

import dev.koi.core.message.Message.Answer;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Entropy;
import dev.koi.wire.api.AnswerPages;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.frame.Frame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Turns answers into messages. It keeps the pages of one that is too large until they are asked
 * for.
 */
public final class AnswerPager {

  private static final Duration KEPT_FOR = Duration.ofSeconds(10);
  private static final int MAX_ANSWERS = 16;

  /** A receiver inflates at most 4 MiB, and a character has at most three bytes. */
  private static final int MAX_UNPAGED_CHARS = 1 << 20;

  private final Entropy entropy;
  private final Deque<Paged> kept = new ArrayDeque<>();

  private record Paged(long id, List<Response> pages, Moment until) {}

  public AnswerPager(Entropy entropy) {
    this.entropy = entropy;
  }

  /** The message with this line, or with its first page. */
  Answer message(long number, String line, Moment now) {
    Answer whole = new Answer(number, line);
    if (line.length() <= MAX_UNPAGED_CHARS
        && MessageCodec.encode(whole).length <= Frame.MAX_MESSAGE) {
      return whole;
    }
    long id = entropy.draw();
    List<Response> pages = AnswerPages.split(line, id);
    if (kept.size() == MAX_ANSWERS) {
      kept.removeFirst();
    }
    kept.add(new Paged(id, pages, now.plus(KEPT_FOR)));
    return new Answer(number, ApiJson.write(pages.getFirst()));
  }

  /** A later page. */
  Response page(String cursor) {
    for (Paged paged : kept) {
      for (int i = 0; i < paged.pages().size(); i++) {
        if (AnswerPages.cursor(paged.id(), i).equals(cursor)) {
          return paged.pages().get(i);
        }
      }
    }
    return Response.refused(
        Refusal.FAILED, "The rest of this answer is no longer kept: ask again.");
  }

  void step(Moment now) {
    kept.removeIf(paged -> !now.isBefore(paged.until()));
  }
}
