package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.PeersFile;
import dev.koi.core.guard.Leftover;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.definition.ClientAccess;
import dev.koi.services.definition.LostClients;
import dev.koi.services.definition.RenderedService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the addresses and ports of a plan with this node's TCP connections. It blocks. */
final class ClientReview {

  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final String ESTABLISHED = "01";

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
    List<LostClients.Connection> clients = clients(plan.node);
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
  private static List<LostClients.Connection> clients(LocalNode node) throws IOException {
    Configuration configuration = PeersFile.applied(node.running().configuration(), node.files());
    Set<String> nodes =
        configuration.cluster().transport().stream()
            .flatMap(endpoint -> resolved(endpoint.host()))
            .collect(Collectors.toSet());
    return connections().stream()
        .filter(each -> !nodes.contains(each.client()) && !each.client().equals(each.address()))
        .toList();
  }

  private static Stream<String> resolved(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).map(ClientReview::key);
    } catch (UnknownHostException _) {
      return Stream.empty(); // The daemon reports a name that it cannot resolve.
    }
  }

  private static String key(InetAddress address) {
    return Leftover.named(address.getHostAddress().replaceFirst("%.*", "")).key();
  }

  /** A line of the tables has a number, this end, the other end and the state. */
  static List<LostClients.Connection> connections() throws IOException {
    List<LostClients.Connection> all = new ArrayList<>();
    for (Path table : TABLES) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] fields = line.strip().split("[\\s:]+", 7);
        if (fields.length == 7 && fields[5].equals(ESTABLISHED)) {
          all.add(
              new LostClients.Connection(
                  address(fields[3]), address(fields[1]), Integer.parseInt(fields[2], 16)));
        }
      }
    }
    return all;
  }

  /** The kernel prints each four bytes as a number in the machine's own order. */
  private static String address(String hex) throws UnknownHostException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < hex.length(); at += 8) {
      bytes.putInt(Integer.parseUnsignedInt(hex, at, at + 8, 16));
    }
    return key(InetAddress.getByAddress(bytes.array()));
  }
}
