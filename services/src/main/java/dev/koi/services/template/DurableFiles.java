package dev.koi.services.template;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * File operations whose results survive a power cut, with modes that do not depend on the umask.
 */
public final class DurableFiles {

  public static final String PUBLIC_FILE = "rw-r--r--";
  public static final String PUBLIC_EXECUTABLE = "rwxr-xr-x";
  public static final String PRIVATE_FILE = "rw-------";
  public static final String PRIVATE_FOLDER = "rwx------";

  private DurableFiles() {}

  public static void create(Path file, String text, String mode) throws IOException {
    create(file, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), mode);
  }

  public static void create(Path file, ByteBuffer bytes, String mode) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE_FILE)))) {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      setMode(file, mode);
      channel.force(true);
    }
  }

  static void create(Path file, Template.File source) throws IOException {
    create(file, source.text(), source.executable() ? PUBLIC_EXECUTABLE : PUBLIC_FILE);
  }

  public static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  public static void sync(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Makes the folder and those above it, open to all, if they are missing. */
  public static void makeFolders(Path path) throws IOException {
    NewService.makeFolders(path, new ArrayDeque<>());
  }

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

  /** Removes a temporary folder of this process. Links are not followed. */
  public static void deleteTree(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> paths = Files.walk(folder)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }
}
