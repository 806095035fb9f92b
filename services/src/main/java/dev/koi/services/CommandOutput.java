package dev.koi.services;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The result of a short command that a check runs. */
public record CommandOutput(int exitCode, String out, String errors) {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Runs it and waits.
   *
   * @throws IOException if it cannot be started or does not end in time
   */
  static CommandOutput of(List<String> command, Map<String, String> environment)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    return of(builder);
  }

  static CommandOutput of(ProcessBuilder builder) throws IOException {
    return await(builder.redirectInput(new File("/dev/null")).start());
  }

  /** The same with an input that fits into a pipe. */
  public static CommandOutput of(ProcessBuilder builder, String input) throws IOException {
    Process process = builder.start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException _) {
      return await(process); // it has ended without reading, and its output says why
    }
    return await(process);
  }

  private static CommandOutput await(Process process) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    FutureTask<String> out = reader(process.getInputStream());
    FutureTask<String> errors = reader(process.getErrorStream());
    try {
      if (!process.waitFor(TIMEOUT)) {
        throw new TimeoutException();
      }
      return new CommandOutput(
          process.exitValue(),
          out.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS),
          errors.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      throw new IOException("it did not end within " + TIMEOUT.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IOException("its output cannot be read: " + e.getCause(), e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }

  /** The last line of its standard error, or else its exit code. */
  public String cause() {
    return errors.strip().lines().reduce("exit code " + exitCode, (_, last) -> last);
  }

  private static FutureTask<String> reader(InputStream stream) {
    FutureTask<String> task =
        new FutureTask<>(() -> {
          try (stream) {
            return new String(stream.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
          }
        });
    Thread.ofPlatform().daemon().name("koi-check-output").start(task);
    return task;
  }
}
