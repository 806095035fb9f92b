package dev.koi.node.guard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * How a process of koi-guard was begun. It is what no version changes (guard/README.md), and so the one thing
 * by which a daemon knows all that earlier ones began for its run folder.
 */
final class CommandLine {

  static final String GUARD = "guard";
  static final String LAUNCHER = "launcher";

  /** As the kernel calls its processes. */
  private static final String PROGRAM = "koi-guard";

  private CommandLine() {}

  /**
   * Its words: the program, its use, the folder, which guard. Empty if that process is none of this folder's,
   * or has ended: it may stand in the kernel's list for seconds after that, but has no command line.
   */
  static List<String> of(ProcessHandle process, Path runDir) {
    try {
      byte[] said = Files.readAllBytes(proc(process).resolve("cmdline"));
      List<String> words = List.of(new String(said, StandardCharsets.UTF_8).split("\0", -1));
      boolean known =
          words.size() > 3 // the last is empty
              && (words.get(1).equals(GUARD) || words.get(1).equals(LAUNCHER))
              && isSameFolder(process, words.get(2), runDir);
      return known ? words : List.of();
    } catch (IOException | IllegalArgumentException _) {
      return List.of();
    }
  }

  /** In a container the same name is another folder. */
  private static boolean isSameFolder(ProcessHandle process, String folder, Path runDir) throws IOException {
    Path root = proc(process).resolve("root");
    if (folder.startsWith("/") && Files.isReadable(root)) {
      return Files.isSameFile(Path.of(root + folder), runDir);
    }
    Path real = Path.of(folder).toRealPath();
    return Files.isSameFile(real, runDir)
        && MountLocation.of(process, real).equals(MountLocation.of(ProcessHandle.current(), real));
  }

  /** All that live and were begun for this use. */
  static List<ProcessHandle> find(String use, Path runDir) {
    return ProcessHandle.allProcesses()
        .filter(CommandLine::isOurProgram)
        .filter(process -> of(process, runDir).indexOf(use) == 1)
        .toList();
  }

  /** Asked first: for a command line the kernel may wait for the memory of a process that hangs. */
  private static boolean isOurProgram(ProcessHandle process) {
    return isNamed(process, PROGRAM);
  }

  /** Whether it is the process that keeps the watchdog device open for a guard. */
  static boolean isHolder(ProcessHandle process) {
    return isNamed(process, PROGRAM + "-hold");
  }

  private static boolean isNamed(ProcessHandle process, String name) {
    try {
      return Files.readString(proc(process).resolve("comm"), StandardCharsets.ISO_8859_1)
          .strip()
          .equals(name);
    } catch (IOException _) {
      return false;
    }
  }

  static Path proc(ProcessHandle process) {
    return Path.of("/proc", String.valueOf(process.pid()));
  }
}
