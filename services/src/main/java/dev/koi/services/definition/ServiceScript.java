package dev.koi.services.definition;

import dev.koi.core.service.ServiceOptions;
import dev.koi.services.ServiceUser;
import dev.koi.services.template.TemplateCheck;
import dev.koi.services.template.TemplateException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs a script of a service outside its runner, as the service's user, and waits for it. */
public record ServiceScript(@Nullable Path guard, ServiceOptions options) {

  /**
   * koi carries these lines out, so a password that equals a part of a path must not alter them.
   */
  private static final String INSTRUCTION = "KOI_(RUN|START|ENABLE|PARAMETER|UPGRADE) .*";

  /**
   * Returns its output, without the service's secrets.
   *
   * @param paths rewrites the values of the service's own variables
   * @throws TemplateException with its output, if it fails
   */
  public List<String> run(
      Path folder, String script, Map<String, String> variables, UnaryOperator<String> paths)
      throws TemplateException, IOException {
    return run(folder, script, variables, paths, TemplateCheck.TIMEOUT);
  }

  /** The same with another time limit than that of a check. */
  public List<String> run(
      Path folder,
      String script,
      Map<String, String> variables,
      UnaryOperator<String> paths,
      Duration limit)
      throws TemplateException, IOException {
    Redaction secrets = secrets(folder);
    ProcessBuilder process = process(folder, script, variables, paths);
    try {
      return TemplateCheck.run(process, folder, "Its script " + script, limit).stream()
          .map(line -> line.matches(INSTRUCTION) ? line : secrets.apply(line))
          .toList();
    } catch (TemplateException e) {
      throw new TemplateException(secrets.apply(String.valueOf(e.getMessage())));
    }
  }

  /**
   * For a script that takes long: hands over each line as it comes, and sets no time limit. Returns
   * whether it succeeded.
   */
  public boolean relay(
      Path folder, String script, Map<String, String> variables, Consumer<String> lines)
      throws IOException {
    Redaction secrets = secrets(folder);
    Process process =
        process(folder, script, variables, UnaryOperator.identity())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        lines.accept(secrets.apply(line));
      }
    }
    return process.onExit().join().exitValue() == 0;
  }

  /** Hides the service's secrets in its output. */
  public Redaction secrets(Path folder) throws IOException {
    return Redaction.of(options).and(Redaction.ofFilesIn(folder));
  }

  /** The process, not yet started; {@code paths} as for {@link #run}. */
  public ProcessBuilder process(
      Path folder, String script, Map<String, String> variables, UnaryOperator<String> paths)
      throws IOException {
    Map<String, String> all = new HashMap<>(variables);
    options.settingsVariable().forEach((name, value) -> all.put(name, paths.apply(value)));
    options.environment().forEach((name, value) -> all.put(name, paths.apply(value)));
    return new ServiceUser(guard, options.user())
        .process(List.of(folder.resolve(script).toString()), all);
  }
}
