package dev.koi.node.guard;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A second pair of ends of a running launcher's pipes. With them a successor keeps the launcher,
 * which is the subreaper of all services and reads their output (guard/README.md, Handover).
 */
public final class LauncherPipes implements AutoCloseable {

  private static final int HEADER = 16;
  private static final long UPGRADE_SECONDS = 2;

  final ProcessHandle process;
  final OutputStream requests;
  final InputStream reports;

  private LauncherPipes(ProcessHandle process, OutputStream requests, InputStream reports) {
    this.process = process;
    this.requests = requests;
    this.reports = reports;
  }

  /**
   * Opens them while the old daemon lives, so that the launcher never sees their end. Nothing is
   * read yet.
   *
   * @throws IOException if that process is no launcher of this folder, or may not be inspected
   */
  public static LauncherPipes open(long pid, Path runDir) throws IOException {
    ProcessHandle process =
        ProcessHandle.of(pid)
            .filter(p -> CommandLine.of(p, runDir).indexOf(CommandLine.LAUNCHER) == 1)
            .orElseThrow(
                () -> new IOException("process " + pid + " is not the launcher of " + runDir));
    Path descriptors = CommandLine.proc(process).resolve("fd");
    InputStream reports =
        new BufferedInputStream(new FileInputStream(descriptors.resolve("1").toFile()));
    try {
      OutputStream requests = new FileOutputStream(descriptors.resolve("0").toFile());
      return new LauncherPipes(process, new BufferedOutputStream(requests), reports);
    } catch (IOException e) {
      reports.close();
      throw e;
    }
  }

  /**
   * Has the launcher execute this program in its own place, once the old daemon has ended.
   *
   * @return why it goes on with its old program; null if it does not
   * @throws IOException if it does not answer
   */
  public @Nullable String upgrade(Path binary, long ticket) throws IOException {
    new Frame('U', ticket, (binary + "\0").getBytes(StandardCharsets.UTF_8)).writeTo(requests);
    requests.flush();
    FutureTask<String> answer = new FutureTask<>(() -> awaitAnswer(ticket));
    Thread.ofPlatform().name("koi-launcher-upgrade").daemon().start(answer);
    try {
      String failure = answer.get(UPGRADE_SECONDS, TimeUnit.SECONDS);
      return failure.isEmpty() ? null : failure;
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the launcher does not answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the launcher was upgraded", e);
    }
  }

  /** The old daemon may have read half a frame, so the answer is found by its random ticket. */
  private String awaitAnswer(long ticket) throws IOException {
    byte[] header = new byte[HEADER];
    ByteBuffer fields = ByteBuffer.wrap(header);
    while (header[0] != 'U' || fields.getLong(8) != ticket) {
      int next = reports.read();
      if (next < 0) {
        throw new EOFException();
      }
      System.arraycopy(header, 1, header, 0, HEADER - 1);
      header[HEADER - 1] = (byte) next;
    }
    return new String(reports.readNBytes(fields.getInt(4)), StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    try (reports) {
      requests.close();
    }
  }
}
