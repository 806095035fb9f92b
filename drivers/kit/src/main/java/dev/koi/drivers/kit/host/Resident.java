package dev.koi.drivers.kit.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.kit.io.Time;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** Serves the scripts of one service, and ends when they no longer call. */
final class Resident {
  private static final long IDLE_MILLIS = 60_000;
  private static final long IDLE_WITHOUT_SERVER_MILLIS = 3000;

  private final Driver driver;
  private final ServerSocketChannel socket;
  private final UserPrincipal user;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
  private final Set<Caller> callers = ConcurrentHashMap.newKeySet();
  private final Set<Caller> statusOnChannels = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Invocation lastCall;
  private volatile long lastActive = Time.millis();
  private boolean ending;

  Resident(Driver driver, ServerSocketChannel socket) throws IOException {
    this.driver = driver;
    this.socket = socket;
    this.user = Files.getOwner(Path.of("/proc/self"));
  }

  void serve() {
    threads.execute(this::accept);
    do {
      Time.sleep(1000);
      callers.forEach(Caller::heartbeat);
    } while (!(isUnused() && end()));
  }

  private boolean isUnused() {
    long idle = Time.millis() - lastActive;
    Invocation call = lastCall;
    return callers.isEmpty()
        && Background.isIdle()
        && idle >= IDLE_WITHOUT_SERVER_MILLIS
        && (idle >= IDLE_MILLIS || call == null || !driver.isServerRunning(call));
  }

  private synchronized boolean end() {
    ending = callers.isEmpty();
    return ending;
  }

  private synchronized boolean admit(Caller caller) {
    return !ending && callers.add(caller);
  }

  private void accept() {
    try (socket) {
      while (true) {
        SocketChannel channel = socket.accept();
        // Any local user can connect to an abstract socket.
        if (channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().equals(user)) {
          threads.execute(() -> answer(channel));
        } else {
          channel.close();
        }
      }
    } catch (IOException _) {
      // The socket is closed, so the next script starts another driver.
    }
  }

  void answer(SocketChannel channel) {
    Caller caller = new Caller(channel);
    try (channel) {
      Invocation call = caller.read();
      // A `status` that koi has given up must not overlap a later action. A script that gets no
      // answer kills this process.
      if (statusOnChannels.stream().noneMatch(Caller::isGone) && admit(caller)) {
        lastCall = call;
        caller.heartbeat();
        int code = DriverMain.perform(driver, call, caller, caller);
        caller.exit(code);
        if (call.has("KOI_CHANNEL") && (code == 0 || code == 90 || code == 91)) {
          threads.execute(() -> answerOnChannel(call));
        }
      }
    } catch (IOException _) {
      // The script ended before it had sent its whole call, so nothing was begun.
    } finally {
      lastActive = Time.millis();
      callers.remove(caller);
    }
  }

  /** Answers in place of that script, until the daemon closes the connection. */
  private void answerOnChannel(Invocation script) {
    try (SocketChannel channel =
        SocketChannel.open(UnixDomainSocketAddress.of(script.get("KOI_CHANNEL")))) {
      channel.write(UTF_8.encode(script.get("KOI_CHANNEL_KEY")));
      Caller daemon = new Caller(channel);
      while (answered(daemon, script.with(daemon.read().environment()))) {
        lastActive = Time.millis();
      }
    } catch (IOException _) {
      // The daemon runs the script instead.
    }
  }

  private boolean answered(Caller daemon, Invocation call) {
    if (call.action().equals("status")) {
      statusOnChannels.add(daemon);
    }
    int code;
    try {
      if (daemon.isGone() || !admit(daemon)) {
        return false;
      }
      code = DriverMain.perform(driver, call, daemon.buffered(), daemon.buffered());
    } finally {
      statusOnChannels.remove(daemon);
      callers.remove(daemon);
    }
    daemon.exit(code);
    return true;
  }
}
