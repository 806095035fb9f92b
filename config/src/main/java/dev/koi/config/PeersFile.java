package dev.koi.config;

import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.file.BoundedFile;
import dev.koi.core.name.NodeName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a member has learned about its cluster since its koi.conf was written. koinode keeps it
 * beside that file, not in the state folder: a first node that lost its state, and listed only
 * itself, would otherwise found a second cluster (SAFETY E1a).
 *
 * @param electors in place of {@code cluster.electors}, unless the store is etcd; not empty
 * @param addresses in addition to {@code cluster.transport}
 * @param outdated addresses with which nodes joined, and which they have left; comments to older
 *     versions
 */
public record PeersFile(
    List<NodeName> electors, List<Endpoint> addresses, List<Endpoint> outdated) {

  private static final int MAX_BYTES = 1 << 20;
  private static final int DEFAULT_PORT = 42012;

  public PeersFile {
    electors = List.copyOf(electors);
    addresses = List.copyOf(addresses);
    outdated = List.copyOf(outdated);
  }

  public PeersFile(List<NodeName> electors, List<Endpoint> addresses) {
    this(electors, addresses, List.of());
  }

  /** Where it is for this configuration file. */
  public static Path of(Path configuration) {
    return configuration.resolveSibling(configuration.getFileName() + ".peers");
  }

  /**
   * The configuration of these files with what the file beside the last one says, if there is one.
   *
   * @throws IOException if it cannot be read or is damaged; the message is for a person
   */
  public static Configuration applied(Configuration configuration, List<Path> files)
      throws IOException {
    PeersFile peers = configuration.cluster().hasStore() ? read(files) : null;
    return peers == null ? configuration : peers.applyTo(configuration);
  }

  /** The one beside the last of these files; null if there is none. */
  public static @Nullable PeersFile read(List<Path> files) throws IOException {
    Path file = of(files.getLast());
    if (!Files.exists(file)) {
      return null;
    }
    try {
      String text = new String(BoundedFile.read(file, MAX_BYTES), StandardCharsets.UTF_8);
      return parse(text);
    } catch (IllegalArgumentException | BoundedFile.Refused e) {
      throw new IOException(file + ": " + e.getMessage() + "; copy this file from another node", e);
    }
  }

  static PeersFile parse(String text) {
    List<NodeName> electors = new ArrayList<>();
    List<Endpoint> addresses = new ArrayList<>();
    List<Endpoint> outdated = new ArrayList<>();
    int number = 0;
    for (String line : text.lines().map(String::strip).toList()) {
      number++;
      String[] words = line.split("\\s+", -1);
      if (words.length == 2 && words[0].equals("elector") && NodeName.isLegal(words[1])) {
        electors.add(new NodeName(words[1]));
      } else if (words.length == 2 && words[0].equals("address")) {
        addresses.add(Endpoint.of(words[1], DEFAULT_PORT));
      } else if (words.length == 2 && words[0].equals(";outdated")) {
        outdated.add(Endpoint.of(words[1], DEFAULT_PORT));
      } else if (!line.isEmpty() && !line.startsWith(";")) {
        throw new IllegalArgumentException(
            "line " + number + ": expected `elector NAME` or `address HOST`");
      }
    }
    if (electors.isEmpty()) {
      throw new IllegalArgumentException("it names no elector");
    }
    return new PeersFile(electors, addresses, outdated);
  }

  public String text() {
    StringBuilder out =
        new StringBuilder(
            "; Written by koinode. It replaces cluster.electors and adds to cluster.transport.\n");
    electors.forEach(name -> out.append("elector ").append(name.text()).append('\n'));
    addresses.forEach(address -> out.append("address ").append(address.text()).append('\n'));
    outdated.forEach(address -> out.append(";outdated ").append(address.text()).append('\n'));
    return out.toString();
  }

  public Configuration applyTo(Configuration configuration) {
    return applyTo(configuration, List.of());
  }

  /** The same for a running node, whose configuration has addresses that are to be dropped. */
  public Configuration applyTo(Configuration configuration, List<Endpoint> dropped) {
    Configuration.Cluster old = configuration.cluster();
    List<Endpoint> transport =
        Stream.concat(old.transport().stream(), addresses.stream())
            .filter(each -> !dropped.contains(each))
            .distinct()
            .toList();
    return configuration.with(
        new Configuration.Cluster(
            old.id(),
            old.quorum(),
            old.password(),
            old.keyfile(),
            transport,
            old.etcd() == null ? electors : old.electors(),
            old.snapshotPeriod(),
            old.etcd(),
            old.tiebreak(),
            old.gateway()));
  }
}
