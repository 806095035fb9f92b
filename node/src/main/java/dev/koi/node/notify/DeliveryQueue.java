package dev.koi.node.notify;

import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Journal;
import dev.koi.wire.api.EventView;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Delivers events to one receiver, one after the other, and repeats each until it has arrived. */
final class DeliveryQueue implements AutoCloseable {

  /**
   * When an event is tried again, and when it is dropped.
   *
   * @param firstPause doubles with each attempt, up to {@code maxPause}
   * @param attempts after which an event is dropped, so that it cannot hold up the others for ever
   */
  record Policy(Duration firstPause, Duration maxPause, int attempts, int maxQueued) {
    /** Ten minutes or so. */
    static final Policy DEFAULT =
        new Policy(Duration.ofMillis(500), Duration.ofSeconds(30), 25, 1_000);
  }

  private record Item(EventView event, Duration timeout) {}

  private final Receiver receiver;
  private final Policy policy;
  private final DeliveryFailures.Entry failures;
  private final Journal journal;
  private final BlockingQueue<Item> queue;
  private final AtomicInteger overflowed = new AtomicInteger();
  private final Thread thread;

  DeliveryQueue(Receiver receiver, Policy policy, DeliveryFailures failures, Journal journal) {
    this.receiver = receiver;
    this.policy = policy;
    this.failures = failures.track(receiver);
    this.journal = journal;
    this.queue = new LinkedBlockingQueue<>(policy.maxQueued());
    this.thread = new BackgroundThreads("koi-delivery").newThread(this::run);
    thread.start();
  }

  /** Never waits: a full queue loses its oldest event. */
  void add(EventView event, Duration timeout) {
    while (!queue.offer(new Item(event, timeout))) {
      if (queue.poll() != null) {
        overflowed.incrementAndGet();
        failures.dropped("its queue was full");
      }
    }
  }

  private void run() {
    try {
      while (true) {
        deliver(queue.take());
        int lost = overflowed.getAndSet(0);
        if (lost > 0) {
          journal.say(
              Journal.Level.ERROR,
              "Dropped " + lost + " events for " + receiver.name() + ": its queue was full");
        }
      }
    } catch (InterruptedException _) {
      if (!queue.isEmpty()) {
        journal.say(
            Journal.Level.WARN, queue.size() + " events were not sent to " + receiver.name());
      }
    }
  }

  private void deliver(Item item) throws InterruptedException {
    String what = "event " + item.event().id() + " to " + receiver.name();
    Duration pause = policy.firstPause();
    for (int attempt = 1; ; attempt++) {
      try {
        receiver.deliver(item.event(), item.timeout());
        failures.succeeded();
        if (attempt > 1) {
          journal.say(Journal.Level.INFO, "Sent " + what + " at attempt " + attempt);
        }
        return;
      } catch (IOException e) {
        String cause = JsonPost.cause(e);
        failures.failed(e instanceof Hook.Exited exited ? exited.withoutOutput() : cause);
        if (e instanceof Receiver.Rejected || attempt == policy.attempts()) {
          failures.dropped(cause);
          journal.say(Journal.Level.ERROR, "Gave up sending " + what + ": " + cause);
          return;
        }
        if (attempt == 1) {
          journal.say(Journal.Level.WARN, "Cannot send " + what + ": " + cause + ". Trying again");
        }
        Thread.sleep(e instanceof Receiver.RateLimited limited ? limited.pause() : pause);
      }
      pause = Duration.ofNanos(Math.min(2 * pause.toNanos(), policy.maxPause().toNanos()));
    }
  }

  @Override
  public void close() {
    failures.close();
    thread.interrupt();
  }
}
