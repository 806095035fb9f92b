package dev.koi.sim.fleet;

import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Settings;
import dev.koi.node.daemon.Daemon;
import dev.koi.node.port.Clock;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * A whole daemon on its own socket. {@link Fleet} calls it when a datagram or its deadline comes.
 */
final class LightRunner {

  /**
   * What all runners of a fleet use.
   *
   * @param buffer for one datagram that is received
   * @param scriptsLog see {@link MemoryScripts}
   */
  record Shared(Clock clock, Entropy entropy, ByteBuffer buffer, PrintStream scriptsLog) {}

  private static final int MAX_QUEUED = 256;

  private final NodeName name;
  private final DatagramChannel channel;
  private final ByteBuffer buffer;
  private final Queue<Event> inbox = new ArrayDeque<>();
  private final MemoryGuards guards;
  private final Daemon daemon;

  LightRunner(Settings settings, DatagramChannel channel, Shared shared) throws IOException {
    this.name = settings.name();
    this.channel = channel;
    this.buffer = shared.buffer();
    MemoryScripts scripts = new MemoryScripts(name, inbox::add, shared.scriptsLog());
    MemoryFiles files = new MemoryFiles(inbox::add);
    this.guards = new MemoryGuards(inbox::add, scripts);
    Ports ports =
        new Ports(
            shared.clock(),
            shared.entropy(),
            this::send,
            host ->
                inbox.add(new Event.Resolved(host, List.of(), "a light runner resolves no names")),
            files,
            null,
            scripts,
            scripts,
            guards,
            (_, _) -> {},
            files,
            this::log,
            Measurements.NONE,
            Handovers.NONE);
    this.daemon = new Daemon(settings, ports, null);
    daemon.start();
  }

  String name() {
    return name.text();
  }

  boolean holdsLease() {
    return guards.isArmed();
  }

  /** Queues the datagrams that wait at its socket. */
  void receive() throws IOException {
    while (channel.receive(buffer.clear()) instanceof InetSocketAddress source) {
      byte[] datagram = new byte[buffer.flip().remaining()];
      buffer.get(datagram);
      if (inbox.size() < MAX_QUEUED) { // else lost, as in a full receive buffer
        inbox.add(new Event.Arrived(source, datagram));
      }
    }
  }

  void tick() {
    inbox.add(new Event.Tick());
  }

  /** Handles all that is queued, and returns when it needs the next {@link #tick}. */
  Moment run() {
    for (Event event = inbox.poll(); event != null; event = inbox.poll()) {
      boolean followed = !(event instanceof Event.Tick);
      daemon.handle(event, () -> followed && !inbox.isEmpty());
    }
    return daemon.nextWake();
  }

  /** As a power cut: nothing more is sent. */
  void kill() throws IOException {
    channel.close();
  }

  private void send(InetSocketAddress to, byte[] datagram) {
    try {
      channel.send(ByteBuffer.wrap(datagram), to);
    } catch (IOException e) {
      throw new UncheckedIOException(name + " cannot send to " + to, e);
    }
  }

  private void log(Journal.Level level, String text) {
    if (level != Journal.Level.TRACE) {
      System.err.println(LocalTime.now(ZoneOffset.UTC) + " " + name + " " + level + " " + text);
    }
  }
}
