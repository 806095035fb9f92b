package dev.koi.services;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Finds the jobs that a timer or a path unit of systemd has started. */
public final class TimerJobs {

  /** A oneshot job is activating while it runs, and with RemainAfterExit= active after its end. */
  private static final List<String> ENDED = List.of("dead", "failed", "exited");

  private TimerJobs() {}

  /** Those that run now; none for any other kind of unit. It blocks. */
  public static List<String> running(String unit) throws IOException {
    if (!unit.endsWith(".timer") && !unit.endsWith(".path")) {
      return List.of();
    }
    String job = property(unit, "Unit");
    return job.isEmpty() || ENDED.contains(property(job, "SubState")) ? List.of() : List.of(job);
  }

  private static String property(String unit, String name) throws IOException {
    CommandOutput shown =
        CommandOutput.of(
            List.of("systemctl", "show", "--value", "--property=" + name, "--", unit), Map.of());
    if (shown.exitCode() != 0) {
      throw new IOException("systemctl cannot show " + unit + ": " + shown.cause());
    }
    return shown.out().strip();
  }
}
