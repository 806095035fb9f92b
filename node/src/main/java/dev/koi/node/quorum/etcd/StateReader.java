package dev.koi.node.quorum.etcd;

import dev.koi.core.etcd.EtcdFailure;
import dev.koi.core.etcd.LogHead;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Etcd.KeyValue;
import dev.koi.node.port.Etcd.Op;
import dev.koi.node.port.Etcd.Reply;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state keys in linearizable rounds: on request, at an interval, and when a watch reports
 * a change. The watch is only a hint, so a compaction or a lost event costs one round and nothing
 * else.
 */
final class StateReader {

  private static final Duration FIRST_REPEAT = Duration.ofMillis(50);
  private static final Duration LAST_REPEAT = Duration.ofMillis(200);
  private static final Duration FIRST_TIMEOUT = Duration.ofMillis(500);
  private static final Duration LAST_TIMEOUT = Duration.ofSeconds(2);

  /** After a failure that only an administrator can end, and between two watches. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final EtcdClient client;
  private final EtcdClient.Task task;
  private final Duration interval;
  private final Supplier<@Nullable LogHead> applied;
  private final Predicate<KeyValue> isNews;
  private final Consumer<Observation> observer;

  private long sent;
  private long answered;
  private boolean wanted = true;
  private Moment sentAt;
  private Duration repeat = FIRST_REPEAT;
  private Duration timeout = FIRST_TIMEOUT;

  private @Nullable Runnable endWatch;
  private Moment watchAt;
  private long revision;

  StateReader(
      EtcdClient client,
      Duration interval,
      Supplier<@Nullable LogHead> applied,
      Predicate<KeyValue> isNews,
      Consumer<Observation> observer) {
    this.client = client;
    this.task = client.begin();
    this.interval = interval;
    this.applied = applied;
    this.isNews = isNews;
    this.observer = observer;
    this.sentAt = client.now();
    this.watchAt = sentAt;
  }

  /** Asks for a round that is sent from now on, and returns its number. */
  long request() {
    wanted = true;
    return sent + 1;
  }

  /** One round is under way at a time, and all who ask meanwhile share the next. */
  Moment due() {
    return answered < sent ? sentAt.plus(repeat) : wanted ? sentAt : sentAt.plus(interval);
  }

  void flush(Moment now) {
    if (now.isBefore(due())) {
      return;
    }
    if (answered < sent && repeat.compareTo(LAST_REPEAT) < 0) {
      repeat = repeat.multipliedBy(2);
    }
    long round = ++sent;
    wanted = false;
    sentAt = now;
    LogHead known = applied.get();
    String folder = client.keys().state();
    task.read(
        List.of(new Op.Get(folder, EtcdKeys.end(folder), 0)),
        timeout,
        reply -> {
          if (round <= answered) {
            return; // a later round has overtaken it
          }
          if (reply instanceof Reply.Done done) {
            answered(round, now, known, done);
          } else if (reply instanceof Reply.Failed failed) {
            failed(failed.failure());
          }
        });
  }

  private void answered(long round, Moment at, @Nullable LogHead known, Reply.Done done) {
    Moment now = client.now();
    answered = round;
    client.health().read(null, now);
    Duration took = now.since(at);
    repeat = within(took.multipliedBy(4), FIRST_REPEAT, LAST_REPEAT);
    timeout = within(took.multipliedBy(4), FIRST_TIMEOUT, LAST_TIMEOUT);
    watch(done.revision(), now);
    EtcdKeys keys = client.keys();
    var head = EtcdKeys.value(done.found(), keys.head());
    observer.accept(
        new Observation(
            round,
            at,
            known,
            EtcdRecords.head(head),
            head,
            EtcdKeys.value(done.found(), keys.leader()),
            EtcdKeys.value(done.found(), keys.snapshot()),
            EtcdKeys.value(done.found(), keys.repair()) != null));
  }

  private void failed(EtcdFailure failure) {
    client.health().read(failure, client.now());
    switch (failure.cause()) {
      case TIMEOUT -> timeout = within(timeout.plus(LAST_REPEAT), FIRST_TIMEOUT, LAST_TIMEOUT);
      case AUTHENTICATION, PERMISSION, TLS -> repeat = PAUSE;
      case UNREACHABLE,
          NO_LEADER,
          QUOTA,
          TOO_LARGE,
          TOO_MANY_OPERATIONS,
          COMPACTED,
          LEASE_NOT_FOUND,
          OTHER -> {}
    }
  }

  private void watch(long current, Moment now) {
    if (endWatch != null && current < revision) {
      stopWatch(); // etcd was restored, and the watch waits for a revision of the future
    }
    revision = current;
    if (endWatch == null && !now.isBefore(watchAt)) {
      watchAt = now.plus(PAUSE);
      endWatch = task.watch(client.keys().state(), current + 1, this::watched);
    }
  }

  private void watched(Reply reply) {
    if (reply instanceof Reply.Changed changed) {
      wanted |= changed.changes().stream().anyMatch(isNews);
    } else {
      stopWatch();
      wanted = true;
    }
  }

  private void stopWatch() {
    if (endWatch != null) {
      endWatch.run();
      endWatch = null;
    }
  }

  private static Duration within(Duration value, Duration least, Duration most) {
    return value.compareTo(least) < 0 ? least : value.compareTo(most) > 0 ? most : value;
  }
}
