package dev.koi.cli.client;

import dev.koi.config.text.BoundedLines;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The daemon behind a socket. */
public final class Daemon {

  /** No answer; the message is for a person. */
  public static final class Unreachable extends Exception {

    private static final long serialVersionUID = 1;

    private final boolean asked;

    public Unreachable(String message, boolean asked) {
      super(message);
      this.asked = asked;
    }

    /** Whether someone was there and took the question: it may have been done. */
    public boolean wasAsked() {
      return asked;
    }
  }

  /** Far above any answer of a daemon; reached only if something else listens on the socket. */
  private static final int MAX_ANSWER_CHARS = 8 << 20;

  private final Path socket;
  private final Duration reach;
  private final Consumer<String> trace;

  /**
   * The daemon behind this socket.
   *
   * @param reach how long one that lives may take to say anything at all
   * @param trace is given each line that goes out or comes in
   */
  public Daemon(Path socket, Duration reach, Consumer<String> trace) {
    this.socket = socket;
    this.reach = reach;
    this.trace = trace;
  }

  /**
   * Asks and waits for the whole answer. What takes long is waited for as long as the daemon answers others:
   * one that stands still takes connections and questions too.
   *
   * @param patience for everything together
   * @param progress is given the lines before the last
   * @return the last line
   */
  public Response ask(Request request, Duration patience, Consumer<Response> progress) throws Unreachable {
    boolean asked = false;
    Patience watch = new Patience(patience);
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      watch.begin(channel);
      try {
        asked = channel.connect(UnixDomainSocketAddress.of(socket));
        return converse(channel, request, progress);
      } finally {
        watch.answered.countDown();
      }
    } catch (ClosedChannelException _) {
      throw new Unreachable(watch.why, asked);
    } catch (MalformedResponse e) {
      throw new Unreachable("what answers is no koinode of this version: " + e.getMessage(), asked);
    } catch (IOException e) {
      String message = e.getMessage();
      throw new Unreachable(message == null ? e.toString() : message, asked);
    }
  }

  private Response converse(SocketChannel channel, Request request, Consumer<Response> progress)
      throws IOException, MalformedResponse {
    String question = ApiJson.write(request);
    trace.accept("> " + question);
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(question + "\n");
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
    BoundedLines reader =
        new BoundedLines(Channels.newInputStream(channel), StandardCharsets.UTF_8, MAX_ANSWER_CHARS);
    while (true) {
      String line = reader.next();
      if (line == null) {
        throw new IOException("it closed the connection without an answer");
      }
      trace.accept("< " + line);
      Response response = ApiJson.response(line);
      if (!response.more()) {
        return response;
      }
      progress.accept(response);
    }
  }

  private boolean answersOthers() {
    try {
      new Daemon(socket, reach, _ -> {}).ask(Request.of(Command.LOCAL), reach, _ -> {});
      return true;
    } catch (Unreachable _) {
      return false;
    }
  }

  /** A blocking channel has no time-out of its own; to close it wakes whoever waits on it. */
  private final class Patience {

    private final CountDownLatch answered = new CountDownLatch(1);
    private final Duration time;
    private volatile String why = "";

    Patience(Duration time) {
      this.time = time;
    }

    void begin(SocketChannel channel) {
      Thread.ofPlatform().daemon().name("koi-patience").start(() -> watch(channel));
    }

    private void watch(SocketChannel channel) {
      long end = System.nanoTime() + time.toNanos();
      long left = time.toNanos();
      try {
        while (!answered.await(Math.min(left, reach.toNanos()), TimeUnit.NANOSECONDS)) {
          left = end - System.nanoTime();
          if (left <= 0 || !answersOthers()) {
            why =
                left <= 0
                    ? "no answer within " + seconds(time)
                    : "it answers nobody any more within " + seconds(reach);
            channel.close();
            return;
          }
        }
      } catch (InterruptedException | IOException _) {
        // Nobody interrupts it, and a close that fails has closed.
      }
    }

    private static String seconds(Duration duration) {
      return duration.toMillis() / 1_000.0 + " s";
    }
  }
}
