package dev.koi.node.start;

import dev.koi.core.handover.HandoverState;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.HandoverCodec;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The socket between a daemon and its successor, and the file with the state. The lines are part of
 * the format that later releases must speak (docs/internals/wire.md): {@code offer PID} with the
 * launcher's pid, answered by {@code ready} or {@code refused CAUSE}; then {@code commit}. A
 * connection that ends before cancels it.
 */
final class HandoverChannel implements AutoCloseable {

  /** With the socket's path, the first arguments of a successor. */
  static final String OPTION = "--take-over";

  static final String OFFER = "offer ";
  static final String READY = "ready";
  static final String REFUSED = "refused ";
  static final String COMMIT = "commit";

  private final SocketChannel socket;
  private final BufferedReader lines;
  private final Path stateFile;

  HandoverChannel(SocketChannel socket, Path place) {
    this.socket = socket;
    this.lines = new BufferedReader(Channels.newReader(socket, StandardCharsets.UTF_8));
    this.stateFile = place.resolveSibling("handover.state");
  }

  void send(String line) throws IOException {
    socket.write(StandardCharsets.UTF_8.encode(line.replace('\n', ' ') + "\n"));
  }

  /** Blocks; null at the end. */
  @Nullable String receive() throws IOException {
    return lines.readLine();
  }

  /** Into a file, because a large state would fill the socket and make the event loop wait. */
  void writeState(HandoverState state) throws IOException {
    Files.write(stateFile, HandoverCodec.encode(state));
  }

  /** Reads the file and removes it. */
  HandoverState takeState() throws IOException {
    try {
      return HandoverCodec.decode(Files.readAllBytes(stateFile));
    } catch (DamagedState e) {
      throw new IOException("the state of the running daemon cannot be read: " + e.getMessage(), e);
    } finally {
      Files.deleteIfExists(stateFile);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
