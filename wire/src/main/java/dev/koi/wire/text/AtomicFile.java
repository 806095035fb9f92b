package dev.koi.wire.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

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
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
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
      try (FileChannel channel = FileChannel.open(aside, StandardOpenOption.WRITE)) {
        for (int at = 0; at < content.length; ) {
          // In pieces, as the runtime copies each into native memory that it keeps.
          at += channel.write(ByteBuffer.wrap(content, at, Math.min(1 << 16, content.length - at)));
        }
        Files.setPosixFilePermissions(aside, PosixFilePermissions.fromString(mode));
        channel.force(true);
      }
      Files.move(aside, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(aside);
    }
    flushFolder(folder);
  }

  public static void write(Path file, String text, String mode) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8), mode);
  }

  /** Makes new names, renames and removals in the folder durable. */
  public static void flushFolder(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
