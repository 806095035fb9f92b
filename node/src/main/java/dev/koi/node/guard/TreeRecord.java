package dev.koi.node.guard;

import dev.koi.core.name.GroupName;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file in the state folder that names the cgroup of this node's process trees. The name of that
 * cgroup is random, so without this file a daemon that has lost its run folder could not find what
 * the run before has left (SAFETY R7). The file is not synced, because no cgroup outlasts a reboot.
 */
public final class TreeRecord {

  private static final String PREFIX = "koi-";

  private final Path stateDir;
  private final Path file;

  public TreeRecord(Path stateDir) {
    this.stateDir = stateDir;
    this.file = stateDir.resolve("cgroup");
  }

  /** Records the folder of the trees, which is null without cgroup v2. */
  public void update(@Nullable Path folder) throws IOException {
    if (folder == null) {
      return;
    }
    List<String> wanted = List.of(owner(), folder.toString());
    if (!wanted.equals(lines())) {
      Cells.replace(file, (String.join("\n", wanted) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** The recorded trees, or null if there are none or they no longer exist. */
  @Nullable Trees read() throws IOException {
    List<String> lines = lines();
    if (lines.size() != 2 || !lines.getFirst().equals(owner())) {
      return null;
    }
    String folder = lines.getLast();
    String name = folder.substring(folder.lastIndexOf('/') + 1);
    return name.startsWith(PREFIX) && new File(folder, "cgroup.kill").exists()
        ? new Trees(name.substring(PREFIX.length()), folder, 0)
        : null;
  }

  /** The groups that have a frozen tree. */
  static SortedSet<GroupName> frozenGroups(Trees trees) throws IOException {
    SortedSet<GroupName> groups = new TreeSet<>();
    for (Path group : subfolders(Path.of(trees.folder()))) {
      String name = group.getFileName().toString();
      for (Path tree : subfolders(group)) {
        if (GroupName.isLegal(name) && isFrozen(tree)) {
          groups.add(new GroupName(name));
        }
      }
    }
    return groups;
  }

  private static boolean isFrozen(Path tree) throws IOException {
    try {
      return Files.readString(tree.resolve("cgroup.freeze")).startsWith("1");
    } catch (NoSuchFileException _) {
      return false; // The launcher of the run before removes empty trees when it ends.
    }
  }

  private static List<Path> subfolders(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.filter(Files::isDirectory).toList();
    } catch (NoSuchFileException _) {
      return List.of(); // as in isFrozen
    }
  }

  /** A copy of the state folder must not lead a second daemon to the processes of the first. */
  private String owner() throws IOException {
    return Files.getAttribute(stateDir, "unix:dev")
        + " "
        + Files.getAttribute(stateDir, "unix:ino");
  }

  private List<String> lines() throws IOException {
    return Files.exists(file)
        ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList()
        : List.of();
  }
}
