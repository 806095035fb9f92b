package dev.koi.node.guard;

import dev.koi.core.collect.Bytes;
import dev.koi.core.connection.SocketOrder;
import dev.koi.node.port.Event;
import dev.koi.node.port.Sockets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Talks to {@code koi-guard connections}, which starts with the first order. */
public final class RealSockets implements Sockets, Companion.Listener, AutoCloseable {

  private final Companion.Plan plan;
  private final Consumer<Event> loop;
  private final Worker worker;

  // Only the worker's thread uses these.
  private @Nullable Companion process;
  private boolean pausing;
  private int losses;

  public RealSockets(Path guard, Path runDir, Consumer<Event> loop) {
    List<String> arguments = List.of("connections", runDir.toString());
    this.plan = new Companion.Plan(guard, runDir, "connections", arguments, Map.of());
    this.loop = loop;
    this.worker = new Worker(e -> tell(new Refused(e.toString())));
  }

  @Override
  public void order(SocketOrder order) {
    worker.execute(() -> send(frame(order)));
  }

  private void send(Frame frame) {
    if (pausing) {
      return;
    }
    try {
      if (process == null) {
        process = Companion.begin(plan, this);
      }
      process.send(frame);
    } catch (IOException | OutOfMemoryError e) { // the latter if no thread can be started
      pause(String.valueOf(e.getMessage()));
    }
  }

  private static Frame frame(SocketOrder order) {
    return switch (order) {
      case SocketOrder.Track o -> new Frame('T', o.list(), words(o.addresses()));
      case SocketOrder.ListFinally o -> new Frame('F', o.list(), words(o.addresses()));
      case SocketOrder.Reset o -> new Frame('R', o.list(), o.entries().toArray());
      case SocketOrder.Stop o -> new Frame('S', o.list(), new byte[0]);
    };
  }

  private static byte[] words(List<String> addresses) {
    return (String.join("\0", addresses) + "\0").getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public boolean heard(Frame frame) {
    byte[] body = frame.body();
    switch (frame.kind()) {
      case 'P' -> tell(new Listed(frame.id(), body[0], Bytes.wrap(body).slice(1, body.length)));
      case 'O' -> tell(new Overflowed(frame.id()));
      case 'W' -> tell(new Refused(new String(body, StandardCharsets.UTF_8)));
      default -> {
        return false;
      }
    }
    return true;
  }

  @Override
  public void lost(Companion dead, String why) {
    worker.execute(() -> pause(why));
  }

  /** The daemon repeats its orders when it hears of the loss, so the delay prevents a busy loop. */
  private void pause(String why) {
    process = null;
    pausing = true;
    worker.after(
        Companion.pause(++losses),
        () -> {
          pausing = false;
          tell(new Lost(why));
        });
  }

  private void tell(Result result) {
    loop.accept(new Event.FromSockets(result));
  }

  @Override
  public void close() {
    worker.execute(() -> {
      if (process != null) {
        process.close();
      }
    });
    worker.close();
  }
}
