package dev.koi.services;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * A directory entry in the place of a script.
 *
 * @param executable whether it is a regular file that this user may read and execute
 * @param defect why it cannot be run; never null if it is not executable
 */
public record ScriptFile(Path path, boolean executable, @Nullable Defect defect) {

  /**
   * Inspects one entry.
   *
   * @return null if there is no such entry
   * @throws IOException if that cannot be determined
   */
  public static @Nullable ScriptFile inspect(Path path) throws IOException {
    try {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      if (!attributes.isRegularFile()) {
        String cause = attributes.isDirectory() ? "it is a directory" : "it is not a regular file";
        return unusable(path, cause, "replace it with a script");
      }
      if (!Files.isExecutable(path)) {
        return Files.exists(path)
            ? unusable(path, "it is not executable", "run 'chmod +x " + path + "'")
            : null;
      }
      return readable(path);
    } catch (NoSuchFileException _) {
      return Files.isSymbolicLink(path)
          ? unusable(path, "it is a dangling symbolic link", "restore the target of the link")
          : null;
    }
  }

  private static ScriptFile readable(Path path) throws IOException {
    try {
      return new ScriptFile(path, true, ScriptHeader.read(path).defect());
    } catch (AccessDeniedException _) {
      return unusable(path, "it is not readable", "let the daemon's user read it");
    }
  }

  private static ScriptFile unusable(Path path, String cause, String remedy) {
    return new ScriptFile(path, false, new Defect(cause, remedy));
  }
}
