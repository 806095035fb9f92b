package dev.koi.sim.etcd;

import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.node.port.Etcd;
import dev.koi.node.port.Etcd.KeyValue;
import dev.koi.node.port.Etcd.Reply;
import dev.koi.node.port.Event;
import dev.koi.sim.Chance;
import dev.koi.sim.Timeline;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of etcd as its clients see it. A request is carried out at one instant between its
 * sending and its answer, or never; the answer may be lost. Requests overtake each other.
 */
public final class SimEtcd {

  /** etcd looks for expired leases this often. */
  private static final long EXPIRY_SCAN = 500_000_000;

  private final Timeline timeline;
  private final Chance chance;
  private final Keyspace keyspace = new Keyspace(this::changed);
  private final Map<String, Client> clients = new TreeMap<>();
  private final Set<String> cut = new TreeSet<>();
  private @Nullable Cause outage;
  private double loss;
  private long slowestMicros = 1_000;

  /** Counts the restores: no connection outlives one. */
  private long run;

  public SimEtcd(Timeline timeline, Chance chance) {
    this.timeline = timeline;
    this.chance = chance;
    scan();
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** The client of a daemon that starts; that of the node's previous daemon is closed. */
  public Etcd connect(String node, Consumer<Event> deliver) {
    Client client = new Client(node, deliver);
    clients.put(node, client);
    return client;
  }

  /** Nothing travels between that node and etcd, or it does again. */
  public void cut(String node, boolean isCut) {
    if (isCut) {
      cut.add(node);
    } else {
      cut.remove(node);
    }
  }

  /** Requests fail with this cause until {@link #start}; with {@link Cause#TIMEOUT} they hang. */
  public void stop(Cause cause) {
    outage = cause;
    if (cause != Cause.TIMEOUT) {
      failWatches(cause);
    }
  }

  public void start() {
    if (outage != null) {
      outage = null;
      keyspace.refreshLeases(timeline.now());
    }
  }

  /** Stops etcd and replaces its data. */
  public void restore(Keyspace.Snapshot snapshot) {
    stop(Cause.UNREACHABLE);
    run++;
    keyspace.restore(snapshot);
  }

  /** Compacts the history, and ends all watches as if they had fallen behind. */
  public void compact() {
    keyspace.compact();
    failWatches(Cause.COMPACTED);
  }

  /** So many requests and answers are lost, and each way takes up to so long. */
  public void degrade(double lost, Duration slowest) {
    loss = lost;
    slowestMicros = slowest.toNanos() / 1_000;
  }

  /** Ends every fault. */
  public void heal() {
    cut.clear();
    degrade(0, Duration.ofMillis(1));
    keyspace.disarm();
    start();
  }

  private void scan() {
    if (outage == null) {
      keyspace.expireLeases(timeline.now());
    }
    timeline.after(EXPIRY_SCAN, this::scan);
  }

  private long way() {
    return chance.micros(100, slowestMicros);
  }

  private void changed(List<KeyValue> events) {
    clients
        .values()
        .forEach(client -> client.watches.values().forEach(watch -> client.tell(watch, events)));
  }

  private void failWatches(Cause cause) {
    for (Client client : clients.values()) {
      List.copyOf(client.watches.keySet()).forEach(ticket -> client.endWatch(ticket, cause));
    }
  }

  private record Watch(long ticket, String from, String to, long revision) {

    boolean matches(KeyValue event) {
      return event.key().compareTo(from) >= 0
          && event.key().compareTo(to) < 0
          && event.modRevision() >= revision;
    }
  }

  private final class Client implements Etcd {

    private final String node;
    private final Consumer<Event> deliver;
    private final Set<Long> open = new HashSet<>();
    private final Map<Long, Watch> watches = new TreeMap<>();

    /** Watch events arrive in order. */
    private long lastEvent;

    private Client(String node, Consumer<Event> deliver) {
      this.node = node;
      this.deliver = deliver;
    }

    @Override
    public void send(long ticket, Request request, Duration timeout) {
      open.add(ticket);
      timeline.after(
          timeout.toNanos(), () -> answer(ticket, Keyspace.failed(Cause.TIMEOUT, "no answer")));
      long sentIn = run;
      timeline.after(
          way(),
          () -> {
            if (sentIn != run || outage == Cause.TIMEOUT || isLost()) {
              return;
            }
            Reply reply =
                outage == null
                    ? keyspace.execute(request, timeline.now())
                    : Keyspace.failed(outage, "simulated outage");
            if (!isLost()) {
              timeline.after(way(), () -> answer(ticket, reply));
            }
          });
    }

    @Override
    public void watch(long ticket, String from, String to, long revision) {
      Watch watch = new Watch(ticket, from, to, revision);
      watches.put(ticket, watch);
      List<KeyValue> missed = keyspace.since(revision);
      if (missed == null) {
        endWatch(ticket, Cause.COMPACTED);
      } else {
        tell(watch, missed);
      }
    }

    @Override
    public void cancelWatch(long ticket) {
      watches.remove(ticket);
    }

    private boolean isLost() {
      return cut.contains(node) || chance.once(loss);
    }

    private void answer(long ticket, Reply reply) {
      if (open.remove(ticket)) {
        arrive(ticket, reply);
      }
    }

    private void tell(Watch watch, List<KeyValue> events) {
      List<KeyValue> matching = events.stream().filter(watch::matches).toList();
      if (!matching.isEmpty() && !cut.contains(node)) {
        stream(watch.ticket(), new Reply.Changed(matching));
      }
    }

    private void endWatch(long ticket, Cause cause) {
      watches.remove(ticket);
      stream(ticket, Keyspace.failed(cause, "the watch has ended"));
    }

    private void stream(long ticket, Reply reply) {
      lastEvent = Math.max(lastEvent, timeline.now() + way());
      timeline.at(lastEvent, () -> arrive(ticket, reply));
    }

    private void arrive(long ticket, Reply reply) {
      if (equals(clients.get(node))) {
        deliver.accept(new Event.FromEtcd(ticket, reply));
      }
    }
  }
}
