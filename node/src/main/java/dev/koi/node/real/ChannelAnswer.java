package dev.koi.node.real;

import dev.koi.core.runner.Ending;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Parses one answer on a channel: output and heartbeats, then a zero byte and the exit code. */
final class ChannelAnswer {
  private static final int HEARTBEAT = 255;

  private final Consumer<byte[]> output;
  private volatile byte[] tail = new byte[0];
  private boolean escaped;

  ChannelAnswer(Consumer<byte[]> output) {
    this.output = output;
  }

  /** Returns the exit code, once it has come. */
  OptionalInt add(byte[] bytes) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    OptionalInt code = OptionalInt.empty();
    for (int i = 0; i < bytes.length && code.isEmpty(); i++) {
      int next = Byte.toUnsignedInt(bytes[i]);
      if (escaped && next != HEARTBEAT) {
        code = OptionalInt.of(next);
      } else if (!escaped && next != 0) {
        text.write(next);
      }
      escaped = !escaped && next == 0;
    }
    byte[] fresh = text.toByteArray();
    output.accept(fresh);
    byte[] all = Arrays.copyOf(tail, tail.length + fresh.length);
    System.arraycopy(fresh, 0, all, tail.length, fresh.length);
    tail = Arrays.copyOfRange(all, Math.max(0, all.length - RealScripts.TAIL_BYTES), all.length);
    return code;
  }

  Ending.Report report(Ending ending) {
    byte[] last = tail; // a call that is cancelled asks from another thread
    return new Ending.Report(
        ending, OutputLines.lastOfStatus(last, last.length == RealScripts.TAIL_BYTES));
  }
}
