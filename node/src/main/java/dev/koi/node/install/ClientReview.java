package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.PeersFile;
import dev.koi.core.message.ClientPath;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.definition.ClientAccess;
import dev.koi.services.definition.LostClients;
import dev.koi.services.definition.RenderedService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the addresses and ports of a plan with this node's TCP connections. It blocks. */
final class ClientReview {

  private ClientReview() {}

  /** Adds what it finds to the plan's cautions. */
  static void run(CopyPlan plan) throws IOException {
    Set<String> provided = new HashSet<>();
    for (ServicePlan service : plan.services) {
      RenderedService wanted = service.wanted();
      if (wanted != null) {
        provided.addAll(ClientAccess.of(wanted.conf().options()).provided());
      }
    }
    List<ClientPath> clients = clients(plan.node);
    for (ServicePlan service : plan.services) {
      InstalledService installed = service.installed();
      RenderedService wanted = service.wanted();
      if (installed != null && !service.change().kind().isPassive()) {
        ServiceOptions after = wanted == null ? null : wanted.conf().options();
        LostClients.of(installed.options(), after, provided, clients)
            .ifPresent(text -> plan.caution("service " + installed.name() + " " + text));
      }
    }
  }

  /** Standbys, poolers and probes follow a change, so the nodes' connections do not count. */
  private static List<ClientPath> clients(LocalNode node) throws IOException {
    Configuration configuration = PeersFile.applied(node.running().configuration(), node.files());
    Set<String> nodes =
        configuration.cluster().transport().stream()
            .flatMap(endpoint -> resolved(endpoint.host()))
            .collect(Collectors.toSet());
    return TcpConnections.established().stream()
        .filter(each -> !nodes.contains(each.client()) && !each.client().equals(each.address()))
        .toList();
  }

  private static Stream<String> resolved(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).map(TcpConnections::key);
    } catch (UnknownHostException _) {
      return Stream.empty(); // The daemon reports a name that it cannot resolve.
    }
  }
}
