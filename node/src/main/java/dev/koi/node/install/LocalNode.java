package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.DefinedSettings;
import dev.koi.config.GroupConfig;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.node.port.Reread;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.template.ServicePlanner;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * This node, as the installation of a definition needs it.
 *
 * @param files of its koi.conf
 * @param running what its daemon goes by
 * @param environment the daemon's, with {@code KOI_CALLED} for the templates that call koi
 * @param guard koi-guard; null if it is not installed
 */
record LocalNode(
    List<Path> files, Reread.Fresh running, Map<String, String> environment, @Nullable Path guard) {

  NodeName name() {
    return running.name();
  }

  Path copyFolder() {
    return DefinedSettings.folder(files).toAbsolutePath();
  }

  ServicePlanner planner(Configuration configuration) {
    return new ServicePlanner(
        new GroupFolders(configuration, name()), files.getFirst(), environment);
  }

  /** The folders of the groups of services that this node runs with that configuration. */
  SortedMap<GroupName, Path> folders(Configuration configuration) {
    SortedMap<GroupName, Path> folders = new TreeMap<>();
    new GroupFolders(configuration, name())
        .all()
        .forEach((group, folder) -> folders.put(new GroupName(group), folder.normalize()));
    folders
        .keySet()
        .removeIf(group -> {
          GroupConfig section = configuration.groups().sections().get(group);
          return !configuration.node().runner()
              || (section != null && !section.spec().allows(name()));
        });
    return folders;
  }
}
