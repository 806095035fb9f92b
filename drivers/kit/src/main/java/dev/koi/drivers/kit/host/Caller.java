package dev.koi.drivers.kit.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Text;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The connection of a script or a channel to a driver. guard/service/resident.c has the protocol.
 */
final class Caller implements Output {
  private static final byte HEARTBEAT = (byte) 255;

  private final SocketChannel channel;
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private boolean gone;

  Caller(SocketChannel channel) {
    this.channel = channel;
  }

  Invocation read() throws IOException {
    InputStream in = new BufferedInputStream(Channels.newInputStream(channel), 2048);
    String action = word(in);
    Path folder = Path.of(word(in));
    Map<String, String> environment = new HashMap<>();
    for (String variable = word(in); !variable.isEmpty(); variable = word(in)) {
      environment.put(Text.before(variable, "="), Text.after(variable, "="));
    }
    return new Invocation(action, folder, environment);
  }

  private static String word(InputStream in) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int next = in.read(); next != 0; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      bytes.write(next);
    }
    return bytes.toString(UTF_8);
  }

  @Override
  public void line(String text) {
    send(encode(text));
  }

  /** Its lines leave with the next heartbeat or the exit code, so that the reader wakes once. */
  Output buffered() {
    return text -> append(encode(text));
  }

  private static byte[] encode(String line) {
    return (line.replace('\0', ' ') + "\n").getBytes(UTF_8);
  }

  void heartbeat() {
    send(new byte[] {0, HEARTBEAT});
  }

  void exit(int code) {
    send(new byte[] {0, (byte) code});
  }

  /** Whether the other side has closed the connection. */
  synchronized boolean isGone() {
    heartbeat();
    return gone;
  }

  private synchronized void append(byte[] bytes) {
    unsent.writeBytes(bytes);
  }

  private synchronized void send(byte[] bytes) {
    append(bytes);
    ByteBuffer rest = ByteBuffer.wrap(unsent.toByteArray());
    unsent.reset();
    try {
      while (rest.hasRemaining()) {
        channel.write(rest);
      }
    } catch (IOException _) {
      // The script has ended. If its call could change anything, the kernel is killing this
      // process.
      gone = true;
    }
  }
}
