package dev.koi.node.real;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The small files of a service's folder, in memory, with their owners and modes. */
final class FolderImage {
  private static final int MAX_FILE_BYTES = 128 * 1024;
  private static final int MAX_BYTES = 512 * 1024;
  private static final int MAX_ENTRIES = 200;

  /** The content of a link is its target. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Item(Path name, PosixFileAttributes attributes, byte[] content) {}

  private final List<Item> items = new ArrayList<>();
  private int seen;
  private int bytes;

  private FolderImage() {}

  /** Of a folder or a single executable, which may be a link. Links within it are not followed. */
  static FolderImage of(Path service) throws IOException {
    FolderImage image = new FolderImage();
    Path real = service.toRealPath();
    // Access by descriptor keeps the owner of a subfolder from replacing it with a link meanwhile.
    try (DirectoryStream<Path> parent = Files.newDirectoryStream(real.resolveSibling(""))) {
      image.read((SecureDirectoryStream<Path>) parent, real, service.getFileName());
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return image;
  }

  int bytes() {
    return bytes;
  }

  private void read(SecureDirectoryStream<Path> parent, Path path, Path name) throws IOException {
    Path entry = path.getFileName();
    try {
      PosixFileAttributes attributes =
          parent
              .getFileAttributeView(entry, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
              .readAttributes();
      if (attributes.isSymbolicLink()) {
        items.add(
            new Item(
                name,
                attributes,
                Files.readSymbolicLink(path).toString().getBytes(StandardCharsets.UTF_8)));
      } else if (attributes.isDirectory()) {
        items.add(new Item(name, attributes, new byte[0]));
        try (SecureDirectoryStream<Path> folder =
            parent.newDirectoryStream(entry, LinkOption.NOFOLLOW_LINKS)) {
          readEntries(folder, name);
        }
      } else if (attributes.isRegularFile()
          && attributes.size() <= Math.min(MAX_FILE_BYTES, MAX_BYTES - bytes)) {
        try (InputStream in =
            Channels.newInputStream(
                parent.newByteChannel(
                    entry, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)))) {
          byte[] content = in.readNBytes((int) attributes.size());
          bytes += content.length;
          items.add(new Item(name, attributes, content));
        }
      }
    } catch (NoSuchFileException | AccessDeniedException _) {
      // It is gone, or closed to the daemon and so to its scripts.
    }
  }

  /** Subfolders are last, so that their files cannot displace the scripts. */
  private void readEntries(SecureDirectoryStream<Path> folder, Path name) throws IOException {
    List<Path> subfolders = new ArrayList<>();
    for (Path path : folder) {
      if (++seen > MAX_ENTRIES) {
        break;
      } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        subfolders.add(path);
      } else {
        read(folder, path, name.resolve(path.getFileName()));
      }
    }
    for (Path path : subfolders) {
      read(folder, path, name.resolve(path.getFileName()));
    }
  }

  /** Into a folder that no other user can enter yet. */
  void writeInto(Path folder) throws IOException {
    for (Item item : items) {
      Path path = folder.resolve(item.name());
      if (item.attributes().isSymbolicLink()) {
        Files.createSymbolicLink(path, Path.of(new String(item.content(), StandardCharsets.UTF_8)));
        continue;
      } else if (item.attributes().isDirectory()) {
        Files.createDirectory(path);
      } else {
        Files.write(path, item.content());
      }
      PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
      view.setPermissions(item.attributes().permissions());
      if (Files.getAttribute(path, "unix:uid").equals(0)) {
        view.setGroup(item.attributes().group());
        view.setOwner(item.attributes().owner());
      }
    }
  }
}
