package dev.koi.cli.client;

import dev.koi.config.Configuration.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** From names to addresses, without waiting long for name servers, which may be what is down. */
final class Names {

  /** Where a name leads. */
  @FunctionalInterface
  interface Resolver {

    InetAddress[] lookUp(String host) throws UnknownHostException;
  }

  private final Resolver resolver;
  private final Duration time;
  private final Consumer<String> trace;

  /**
   * With this look-up.
   *
   * @param time for all names together
   * @param trace is told what cannot be resolved
   */
  Names(Resolver resolver, Duration time, Consumer<String> trace) {
    this.resolver = resolver;
    this.time = time;
    this.trace = trace;
  }

  /**
   * The addresses behind these, without multicast groups.
   *
   * @param nodePort addresses of this machine with this port are left out; null: none is
   */
  List<InetSocketAddress> resolve(List<Endpoint> endpoints, @Nullable Integer nodePort) {
    long end = System.nanoTime() + time.toNanos();
    Map<String, FutureTask<InetAddress[]>> tasks = new LinkedHashMap<>();
    for (Endpoint endpoint : endpoints) {
      tasks.computeIfAbsent(endpoint.host(), this::begin);
    }
    Set<InetSocketAddress> found = new LinkedHashSet<>();
    Map<String, List<InetAddress>> known = new LinkedHashMap<>();
    tasks.forEach((host, task) -> known.put(host, result(host, task, end)));
    for (Endpoint endpoint : endpoints) {
      for (InetAddress address : known.getOrDefault(endpoint.host(), List.of())) {
        boolean ours = nodePort != null && nodePort == endpoint.port() && isOurs(address);
        if (!ours && !address.isMulticastAddress()) {
          found.add(new InetSocketAddress(address, endpoint.port()));
        }
      }
    }
    return List.copyOf(found);
  }

  /** The JDK's look-up has no time-out; a thread of its own can be left alone with it. */
  private FutureTask<InetAddress[]> begin(String host) {
    FutureTask<InetAddress[]> task = new FutureTask<>(() -> resolver.lookUp(host));
    if (isLiteral(host)) {
      task.run(); // asks no name server, so it cannot be late
    } else {
      Thread.ofPlatform().daemon().name("koi-name").start(task);
    }
    return task;
  }

  private static boolean isLiteral(String host) {
    try {
      return InetAddress.ofLiteral(host) != null;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private List<InetAddress> result(String host, FutureTask<InetAddress[]> task, long end) {
    try {
      return List.of(task.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS));
    } catch (ExecutionException e) {
      boolean unknown = e.getCause() instanceof UnknownHostException;
      trace.accept(host + " cannot be resolved" + (unknown ? "" : ": " + e.getCause()));
    } catch (TimeoutException _) {
      trace.accept(host + " cannot be resolved: no name server answers");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return List.of();
  }

  private static boolean isOurs(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException _) {
      return false; // then it is asked, and as the daemon is down nobody answers there
    }
  }
}
