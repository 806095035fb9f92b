package dev.koi.sim.fleet;

import dev.koi.config.Configuration;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.keys.ClusterKey;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeName;
import dev.koi.node.base.Settings;
import dev.koi.node.base.Transport;
import dev.koi.wire.api.Program;
import dev.koi.wire.seal.KeyRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Reads the list of a fleet's runners: lines of name, address, port and configuration file. */
final class Manifest {

  /** One runner. */
  record Entry(InetSocketAddress address, Settings settings) {}

  private Manifest() {}

  /** Each file is parsed once. All belong to one cluster, so its key is derived once. */
  static List<Entry> read(Path file) throws IOException {
    Map<String, Configuration> files = new HashMap<>();
    KeyRing keys = null;
    List<Entry> entries = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      String[] words = line.split(" ", 4);
      if (words.length < 4) {
        throw new IOException(file + ": expected NAME ADDRESS PORT FILE, found: " + line);
      }
      Configuration configuration = files.get(words[3]);
      if (configuration == null) {
        configuration = load(Path.of(words[3]), new NodeName(words[0]));
        files.put(words[3], configuration);
      }
      keys = keys == null ? ClusterKey.ring(configuration.cluster()) : keys;
      InetSocketAddress address = loopback(words[1], Integer.parseInt(words[2]));
      List<InetSocketAddress> electors = new ArrayList<>();
      for (var endpoint : configuration.cluster().transport()) {
        electors.add(loopback(endpoint.host(), endpoint.port()));
      }
      Settings settings =
          new Settings(
              configuration,
              new NodeName(words[0]),
              keys,
              new Transport(address.getPort(), electors, List.of()),
              UUID.randomUUID(),
              new Machine(UUID.randomUUID(), false),
              Program.VERSION);
      entries.add(new Entry(address, settings));
    }
    return entries;
  }

  private static Configuration load(Path file, NodeName name) throws IOException {
    Loaded loaded = Loader.load(List.of(file), name);
    Configuration configuration = loaded.configuration();
    if (configuration == null) {
      throw new IOException(loaded.problems().toString());
    }
    return configuration;
  }

  private static InetSocketAddress loopback(String literal, int port) throws IOException {
    InetAddress address = InetAddress.ofLiteral(literal);
    if (!address.isLoopbackAddress()) {
      throw new IOException(literal + " is not a loopback address");
    }
    return new InetSocketAddress(address, port);
  }
}
