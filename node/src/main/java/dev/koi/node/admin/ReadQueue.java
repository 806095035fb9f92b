package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the event loop's time for the polled reads whose cost grows with the cluster, so that no
 * number of readers can delay renewals by more than one answer. Equal reads that wait together
 * share an answer, which is never older than any of them.
 */
final class ReadQueue {
  static final Set<Command> COMMANDS =
      EnumSet.of(
          Command.STATUS,
          Command.FAILURES,
          Command.FAILOVERS,
          Command.GROUP_LIST,
          Command.GROUP_SHOW,
          Command.PACKAGE_STATUS,
          Command.WHY);
  static final int MAX_WAITING = 1024;

  /** After this much work, the reads pause for as long as they have taken. */
  private static final Duration TIME_SLICE = Duration.ofMillis(10);

  /** A read may have been slow only because the machine stood still. */
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(50);

  private final Supplier<Moment> clock;
  private final SequencedMap<Object, Read> waiting = new LinkedHashMap<>();
  private Duration used = Duration.ZERO;
  private Moment lastEnd;

  private static final class Read {
    final Request question;
    final Reply reply;
    final BiConsumer<Moment, Reply> work;
    @Nullable Response shared;

    Read(Request request, Reply reply, BiConsumer<Moment, Reply> work) {
      this.question = request.by(null);
      this.reply = reply;
      this.work = work;
    }
  }

  /** Gives an answer to its reader, and keeps it for the others. */
  private record SharedReply(Reply first, List<Read> others) implements Reply {
    @Override
    public void with(Response response) {
      others.forEach(read -> read.shared = response);
      first.with(response);
    }

    @Override
    public void again() {
      first.again();
    }
  }

  ReadQueue(Supplier<Moment> clock, Moment now) {
    this.clock = clock;
    this.lastEnd = now;
  }

  /** Answers at once unless the reads pause. A repetition by the same {@code asker} is ignored. */
  void add(Object asker, Request request, Reply reply, BiConsumer<Moment, Reply> work, Moment now) {
    if (waiting.size() < MAX_WAITING || waiting.containsKey(asker)) {
      waiting.putIfAbsent(asker, new Read(request, reply, work));
    } else {
      reply.with(Response.refused(Refusal.OVERLOADED, "too many requests at once"));
    }
    step(now);
  }

  void step(Moment now) {
    if (waiting.isEmpty()) {
      return;
    }
    if (!now.isBefore(pauseEnd())) {
      used = Duration.ZERO;
    }
    while (!waiting.isEmpty() && used.compareTo(TIME_SLICE) < 0) {
      Moment began = clock.get();
      answer(waiting.pollFirstEntry().getValue(), now);
      lastEnd = clock.get();
      used = used.plus(lastEnd.since(began));
    }
  }

  private void answer(Read read, Moment now) {
    if (read.shared != null) {
      read.reply.with(read.shared);
      return;
    }
    List<Read> equal =
        waiting.values().stream().filter(other -> other.question.equals(read.question)).toList();
    read.work.accept(now, new SharedReply(read.reply, equal));
  }

  private Moment pauseEnd() {
    return lastEnd.plus(used).min(lastEnd.plus(LONGEST_PAUSE));
  }

  Moment nextWake(Moment atLatest) {
    return waiting.isEmpty() ? atLatest : atLatest.min(pauseEnd());
  }

  /** Returns the waiting reads to those who asked. */
  void close() {
    waiting.values().forEach(read -> read.reply.again());
    waiting.clear();
  }
}
