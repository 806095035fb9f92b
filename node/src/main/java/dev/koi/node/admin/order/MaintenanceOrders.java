package dev.koi.node.admin.order;

import dev.koi.config.Durations;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.raft.PairView;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code koi maintenance on|off}, of the cluster, one group or one node. */
final class MaintenanceOrders implements OrderType {

  private final ClusterView cluster;
  private final LostGatewayPeer lostPeer;

  MaintenanceOrders(ClusterView cluster, LostGatewayPeer lostPeer) {
    this.lostPeer = lostPeer;
    this.cluster = cluster;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.MAINTENANCE);
  }

  @Override
  public boolean replaces(Plan.Accepted later, Plan.Accepted earlier) {
    return Objects.equals(later.group(), earlier.group()) && later.nodes().equals(earlier.nodes());
  }

  @Override
  public boolean isAllowedInMaintenance() {
    return true;
  }

  @Override
  public String describe(Request request) {
    Duration duration = Duration.ofMillis(request.forMillis());
    return request.command().word()
        + (Boolean.TRUE.equals(request.on()) ? " on" : " off")
        + (request.group() == null ? "" : " --group " + request.group())
        + (request.node() == null ? "" : " --node " + request.node())
        + (duration.isZero() ? "" : " --for " + Durations.text(duration));
  }

  @Override
  public Plan plan(Request request, @Nullable GroupName group, Situation at) {
    boolean on = Boolean.TRUE.equals(request.on());
    Plan refusal = lostPeer.refusal(on, at);
    if (refusal != null) {
      return refusal;
    }
    long until =
        request.forMillis() == 0 ? ClusterSpec.NO_END : at.wallMillis() + request.forMillis();
    if (group != null) {
      String text =
          on ? begun("group", group, until) : "maintenance of group " + group + " is over";
      return new Plan.Accepted(
          group,
          Set.of(),
          List.of(new Change.GroupMaintained(group, on, until)),
          now -> completion(on, group, null, text, now));
    }
    if (request.node() == null) {
      return ofCluster(on, until, at.agreed());
    }
    NodeId node = Plans.named(cluster, request, at.agreed().spec().nodeMaintenance().keySet());
    if (node == null) {
      return Plans.unknown(cluster, request);
    }
    Peer peer = at.heard().peer(node);
    if (on && peer != null && !peer.card().runner()) {
      return Plans.noServices(peer);
    }
    String text =
        on
            ? begun("node", cluster.nameOf(node), until)
            : "maintenance of node " + cluster.nameOf(node) + " is over";
    return new Plan.Accepted(
        null,
        Set.of(node),
        List.of(new Change.NodeMaintained(node, on, until)),
        now -> completion(on, null, node, text, now));
  }

  private Plan ofCluster(boolean on, long until, Agreed agreed) {
    boolean timed = until != ClusterSpec.NO_END;
    if (timed && agreed.level() < FeatureLevel.TIMED_MAINTENANCE) {
      return Plan.refused(
          Refusal.FAILED,
          "--for without --group or --node needs feature level 6: upgrade every node, then run `koi"
              + " upgrade finalize`.");
    }
    List<Change> changes = new ArrayList<>(List.of(new Change.Maintained(on)));
    if (timed) {
      changes.add(new Change.MaintenanceTimed(until));
    }
    String end = timed ? time(until) : "koi maintenance off";
    String text = on ? "maintenance: no script runs until " + end : ended(agreed);
    return new Plan.Accepted(null, Set.of(), changes, now -> completion(on, null, null, text, now));
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** What {@code off} for the whole cluster does: it leaves single groups and nodes as they are. */
  private String ended(Agreed before) {
    if (scopes(before).isEmpty()) {
      return "maintenance is over";
    }
    return before.maintenance()
        ? "maintenance of the whole cluster is over"
        : "the cluster as a whole is not in maintenance";
  }

  private static String begun(String kind, Object name, long until) {
    String end =
        until == ClusterSpec.NO_END
            ? "`koi maintenance off --" + kind + " " + name + "`"
            : time(until);
    return "maintenance of "
        + kind
        + " "
        + name
        + ": no script runs and nothing fails over until "
        + end;
  }

  /**
   * Done when every runner that is heard has taken it up, for each group that the order is about.
   */
  private @Nullable Response completion(
      boolean on, @Nullable GroupName group, @Nullable NodeId node, String text, Moment now) {
    Agreed agreed = cluster.agreed();
    List<String> silent = new ArrayList<>();
    for (Peer peer : cluster.heard().peers().values()) {
      if (!peer.card().runner()) {
        continue;
      }
      List<GroupReport> reports =
          Groups.reports(peer).stream()
              .filter(r -> group == null || r.group().equals(group))
              .filter(r ->
                  node == null || node.equals(peer.id()) || agreed.group(r.group()).isHeldBy(node))
              .toList();
      if (peer.isFresh(now, cluster.self().patience())) {
        if (reports.stream()
            .anyMatch(r -> r.resting() != agreed.maintenance(r.group(), peer.id()))) {
          return null;
        }
        if (on && peer.id().equals(node) && mustGiveUpVote(peer)) {
          return null;
        }
      } else if (!reports.isEmpty()
          || (group == null && (node == null || node.equals(peer.id())))) {
        silent.add(peer.card().name().text());
      }
    }
    String unheard = silent.isEmpty() ? "" : "; not heard: " + String.join(", ", silent);
    return Response.done(text + unheard + (on ? "" : remaining(agreed)));
  }

  /** SAFETY P3: until it has, unplugging it blocks all commits, since it is not fenced now. */
  private boolean mustGiveUpVote(Peer peer) {
    ClusterView.StoreMember own = cluster.storeMember();
    if (own == null
        || cluster.storeTiebreak() != Tiebreak.FENCE
        || cluster.agreed().level() < FeatureLevel.DERIVED_VERDICT
        || !cluster.agreed().spec().nodeMaintenance().containsKey(peer.id())) {
      return false;
    }
    PairView view = PairView.of(own.id(), own.raft());
    MemberId other = view.peer();
    return view.mayDemotePeer() && other != null && other.name().equals(peer.card().name());
  }

  private String remaining(Agreed agreed) {
    List<String> left = scopes(agreed);
    if (agreed.maintenance()) {
      left.addFirst("the whole cluster");
    }
    if (left.isEmpty()) {
      return "";
    }
    String text = "\nstill in maintenance: " + GroupNames.list(left);
    String option = agreed.maintenance() ? "" : " --" + left.getFirst();
    return left.size() == 1 ? text + "\nnext: koi maintenance off" + option : text;
  }

  /** The groups and nodes with a maintenance of their own, such as "group web" and "node b". */
  private List<String> scopes(Agreed agreed) {
    List<String> left = new ArrayList<>();
    Set<GroupName> inUse = Groups.inUse(agreed, cluster.heard());
    agreed.spec().groupMaintenance().keySet().stream()
        .filter(group -> agreed.spec().isDeclared(group) || inUse.contains(group))
        .forEach(group -> left.add("group " + group));
    agreed
        .spec()
        .nodeMaintenance()
        .keySet()
        .forEach(node -> left.add("node " + cluster.nameOf(node)));
    return left;
  }
}
