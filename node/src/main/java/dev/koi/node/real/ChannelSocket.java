package dev.koi.node.real;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.koi.node.os.BackgroundThreads;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The socket to which services connect their channels. Any local user can reach it, so it is read
 * at normal priority, and a connection counts only once it has sent a key.
 */
final class ChannelSocket implements AutoCloseable {
  static final int KEY_CHARACTERS = 32;
  private static final int MOST_WITHOUT_KEY = 64;
  private static final long TICK_NANOS = 1_000_000_000L;

  /** Called on the socket's thread. */
  interface Listener {
    /** Whether the key is valid. */
    boolean opened(String key, Connection connection);

    /** Once a second, and only once after a pause of the process. */
    void tick();
  }

  /** One connection. Any thread may use it, and nothing blocks. */
  static final class Connection {
    private final SocketChannel channel;
    private final ByteBuffer key = ByteBuffer.allocate(KEY_CHARACTERS);
    private volatile Consumer<byte[]> reader = _ -> {};

    private Connection(SocketChannel channel) {
      this.channel = channel;
    }

    /** Whether all was sent. The reader gets what comes back, and no bytes at the end. */
    boolean ask(byte[] call, Consumer<byte[]> next) {
      reader = next;
      try {
        return channel.write(ByteBuffer.wrap(call)) == call.length;
      } catch (IOException _) {
        return false;
      }
    }

    /** The other side sees it at once, although the selector releases the descriptor later. */
    void close() {
      try (channel) {
        channel.shutdownInput();
        channel.shutdownOutput();
      } catch (IOException _) {
        // It was closed already.
      }
    }
  }

  private final Path path;
  private final Listener listener;
  private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocate(RealScripts.TAIL_BYTES);
  private final ArrayDeque<Connection> withoutKey = new ArrayDeque<>();
  private final Object inode;

  /** Replaces the socket of an earlier daemon. */
  ChannelSocket(Path runDir, Listener listener, Consumer<String> failed) throws IOException {
    this.path = beside(runDir);
    this.listener = listener;
    try {
      Files.deleteIfExists(path);
      server.bind(UnixDomainSocketAddress.of(path)).configureBlocking(false);
      server.register(selector, SelectionKey.OP_ACCEPT);
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
      inode = Files.getAttribute(path, "unix:ino");
    } catch (IOException e) {
      release();
      throw e;
    }
    new BackgroundThreads("koi-channels").newThread(() -> serve(failed)).start();
  }

  /** The services' users cannot enter the run folder itself. */
  static Path beside(Path runDir) {
    return Path.of(runDir.toAbsolutePath().normalize() + ".channel");
  }

  private void serve(Consumer<String> failed) {
    try {
      for (long ticked = System.nanoTime(); selector.isOpen(); ) {
        selector.select(this::ready, TICK_NANOS / 1_000_000);
        if (System.nanoTime() - ticked >= TICK_NANOS) {
          ticked = System.nanoTime();
          server.keyFor(selector).interestOps(SelectionKey.OP_ACCEPT);
          listener.tick();
        }
      }
    } catch (ClosedSelectorException | CancelledKeyException _) {
      // The daemon ends.
    } catch (IOException e) {
      failed.accept(String.valueOf(e.getMessage()));
    }
  }

  private void ready(SelectionKey ready) {
    if (!(ready.attachment() instanceof Connection connection)) {
      accept(ready);
    } else if (!read(connection)) {
      withoutKey.remove(connection);
      connection.close();
      connection.reader.accept(new byte[0]);
    }
  }

  private void accept(SelectionKey ready) {
    try {
      SocketChannel channel = server.accept();
      if (channel != null) {
        Connection connection = new Connection(channel);
        withoutKey.add(connection);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, connection);
      }
    } catch (IOException _) {
      ready.interestOps(0); // no descriptor is free; the next tick tries again
    }
    if (withoutKey.size() > MOST_WITHOUT_KEY) {
      withoutKey.remove().close();
    }
  }

  /** Whether it stays open. */
  private boolean read(Connection connection) {
    boolean known = !connection.key.hasRemaining();
    try {
      if (connection.channel.read(known ? buffer.clear() : connection.key) < 0) {
        return false;
      }
    } catch (IOException _) {
      return false;
    }
    if (known && buffer.position() > 0) {
      connection.reader.accept(Arrays.copyOf(buffer.array(), buffer.position()));
    } else if (!known && !connection.key.hasRemaining()) {
      withoutKey.remove(connection);
      return listener.opened(new String(connection.key.array(), ISO_8859_1), connection);
    }
    return true;
  }

  private void release() throws IOException {
    selector.close();
    server.close();
  }

  /** A successor's socket stays. */
  @Override
  public void close() throws IOException {
    release();
    if (Files.exists(path) && inode.equals(Files.getAttribute(path, "unix:ino"))) {
      Files.delete(path);
    }
  }
}
