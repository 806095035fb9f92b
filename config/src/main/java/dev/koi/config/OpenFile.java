package dev.koi.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/** Whether everyone on this machine may read a file: then a password in it is no secret. */
final class OpenFile {

  private OpenFile() {}

  /** Not so below a folder that others cannot enter; what cannot be looked at is taken for closed. */
  static boolean isOpen(String name) {
    try {
      Path file = Path.of(name).toRealPath();
      boolean open = has(file, PosixFilePermission.OTHERS_READ);
      for (Path folder = file.getParent(); open && folder != null; folder = folder.getParent()) {
        open = has(folder, PosixFilePermission.OTHERS_EXECUTE);
      }
      return open;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean has(Path path, PosixFilePermission permission) throws IOException {
    return Files.getPosixFilePermissions(path).contains(permission);
  }
}
