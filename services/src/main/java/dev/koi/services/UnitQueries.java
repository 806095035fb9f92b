package dev.koi.services;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Asks systemd what a plan must know about a unit. It blocks. */
public final class UnitQueries {

  /** A oneshot job is activating while it runs, and with RemainAfterExit= active after its end. */
  private static final List<String> ENDED = List.of("dead", "failed", "exited");

  private static final Pattern PROGRAM = Pattern.compile("(?m)^\\{ path=(/.*?) ; argv");

  private UnitQueries() {}

  /** The running jobs of a timer or a path unit; none for any other kind of unit. */
  public static List<String> runningJobs(String unit) throws IOException {
    if (!unit.endsWith(".timer") && !unit.endsWith(".path")) {
      return List.of();
    }
    String job = property(unit, "Unit");
    return job.isEmpty() || ENDED.contains(property(job, "SubState")) ? List.of() : List.of(job);
  }

  /** The programs of its ExecStart= that this node lacks; none if it has its own root. */
  public static List<String> missingPrograms(String unit) throws IOException {
    List<String> missing =
        PROGRAM
            .matcher(property(unit, "ExecStart"))
            .results()
            .map(each -> each.group(1))
            .filter(path -> Files.notExists(Path.of(path)))
            .toList();
    return missing.isEmpty() || property(unit, "RootDirectory,RootImage").isEmpty()
        ? missing
        : List.of();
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
