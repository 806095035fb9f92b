package dev.koi.services.template;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Gives the files of a service to its user. */
public final class FileOwner {

  private FileOwner() {}

  /** Makes a user the owner of a file; null stands for the caller. */
  public static void giveTo(@Nullable String user, Path path) throws IOException {
    if (user != null) {
      try {
        Files.setOwner(path, ValueChecker.principal(user));
      } catch (FileSystemException e) {
        throw new IOException(
            "Cannot give the service's files to user %s: %s. Run koi as root."
                .formatted(user, e.getReason()),
            e);
      }
    }
  }
}
