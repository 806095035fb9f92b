package dev.koi.node.notify;

import dev.koi.config.Durations;
import dev.koi.config.text.ControlCharacters;
import dev.koi.node.guard.Companion;
import dev.koi.node.os.UserLocale;
import dev.koi.services.ServiceUser;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.EventView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An executable that gets the event on standard input. */
record Hook(Path file) implements Receiver {

  private static final Pattern IGNORED =
      Pattern.compile("\\..*|.*(~|\\.(bak|orig|swp|disabled|rpmnew|rpmsave|dpkg-[a-z]+))");

  /** Its last words go to the log when it fails. */
  private static final int MAX_OUTPUT_CHARS = 300;

  /** A hook has ended with an error. */
  static final class Exited extends IOException {
    private static final long serialVersionUID = 1;

    private final int code;

    Exited(int code, String output) {
      super("exit " + code + (output.isEmpty() ? "" : ": " + output));
      this.code = code;
    }

    /** The output may repeat a secret URL, so only the log gets it. */
    String withoutOutput() {
      return "exit " + code;
    }
  }

  /** The executables of a folder, without hidden files and backups. */
  static List<Hook> in(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder.toAbsolutePath())) {
      return files
          .filter(file -> !IGNORED.matcher(file.getFileName().toString()).matches())
          .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
          .sorted()
          .map(Hook::new)
          .toList();
    }
  }

  @Override
  public String name() {
    return "hook " + file;
  }

  @Override
  public String key() {
    return "notify.folder";
  }

  @Override
  public void deliver(EventView event, Duration timeout) throws IOException, InterruptedException {
    // Without the daemon's priority and its rank for the OOM killer.
    var command = ServiceUser.named(null).process(List.of(file.toString()), Map.of()).command();
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(file.resolveSibling("").toFile())
            .redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    UserLocale.restore(environment);
    environment.remove(Companion.NOTIFY_VARIABLE);
    environment.put("KOI_EVENT_ID", event.id());
    environment.put("KOI_EVENT", event.what());
    environment.put("KOI_GROUP", Objects.requireNonNullElse(event.group(), ""));
    environment.put("KOI_CODE", Objects.requireNonNullElse(event.code(), ""));
    environment.put("KOI_SEVERITY", Objects.requireNonNullElse(event.severity(), ""));
    Process process = builder.start();
    StringBuilder output = new StringBuilder();
    try {
      writeInput(process, event, output);
      long deadline = System.nanoTime() + timeout.toNanos();
      while (!process.waitFor(20, TimeUnit.MILLISECONDS)) {
        readOutput(process, output);
        if (System.nanoTime() - deadline > 0) {
          throw new IOException("killed after " + Durations.text(timeout));
        }
      }
      if (process.exitValue() != 0) {
        readOutput(process, output);
        String said = output.toString().strip().replaceAll("\\s+", " ");
        throw new Exited(process.exitValue(), ControlCharacters.replaced(said));
      }
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  /** An event fits into the pipe, so this does not wait. */
  private static void writeInput(Process process, EventView event, StringBuilder output) {
    try (OutputStream input = process.getOutputStream()) {
      input.write((ApiJson.write(event) + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException _) {
      output.append("(it did not read its input) "); // allowed: its exit code decides
    }
  }

  private static void readOutput(Process process, StringBuilder output) throws IOException {
    byte[] bytes = process.getInputStream().readNBytes(process.getInputStream().available());
    output.append(new String(bytes, StandardCharsets.UTF_8));
    output.delete(0, Math.max(0, output.length() - MAX_OUTPUT_CHARS));
  }
}
