package dev.koi.config.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Who can change where a path leads. Root must follow no link from the first part on that another
 * user can change.
 *
 * @param path with the links before that part resolved
 * @param foreign that part; null if only root can change the path, or if this process is not root's
 */
public record PathOwners(Path path, @Nullable Path foreign) {

  private static final int MAX_LINKS = 40;
  private static final int GROUP_WRITE = 0020;
  private static final int OTHERS_WRITE = 0002;
  private static final int STICKY = 01000;

  /** The path need not exist. */
  public static PathOwners of(Path path) throws IOException {
    Deque<Path> rest = new ArrayDeque<>();
    path.toAbsolutePath().forEach(rest::add);
    Path at = Path.of("/");
    Path foreign = null;
    int links = 0;
    boolean root = isRoot();
    while (!rest.isEmpty()) {
      Path next = at.resolve(rest.remove()).normalize();
      foreign = root && foreign == null && isForeign(at, next) ? at : foreign;
      if (foreign == null && Files.isSymbolicLink(next)) {
        if (++links > MAX_LINKS) {
          throw new IOException(path + " passes too many symbolic links");
        }
        Path target = Files.readSymbolicLink(next);
        for (int index = target.getNameCount() - 1; index >= 0; index--) {
          rest.addFirst(target.getName(index));
        }
        at = target.isAbsolute() ? Path.of("/") : at;
      } else {
        at = next;
      }
    }
    return new PathOwners(at, root && foreign == null && isForeign(at, null) ? at : foreign);
  }

  /** Such as "user postgres can change /var/lib/postgresql"; null if nobody else can. */
  public @Nullable String exposure() throws IOException {
    if (foreign == null) {
      return null;
    }
    // In a folder such as /tmp, the entry's owner is the one to name.
    boolean sticky = (attribute(foreign, "mode") & STICKY) != 0 && !foreign.equals(path);
    Path entry = sticky ? foreign.resolve(path.getName(foreign.getNameCount())) : foreign;
    return !Files.exists(entry, LinkOption.NOFOLLOW_LINKS) || isRoots(entry)
        ? "other users can change " + foreign
        : "user "
            + Files.getOwner(entry, LinkOption.NOFOLLOW_LINKS).getName()
            + " can change "
            + entry;
  }

  /** The path, unless it passes a link that another user may have made. */
  public Path withoutLinks() throws IOException {
    for (Path part = path; part != null; part = part.getParent()) {
      if (Files.isSymbolicLink(part)) {
        throw new IOException(
            part + " is a symbolic link, and " + exposure() + "; give the real path");
      }
    }
    return path;
  }

  /** Whether this process runs as root. */
  public static boolean isRoot() throws IOException {
    return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid") == 0;
  }

  private static boolean isForeign(Path part, @Nullable Path entry) throws IOException {
    if (!Files.exists(part, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    int mode = attribute(part, "mode");
    boolean shared =
        (mode & OTHERS_WRITE) != 0 || ((mode & GROUP_WRITE) != 0 && attribute(part, "gid") != 0);
    boolean kept =
        (mode & STICKY) != 0
            && entry != null
            && Files.exists(entry, LinkOption.NOFOLLOW_LINKS)
            && isRoots(entry);
    return !isRoots(part) || (shared && !kept);
  }

  /** In a user namespace, the root of the machine has another number. */
  private static boolean isRoots(Path part) throws IOException {
    int owner = attribute(part, "uid");
    return owner == 0 || owner == attribute(Path.of("/"), "uid");
  }

  private static int attribute(Path part, String name) throws IOException {
    return (Integer) Files.getAttribute(part, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
  }
}
