package dev.koi.config.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file so that a reader, and the machine after a power cut, finds all of it or what was
 * there.
 */
public final class AtomicFile {

  public static final String PRIVATE = "rw-------";
  public static final String PUBLIC = "rw-r--r--";

  private AtomicFile() {}

  /**
   * Replaces the file, or what a symbolic link of its name points to.
   *
   * @param mode such as {@link #PRIVATE}; the umask does not count
   */
  public static void write(Path file, byte[] content, String mode) throws IOException {
    replace(
        file, Files.exists(file) ? file.toRealPath() : file.toAbsolutePath(), content, mode, null);
  }

  public static void write(Path file, String text, String mode) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8), mode);
  }

  /** Replaces a file for a user who may own its folder, so it follows no link of that user's. */
  public static void writeFor(UserPrincipal owner, Path file, byte[] content, String mode)
      throws IOException {
    replace(file, PathOwners.of(file).withoutLinks(), content, mode, owner);
  }

  private static void replace(
      Path file, Path target, byte[] content, String mode, @Nullable UserPrincipal owner)
      throws IOException {
    Path folder = target.getParent();
    if (folder == null || (Files.exists(target) && !Files.isRegularFile(target))) {
      throw new IOException(file + ": not a regular file");
    }
    if (!Files.isDirectory(folder)) {
      throw new NoSuchFileException(folder.toString());
    }
    if (!Files.isWritable(folder)) {
      throw new IOException(folder + ": this folder is not writable");
    }
    Path aside = Files.createTempFile(folder, "." + target.getFileName() + ".", ".new");
    try {
      try (FileChannel channel =
          FileChannel.open(aside, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
        for (int at = 0; at < content.length; ) {
          // In pieces, as the runtime copies each into native memory that it keeps.
          at += channel.write(ByteBuffer.wrap(content, at, Math.min(1 << 16, content.length - at)));
        }
        PosixFileAttributeView view =
            Files.getFileAttributeView(
                aside, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        view.setPermissions(PosixFilePermissions.fromString(mode));
        if (owner != null && !owner.equals(view.getOwner())) {
          view.setOwner(owner);
        }
        channel.force(true);
      }
      Files.move(aside, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(aside);
    }
    flushFolder(folder);
  }

  /** Makes new names, renames and removals in the folder durable. */
  public static void flushFolder(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
