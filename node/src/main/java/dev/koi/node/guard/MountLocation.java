package dev.koi.node.guard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Where a path leads for a process, by its mount table. Everybody may read that table, also where
 * the process's root cannot be entered.
 *
 * @param device empty if no mount holds the path, as in a chroot
 * @param inside the path within that file system, as the kernel escapes it
 */
record MountLocation(String device, Path inside) {

  /** The path is absolute, and has no symbolic links. */
  static MountLocation of(ProcessHandle process, Path path) throws IOException {
    byte[] table = Files.readAllBytes(CommandLine.proc(process).resolve("mountinfo"));
    return of(List.of(new String(table, StandardCharsets.UTF_8).split("\n", 0)), path);
  }

  /** The deepest mount counts, and of several at one place the last. */
  static MountLocation of(List<String> mountinfo, Path path) {
    Path escaped = Path.of(path.toString().replace("\\", "\\134").replace(" ", "\\040"));
    MountLocation found = new MountLocation("", escaped);
    int depth = 0;
    for (String line : mountinfo) {
      String[] fields = line.split(" ", 6);
      Path point = fields.length == 6 ? Path.of(fields[4]) : null;
      if (point != null && escaped.startsWith(point) && point.getNameCount() >= depth) {
        depth = point.getNameCount();
        found = new MountLocation(fields[2], Path.of(fields[3]).resolve(point.relativize(escaped)));
      }
    }
    return found;
  }
}
