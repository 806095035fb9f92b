package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.MountTable;
import dev.koi.drivers.kit.io.Processes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The folders in the data directory that hold no schema, or that the server's user cannot use. */
public record OtherFolders(Instance db) {
  /** It belongs to root if the data directory is a mount point. */
  static final String LOST_AND_FOUND = "lost+found";

  /** A copy of a schema's files also fails mariadb-backup once it is readable. */
  public static final String ADVICE =
      "move it out of the data directory; only if it is a schema in use, give it and its files to"
          + " the server's user instead";

  public String ignoredByRunningServer() {
    try (Connection session = new Server(db).connect()) {
      return session.row("SELECT @@ignore_db_dirs AS ignored").text("ignored");
    }
  }

  public void requireReadable(Supplier<String> ignored) {
    unreadable(ignored).ifPresent(cause -> refuse(cause, ADVICE));
  }

  /**
   * Names a folder that makes mariadb-backup fail.
   *
   * @param ignored the server's ignore_db_dirs, which the tool splits at commas and skips
   */
  public Optional<String> unreadable(Supplier<String> ignored) {
    return folders()
        .filter(each -> !Files.isReadable(each))
        .filter(each -> !List.of(ignored.get().split(",", -1)).contains(Disk.name(each)))
        .findFirst()
        .map(folder -> Processes.user() + " cannot read " + folder);
  }

  /**
   * The names of those that stay in place when this copy replaces the data. No copy has their
   * files, so they must not expire. The server's own folders, such as #rocksdb, are replaced.
   */
  List<String> staying(Path copy) {
    return folders().filter(each -> stays(each, copy)).map(Disk::name).toList();
  }

  /**
   * Only who may write to a folder can move it, and nobody can move a mount point. If the copy is
   * not made yet, this finds the folders that any copy would replace.
   */
  public void requireMovable(Path copy) {
    MountTable mounts = MountTable.read();
    for (Path folder : folders().filter(each -> !Files.isSymbolicLink(each)).toList()) {
      if (mounts.isMountPoint(Disk.real(folder)) && !stays(folder, copy)) {
        refuse(
            folder + " is a mount point, which a copy cannot replace",
            "while the server is stopped, replace the mount by a folder with the same files");
      }
      if (!Files.isWritable(folder) && !stays(folder, copy)) {
        refuse(Processes.user() + " cannot move " + folder, ADVICE);
      }
    }
  }

  private static boolean stays(Path folder, Path copy) {
    return !Disk.name(folder).startsWith("#")
        && !DataDirectory.SYSTEM_FOLDERS.contains(Disk.name(folder))
        && !DataDirectory.isSchema(folder)
        && !DataDirectory.isSchema(copy.resolve(Disk.name(folder)));
  }

  private Stream<Path> folders() {
    return Disk.list(db.data()).stream()
        .filter(each -> !Disk.name(each).startsWith(".") && !each.endsWith(LOST_AND_FOUND))
        .filter(Files::isDirectory);
  }

  private void refuse(String cause, String advice) {
    throw new Failure("On %s, %s: %s.".formatted(db.call().node(), cause, advice));
  }
}
