package dev.koi.config.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads a small file whole, whatever its name turns out to point to. */
public final class BoundedFile {

  /**
   * The file is not one that can be read within the limits. The message does not repeat its name.
   */
  public static final class Refused extends IOException {

    private static final long serialVersionUID = 1;

    Refused(String message) {
      super(message);
    }
  }

  /**
   * Secret managers deliver files through named pipes, so a pipe is waited for, but not for ever.
   */
  private static final Duration PIPE_TIMEOUT = Duration.ofSeconds(3);

  private static final int FILE_TYPE = 0xF000;
  private static final int NAMED_PIPE = 0x1000;

  private BoundedFile() {}

  /**
   * All bytes of a file.
   *
   * @throws Refused for a directory, more than {@code maxBytes}, or a pipe or device that does not
   *     end
   */
  public static byte[] read(Path file, int maxBytes) throws IOException {
    return read(file, maxBytes, PIPE_TIMEOUT);
  }

  static byte[] read(Path file, int maxBytes, Duration timeout) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    if (attributes.isDirectory()) {
      throw new Refused("it is a directory, not a file");
    }
    return attributes.isRegularFile()
        ? readAll(file, maxBytes)
        : readSpecial(file, maxBytes, timeout);
  }

  /** Through a channel, which an interrupt of its thread closes. */
  private static byte[] readAll(Path file, int maxBytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      ByteBuffer buffer = ByteBuffer.allocate(8192);
      while (channel.read(buffer.clear()) >= 0) {
        bytes.write(buffer.array(), 0, buffer.position());
        if (bytes.size() > maxBytes) {
          throw new Refused("larger than " + maxBytes + " bytes, which is the limit");
        }
      }
      return bytes.toByteArray();
    }
  }

  /** In another thread, because open(2) of a pipe blocks until it has a writer. */
  private static byte[] readSpecial(Path file, int maxBytes, Duration timeout) throws IOException {
    FutureTask<byte[]> task = new FutureTask<>(() -> readAll(file, maxBytes));
    Thread.ofPlatform().daemon().name("koi-read").start(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException _) {
      task.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (TimeoutException _) {
      task.cancel(true);
      boolean pipe = ((int) Files.getAttribute(file, "unix:mode") & FILE_TYPE) == NAMED_PIPE;
      if (pipe && Files.isWritable(file)) {
        // Ends the blocked open(2), which would otherwise take what the next writer sends.
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE).close();
      }
      throw new Refused(
          "it is a %s that delivered no complete file within %d s; use a regular file"
              .formatted(pipe ? "named pipe" : "device", timeout.toSeconds()));
    }
  }
}
