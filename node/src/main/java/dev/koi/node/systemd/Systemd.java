package dev.koi.node.systemd;

import dev.koi.config.Configuration;
import dev.koi.core.guard.Leftover;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.daemon.Daemon;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.guard.Companion;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports a daemon's state and its managed units to systemd. The event loop calls it, so all I/O
 * happens in other threads.
 */
public final class Systemd implements AutoCloseable {

  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(1);

  private final String socket;
  private final Journal journal;
  private final Supplier<Configuration> configuration;
  private final ExecutorService notifier = thread("koi-notify");
  private final ExecutorService starter = thread("koi-systemd-run");
  private final UnitState state;
  private final StopOrder order;
  private @Nullable Configuration seen;
  private @Nullable Moment nextStatus;

  /** Of the notifier's thread. */
  private boolean failing;

  private Systemd(String socket, Journal journal, Supplier<Configuration> configuration) {
    this.socket = socket;
    this.journal = journal;
    this.configuration = configuration;
    this.state = new UnitState(message -> notifier.execute(() -> send(message)));
    this.order = new StopOrder(starter, text -> journal.say(Journal.Level.WARN, text));
  }

  /** Null unless systemd waits for notifications of this process. */
  public static @Nullable Systemd connect(Journal journal, Supplier<Configuration> configuration) {
    String socket = System.getenv(Companion.NOTIFY_VARIABLE);
    return socket == null || socket.isEmpty() ? null : new Systemd(socket, journal, configuration);
  }

  /** After the daemon has handled an event. */
  public void observe(Event event, Daemon daemon, Moment now) {
    if (event instanceof Event.Stop) {
      state.stopping();
    }
    if (event instanceof Event.Found found) {
      found.services().forEach(service -> orderUnits(service.options()));
    }
    Configuration current = configuration.get();
    if (!isSeen(current)) {
      seen = current;
      orderUnits(current.node().guards().leftovers());
      current.groups().sections().values().forEach(group -> orderUnits(group.leftovers()));
    }
    if (!daemon.hasBegun()) {
      return;
    }
    boolean reloading = daemon.isReloading();
    if (reloading) {
      nextStatus = null;
    } else if (nextStatus == null || !now.isBefore(nextStatus)) {
      nextStatus = now.plus(STATUS_INTERVAL);
      Inspection view = daemon.inspect();
      state.role(view.answered().keySet(), view.claim().leader(view.card().id()) != null);
    }
    state.running(reloading);
  }

  /**
   * This process is about to end, and the unit stays active with that one. Waits until it is sent.
   */
  public void replacedBy(long pid) {
    notifier.execute(() -> send("MAINPID=" + pid));
    close();
  }

  /** The process ends, for this reason. */
  public void ended(String text) {
    state.ended(text);
  }

  /** Waits briefly for the last messages. */
  @Override
  public void close() {
    starter.shutdownNow();
    notifier.shutdown();
    try {
      if (!notifier.awaitTermination(2, TimeUnit.SECONDS)) {
        journal.say(Journal.Level.WARN, "systemd does not read notifications at " + socket);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("ReferenceEquality") // asked after each event; a reload makes a new object
  private boolean isSeen(Configuration current) {
    return current == seen;
  }

  private void orderUnits(ServiceOptions service) {
    if (service.type() instanceof ServiceType.Systemd(String unit)) {
      order.add(unit);
    }
    orderUnits(service.leftovers());
  }

  private void orderUnits(List<Leftover> leftovers) {
    leftovers.stream()
        .filter(l -> l.kind() == Leftover.Kind.UNIT)
        .forEach(l -> order.add(l.name()));
  }

  private void send(String message) {
    try {
      NotifySocket.send(socket, message);
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        journal.say(
            Journal.Level.WARN, "Cannot notify systemd at " + socket + ": " + e.getMessage());
      }
      failing = true;
    }
  }

  private static ExecutorService thread(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).daemon().factory());
  }
}
