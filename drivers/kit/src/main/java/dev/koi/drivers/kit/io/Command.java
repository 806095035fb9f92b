package dev.koi.drivers.kit.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A program to run with the variables and in the folder of a script's call. */
public final class Command {
  private static final File NOTHING = new File("/dev/null");

  /** How a program ended. A warning on standard error is never a part of its answer. */
  public record Result(int code, String out, String errors) {
    static final int TIMED_OUT = 124;

    public boolean ok() {
      return code == 0;
    }

    public boolean timedOut() {
      return code == TIMED_OUT;
    }

    /** So a shell, the dynamic loader and wrappers say that the program has not run. */
    public boolean couldNotRun() {
      return code == 126 || code == 127;
    }

    /** The answer of a program that must succeed. */
    public String orFail(String message) {
      if (!ok()) {
        throw new Failure(errors.isEmpty() ? message : errors + "\n" + message);
      }
      return out;
    }
  }

  private final ProcessBuilder builder = new ProcessBuilder(new ArrayList<>());
  private String input = "";
  private long limitMillis = Long.MAX_VALUE;
  private LongConsumer eachSecond = _ -> {};

  /** The program gets the locale C, because its output is parsed. */
  public Command(Invocation call, Object program, Object... arguments) {
    builder.directory(call.folder().toFile());
    builder.environment().clear();
    builder.environment().putAll(call.environment());
    builder.environment().put("LC_ALL", "C");
    builder.command().add(find(call, program.toString()).orElse(program.toString()));
    add(arguments);
  }

  /** Looks a program up in the call's PATH. */
  public static Optional<String> find(Invocation call, String program) {
    if (program.contains("/")) {
      return Optional.of(program);
    }
    for (String folder : call.get("PATH", "/usr/local/bin:/usr/bin:/bin").split(":", -1)) {
      Path file = call.folder().resolve(folder).resolve(program);
      if (Files.isExecutable(file) && !Files.isDirectory(file)) {
        return Optional.of(file.toString());
      }
    }
    return Optional.empty();
  }

  public Command add(Object... arguments) {
    return addAll(Arrays.asList(arguments));
  }

  public Command addAll(List<?> arguments) {
    arguments.forEach(argument -> builder.command().add(argument.toString()));
    return this;
  }

  public Command with(String variable, Object value) {
    builder.environment().put(variable, value.toString());
    return this;
  }

  public Command without(String variable) {
    builder.environment().remove(variable);
    return this;
  }

  public Command in(Path folder) {
    builder.directory(folder.toFile());
    return this;
  }

  public Command input(String text) {
    input = text;
    return this;
  }

  /** After this time the program is killed, with its descendants. */
  public Command within(int seconds) {
    limitMillis = seconds * 1000L;
    return this;
  }

  /** The observer gets the program's pid once a second. */
  public Command observed(LongConsumer observer) {
    eachSecond = observer;
    return this;
  }

  public Result run() {
    Process process = start();
    try {
      Future<byte[]> out = Background.THREADS.submit(() -> drain(process.getInputStream()));
      Future<byte[]> errors = Background.THREADS.submit(() -> drain(process.getErrorStream()));
      Background.THREADS.execute(() -> feed(process));
      return await(process)
          ? new Result(process.exitValue(), text(out), text(errors))
          : new Result(Result.TIMED_OUT, "", "");
    } finally {
      kill(process);
    }
  }

  /** Hands over each line of both outputs as it comes. Returns whether the program succeeded. */
  public boolean relay(Consumer<String> lines) {
    builder.redirectErrorStream(true).redirectInput(NOTHING);
    Process process = start();
    try (BufferedReader reader = process.inputReader(UTF_8)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        lines.accept(line);
      }
      return exitCode(process) == 0;
    } catch (IOException e) {
      throw Disk.failure("read the output of", program(), e);
    } finally {
      kill(process);
    }
  }

  /** Appends its output to a log. Returns whether it succeeded. */
  public boolean runInto(Path log) {
    Process process = startInto(log);
    try {
      return await(process) && process.exitValue() == 0;
    } finally {
      kill(process);
    }
  }

  /** Starts a program that may outlive the driver. */
  public Process startInto(Path log) {
    builder
        .redirectErrorStream(true)
        .redirectInput(NOTHING)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return start();
  }

  /** Starts a program whose input or output is a stream of data. Its errors replace a log. */
  public Process startStreaming(Path log) {
    builder.redirectError(log.toFile());
    return start();
  }

  /** Starts a program that answers many questions. */
  public Dialogue converse() {
    builder.redirectError(ProcessBuilder.Redirect.DISCARD);
    return new Dialogue(start());
  }

  /** Waits for the program's end. */
  public static int exitCode(Process process) {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      throw Time.interrupted(e);
    }
  }

  private Path program() {
    return Path.of(builder.command().getFirst());
  }

  private Process start() {
    try {
      return builder.start();
    } catch (IOException e) {
      throw new Failure.NotStarted(
          Disk.failure("run", program(), e.getCause() instanceof IOException cause ? cause : e));
    }
  }

  private boolean await(Process process) {
    long begun = Time.millis();
    try {
      while (!process.waitFor(1, TimeUnit.SECONDS)) {
        if (Time.millis() - begun >= limitMillis) {
          return false;
        }
        eachSecond.accept(process.pid());
      }
      return true;
    } catch (InterruptedException e) {
      throw Time.interrupted(e);
    }
  }

  private void feed(Process process) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    } catch (IOException _) {
      // It has ended without reading all, and its exit code says why.
    }
  }

  private static byte[] drain(InputStream stream) throws IOException {
    try (stream) {
      return stream.readAllBytes();
    }
  }

  private String text(Future<byte[]> bytes) {
    try {
      return new String(bytes.get(limitMillis, TimeUnit.MILLISECONDS), UTF_8).stripTrailing();
    } catch (ExecutionException | TimeoutException e) {
      throw new Failure("Cannot read the output of " + program() + ": " + e, e);
    } catch (InterruptedException e) {
      throw Time.interrupted(e);
    }
  }

  private static void kill(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
