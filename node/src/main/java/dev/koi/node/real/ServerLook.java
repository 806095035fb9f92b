package dev.koi.node.real;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.koi.core.runner.ServerProcess.State;
import dev.koi.node.os.DiskSleep;
import dev.koi.node.os.ProcessCounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Looks at a server without starting a process. None of these files waits for a disk. */
final class ServerLook {

  private static final int MOST_READ = 200;
  private static final long SPARE_FILES = 100;
  private static final long SPARE_KILOBYTES = 32 << 10;

  private ServerLook() {}

  /** With the pid 0 it looks only at the machine, and at the daemon's own cgroup. */
  static State at(long pid, Duration age) {
    Path process = Path.of("/proc", pid == 0 ? "self" : Long.toString(pid));
    String stat;
    try {
      stat = Files.readString(process.resolve("stat"), ISO_8859_1);
    } catch (IOException _) {
      // A process that is there, but cannot be read, is the mark of a machine without descriptors.
      return Files.exists(process) ? State.SHORT_OF_OPEN_FILES : State.NOT_RUNNING;
    }
    if (pid != 0 && !runs(stat, Double.parseDouble(words("/proc/uptime", "").getFirst()), age)) {
      return State.NOT_RUNNING;
    }
    boolean waits = pid != 0 && waitsForDisk(process);
    String cgroup = String.join(" ", words(process + "/cgroup", "0::"));
    if (ProcessCounts.isAnyFull(Path.of("/sys/fs/cgroup" + cgroup))) {
      return waits ? State.SHORT_OF_PROCESSES_AND_WAITS_FOR_DISK : State.SHORT_OF_PROCESSES;
    }
    if (waits) {
      return State.WAITS_FOR_DISK;
    }
    List<String> files = words("/proc/sys/fs/file-nr", "");
    if (files.size() == 3
        && Double.parseDouble(files.getLast()) - Long.parseLong(files.getFirst()) < SPARE_FILES) {
      return State.SHORT_OF_OPEN_FILES;
    }
    List<String> memory = words("/proc/meminfo", "MemAvailable:");
    return Long.parseLong(memory.getFirst()) < SPARE_KILOBYTES
        ? State.SHORT_OF_MEMORY
        : State.RUNNING;
  }

  /** Only the oldest are read, which include those that write for all. */
  private static boolean waitsForDisk(Path process) {
    String[] threads = process.resolve("task").toFile().list();
    List<String> children = words(process + "/task/" + process.getFileName() + "/children", "");
    return Stream.concat(
            Stream.of(threads == null ? new String[0] : threads).limit(MOST_READ),
            children.stream().limit(MOST_READ))
        .anyMatch(each -> DiskSleep.of(Path.of("/proc", each)).isPresent());
  }

  /** See proc_pid_stat(5). A second is allowed for the clocks' steps. */
  static boolean runs(String stat, double uptime, Duration age) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    double lived = uptime - Long.parseLong(fields[19]) / 100.0;
    return !"ZXTt".contains(fields[0]) && lived + 1 >= age.toMillis() / 1000.0;
  }

  /** Those of the first line with this prefix. If there is none, a number that is no shortage. */
  private static List<String> words(String file, String prefix) {
    try {
      for (String line : Files.readAllLines(Path.of(file), ISO_8859_1)) {
        if (line.startsWith(prefix)) {
          return List.of(line.substring(prefix.length()).strip().split("\\s+", -1));
        }
      }
    } catch (IOException _) {
      // A container may hide the file.
    }
    return List.of(Long.toString(Integer.MAX_VALUE));
  }
}
