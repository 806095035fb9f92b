package dev.koi.sim;

import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Ports;
import dev.koi.sim.etcd.SimEtcd;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/** Puts the store of simulated daemons into a {@link SimEtcd}. */
final class EtcdSite {

  static final EtcdConfig CONFIG =
      EtcdConfig.of(List.of(URI.create("http://etcd.invalid:2379")), "/koi/");

  private EtcdSite() {}

  /** The same settings with {@code backend etcd}. */
  static Settings configured(Settings s) {
    Configuration c = s.configuration();
    Configuration with =
        new Configuration(
            c.node(), c.cluster().with(CONFIG), c.service(), c.time(), c.fence(), c.groups());
    return new Settings(
        with, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  /** The daemon of the node that the settings name. */
  static Program daemon(SimEtcd etcd, List<SimNode> nodes, Settings settings, Ports ports)
      throws IOException {
    SimNode node = nodes.get(settings.name().text().charAt(0) - 'a');
    return Program.daemon(configured(settings), connected(etcd, node, ports));
  }

  /** The same ports with a client, if the node is an elector. */
  static Ports connected(SimEtcd etcd, SimNode node, Ports ports) {
    return ports.ledger() == null ? ports : ports.withEtcd(etcd.connect(node.name(), node::tell));
  }
}
