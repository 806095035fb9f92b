package dev.koi.node.events;

import dev.koi.core.event.Told;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Happening;
import dev.koi.core.message.Message.News;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import dev.koi.wire.api.EventsRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of what happened: what it did and saw itself, and, on an elector, what the others
 * tell. The latest of it, since the daemon began; the log has the rest.
 */
public final class Chronicle {

  /** So that a node whose services fail all the time does not drive out what the others tell. */
  private static final int MOST_OF_ONE = 250;

  /** In one message: with the longest sentences that is a sixth of what fits. */
  static final int MOST_AT_ONCE = 16;

  /** In one message, so that it fits with the longest outputs. */
  private static final int MOST_SCRIPTS = 2 * ScriptRuns.MOST_OF_ONE_EVENT;

  private final Told.Teller self;
  private final Clock clock;
  private final List<Told> own = new ArrayList<>();

  /** In the order in which they became known. */
  private final List<Told> all = new ArrayList<>();

  /** How many of them each node told. */
  private final Map<NodeId, Integer> counts = new HashMap<>();

  /** How many were known before the first that is kept. */
  private long forgotten;

  /** The number of a predecessor's last event; 0 without one. */
  private long resumedAt;

  private final Map<NodeId, Known> known = new HashMap<>();

  private Consumer<Told> observer = _ -> {};

  /** How much of what a run of a node tells is known. */
  private record Known(long start, long last, @Nullable Moment at) {}

  public Chronicle(Told.Teller self, Clock clock) {
    this.self = self;
    this.clock = clock;
  }

  /** Before anything has happened: continues a predecessor's numbers, which others have seen. */
  public void resume(long event, long knownEvents) {
    resumedAt = event;
    forgotten = knownEvents;
  }

  /** The last number that this incarnation has given to an event. */
  public long numbered() {
    return Math.max(last(), resumedAt);
  }

  /** The observer gets each event as it becomes known. */
  public void observe(Consumer<Told> next) {
    observer = next;
  }

  /** It happened here, just now. */
  public void add(Happening happening) {
    Told told = new Told(self, numbered() + 1, dated(clock.now()), Duration.ZERO, happening);
    own.add(told);
    if (own.size() > MOST_OF_ONE) {
      own.removeFirst();
    }
    keep(told);
  }

  /** The number of the last thing that happened here, 0 if nothing did. */
  long last() {
    return own.isEmpty() ? 0 : own.getLast().number();
  }

  /** What comes after this number, or a part of it; there is something. */
  News after(long number) {
    Moment now = clock.now(); // not that of the event at hand, which may have made some of it
    List<Told> next =
        own.stream().filter(told -> told.number() > number).limit(MOST_AT_ONCE).toList();
    List<News.Item> items = new ArrayList<>();
    int scripts = 0;
    for (Told told : next) {
      scripts += told.happening().detail().scripts().size();
      if (scripts <= MOST_SCRIPTS) {
        items.add(new News.Item(now.since(told.at()), told.happening()));
      }
    }
    return new News(self.start(), next.getFirst().number(), items);
  }

  /**
   * Another node tells what happened there.
   *
   * @return the number up to which all of it is known now
   */
  public long told(Peer by, News news, Moment now) {
    Told.Teller teller = new Told.Teller(by.id(), news.start(), by.card().name());
    Known before = known.get(by.id());
    if (before == null || before.start() != news.start()) {
      before = new Known(news.start(), 0, null);
    }
    long last = before.last();
    Moment earliest = before.at();
    long number = news.first();
    for (News.Item item : news.items()) {
      if (number > last) {
        // Messages take now longer and now less; what comes later there is not earlier here for that.
        Moment at = now.minus(item.age());
        at = earliest == null ? at : at.max(earliest);
        earliest = at;
        keep(new Told(teller, number, dated(at), item.age(), item.happening()));
        last = number;
      }
      number++;
    }
    known.put(by.id(), new Known(news.start(), last, earliest));
    return last;
  }

  /** All that is known, in the order in which it became so. */
  public List<Told> all() {
    return List.copyOf(all);
  }

  /** How many of them, the first ones, were known at this count. */
  public int upTo(long count) {
    return Math.clamp(count - forgotten, 0, all.size());
  }

  /** How many have ever been known when there are so many of {@link #all}. */
  public long count(int size) {
    return forgotten + size;
  }

  private Told.When dated(Moment at) {
    return new Told.When(at, clock.wall().minus(clock.now().since(at)));
  }

  private void keep(Told told) {
    observer.accept(told);
    all.add(told);
    NodeId node = told.by().node();
    if (counts.merge(node, 1, Integer::sum) > MOST_OF_ONE) {
      int oldest = 0;
      while (!all.get(oldest).by().node().equals(node)) {
        oldest++;
      }
      forget(oldest);
    } else if (all.size() > EventsRequest.MOST) {
      forget(0);
    }
  }

  private void forget(int index) {
    Told told = all.remove(index);
    counts.computeIfPresent(told.by().node(), (_, count) -> count == 1 ? null : count - 1);
    forgotten++;
  }
}
