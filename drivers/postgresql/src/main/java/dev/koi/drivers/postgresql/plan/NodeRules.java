package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.Network;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines in pg_hba.conf with which the default of {@code peers} admits koi's own roles from
 * nodes behind a router. A cluster in one subnet has none.
 *
 * @param poolerNodes those of the poolers that name this database
 * @param subnets those of this node, which {@code samenet} admits
 */
public record NodeRules(
    Invocation call, PeerAddresses peers, PeerAddresses poolerNodes, List<Network> subnets) {
  private static final String METHOD = " scram-sha-256";
  private static final Pattern NODE_RULE = Pattern.compile(".* scram-sha-256 # node \\S+ # koi");
  private static final Pattern SUBNET_RULE =
      Pattern.compile(
          "(host(?:ssl)? (?:replication,postgres %s|postgres (%s))) samenet scram-sha-256 # koi"
              .formatted(Parameters.REPLICATION_ROLE, Pooler.ROLE));

  static boolean isNodeRule(String line) {
    return NODE_RULE.matcher(line).matches();
  }

  /**
   * The file with these lines brought up to date, and no other changed. They follow the role's rule
   * for {@code samenet}, and require TLS if that does.
   */
  public String applyTo(String file) {
    List<String> before = Text.lines(file);
    List<String> lines = new ArrayList<>();
    for (String line : before) {
      if (!isNodeRule(line)) {
        lines.add(line);
      }
      Matcher rule = SUBNET_RULE.matcher(line);
      if (!call.has("PEER_NETWORKS") && rule.matches()) {
        routedNodes(rule.group(2) != null)
            .forEach((address, node) ->
                lines.add(rule.group(1) + " " + address + METHOD + " # node " + node + " # koi"));
      }
    }
    return lines.equals(before) ? file : Text.ofLines(lines);
  }

  /** By address. A pooler may also run on a node outside the database's group. */
  private Map<String, String> routedNodes(boolean withPoolers) {
    Map<Network, String> nodes = new LinkedHashMap<>();
    for (String node : peers.byNode().keySet()) {
      peers.sources(node, new Parameters(call)).forEach(source -> nodes.putIfAbsent(source, node));
    }
    for (String host : withPoolers ? Pooler.managedHosts(call) : List.<String>of()) {
      Network.parse(host).ifPresent(source -> nodes.putIfAbsent(source, host));
    }
    for (Pooler pooler : withPoolers ? Pooler.linked(call, poolerNodes) : List.<Pooler>of()) {
      Network.among(pooler.hosts()).forEach(source -> nodes.putIfAbsent(source, pooler.host()));
    }
    Map<String, String> routed = new LinkedHashMap<>();
    nodes.forEach((source, node) -> {
      if (source.prefix() == source.bits() && !source.isIn(subnets)) {
        routed.put(source.text(), node);
      }
    });
    return routed;
  }
}
