package dev.koi.cli.keepalived;

import dev.koi.core.name.NodeName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keepalived.conf of a node.
 *
 * @param node its name in koi; empty if one file stands for all nodes
 * @param id what conditions such as {@code @lb1} are compared with
 * @param guessed whether the name was taken from a path or from conditions
 * @param installedIn the folder that the file has on its own node, as far as that is known
 */
public record NodeFile(String node, String id, Path file, boolean guessed, Path installedIn) {

  static final String USUAL_FOLDER = "/etc/keepalived/";

  private static final Pattern NAMED = Pattern.compile("(?s)([\\w.-]{1,64})(?:@([^=/]+))?=(.+)");

  NodeFile(String node, String id, Path file, boolean guessed) {
    this(node, id, file, guessed, folderOf(file));
  }

  /** Reads arguments of the form {@code [NODE[@ID]=]FILE}. */
  public static List<NodeFile> of(List<String> arguments) throws ImportException {
    List<NodeFile> nodes = new ArrayList<>();
    for (String argument : arguments) {
      Matcher named = NAMED.matcher(argument);
      if (named.matches() && !Files.exists(Path.of(argument))) {
        String id = named.group(2) == null ? shortName(named.group(1)) : named.group(2);
        nodes.add(new NodeFile(named.group(1), id, Path.of(named.group(3)), false));
      } else if (arguments.size() == 1) {
        return byConditions(new NodeFile("", "", Path.of(argument), false));
      } else {
        String name = nameIn(Path.of(argument));
        nodes.add(new NodeFile(name, shortName(name), Path.of(argument), true));
      }
    }
    Set<String> names = new HashSet<>();
    for (NodeFile each : nodes) {
      if (!NodeName.isLegal(each.node()) || !names.add(each.node())) {
        throw new ImportException(
            "cannot tell which node %s is for; give each node once, as NODE=%1$s"
                .formatted(each.file()));
      }
    }
    // Beside the installed file of one node, the others are copies of the same folder.
    Path usual = Path.of(USUAL_FOLDER);
    if (nodes.stream().anyMatch(each -> each.installedIn().equals(usual))) {
      nodes.replaceAll(each -> new NodeFile(each.node, each.id, each.file, each.guessed, usual));
    }
    return nodes;
  }

  /** The folder that this file, or one that it includes, has on the node. */
  Path installedFolderOf(Path read) {
    Path top = folderOf(file);
    Path folder = folderOf(read);
    return folder.startsWith(top) ? installedIn.resolve(top.relativize(folder)) : folder;
  }

  private static Path folderOf(Path file) {
    return file.toAbsolutePath().normalize().resolveSibling("");
  }

  private static List<NodeFile> byConditions(NodeFile only) throws ImportException {
    Preprocessor preprocessor = new Preprocessor(only, new Findings());
    preprocessor.read();
    List<String> hosts = preprocessor.hosts().stream().filter(NodeName::isLegal).toList();
    if (hosts.size() == 1) {
      throw new ImportException(
          "%s has lines for the host %s only; name every node, as in: %2$s=%1$s OTHER=%1$s"
              .formatted(only.file(), hosts.getFirst()));
    }
    return hosts.isEmpty()
        ? List.of(only)
        : hosts.stream().map(host -> new NodeFile(host, host, only.file(), true)).toList();
  }

  /** lb1 for lb1.conf, keepalived-lb1.conf, keepalived.conf.lb1 and lb1/etc/keepalived.conf. */
  private static String nameIn(Path file) {
    for (int i = file.getNameCount() - 1; i >= 0; i--) {
      String name =
          file.getName(i)
              .toString()
              .replaceAll("keepalived|\\.conf\\b|^etc$", "")
              .replaceAll("^[._-]+|[._-]+$", "");
      if (!name.isEmpty()) {
        return name;
      }
    }
    return "";
  }

  private static String shortName(String host) {
    return host.split("\\.", 2)[0];
  }
}
