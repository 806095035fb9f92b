package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.plan.SettingsRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The folders in the data directory that the server ignores or cannot use. */
public record OtherFolders(Instance db) {
  /** It belongs to root if the data directory is a mount point. */
  static final String LOST_AND_FOUND = "lost+found";

  public static final String ADVICE =
      "move it away or add it to ignore_db_dirs, or change its owner if it holds a database";

  /** The names in the administrator's ignore_db_dirs. mariadb-backup does not copy them. */
  List<String> ignored() {
    List<String> names = new ArrayList<>(new Configuration(db).sourceOptions().ignoredFolders());
    names.addAll(SettingsRules.settings(db.call()).ignoredFolders());
    return names;
  }

  /** Names a folder that could hold a schema, and that mariadb-backup cannot copy. */
  public Optional<String> unreadable() {
    return first(Files::isReadable, "read");
  }

  public void requireReadable() {
    unreadable().ifPresent(this::refuse);
  }

  /** Only who may write to a folder can move it. Call this before a server stops for a copy. */
  public void requireMovable() {
    first(each -> Files.isWritable(each) || Files.isSymbolicLink(each), "move")
        .ifPresent(this::refuse);
  }

  private Optional<String> first(Predicate<Path> isAllowed, String verb) {
    return Disk.list(db.data()).stream()
        .filter(each -> !Disk.name(each).startsWith(".") && !each.endsWith(LOST_AND_FOUND))
        .filter(each -> !isAllowed.test(each) && Files.isDirectory(each))
        .filter(each -> !ignored().contains(Disk.name(each)))
        .findFirst()
        .map(folder -> "%s cannot %s %s".formatted(Processes.user(), verb, folder));
  }

  private void refuse(String cause) {
    throw new Failure("On %s, %s: %s.".formatted(db.call().node(), cause, ADVICE));
  }
}
