package dev.koi.etcd;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.koi.config.EtcdConfig;
import dev.koi.core.etcd.EtcdFailure;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.node.real.EtcdClient;
import io.grpc.Deadline;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.ResourceLeakDetector;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Hands the daemon's calls to the module's thread, and replaces the session when its settings
 * change.
 */
public final class JetcdClient implements EtcdClient {

  /** Certificates and passwords are rotated without a reload. */
  private static final long REREAD_SECONDS = 10;

  /**
   * The libraries' failures reach the daemon as replies. Held here, or the levels would be
   * collected.
   */
  private static final Logger[] SILENCED = {
    Logger.getLogger("io.grpc"), Logger.getLogger("io.netty")
  };

  static {
    System.setProperty("io.netty.noUnsafe", "true"); // as for HTTP
    System.setProperty("io.netty.allocator.type", "unpooled");
    for (Logger logger : SILENCED) {
      logger.setLevel(Level.OFF);
    }
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
  }

  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(
          1, new BackgroundThreads("koi-etcd"), NioIoHandler.newFactory());
  private final EventLoop thread = group.next();

  /** For files and name servers. Its threads end when they are idle. */
  private final ExecutorService blocking =
      Executors.newCachedThreadPool(new BackgroundThreads("koi-etcd-files"));

  private final CountDownLatch settled = new CountDownLatch(1);
  private final Consumer<Event> inbox;
  private final Journal journal;

  private volatile EtcdConfig config;
  private volatile boolean closed;

  /** Null until the thread has run its first task. */
  private @Nullable Session session;

  /** What {@link #session} was made from. */
  private @Nullable ClientSettings inUse;

  /** Why the latest settings were not taken over, so that it is logged once. */
  private @Nullable String refusal;

  private boolean reading;

  public JetcdClient(EtcdConfig config, Consumer<Event> inbox, Journal journal) {
    this.config = config;
    this.inbox = inbox;
    this.journal = journal;
    thread.execute(() -> guarded(() -> use(ClientSettings.read(config))));
    Future<?> _ =
        thread.scheduleWithFixedDelay(this::reread, REREAD_SECONDS, REREAD_SECONDS, SECONDS);
  }

  @Override
  public void send(long ticket, Request request, Duration timeout) {
    Deadline deadline = Deadline.after(timeout.toNanos(), NANOSECONDS);
    inSession(current -> current.send(request, deadline, replyTo(ticket)));
  }

  @Override
  public void watch(long ticket, String from, String to, long revision) {
    inSession(
        current -> current.watch(ticket, Messages.watch(from, to, revision), replyTo(ticket)));
  }

  @Override
  public void cancelWatch(long ticket) {
    inSession(current -> current.cancelWatch(ticket));
  }

  @Override
  public void configure(EtcdConfig next) {
    config = next;
    inSession(_ -> reread());
  }

  @Override
  public boolean awaitFirstAttempt(Duration limit) throws InterruptedException {
    return settled.await(limit.toMillis(), MILLISECONDS);
  }

  @Override
  public void close() {
    inSession(current -> {
      current.close();
      blocking.shutdown();
      Future<?> _ = group.shutdownGracefully(100, 1000, MILLISECONDS);
    });
    closed = true;
  }

  private Session connect(ClientSettings settings) throws UnusableSettings {
    try {
      return new EtcdSession(settings, thread, blocking, settled::countDown);
    } catch (RuntimeException | LinkageError e) {
      throw new UnusableSettings(EtcdFailure.Cause.OTHER, "the client cannot start: " + e);
    }
  }

  private Consumer<Reply> replyTo(long ticket) {
    return reply -> {
      if (!closed) {
        inbox.accept(new Event.FromEtcd(ticket, reply));
      }
    };
  }

  private void inSession(Consumer<Session> task) {
    if (!closed) {
      thread.execute(() -> guarded(() -> task.accept(Objects.requireNonNull(session))));
    }
  }

  /** Netty would log the exception where nobody reads it. */
  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | LinkageError e) {
      journal.say(Journal.Level.ERROR, "The etcd client failed: " + e);
    }
  }

  private void reread() {
    if (reading || closed) {
      return;
    }
    reading = true;
    EtcdConfig wanted = config;
    blocking.execute(() -> {
      ClientSettings read = ClientSettings.read(wanted);
      inSession(_ -> {
        reading = false;
        use(read);
        if (!wanted.equals(config)) {
          reread();
        }
      });
    });
  }

  /** Files that cannot be used, as in the middle of a rotation, do not end a session that works. */
  private void use(ClientSettings read) {
    if (read.equals(inUse)) {
      refusal = null;
      return;
    }
    Session old = session;
    try {
      if (old instanceof EtcdSession) {
        TlsContexts.requireValid(read, Objects.requireNonNull(inUse));
      }
      session = connect(read);
    } catch (UnusableSettings e) {
      settled.countDown();
      if (old instanceof EtcdSession) {
        if (!e.failure().detail().equals(refusal)) {
          refusal = e.failure().detail();
          journal.say(
              Journal.Level.WARN, "The etcd client keeps its previous settings: " + refusal);
        }
        return;
      }
      session = new RefusingSession(e.failure());
    }
    inUse = read;
    refusal = null;
    if (old != null) {
      old.close();
      journal.say(
          Journal.Level.INFO, "Connecting to etcd again: its endpoints or credentials changed");
    }
  }
}
