package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Space and inodes that a start, a promotion or a change of the role frees, so that they work on a
 * full disk. Both are less than a disk with room has, so a released reserve is not taken again at
 * once.
 */
public final class Reserve {
  private static final int INODES = 96;

  private final Instance pg;
  private final Path space;
  private final Path inodes;

  public Reserve(Instance pg) {
    this.pg = pg;
    space = pg.state("reserve");
    inodes = pg.state("reserve.inodes");
  }

  public void keep() {
    if (!Files.exists(space)) {
      Disk.write(space, ""); // it stays empty where the file system cannot allocate
      new Command(pg.call(), "fallocate", "-l", "48MiB", space).run();
    }
    if (!Files.exists(inodes.resolve("1"))) {
      Disk.makeFolder(inodes);
      for (int number = INODES; number > 0; number--) {
        Disk.write(inodes.resolve(Integer.toString(number)), "");
      }
    }
  }

  public void release() {
    Disk.delete(space);
    Disk.list(inodes).forEach(Disk::delete);
  }
}
