package dev.koi.node.start;

import dev.koi.core.handover.HandoverState;
import dev.koi.node.os.UserLocale;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One attempt to start the installed koinode as this daemon's successor. */
final class SuccessorProcess {

  private final List<String> command;
  private final Path place;
  private volatile @Nullable Process process;
  private volatile @Nullable HandoverChannel channel;
  private volatile boolean cancelled;

  /**
   * Starts nothing yet.
   *
   * @param arguments this daemon's own
   */
  SuccessorProcess(Path program, List<String> arguments, Path runDir) {
    this.place =
        runDir.resolve("new.sock").toAbsolutePath(); // no longer than koi.sock, whose path fits
    this.command =
        new ArrayList<>(List.of(program.toString(), HandoverChannel.OPTION, place.toString()));
    command.addAll(arguments);
  }

  /**
   * Returns when it has checked the state and waits for the commit.
   *
   * @throws IOException if it does not; the message says why, as a clause
   */
  void start(HandoverState preview, long launcher) throws IOException {
    HandoverChannel connected = connect();
    connected.writeState(preview);
    connected.send(HandoverChannel.OFFER + launcher);
    String answer = connected.receive();
    if (answer == null) {
      throw ended();
    }
    if (!answer.equals(HandoverChannel.READY)) {
      throw new IOException(
          "the new koinode cannot take over: "
              + answer.replaceFirst("^" + HandoverChannel.REFUSED, ""));
    }
  }

  private HandoverChannel connect() throws IOException {
    Files.deleteIfExists(place);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try (server) {
      server.bind(UnixDomainSocketAddress.of(place));
      Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rw-------"));
      ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
      UserLocale.restore(builder.environment());
      Process started = builder.start();
      process = started;
      if (cancelled) {
        started.destroy();
      }
      var _ = started.onExit().thenRun(() -> close(server));
      HandoverChannel connected = new HandoverChannel(server.accept(), place);
      channel = connected;
      return connected;
    } catch (ClosedChannelException _) {
      throw ended();
    } finally {
      Files.deleteIfExists(place);
    }
  }

  private IOException ended() {
    int code = Objects.requireNonNull(process).onExit().join().exitValue();
    return new IOException(
        command.getFirst() + " ended with exit code " + code + " before it could take over");
  }

  /** Gives it the final state, and returns its pid. Does not block. */
  long commit(HandoverState state) throws IOException {
    HandoverChannel connected = Objects.requireNonNull(channel);
    connected.writeState(state);
    connected.send(HandoverChannel.COMMIT);
    return Objects.requireNonNull(process).pid();
  }

  /** Ends it. */
  void cancel() {
    cancelled = true;
    HandoverChannel connected = channel;
    Process started = process;
    if (connected != null) {
      close(connected);
    }
    if (started != null) {
      started.toHandle().destroy();
    }
  }

  private static void close(AutoCloseable socket) {
    try {
      socket.close();
    } catch (Exception e) {
      throw new IllegalStateException("a local socket cannot be closed", e);
    }
  }
}
