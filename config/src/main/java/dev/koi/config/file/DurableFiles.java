package dev.koi.config.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * File operations whose results survive a power cut. Where a file is replaced, a reader finds all
 * of the new content or all of the old.
 */
public final class DurableFiles {

  public static final String PRIVATE = "rw-------";
  public static final String PUBLIC = "rw-r--r--";
  public static final String PUBLIC_EXECUTABLE = "rwxr-xr-x";
  public static final String PRIVATE_FOLDER = "rwx------";

  private static final int PIECE_BYTES = 1 << 16;

  private DurableFiles() {}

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
    Path aside = temporaryBeside(target);
    try {
      try (FileChannel channel =
          FileChannel.open(aside, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
        fill(channel, ByteBuffer.wrap(content));
        PosixFileAttributeView view =
            Files.getFileAttributeView(
                aside, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        view.setPermissions(PosixFilePermissions.fromString(mode));
        if (owner != null && !owner.equals(view.getOwner())) {
          view.setOwner(owner);
        }
        channel.force(true);
      }
      rename(aside, target);
    } finally {
      Files.deleteIfExists(aside);
    }
  }

  /**
   * Replaces a private file that only this process writes. The temporary file has a fixed name, so
   * that crashes leave one at most.
   */
  public static void writeOwn(Path file, byte[] content) throws IOException {
    Path aside = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel channel = openPrivate(aside, StandardOpenOption.CREATE)) {
      fill(channel, ByteBuffer.wrap(content));
      channel.force(true);
    }
    rename(aside, file);
  }

  /**
   * Changes the text of a file, or of what a symbolic link points to, and keeps its owner and mode.
   *
   * @param expected what it must still hold
   * @param secret whether users outside its owner and group lose their access
   */
  public static void edit(Path path, String expected, String text, Charset charset, boolean secret)
      throws IOException {
    Path file = path.toRealPath();
    Path aside = temporaryBeside(file);
    try {
      try (FileChannel channel = FileChannel.open(aside, StandardOpenOption.WRITE)) {
        fill(channel, ByteBuffer.wrap(text.getBytes(charset)));
        copyOwner(file, aside);
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (secret) {
          mode.removeAll(PosixFilePermissions.fromString("------rwx"));
        }
        Files.setPosixFilePermissions(aside, mode);
        channel.force(true);
      }
      if (!new String(Files.readAllBytes(file), charset).equals(expected)) {
        throw new IOException(file + ": somebody else has just changed it; look, and try again");
      }
      rename(aside, file);
    } finally {
      Files.deleteIfExists(aside);
    }
  }

  public static void create(Path file, String text, String mode) throws IOException {
    create(file, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), mode);
  }

  /**
   * Writes a file that must not exist yet. Its name is durable after a {@link #sync} of the folder.
   */
  public static void create(Path file, ByteBuffer bytes, String mode) throws IOException {
    try (FileChannel channel = openPrivate(file, StandardOpenOption.CREATE_NEW)) {
      fill(channel, bytes);
      setMode(file, mode);
      channel.force(true);
    }
  }

  /** Writes a new file that may be thrown away. Only {@link #syncTree} makes it durable. */
  public static void stage(Path file, ByteBuffer bytes, String mode) throws IOException {
    try (FileChannel channel = openPrivate(file, StandardOpenOption.CREATE_NEW)) {
      fill(channel, bytes);
      setMode(file, mode);
    }
  }

  public static void stage(Path file, String text, String mode) throws IOException {
    stage(file, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), mode);
  }

  /** Makes a folder and all below it durable. Links are not followed. */
  public static void syncTree(Path folder) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        if (!Files.isSymbolicLink(path)) {
          sync(path);
        }
      }
    }
  }

  /** Gives a file whose content is durable another name in its folder. */
  public static void rename(Path aside, Path target) throws IOException {
    Files.move(aside, target, StandardCopyOption.ATOMIC_MOVE);
    sync(folderOf(target));
  }

  /** Makes a file's content durable, or the new names, renames and removals in a folder. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Makes the folder and those above it, open to all, if they are missing. */
  public static void makeFolders(Path path) throws IOException {
    makeFolders(path, new ArrayDeque<>());
  }

  /** Also pushes each new folder onto {@code made}. */
  public static void makeFolders(Path path, Deque<Path> made) throws IOException {
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    Path parent = path.resolveSibling("");
    makeFolders(parent, made);
    made.push(Files.createDirectory(path));
    setMode(path, PUBLIC_EXECUTABLE);
    sync(parent);
  }

  public static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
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

  private static Path folderOf(Path file) {
    return file.toAbsolutePath().resolveSibling("");
  }

  private static Path temporaryBeside(Path file) throws IOException {
    return Files.createTempFile(folderOf(file), "." + file.getFileName() + ".", ".new");
  }

  private static FileChannel openPrivate(Path file, StandardOpenOption creation)
      throws IOException {
    return FileChannel.open(
        file,
        Set.of(creation, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE)));
  }

  /** Writes in pieces, as the runtime copies each into native memory that it keeps. */
  private static void fill(FileChannel channel, ByteBuffer bytes) throws IOException {
    for (int at = bytes.position(); at < bytes.limit(); ) {
      at += channel.write(bytes.slice(at, Math.min(PIECE_BYTES, bytes.limit() - at)));
    }
  }

  /** Before the mode, which a change of owner may take bits from. */
  private static void copyOwner(Path from, Path to) throws IOException {
    for (String id : new String[] {"unix:gid", "unix:uid"}) {
      Object wanted = Files.getAttribute(from, id);
      if (!wanted.equals(Files.getAttribute(to, id))) {
        try {
          Files.setAttribute(to, id, wanted);
        } catch (IOException e) {
          throw new IOException(
              from + ": its owner cannot be kept: run koi as root or as its owner", e);
        }
      }
    }
  }
}
