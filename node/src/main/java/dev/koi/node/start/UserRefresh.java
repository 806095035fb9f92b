package dev.koi.node.start;

import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.log.Words;
import dev.koi.services.DriverFolder;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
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

  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration SLOW = Duration.ofSeconds(3);
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private final @Nullable Path guard;
  private @Nullable Process running;
  private long began = System.nanoTime();
  private boolean wasSlow;
  private @Nullable String trouble;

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
    if (running != null && !running.isAlive()) {
      trouble = wasSlow ? trouble : running.exitValue() == 0 ? null : "has failed";
      running = null;
    } else if (running != null && age.compareTo(SLOW) > 0) {
      wasSlow = true;
      if (age.compareTo(LONGEST) > 0) {
        running.destroyForcibly();
      }
      trouble = "takes more than " + SLOW.toSeconds() + " s";
    } else if (running == null && age.compareTo(INTERVAL) >= 0) {
      begin();
    }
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
    wasSlow = false;
    String folder = System.getProperty(DriverFolder.USERS);
    if (guard == null || folder == null || !Files.isDirectory(Path.of(folder))) {
      return; // no script has changed its user yet
    }
    String program = guard.toString();
    try {
      running =
          new ProcessBuilder(program, "as", "-", program, "users", folder)
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      trouble = "cannot begin (" + Words.of(e) + ")";
    }
  }
}
