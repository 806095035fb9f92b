package dev.koi.node.install;

import dev.koi.services.FolderScan;
import dev.koi.services.ServiceMarker;
import dev.koi.services.TemplateStamp;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.template.InstalledScripts;
import dev.koi.services.template.NewService;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Which files of an existing folder are written and dropped, by their names below it. */
final class FileChanges {

  final Path folder;
  final Set<String> written = new TreeSet<>();

  /** What koi wrote earlier and no longer wants. None lies behind a link. */
  final Set<String> dropped = new TreeSet<>();

  /** What is as koi wrote it. Of any other file a copy is kept. */
  final Set<String> unedited = new TreeSet<>();

  /** What is deleted first and in this order, because a file and a folder replace each other. */
  final Set<String> obstacles = new LinkedHashSet<>();

  /** The stamp that is written; null if the present one stays, or none is needed. */
  @Nullable TemplateStamp nextStamp;

  private FileChanges(Path folder) {
    this.folder = folder;
  }

  static FileChanges ofRemoved(InstalledService installed) throws IOException {
    FileChanges changes = new FileChanges(installed.path());
    changes.dropFilesOf(installed, true);
    return changes;
  }

  /**
   * For a service whose folder exists.
   *
   * @param installed null if the folder is what a removed service has left
   * @throws TemplateException if something that koi did not write is in the way
   */
  static FileChanges of(Path folder, @Nullable InstalledService installed, RenderedService wanted)
      throws TemplateException, IOException {
    FileChanges changes = new FileChanges(folder);
    boolean otherTemplate = installed == null || !installed.template().equals(wanted.template());
    if (installed != null) {
      changes.dropFilesOf(installed, otherTemplate);
    }
    changes.written.addAll(wanted.files().keySet());
    NewService templated = wanted.templated();
    if (templated != null && otherTemplate) {
      changes.writeFilesOf(templated.template());
    } else if (templated != null) {
      changes.exchangeActions(templated.template());
    }
    if (changes.nextStamp != null) {
      changes.written.add(TemplateStamp.FILE_NAME);
    }
    for (Map.Entry<String, String> password : wanted.passwords().entrySet()) {
      // A password that the user has changed stays. An equal one may have a new owner.
      Path file = folder.resolve(password.getKey());
      if (!Files.exists(file)
          || changes.dropped.contains(password.getKey())
          || RenderedService.hasContent(file, password.getValue())) {
        changes.written.add(password.getKey());
      }
    }
    changes.dropped.removeAll(changes.written);
    for (String name : changes.written) {
      changes.makeRoomFor(name);
    }
    changes.dropped.removeAll(changes.obstacles);
    return changes;
  }

  private void writeFilesOf(Template wanted) {
    Template template = wanted.yieldingTo(name -> exists(name) && !dropped.contains(name));
    written.addAll(template.fileNames());
    nextStamp = template.stamp();
  }

  /**
   * Drops the actions that the definition's files now replace, and writes those that they no longer
   * do. Beside the scripts of another release an action might not work, so a refresh brings it.
   */
  private void exchangeActions(Template wanted) throws TemplateException, IOException {
    InstalledScripts present = InstalledScripts.in(folder);
    Map<String, String> hashes = new TreeMap<>(present.stamp().hashes());
    for (String name : present.template().yielding()) {
      if (!wanted.fileNames().contains(name) && !present.own().contains(name)) {
        hashes.remove(name);
        dropped.add(name);
        if (present.stamp().matches(folder, name) || Files.isSymbolicLink(folder.resolve(name))) {
          unedited.add(name);
        }
      }
    }
    for (String name : present.own()) {
      if (wanted.fileNames().contains(name)
          && dropped.contains(name)
          && present.isOfThisRelease()) {
        written.add(name);
        hashes.compute(name, (_, _) -> wanted.stamp().hashes().get(name)); // a link has none
      }
    }
    if (!hashes.equals(present.stamp().hashes())) {
      nextStamp = new TemplateStamp(wanted.name(), hashes);
      unedited.add(TemplateStamp.FILE_NAME);
    }
  }

  private boolean exists(String name) {
    return Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS);
  }

  private void dropFilesOf(InstalledService installed, boolean withTemplate) throws IOException {
    ServiceMarker marker = Objects.requireNonNull(installed.marker());
    dropped.addAll(marker.files().keySet());
    unedited.addAll(dropped);
    marker.editedIn(folder).forEach(unedited::remove);
    TemplateStamp stamp = withTemplate ? TemplateStamp.read(folder).orElse(null) : null;
    if (stamp != null) {
      unedited.add(TemplateStamp.FILE_NAME);
      for (Path file : FolderScan.list(folder)) {
        String name = file.getFileName().toString();
        if (Files.isSymbolicLink(file)
            ? stamp.hashes().containsKey(Files.readSymbolicLink(file).toString())
            : stamp.matches(folder, name)) {
          unedited.add(name);
        } else if (stamp.hashes().containsKey(name)) {
          dropped.add(name);
        }
      }
    }
    dropped.addAll(unedited);
    dropped.removeIf(name ->
        firstNonFolder(name) != null
            || Files.isDirectory(folder.resolve(name), LinkOption.NOFOLLOW_LINKS));
  }

  /** The file or link that stands where this name needs a folder; null if none does. */
  private @Nullable String firstNonFolder(String name) {
    for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
      Path above = folder.resolve(name.substring(0, end));
      if (Files.exists(above, LinkOption.NOFOLLOW_LINKS)
          && !Files.isDirectory(above, LinkOption.NOFOLLOW_LINKS)) {
        return name.substring(0, end);
      }
    }
    return null;
  }

  private void makeRoomFor(String name) throws TemplateException, IOException {
    String above = firstNonFolder(name);
    if (above != null) {
      clear(above, name);
    } else if (Files.isDirectory(folder.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
      clear(name, name);
    }
  }

  private void clear(String obstacle, String wanted) throws TemplateException, IOException {
    Path path = folder.resolve(obstacle);
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path inside : FolderScan.list(path)) {
        clear(obstacle + "/" + inside.getFileName(), wanted);
      }
    } else if (!dropped.contains(obstacle) || !unedited.contains(obstacle)) {
      throw new TemplateException(
          "%s is in the way of %s, and is not as koi wrote it; move it away"
              .formatted(path, wanted));
    }
    obstacles.add(obstacle);
  }

  /** Whether a file of this name replaces nothing once the obstacles are gone. */
  boolean isCleared(String name) {
    return obstacles.stream().anyMatch(Path.of(name)::startsWith);
  }
}
