package dev.koi.drivers.kit.io;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The mounts that this process sees, also bind mounts, which {@link Disk#device} does not show. */
public final class MountTable {
  private record Mount(String parent, String point) {
    boolean hides(Mount other) {
      return parent.equals(other.parent) && other.point.startsWith(point + "/");
    }
  }

  private final List<Mount> mounts;

  MountTable(String mountinfo) {
    mounts =
        Stream.of(mountinfo.split("\n", 0))
            .map(line -> line.split(" ", 6))
            .filter(fields -> fields.length == 6)
            .map(fields -> new Mount(fields[1], fields[4]))
            .toList();
  }

  public static MountTable read() {
    return new MountTable(Disk.read(Path.of("/proc/self/mountinfo")));
  }

  /** The path is absolute, and has no symbolic links. */
  public boolean isMountPoint(Path path) {
    String point =
        path.toString()
            .replace("\\", "\\134")
            .replace(" ", "\\040")
            .replace("\t", "\\011")
            .replace("\n", "\\012");
    return mounts.stream()
        .filter(mount -> mount.point().equals(point))
        .anyMatch(mount -> mounts.stream().noneMatch(other -> other.hides(mount)));
  }
}
