package dev.koi.node.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One uninterruptible sleep of a thread. On a disk that is only busy, the thread soon has another.
 *
 * @param identity the thread's id, and how often it has slept
 */
public record DiskSleep(String identity) {

  /** Empty if the thread with this folder in /proc is in no such sleep, or has ended. */
  public static Optional<DiskSleep> of(Path thread) {
    try {
      return parse(Files.readString(thread.resolve("status"), ISO_8859_1));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** See proc_pid_status(5). */
  static Optional<DiskSleep> parse(String status) {
    if (!status.contains("\nState:\tD")) {
      return Optional.empty();
    }
    return Optional.of(
        new DiskSleep(
            status
                .lines()
                .filter(
                    line -> line.startsWith("Pid:") || line.startsWith("voluntary_ctxt_switches:"))
                .collect(Collectors.joining())));
  }
}
