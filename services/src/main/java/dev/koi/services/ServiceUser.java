package dev.koi.services;

import dev.koi.config.file.PathOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Starts the programs that koi runs for a service outside its actions, such as its checks. They run
 * as the service's user, who may own them and the files that they read.
 *
 * @param guard koi-guard; null if it is not installed
 * @param name null: the caller
 */
public record ServiceUser(@Nullable Path guard, @Nullable String name) {

  /** With the koi-guard of this installation. */
  public static ServiceUser named(@Nullable String name) {
    Path guard = Path.of(System.getProperty("koi.guard", ""));
    return new ServiceUser(Files.isRegularFile(guard) ? guard : null, name);
  }

  /**
   * The process, not yet started. A caller that is not root stays the user that it is.
   *
   * @param variables are set only after the change of user, since some make a program load code
   */
  public ProcessBuilder process(List<String> command, Map<String, String> variables)
      throws IOException {
    boolean changes = name != null && !name.equals("root") && PathOwners.isRoot();
    if (changes && guard == null) {
      throw new IOException("user: it needs the program koi-guard, which is not installed");
    }
    List<String> words = new ArrayList<>();
    if (changes) {
      // In root's session it could type into root's terminal.
      words.addAll(List.of("setsid", String.valueOf(guard), "as", String.valueOf(name)));
    } else if (guard != null) {
      words.addAll(List.of(guard.toString(), "as", "-")); // without the daemon's real-time priority
    }
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().remove("KOI_SECRET");
    DriverFolder.addTo(builder.environment());
    variables.forEach(
        (key, value) -> builder.environment().put(changes ? "KOI_ENV_" + key : key, value));
    return builder;
  }
}
