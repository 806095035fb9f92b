package dev.koi.node.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The kernel's counts and limits of processes, which include threads. No limit is the largest long.
 */
public final class ProcessCounts {

  /** With fewer than so many left, a JVM or a script with its programs may not start. */
  private static final int NEEDED = 24;

  private static final Pattern OWN_UNIT =
      Pattern.compile("\\d:(pids|):(/\\S*\\.service)(/koi-daemon)?( |$)");

  private ProcessCounts() {}

  /** A number, or a word for no limit. */
  public static long parseLimit(String text) {
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : Long.MAX_VALUE;
  }

  /**
   * The cgroup of this process's unit in the hierarchy that has the controller; null if there is
   * none.
   */
  public static @Nullable Path ownUnit() {
    Matcher line = OWN_UNIT.matcher(read(Path.of("/proc/self/cgroup")));
    while (line.find()) {
      Path unit = Path.of("/sys/fs/cgroup", line.group(1), line.group(2));
      if (Files.exists(unit.resolve("pids.max"))) {
        return unit;
      }
    }
    return null;
  }

  /** The cgroup's own limit. */
  public static long limit(Path cgroup) {
    return parseLimit(read(cgroup.resolve("pids.max")));
  }

  /** The lowest limit of the machine, of the cgroup and of those above it. */
  public static long lowestLimit(Path cgroup) {
    long lowest = machineLimit();
    for (Path at = cgroup; at != null; at = at.getParent()) {
      lowest = Math.min(lowest, limit(at));
    }
    return lowest;
  }

  /** Whether the cgroup is at its own limit, or nearly. */
  public static boolean isFull(Path cgroup) {
    long limit = limit(cgroup);
    return limit != Long.MAX_VALUE && isNear(read(cgroup.resolve("pids.current")), limit);
  }

  /** The same for the machine, the cgroup and those above it. */
  public static boolean isAnyFull(Path cgroup) {
    for (Path at = cgroup; at != null; at = at.getParent()) {
      if (isFull(at)) {
        return true;
      }
    }
    return isNear(read(Path.of("/proc/loadavg")).replaceAll(".*/| .*", ""), machineLimit());
  }

  private static boolean isNear(String count, long limit) {
    return count.matches("\\d{1,18}") && limit - Long.parseLong(count) < NEEDED;
  }

  private static long machineLimit() {
    return Math.min(
        parseLimit(read(Path.of("/proc/sys/kernel/pid_max"))),
        parseLimit(read(Path.of("/proc/sys/kernel/threads-max"))));
  }

  /** Line by line, because a file in /proc/sys gives nothing to a second read. */
  private static String read(Path file) {
    try {
      return String.join(" ", Files.readAllLines(file));
    } catch (IOException _) {
      return ""; // a cgroup without the controller has no such file
    }
  }
}
