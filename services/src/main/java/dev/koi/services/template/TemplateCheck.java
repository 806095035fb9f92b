package dev.koi.services.template;

import dev.koi.config.file.DurableFiles;
import dev.koi.services.ServiceUser;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs a template's {@code check} script as the service's user, in a temporary copy of its files.
 */
public final class TemplateCheck {

  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  private TemplateCheck() {}

  /**
   * Returns the script's output, which is warnings.
   *
   * @throws TemplateException with its output, if it fails
   */
  static List<String> run(Template template, @Nullable String user, Map<String, String> environment)
      throws TemplateException, IOException {
    Template.File check = template.check();
    return check == null ? List.of() : run(template, check, user, environment);
  }

  /** The same for any script that the template runs outside a service's folder. */
  static List<String> run(
      Template template,
      Template.File check,
      @Nullable String user,
      Map<String, String> environment)
      throws TemplateException, IOException {
    Path folder = Files.createTempDirectory("koi-check-");
    try {
      DurableFiles.setMode(folder, DurableFiles.PUBLIC_EXECUTABLE);
      for (Template.File file : template.files()) {
        copy(file, folder);
      }
      ServerUnits units = template.units();
      if (units != null) {
        copy(units.script(), folder);
        copy(units.functions(), folder);
      }
      if (Files.notExists(folder.resolve(check.name()))) {
        copy(check, folder);
      }
      // The interpreter is named, because the temporary folder may be mounted noexec.
      String interpreter = check.text().lines().findFirst().orElseThrow().substring("#!".length());
      List<String> command = new ArrayList<>(List.of(interpreter.strip().split(" +", -1)));
      command.add("./" + check.name());
      return run(
          ServiceUser.named(user).process(command, environment),
          folder,
          "The check of " + template.name());
    } finally {
      DurableFiles.deleteTree(folder);
    }
  }

  /** Asks the template's check for this value with its pin. */
  public static String pin(Template template, String variable, String value)
      throws TemplateException, IOException {
    List<String> lines = run(template, null, Map.of("KOI_ACTION", "pin", variable, value));
    if (lines.isEmpty() || !lines.getLast().startsWith(value + "@")) {
      throw new TemplateException(
          "The check of %s names no pin for %s: %s".formatted(template.name(), value, lines));
    }
    return lines.getLast();
  }

  /** The copy need not survive a power cut, and flushing it would delay each change. */
  private static void copy(Template.File file, Path folder) throws IOException {
    DurableFiles.setMode(
        Files.writeString(folder.resolve(file.name()), file.text()),
        file.executable() ? DurableFiles.PUBLIC_EXECUTABLE : DurableFiles.PUBLIC);
  }

  /**
   * Runs a command in a folder, and returns its output.
   *
   * @param what the subject of a message about it
   * @throws TemplateException with its output, if it fails
   */
  public static List<String> run(ProcessBuilder command, Path folder, String what)
      throws TemplateException, IOException {
    return run(command, folder, what, TIMEOUT);
  }

  /** The same with another time limit. */
  public static List<String> run(ProcessBuilder command, Path folder, String what, Duration limit)
      throws TemplateException, IOException {
    Path output = Files.createTempFile("koi-check-", ".out");
    try {
      return run(command, folder, what, limit, output);
    } finally {
      Files.delete(output);
    }
  }

  private static List<String> run(
      ProcessBuilder command, Path folder, String what, Duration limit, Path output)
      throws TemplateException, IOException {
    ProcessBuilder builder =
        command
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    int code = exitCode(builder.start(), what, limit);
    String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
    if (code != 0) {
      throw new TemplateException(text.isEmpty() ? what + " failed (exit " + code + ")." : text);
    }
    return text.lines().toList();
  }

  private static int exitCode(Process process, String what, Duration limit)
      throws TemplateException, IOException {
    try {
      process.getOutputStream().close();
      if (!process.waitFor(limit)) {
        throw new TemplateException(
            "%s did not finish within %d s.".formatted(what, limit.toSeconds()));
      }
      return process.exitValue();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(what + " was interrupted");
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
