package dev.koi.cli.command;

import dev.koi.config.Configuration;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.EtcdConfig;
import dev.koi.config.InitFile;
import dev.koi.config.InitOptions;
import dev.koi.config.InitOptions.Folders;
import dev.koi.config.KeptName;
import dev.koi.config.Loader;
import dev.koi.config.PeersFile;
import dev.koi.config.TiebreakChoice;
import dev.koi.config.join.JoinToken;
import dev.koi.config.keys.ClusterKey;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import dev.koi.wire.seal.KeyRing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * For {@code --if-missing}: compares a koi.conf with what {@code koi init} or {@code koi join} was
 * asked for. Settings that these commands do not write are ignored.
 */
final class ExistingNode {

  private final Path file;
  private final Configuration existing;
  private final KeyRing ring;
  private final List<String> differences = new ArrayList<>();

  /** Throws if the file or its key cannot be used, since such a node is not set up. */
  ExistingNode(Path file) throws IOException {
    this.file = file;
    this.existing = Loader.loadAtStart(List.of(file), null).valid();
    this.ring = ClusterKey.ring(existing.cluster());
  }

  NodeName nodeName() throws IOException {
    return name(existing);
  }

  Configuration.Node node() {
    return existing.node();
  }

  KeyRing ring() {
    return ring;
  }

  /** The addresses of the nodes, with those that have joined since the file was written. */
  List<Endpoint> transport() throws IOException {
    return PeersFile.applied(existing, List.of(file)).cluster().transport();
  }

  /**
   * Compares it with the file that {@code koi init} would write.
   *
   * @param withNodes whether the command lists the nodes. A detected address is not compared: it
   *     changes when the machine holds a virtual IP
   */
  void compareInit(InitOptions options, boolean withNodes) throws IOException {
    Configuration wanted = Loader.parse("the options", InitFile.render(options)).valid();
    compareNode(
        name(wanted), options.elector(), options.runner(), options.port(), options.folders());
    compareZone(options.zone());
    compare("node.last_resort", lastResort(existing), lastResort(wanted));
    compare("time.profile", existing.time().profile(), wanted.time().profile());
    Configuration.Cluster is = existing.cluster();
    Configuration.Cluster asked = wanted.cluster();
    compare("cluster.id", is.id(), asked.id());
    if (!Objects.equals(is.password(), asked.password())) {
      differences.add("cluster.password differs");
    }
    compare("cluster.tiebreak", TiebreakChoice.of(is).text(), TiebreakChoice.of(asked).text());
    compare("cluster.keyfile", keyfile(is), keyfile(asked));
    compare("store.backend", backend(is), backend(asked));
    EtcdConfig one = is.etcd();
    EtcdConfig other = asked.etcd();
    if (one != null && other != null) {
      compare("store.endpoints", sorted(one.endpoints()), sorted(other.endpoints()));
      compare("store.prefix", one.prefix(), other.prefix());
    }
    if (withNodes) {
      compare("cluster.transport", addresses(is), addresses(asked));
      compare("cluster.electors", sorted(is.electors()), sorted(asked.electors()));
      if (!is.hasStore() && !asked.hasStore()) {
        compare("cluster.quorum", is.quorum(), asked.quorum());
      }
    }
  }

  void compareNode(NodeName name, boolean elector, boolean runner, int port, Folders folders)
      throws IOException {
    Configuration.Node node = existing.node();
    compare("node.name", name(existing), name);
    compare("node.elector", node.elector(), elector);
    compare("node.runner", node.runner(), runner);
    compare("node.port", node.port(), port);
    compare("node.state_dir", Path.of(node.stateDir()), Path.of(folders.state()));
    compare("node.run_dir", Path.of(node.runDir()), Path.of(folders.run()));
    if (runner && node.runner()) {
      compare("service.folder", Path.of(existing.service().folder()), Path.of(folders.services()));
    }
  }

  /** Without the option any label will do, because it may have been set later. */
  void compareZone(@Nullable ZoneName zone) {
    if (zone != null) {
      compare("node.zone", Objects.toString(existing.node().zone(), "unset"), zone.text());
    }
  }

  void compareDistant(boolean distant) {
    compare("node.distant", existing.node().distant(), distant);
  }

  void compareAddress(Endpoint own) throws IOException {
    if (!transport().contains(own)) {
      differences.add("cluster.transport lacks " + own.text());
    }
  }

  /** A spent or expired token still shows which cluster is meant. */
  void compareCluster(JoinToken token) {
    if (!token.wasIssuedWith(ring)) {
      differences.add(
          "the token is for another cluster, or older than the last key rotation (`koi join-token`"
              + " on a member prints a new one)");
    }
  }

  /** Throws with all differences that were found. */
  void requireNoDifference() throws IOException {
    if (!differences.isEmpty()) {
      throw new IOException(
          file
              + " exists and differs:\n  "
              + String.join("\n  ", differences)
              + "\nnext: correct the options, or edit that file");
    }
  }

  static String unchanged(Path file) {
    return file + " is already set up that way; nothing changed";
  }

  private void compare(String key, Object found, Object wanted) {
    if (!found.equals(wanted)) {
      differences.add(key + " is " + found + ", not " + wanted);
    }
  }

  private static NodeName name(Configuration configuration) throws IOException {
    return KeptName.resolve(configuration.node());
  }

  private static String lastResort(Configuration configuration) {
    return configuration.node().guards().reboot() ? "reboot" : "none";
  }

  private static String keyfile(Configuration.Cluster cluster) {
    return Objects.requireNonNullElse(cluster.keyfile(), "unset");
  }

  private static String backend(Configuration.Cluster cluster) {
    return cluster.etcd() != null ? "etcd" : cluster.hasStore() ? "raft" : "none";
  }

  private static String addresses(Configuration.Cluster cluster) {
    return sorted(cluster.transport().stream().map(Endpoint::text).toList());
  }

  private static String sorted(List<?> values) {
    return values.isEmpty()
        ? "unset"
        : values.stream().map(String::valueOf).sorted().collect(Collectors.joining(", "));
  }
}
