package dev.koi.node.guard;

import dev.koi.node.journal.FullDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Files that hold space and inodes in the run folder, so that a group can be promoted when others
 * have filled its file system. A portion also covers the small files that the promotion writes.
 */
final class RunReserve {
  private static final int PORTIONS = 4;
  private static final int FILES_IN_PORTION = 8;
  private static final int FILE_BYTES = 16 << 10;

  private final Path folder;

  /** The files with lower numbers exist. */
  private int held;

  RunReserve(Path runDir) {
    folder = runDir.resolve("reserve");
  }

  /**
   * Replaces a file of the run folder, and gives up as much of the reserve as that needs. A run
   * folder that was removed is made again, since the guards need only this file from it.
   */
  void replace(Path file, byte[] content) throws IOException {
    if (Files.notExists(folder.resolveSibling(""))) {
      Files.createDirectories(
          folder.resolveSibling(""),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    while (true) {
      try {
        Cells.replace(file, content);
        return;
      } catch (IOException e) {
        if (held == 0 || !(FullDisk.told(file, e) instanceof FullDisk)) {
          throw e;
        }
      }
      for (int keep = Math.max(0, held - FILES_IN_PORTION); held > keep; held--) {
        Files.deleteIfExists(file(held - 1));
      }
    }
  }

  /** Takes what is missing, as far as the file system allows. */
  void refill() {
    try {
      for (; held < PORTIONS * FILES_IN_PORTION; held++) {
        if (file(held).toFile().length() != FILE_BYTES) {
          Files.createDirectories(folder);
          Files.write(file(held), new byte[FILE_BYTES]);
        }
      }
    } catch (IOException _) {
      // The next arming reports the fault if it matters, and the next disarming tries again.
      file(held).toFile().delete();
    }
  }

  private Path file(int number) {
    return folder.resolve(Integer.toString(number));
  }
}
