package dev.koi.node.install;

import dev.koi.core.drill.RecentClients;
import dev.koi.core.message.ClientPath;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Event;
import dev.koi.node.port.Firewall;
import dev.koi.node.port.Job;
import dev.koi.services.CommandOutput;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tries clients against a copy of this node's firewall, with {@code firewall-trial.sh}. */
public final class FirewallCopy implements Firewall, AutoCloseable {

  private static final String SCRIPT = "firewall-trial.sh";
  private static final int REJECTED = 10;
  private static final int DISCARD_PORT = 9;

  /** A result also depends on routes, which the digest leaves out. */
  private static final Duration KEEP_PASS = Duration.ofMinutes(5);

  /** The groups ask at about the same time, and share one reading. */
  private static final Duration SHORTEST_REUSE = Duration.ofSeconds(1);

  /** A reading is reused for so many times its duration, since large block lists take seconds. */
  private static final int REUSE_FACTOR = 20;

  private final Consumer<Event> inbox;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new BackgroundThreads("koi-firewall"));
  private final Reading<List<ClientPath>> connections = new Reading<>(TcpConnections::recent);
  private final Reading<String> digest = new Reading<>(() -> output(script("digest")));
  private final Set<ClientPath> admitted = new HashSet<>();
  private long triedAt;
  private String triedDigest = "";

  private interface Source<T> {
    T read() throws IOException;
  }

  private static final class Reading<T> {
    private final Source<T> source;
    private @Nullable T value;
    private @Nullable IOException failure;
    private long expires = System.nanoTime();

    Reading(Source<T> source) {
      this.source = source;
    }

    T get() throws IOException {
      long began = System.nanoTime();
      if (began - expires >= 0) {
        try {
          value = source.read();
          failure = null;
        } catch (IOException e) {
          failure = e;
        }
        long ended = System.nanoTime();
        expires = ended + Math.max(SHORTEST_REUSE.toNanos(), (ended - began) * REUSE_FACTOR);
      }
      if (failure != null) {
        throw failure;
      }
      return Objects.requireNonNull(value);
    }
  }

  public FirewallCopy(Consumer<Event> inbox) {
    this.inbox = inbox;
  }

  @Override
  public void run(Job<Trial> job, Call call) {
    thread.execute(() -> inbox.accept(job.run(() -> perform(call), Trial::impossible)));
  }

  private Trial perform(Call call) {
    Set<ClientPath> rejected = new HashSet<>();
    List<ClientPath> tried = new ArrayList<>(call.known());
    List<ClientPath> connected = new ArrayList<>();
    try {
      for (ClientPath each : call.known()) {
        if (!admits(each, call)) {
          rejected.add(each);
        }
      }
      for (ClientPath each : clients(call)) {
        if (tried.size() < call.known().size() + RecentClients.MAX_CLIENTS
            && RecentClients.isWanted(each, tried, rejected)
            && !isLocal(each.client())) {
          tried.add(each);
          if (!admits(each, call)) {
            rejected.add(each);
          }
        }
        if (tried.contains(each) && !connected.contains(each)) {
          connected.add(each);
        }
      }
    } catch (IOException e) {
      return Trial.impossible("it cannot be tried: " + Words.of(e));
    }
    return new Trial(connected, rejected, null);
  }

  private List<ClientPath> clients(Call call) throws IOException {
    if (call.ports().isEmpty()) {
      return List.of();
    }
    boolean anyAddress = call.addresses().isEmpty();
    return connections.get().stream()
        .filter(each -> call.ports().contains(each.port()))
        .filter(each -> anyAddress || call.addresses().contains(each.address()))
        .filter(each -> !call.nodes().contains(each.client()))
        .filter(each -> !each.client().startsWith("fe80:"))
        .map(each -> anyAddress ? new ClientPath(each.client(), "", each.port()) : each)
        .toList();
  }

  /** A program on this machine does not come in through an interface. */
  private static boolean isLocal(String address) throws IOException {
    InetAddress parsed = InetAddress.ofLiteral(address);
    return parsed.isLoopbackAddress() || NetworkInterface.getByInetAddress(parsed) != null;
  }

  /** Connecting a datagram socket looks the route up, and sends nothing. */
  private static boolean hasRoute(String client) throws IOException {
    try (DatagramChannel channel = DatagramChannel.open()) {
      try {
        channel.connect(new InetSocketAddress(InetAddress.ofLiteral(client), DISCARD_PORT));
        return true;
      } catch (SocketException _) {
        return false;
      }
    }
  }

  /** A rejection is always tried again, so that three failures are three trials. */
  private boolean admits(ClientPath path, Call call) throws IOException {
    if (call.checksRoutes() && !hasRoute(path.client())) {
      return false;
    }
    String rules = digest.get();
    if (!rules.equals(triedDigest) || System.nanoTime() - triedAt > KEEP_PASS.toNanos()) {
      triedDigest = rules;
      triedAt = System.nanoTime();
      admitted.clear();
    }
    if (rules.isEmpty() || admitted.contains(path)) {
      return true;
    }
    String device = call.devices().getOrDefault(path.address(), "");
    CommandOutput ended =
        script("try", path.client(), path.address(), Integer.toString(path.port()), device);
    if (ended.exitCode() == REJECTED) {
      return false;
    }
    var _ = output(ended);
    admitted.add(path);
    return true;
  }

  private static String output(CommandOutput ended) throws IOException {
    if (ended.exitCode() != 0) {
      throw new IOException(ended.cause());
    }
    return ended.out().strip();
  }

  private static CommandOutput script(String... arguments) throws IOException {
    try (InputStream in = Objects.requireNonNull(FirewallCopy.class.getResourceAsStream(SCRIPT))) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      ProcessBuilder builder = new ProcessBuilder("bash", "-c", text, SCRIPT);
      builder.command().addAll(List.of(arguments));
      return CommandOutput.of(builder, "");
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
