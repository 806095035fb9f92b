package dev.koi.node.start;

import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.log.Words;
import dev.koi.services.DriverFolder;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Has koi-guard renew its copies of the services' users and groups, so that no script waits for a
 * directory server. One thread outside the event loop uses it.
 */
final class UserRefresh {

  private final UserLookups lookups = new UserLookups();
  private final @Nullable Path guard;
  private @Nullable Process running;
  private long began = System.nanoTime();

  UserRefresh(@Nullable Path guard) {
    this.guard = guard;
  }

  /** Call it before the daemon starts any program. */
  static void keepCopiesIn(Path runDir) {
    System.setProperty(DriverFolder.USERS, runDir.toAbsolutePath().resolve("users").toString());
  }

  /** Begins a refresh if one is due, and does not wait for it. */
  List<Finding> findings() {
    Duration age = Duration.ofNanos(System.nanoTime() - began);
    if (running == null) {
      if (UserLookups.isDue(age)) {
        begin();
      }
    } else if (!running.isAlive()) {
      lookups.ended(errorOf(running));
      running = null;
    } else if (lookups.runsFor(age)) {
      running.toHandle().destroyForcibly();
    }
    String trouble = lookups.trouble();
    return trouble == null
        ? List.of()
        : List.of(
            ProblemKind.USER_LOOKUP_SLOW.of(
                "Looking up the services' users and groups "
                    + trouble
                    + ", so koi uses the last answer",
                "check the directory servers that /etc/nsswitch.conf names, with `time id USER`"));
  }

  private void begin() {
    began = System.nanoTime();

    String folder = System.getProperty(DriverFolder.USERS);
    if (guard == null || folder == null || !Files.isDirectory(Path.of(folder))) {
      return; // no script has changed its user yet
    }
    String program = guard.toString();
    try {
      running =
          new ProcessBuilder(program, "as", "-", program, "users", folder)
              .redirectOutput(Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      lookups.ended(Words.of(e));
    }
  }

  private static @Nullable String errorOf(Process ended) {
    try (InputStream errors = ended.getErrorStream()) {
      String said = new String(errors.readNBytes(errors.available()), StandardCharsets.UTF_8);
      return ended.exitValue() == 0
          ? null
          : said.lines().findFirst().orElse("exit code " + ended.exitValue());
    } catch (IOException e) {
      return Words.of(e);
    }
  }
}
