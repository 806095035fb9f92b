package dev.koi.config;

import dev.koi.config.info.Position;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks at the folders that a configuration names for this node. It blocks. */
final class ConfiguredFolders {

  /** What a group's folder holds. */
  enum Content {
    /** This node does not run the group. */
    UNUSED,
    MISSING,
    EMPTY,
    SOMETHING,
  }

  private final Walk walk;
  private final Configuration configuration;
  private final Problems problems;
  private final Set<Path> used;

  ConfiguredFolders(Walk walk, Configuration configuration, Problems problems) {
    this.walk = walk;
    this.configuration = configuration;
    this.problems = problems;
    this.used =
        configuration.groups().sections().values().stream()
            .map(group -> Path.of(group.folder()))
            .collect(Collectors.toSet());
  }

  /**
   * Reports the folders that do not exist. A default one may be missing, since {@code koi service
   * add} makes it.
   *
   * @param self null: unknown
   */
  Map<GroupName, Content> check(@Nullable NodeName self) {
    Map<GroupName, Content> contents = new HashMap<>();
    boolean runner = configuration.node().runner();
    if (runner) {
      Configuration.Service service = configuration.service();
      Written flat = walk.ofDefault().written(GroupKeys.FOLDER);
      if (configuration.groups().named().isEmpty()) { // else the node may well run no default
        requireWritten(flat == null ? walk.values().written(ServiceSettings.FOLDER) : flat);
      }
      if (!service.workingDir().equals(service.folder())) {
        requireWritten(walk.values().written(ServiceSettings.WORKINGDIR));
      }
      requireWritten(walk.values().written(GroupKeys.PACKAGE_FOLDER));
      boolean missing = Files.notExists(Path.of(service.folder()));
      contents.put(GroupName.DEFAULT, missing ? Content.MISSING : Content.SOMETHING);
    }
    walk.groups()
        .forEach((name, section) -> {
          GroupConfig group = configuration.groups().sections().get(name);
          if (group == null || name.equals(GroupName.DEFAULT)) {
            return;
          }
          boolean here =
              runner && (self == null ? group.runners().isEmpty() : group.spec().allows(self));
          contents.put(name, here ? check(name, group, section) : Content.UNUSED);
        });
    return contents;
  }

  private Content check(GroupName name, GroupConfig group, Walk.Group section) {
    Path folder = Path.of(group.folder());
    Written written = section.values().written(GroupKeys.FOLDER);
    if (Files.notExists(folder)) {
      if (written != null && DefinedSettings.isDefined(written.valueAt())) {
        return Content.EMPTY; // it is made when the definition is installed
      }
      String start = "group." + name + ".folder";
      if (written != null) {
        missing(written.valueAt(), start, folder);
      } else if (group.type() == GroupSpec.Type.SCRIPT) {
        // A folder with scripts that no group uses shows what the group is called.
        similar(folder)
            .filter(other -> !entries(other).isEmpty())
            .map(other -> other.getFileName().toString())
            .filter(other -> !Closest.differInDigitsOnly(other, name.text()))
            .ifPresent(other ->
                problems.warning(
                    section.at(),
                    "%s: %s does not exist; did you mean group %s? If not, create the folder"
                        .formatted(start, folder, other),
                    Suspicion.GROUP_SLIP));
      }
      return Content.MISSING;
    }
    boolean empty =
        group.type() == GroupSpec.Type.PACKAGE
            ? Files.notExists(folder.resolve(name.text()))
            : Files.isReadable(folder) && entries(folder).isEmpty();
    return empty ? Content.EMPTY : Content.SOMETHING;
  }

  private void requireWritten(@Nullable Written folder) {
    if (folder != null
        && !folder.value().equals(folder.setting().preset())
        && Files.notExists(Path.of(folder.value()))) {
      missing(folder.valueAt(), folder.fullName(), Path.of(folder.value()));
    }
  }

  private void missing(Position at, String key, Path folder) {
    String advice =
        similar(folder)
            .map(other -> "did you mean " + other + "?")
            .orElse("correct the name, or create the folder");
    // A relative path starts at the daemon's working directory, which `koi config check` lacks.
    Suspicion suspicion = folder.isAbsolute() ? Suspicion.SLIP : Suspicion.POSSIBLE;
    problems.warning(at, key + ": " + folder + " does not exist; " + advice, suspicion);
  }

  private Optional<Path> similar(Path folder) {
    Path parent = folder.getParent();
    if (parent == null) {
      return Optional.empty();
    }
    Stream<String> others =
        entries(parent).stream().filter(name -> !used.contains(parent.resolve(name)));
    return Closest.to(folder.getFileName().toString(), others).map(parent::resolve);
  }

  /** Empty if it cannot be listed: they only serve for hints. */
  private static List<String> entries(Path folder) {
    String[] names = new File(folder.toString()).list();
    return names == null ? List.of() : Stream.of(names).sorted().toList();
  }
}
