package dev.koi.config;

import dev.koi.config.file.DurableFiles;
import dev.koi.core.name.NodeName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The name under which a node without {@code node.name} has run. It is a file in the state folder,
 * so that the node keeps its name when its host is renamed.
 */
public final class KeptName {

  private KeptName() {}

  /** The node's name: the configured one, else the kept one, else the host's. */
  public static NodeName resolve(Configuration.Node node) throws IOException {
    NodeName name = node.name() == null ? read(node) : node.name();
    return name == null ? HostName.read() : name;
  }

  /** Returns null if there is none, or if the state folder is closed to this user. */
  public static @Nullable NodeName read(Configuration.Node node) throws IOException {
    Path file = file(node);
    String text =
        Files.isReadable(file) ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : "";
    return NodeName.isLegal(text) ? new NodeName(text) : null;
  }

  /** Records the name under which the node now runs. */
  public static void update(Configuration.Node node, NodeName name) throws IOException {
    if (node.name() != null) {
      Files.deleteIfExists(file(node));
    } else if (!name.equals(read(node))) {
      DurableFiles.write(file(node), name + "\n", DurableFiles.PUBLIC);
    }
  }

  private static Path file(Configuration.Node node) {
    return Path.of(node.stateDir(), "name");
  }
}
