package dev.koi.node.install;

import dev.koi.config.file.DurableFiles;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.services.FolderScan;
import dev.koi.services.template.TemplateException;
import dev.koi.services.units.ServiceUnits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Where the folder of a service goes when it is handed back, with the report of that. It is beside
 * koi's own folder, because the service still needs its files when that is deleted.
 */
final class KeptFolder {
  private static final int MAX_TEXT_BYTES = 256 * 1024;

  private final Path base;
  private final String unit;

  KeptFolder(LocalNode node, GroupName group, ServiceName service) {
    Path own = node.files().getFirst().toAbsolutePath().normalize().resolveSibling("");
    Path root =
        own.getParent() != null && Files.isWritable(own.getParent())
            ? Path.of(own + "-handed-back")
            : own.resolve("handed-back");
    this.base = root.resolve(group.text()).resolve(service.text());
    this.unit = ServiceUnits.standalone(group, service);
  }

  /** The name of the unit that a hand-back writes if the service has none. */
  String unit() {
    return unit;
  }

  Path report() {
    return Path.of(base + ".report");
  }

  /** An old file or a rollback would otherwise stop a service that runs by itself. */
  void refuseIfHandedBack() throws TemplateException {
    if (Files.exists(report())) {
      throw new TemplateException(
          "it was handed back, and may run without koi. Leave it out of the definition; or, to put"
              + " it under koi again, delete "
              + report());
    }
  }

  /** A name that no earlier hand-back has used, apart from a failed attempt with this folder. */
  Path placeFor(Path folder) throws IOException {
    Path place = base;
    for (int number = 2; Files.exists(place) && !Files.isSameFile(place, folder); number++) {
      place = Path.of(base + "." + number);
    }
    return place;
  }

  /** Makes the later paths valid while koi can still go on with the service. */
  static void link(Path folder, Path place) throws IOException {
    DurableFiles.makeFolders(place.resolveSibling(""));
    Files.deleteIfExists(place);
    Files.createSymbolicLink(place, folder.toRealPath());
  }

  /** Takes the service out of its group. */
  static void move(Path folder, Path place) throws IOException, TemplateException {
    if (Files.isSymbolicLink(folder)) {
      Files.delete(folder);
    } else {
      Files.delete(place);
      // Unlike Files.move, mv takes a tree with its owners to another file system.
      HandBack.run(List.of("mv", "-T", folder.toString(), place.toString()));
    }
    DurableFiles.sync(place.resolveSibling(""));
    DurableFiles.sync(folder.resolveSibling(""));
    replacePaths(place, folder + "/", place + "/");
  }

  /** In text files. Another user could replace what is in their own folder, so that is left out. */
  private static void replacePaths(Path entry, String old, String now) throws IOException {
    if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
      int mode = (Integer) Files.getAttribute(entry, "unix:mode");
      if (Files.getOwner(entry).equals(Files.getOwner(entry.resolveSibling("")))
          && (mode & 0022) == 0) {
        for (Path inner : FolderScan.list(entry)) {
          replacePaths(inner, old, now);
        }
      }
    } else if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)
        && Files.isWritable(entry)
        && Files.size(entry) <= MAX_TEXT_BYTES) {
      String text = new String(Files.readAllBytes(entry), StandardCharsets.UTF_8);
      if (text.contains(old) && text.chars().noneMatch(c -> c == 0 || c == 0xFFFD)) {
        Files.writeString(
            entry,
            text.replace(old, now),
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.SYNC);
      }
    }
  }
}
