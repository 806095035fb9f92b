package dev.koi.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The folder of {@code koinode --witness}, which has one sub-folder for each cluster. */
public record WitnessLayout(Path root) {

  public static final WitnessLayout DEFAULT = new WitnessLayout(Path.of("/var/lib/koi-witness"));

  /** The heap has room for so many full stores (tools/flags.sh). */
  public static final int MAX_CLUSTERS = 64;

  /** What the section {@code node} of each cluster has besides {@code runner false}. */
  public static final String NODE_LINES =
      """
        priority %d  ; it passes the lead on
        cluster_scripts false  ; it installs no program of the cluster definition
      """
          .formatted(Configuration.Node.LOWEST_PRIORITY);

  public WitnessLayout {
    root = root.toAbsolutePath().normalize();
  }

  /** Whether a cluster may be called so. */
  public static boolean isName(String text) {
    return text.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,39}");
  }

  /** The names of the clusters, sorted. */
  public List<String> clusters() throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries
          .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
          .map(entry -> String.valueOf(entry.getFileName()))
          .filter(WitnessLayout::isName)
          .sorted()
          .toList();
    } catch (UncheckedIOException e) {
      throw new IOException("cannot list " + root + ": " + e.getMessage(), e);
    }
  }

  /** Of the socket of the witness itself. */
  public Path runDir() {
    return root.resolve(".run");
  }

  public Path folder(String cluster) {
    return root.resolve(cluster);
  }

  public Path configuration(String cluster) {
    return folder(cluster).resolve("koi.conf");
  }

  /** While this file exists, the cluster's elector does not run. */
  public Path disabled(String cluster) {
    return folder(cluster).resolve("disabled");
  }
}
