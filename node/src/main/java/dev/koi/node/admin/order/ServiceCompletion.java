package dev.koi.node.admin.order;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Waits until the services that an order is about are as it asks, or one of them fails. */
final class ServiceCompletion implements Plan.Completion {

  private final ClusterView cluster;
  private final Command command;
  private final @Nullable GroupName group;

  /** For each node, the failure counts of its groups when the order was given. */
  private final Map<NodeId, Map<GroupName, Long>> failuresBefore = new LinkedHashMap<>();

  /** A null group means all groups of the nodes. */
  ServiceCompletion(
      ClusterView cluster, Command command, List<Peer> peers, @Nullable GroupName group) {
    this.cluster = cluster;
    this.command = command;
    this.group = group;
    for (Peer peer : peers) {
      Map<GroupName, Long> counts = new HashMap<>();
      reports(peer).forEach(report -> counts.put(report.group(), Groups.failures(report)));
      failuresBefore.put(peer.id(), counts);
    }
  }

  @Override
  public @Nullable Response check(Moment now) {
    List<String> lines = new ArrayList<>();
    for (Map.Entry<NodeId, Map<GroupName, Long>> entry : failuresBefore.entrySet()) {
      Peer peer = cluster.heard().peer(entry.getKey());
      if (peer == null || Groups.isStarting(cluster.agreed(), peer, now)) {
        return null;
      }
      Response answer = check(peer, entry.getValue());
      if (answer == null || answer.refusal() != null) {
        return answer;
      }
      lines.add(answer.message());
    }
    return Response.done(String.join("\n", lines));
  }

  private @Nullable Response check(Peer peer, Map<GroupName, Long> before) {
    NodeName node = peer.card().name();
    List<GroupReport> reports = reports(peer);
    for (GroupReport report : reports) {
      if (Groups.failures(report) > before.getOrDefault(report.group(), 0L)) {
        String what = GroupNames.prefix(report.group()) + report.failures().getLast().what();
        return Response.refused(Refusal.FAILED, node + " failed: " + what);
      }
    }
    Agreed agreed = cluster.agreed();
    List<GroupName> postponed = new ArrayList<>();
    for (GroupReport report : reports) {
      if (agreed.maintenance(report.group(), peer.id())) {
        postponed.add(report.group());
      } else if (!isDone(report, agreed.wish(report.group(), peer.id()).stopped())) {
        return null;
      }
    }
    String later =
        postponed.isEmpty() ? "" : " (after their maintenance: " + GroupNames.list(postponed) + ")";
    return Response.done(node + ": " + result(node) + later);
  }

  /** A group that another order has stopped or started since is not waited for. */
  private boolean isDone(GroupReport report, boolean stopped) {
    return switch (command) {
      case STOP -> !stopped || isDown(report);
      case START -> stopped || (report.state() != NodeState.STOPPED && areUp(report));
      default ->
          report.sinceFailure() == null
              && report.state() != NodeState.FAILED
              && (report.state() == NodeState.STOPPED || areUp(report));
    };
  }

  private String result(NodeName node) {
    if (group == null) {
      return switch (command) {
        case STOP -> "its services are stopped until koi start " + node;
        case START -> "its services run";
        default -> "it has recovered";
      };
    }
    return switch (command) {
      case STOP -> group + " is stopped until `koi start " + node + " --group " + group + "`";
      case START -> "the services of " + group + " run";
      default -> group + " has recovered";
    };
  }

  private List<GroupReport> reports(Peer peer) {
    return Groups.reports(peer).stream()
        .filter(report -> group == null || report.group().equals(group))
        .toList();
  }

  private static boolean isDown(GroupReport report) {
    return report.held() == null
        && report.services().stream()
            .allMatch(s -> s.state() == ServiceState.STOPPED || s.state() == ServiceState.FAILED)
        && (report.state() == NodeState.STOPPED || report.state() == NodeState.FAILED);
  }

  private static boolean areUp(GroupReport report) {
    return report.services().stream().allMatch(ServiceCompletion::isUp);
  }

  private static boolean isUp(ServiceReport service) {
    return switch (service.state()) {
      case STARTED, PROMOTED, PROMOTING, DEMOTING -> true;
      case STARTING, STOPPING, STOPPED, FAILING, FAILED -> false;
    };
  }
}
