package dev.koi.drivers.kit.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * File operations. Only a file that does not exist counts as empty; any other error is a failure.
 */
public final class Disk {
  private Disk() {}

  /** An operation for {@link #attempt}. */
  @FunctionalInterface
  public interface Operation {
    void run() throws IOException;
  }

  public static void attempt(String verb, Path path, Operation operation) {
    try {
      operation.run();
    } catch (IOException e) {
      throw failure(verb, path, e);
    }
  }

  static Failure failure(String verb, Path path, IOException e) {
    String cause =
        switch (e) {
          case NoSuchFileException _ -> "No such file or directory";
          case AccessDeniedException _ -> "Permission denied";
          case FileSystemException other ->
              Objects.requireNonNullElse(other.getReason(), other.toString());
          default -> String.valueOf(e.getMessage());
        };
    return new Failure("Cannot " + verb + " " + path + ": " + cause, e);
  }

  public static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  public static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  public static byte[] bytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException _) {
      return new byte[0];
    } catch (IOException e) {
      throw failure("read", file, e);
    }
  }

  public static String read(Path file) {
    return new String(bytes(file), UTF_8);
  }

  /**
   * One character for each byte, so that a user's file in any encoding is written back unchanged.
   */
  public static String readRaw(Path file) {
    return new String(bytes(file), ISO_8859_1);
  }

  /** The text as {@link #readRaw} would read it from a file in UTF-8. */
  public static String raw(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  public static String firstLine(Path file) {
    return Text.before(read(file), "\n").strip();
  }

  /** The last lines of a log of any size; none if it is not readable. */
  public static List<String> tail(Path file, int count) {
    if (!Files.isReadable(file)) {
      return List.of();
    }
    try (InputStream in = Files.newInputStream(file)) {
      int most = 128 << 10;
      in.skipNBytes(Math.max(0, Files.size(file) - most));
      List<String> lines = Text.lines(new String(in.readNBytes(most), UTF_8));
      return lines.subList(Math.max(0, lines.size() - count), lines.size());
    } catch (IOException e) {
      throw failure("read", file, e);
    }
  }

  public static void write(Path file, String text) {
    writeRaw(file, raw(text));
  }

  public static void writeRaw(Path file, String raw) {
    attempt("write", file, () -> Files.write(file, raw.getBytes(ISO_8859_1)));
  }

  /** For what must not fail on a full disk. Returns whether it was written. */
  public static boolean tryWrite(Path file, String text) {
    try {
      write(file, text);
      return true;
    } catch (Failure _) {
      return false;
    }
  }

  public static void append(Path file, String text) {
    attempt(
        "write",
        file,
        () -> Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
  }

  /** Readers see the old text or the new one. It is not flushed. */
  public static void publish(Path file, String text) {
    Path fresh = Path.of(file + ".new");
    write(fresh, text);
    rename(fresh, file);
  }

  /**
   * Replaces the content of a user's file atomically and durably. Links to it and its mode stay.
   */
  public static void rewriteRaw(Path file, String raw) {
    Path target = real(file);
    Path fresh = Path.of(target + ".koi-" + System.nanoTime());
    try {
      attempt(
          "write",
          target,
          () -> {
            Files.copy(target, fresh, StandardCopyOption.COPY_ATTRIBUTES);
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-------"));
            Files.write(fresh, raw.getBytes(ISO_8859_1));
            Files.setPosixFilePermissions(fresh, Files.getPosixFilePermissions(target));
          });
      sync(fresh);
      rename(fresh, target);
      sync(parent(target));
    } finally {
      delete(fresh);
    }
  }

  public static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      throw failure("find", path, e);
    }
  }

  /** Flushes exactly these files or folders. */
  public static void sync(Path... paths) {
    for (Path path : paths) {
      try (FileChannel channel = FileChannel.open(path)) {
        channel.force(true);
      } catch (IOException e) {
        throw failure("flush", path, e);
      }
    }
  }

  public static void rename(Path from, Path to) {
    attempt("move " + from + " to", to, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }

  public static void makeFolder(Path folder) {
    if (!Files.isDirectory(folder)) {
      attempt("create", folder, () -> Files.createDirectories(folder));
    }
  }

  /** Creates a folder that has a new name with this beginning. */
  public static Path makeUniqueFolder(Path parent, String prefix) {
    try {
      return Files.createTempDirectory(parent, prefix);
    } catch (IOException e) {
      throw failure("create a folder in", parent, e);
    }
  }

  public static void delete(Path file) {
    attempt("remove", file, () -> Files.deleteIfExists(file));
  }

  /** Follows no link. */
  public static void deleteTree(Path path) {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      list(path).forEach(Disk::deleteTree);
    }
    delete(path);
  }

  /** The sorted names in a folder; none if it is no folder. */
  public static List<String> names(Path folder) {
    List<String> names = new ArrayList<>();
    anyName(folder, name -> !names.add(name));
    Collections.sort(names);
    return names;
  }

  /** Stops at the first match, and keeps no names: a database's folder can have millions. */
  public static boolean anyName(Path folder, Predicate<String> test) {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        if (test.test(name(entry))) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException | NotDirectoryException _) {
      return false;
    } catch (IOException e) {
      throw failure("list", folder, e);
    }
  }

  public static List<Path> list(Path folder) {
    return names(folder).stream().map(folder::resolve).toList();
  }

  public static boolean isEmpty(Path folder) {
    return !anyName(folder, _ -> true);
  }

  public static boolean hasContent(Path file) {
    return file.toFile().length() > 0;
  }

  /** When it was last written, in milliseconds since 1970; 0 if it does not exist. */
  public static long modified(Path file) {
    return file.toFile().lastModified();
  }

  /** Where a link points; empty for anything else. */
  public static Optional<Path> linkTarget(Path link) {
    try {
      return Optional.of(link.resolveSibling(Files.readSymbolicLink(link)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Creates or replaces a link in one step. */
  public static void link(Path link, Path target) {
    Path fresh = link.resolveSibling(".koi-link");
    delete(fresh);
    attempt("create", link, () -> Files.createSymbolicLink(fresh, target));
    rename(fresh, link);
  }

  /** False if either does not exist. */
  public static boolean isSame(Path one, Path other) {
    try {
      return Files.exists(one) && Files.isSameFile(one, other);
    } catch (IOException _) {
      return false;
    }
  }

  /** Equal for the paths of one file system. */
  public static Object device(Path path) {
    try {
      return Files.getAttribute(path, "unix:dev");
    } catch (IOException e) {
      throw new Failure("Cannot read " + path + ": " + e.getMessage(), e);
    }
  }
}
