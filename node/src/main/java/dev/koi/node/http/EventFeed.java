package dev.koi.node.http;

import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.EventsView;
import dev.koi.wire.api.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the daemon's events with one question, while anybody listens, and sends them to all as
 * SSE.
 */
final class EventFeed {

  /**
   * Events come in bursts, during a failover. Fewer, larger writes leave the processor to its
   * scripts.
   */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration LIMIT = Request.LONGEST_WATCH.plusSeconds(2);
  private static final String KEEP_ALIVE = ":\n\n";

  /**
   * What one client wants.
   *
   * @param last how many past events to begin with
   * @param afterId the last event that it has from an earlier connection; replaces {@code last}
   */
  record Subscription(Predicate<EventView> filter, int last, @Nullable String afterId) {}

  private static final class Subscriber {
    final Subscription wants;
    final HttpAnswer.Sink sink;
    boolean hasPast;

    Subscriber(Subscription wants, HttpAnswer.Sink sink) {
      this.wants = wants;
      this.sink = sink;
    }
  }

  private record Entry(EventView event, String text) {}

  private final DaemonClient daemon;
  private final ScheduledExecutorService thread;
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final SequencedMap<String, Entry> recent = new LinkedHashMap<>();
  private @Nullable String mark;
  private boolean following;

  EventFeed(DaemonClient daemon, ScheduledExecutorService thread) {
    this.daemon = daemon;
    this.thread = thread;
  }

  /** Returns what ends the subscription. */
  Runnable subscribe(Subscription wants, HttpAnswer.Sink sink) {
    Subscriber subscriber = new Subscriber(wants, sink);
    subscribers.add(subscriber);
    if (mark != null) {
      sendPast(subscriber);
    }
    if (!following) {
      following = true;
      follow();
    }
    return () -> subscribers.remove(subscriber);
  }

  private void follow() {
    if (subscribers.isEmpty()) {
      following = false;
      mark = null;
      recent.clear();
      return;
    }
    long wait = mark == null ? 0 : Request.LONGEST_WATCH.toMillis();
    EventsRequest which = new EventsRequest(EventsRequest.MOST, 0, mark);
    Request request = Request.ofEvents(null, null, which, wait);
    var _ =
        daemon
            .ask(request, LIMIT)
            .thenAccept(answer -> {
              var _ = thread.schedule(this::follow, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
              EventsView events = answer.response().events();
              if (events != null) {
                publish(events);
              }
            });
  }

  /** After a change of leader or a restart the mark is void and events repeat; their ids tell. */
  private void publish(EventsView events) {
    mark = events.mark();
    List<Entry> fresh = new ArrayList<>();
    for (EventView event : events.events()) {
      Entry entry =
          new Entry(event, "id: " + event.id() + "\ndata: " + ApiJson.write(event) + "\n\n");
      if (recent.putIfAbsent(event.id(), entry) == null) {
        fresh.add(entry);
      }
    }
    while (recent.size() > EventsRequest.MOST) {
      recent.pollFirstEntry();
    }
    for (Subscriber subscriber : List.copyOf(subscribers)) {
      if (subscriber.hasPast) {
        send(
            subscriber,
            fresh.stream().filter(e -> subscriber.wants.filter().test(e.event())).toList());
      } else {
        sendPast(subscriber);
      }
    }
  }

  private void sendPast(Subscriber subscriber) {
    subscriber.hasPast = true;
    Subscription wants = subscriber.wants;
    List<Entry> past = new ArrayList<>();
    for (Entry entry : recent.values()) {
      if (entry.event().id().equals(wants.afterId())) {
        past.clear();
      } else if (wants.filter().test(entry.event())) {
        past.add(entry);
      }
    }
    int from = wants.afterId() == null ? Math.max(0, past.size() - wants.last()) : 0;
    send(subscriber, past.subList(from, past.size()));
  }

  private static void send(Subscriber subscriber, List<Entry> entries) {
    StringBuilder text = new StringBuilder(entries.isEmpty() ? KEEP_ALIVE : "");
    entries.forEach(entry -> text.append(entry.text()));
    subscriber.sink.send(text.toString().getBytes(StandardCharsets.UTF_8));
  }
}
