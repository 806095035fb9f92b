package dev.koi.node.real;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A process of this machine, with what Java does not tell of it (proc_pid_stat(5)). */
record LivingProcess(ProcessHandle handle, long group, long session) {

  /**
   * Twice, since /proc is no snapshot: who forks behind the reader and ends ahead of it escapes one pass.
   *
   * @throws RuntimeException if it cannot be read, for lack of descriptors perhaps
   */
  static List<LivingProcess> all() {
    return Stream.of(pass(), pass()).flatMap(List::stream).distinct().toList();
  }

  private static List<LivingProcess> pass() {
    return ProcessHandle.allProcesses().flatMap(LivingProcess::of).toList();
  }

  private static Stream<LivingProcess> of(ProcessHandle handle) {
    Path file = Path.of("/proc/" + handle.pid() + "/stat");
    String line;
    try {
      line = Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      if (Files.exists(file)) {
        throw new UncheckedIOException(e);
      }
      return Stream.empty(); // it has ended since it was listed
    }
    String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    boolean ended = "ZX".contains(fields[0]) && Integer.parseInt(fields[17]) <= 1; // state, and threads
    return ended
        ? Stream.empty()
        : Stream.of(new LivingProcess(handle, Long.parseLong(fields[2]), Long.parseLong(fields[3])));
  }
}
