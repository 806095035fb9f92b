package dev.koi.services.template;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.services.FolderScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Where the services of each group are on this node, according to its configuration. */
public record GroupFolders(Configuration configuration, NodeName node) {

  /** The folder of each group of services, {@code default} first. */
  public Map<String, Path> all() {
    Map<String, Path> folders = new LinkedHashMap<>();
    folders.put(
        GroupName.DEFAULT.text(), Path.of(configuration.service().folder()).toAbsolutePath());
    configuration
        .groups()
        .named()
        .forEach((name, group) -> {
          if (group.type() == GroupSpec.Type.SCRIPT) {
            folders.put(name.text(), Path.of(group.folder()).toAbsolutePath());
          }
        });
    return folders;
  }

  /** The folder of one group. */
  public Path of(String group) throws TemplateException {
    if (!GroupName.isLegal(group)) {
      throw new TemplateException("'" + group + "' is not a group's name.");
    }
    Path folder = all().get(group);
    if (folder != null) {
      return folder;
    }
    if (configuration.groups().named().containsKey(new GroupName(group))) {
      throw new TemplateException(
          "The group " + group + " has no services: its type is not script.");
    }
    throw new TemplateException(
        ("The configuration has no group %1$s. Declare it with `koi config set group.%1$s.type"
                + " script`, then `koi reconfigure` if koinode runs.")
            .formatted(group));
  }

  /** The services of a group, by priority. */
  public List<FolderScan.Service> services(String group) throws TemplateException, IOException {
    Path folder = of(group);
    return Files.notExists(folder)
        ? List.of()
        : FolderScan.of(folder).services().stream()
            .sorted(
                Comparator.comparing(
                    FolderScan.Service::priority, Comparator.nullsLast(Comparator.naturalOrder())))
            .toList();
  }

  /** Refuses a group that this node never runs. */
  void requireRunner(String group) throws TemplateException {
    if (!configuration.node().runner()) {
      throw new TemplateException(
          "Node %s runs no services. A witness needs none; otherwise run `koi config set node.runner true`."
              .formatted(node));
    }
    GroupConfig section = configuration.groups().sections().get(new GroupName(group));
    if (section != null && !section.spec().allows(node)) {
      throw new TemplateException(
          "Node %s is not among the runners of group %s, so it needs no service for it."
              .formatted(node, group));
    }
  }

  /** The group's class as koi.conf spells it. */
  String groupClass(String group) {
    GroupConfig section = configuration.groups().sections().get(new GroupName(group));
    return (section == null ? configuration.time().lease() : section.lease()).kind().word();
  }
}
