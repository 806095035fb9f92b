package dev.koi.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Where the optional module {@code etcd} is: in the folder that the launcher names. */
public final class EtcdInstallation {

  public static final String PROPERTY = "koi.etcd";

  private EtcdInstallation() {}

  /**
   * The module's jars.
   *
   * @throws IOException if it is not installed; the message says what to do
   */
  public static List<Path> classPath() throws IOException {
    String folder = System.getProperty(PROPERTY, "");
    if (!folder.isEmpty() && Files.isDirectory(Path.of(folder))) {
      try (Stream<Path> entries = Files.list(Path.of(folder))) {
        List<Path> found = entries.sorted().toList();
        if (!found.isEmpty()) {
          return found;
        }
      }
    }
    throw new IOException(
        "the etcd module is not installed%s: install koi-etcd in the same version as koi"
            .formatted(folder.isEmpty() ? "" : " in " + folder));
  }
}
