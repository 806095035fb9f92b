package dev.koi.node.admin.order;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Situation;
import dev.koi.core.elector.Testimony;
import dev.koi.core.elector.Testimony.Verdict;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.English;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What {@code koi confirm-dead} changes, or why it is refused. */
public final class Deaths implements OrderType {

  /** The log has it whole; what is agreed goes out with heartbeats. */
  private static final int LONGEST_REASON = 200;

  private final ClusterView cluster;

  Deaths(ClusterView cluster) {
    this.cluster = cluster;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.CONFIRM_DEAD);
  }

  @Override
  public Plan plan(Request request, @Nullable GroupName group, Situation at) {
    String name = request.node() == null ? "" : request.node();
    NodeId node = find(name);
    Plan awaited = ReplicaOrders.awaitedForData(name, group, at);
    if (node == null) {
      return awaited == null ? Plans.unknown(cluster, request) : awaited;
    }
    Proof.ConfirmedDead word = proof(request);
    if (at.agreed().spec().nodeMaintenance().containsKey(node)) {
      return Plans.inMaintenance(cluster, node);
    }
    List<GroupName> held = new ArrayList<>(group == null ? at.agreed().groups().keySet() : Set.of(group));
    held.removeIf(one -> !at.agreed().group(one).isHeldBy(node));
    List<GroupName> free = held.stream().filter(one -> !at.agreed().maintenance(one)).toList();
    if (free.isEmpty() && !held.isEmpty()) {
      return Plans.inMaintenance(cluster, held.getFirst());
    }
    held.removeAll(free);
    return switch (Testimony.judge(at, node, free, word)) {
      case Verdict.Believed b ->
          new Plan.Accepted(group, Set.of(node), b.changes(), _ -> freed(name, b.changes(), held));
      case Verdict.HoldsNothing _ when awaited instanceof Plan.Refused(Response why) ->
          new Plan.Refused(Response.done(Objects.requireNonNull(why.message())));
      case Verdict.HoldsNothing _ ->
          new Plan.Refused(
              Response.done(
                  name + (group == null ? " holds nothing" : " does not hold " + group)
                      + ", so nobody waits for it; nothing is changed"));
      case Verdict.WasHeard h ->
          refused(
              name + " was heard " + English.millis(h.ago()) + " ago: it is not down. This is for a node that"
                  + " nobody has heard for " + English.millis(h.within()) + " and that will never come back");
      case Verdict.IsHeardBy h ->
          refused(
              name + " is heard by " + cluster.nameOf(h.elector())
                  + ": it is not down, but cut off from the leader");
      case Verdict.TooEarly t ->
          refused("its lease may be valid for " + English.millis(t.remaining()) + " more: try again then");
    };
  }

  /** Who has given the order, and why. */
  public static Proof.ConfirmedDead proof(Request request) {
    String reason = request.reason() == null ? "" : request.reason();
    String kept = reason.substring(0, Math.min(reason.length(), LONGEST_REASON));
    return new Proof.ConfirmedDead(request.by() == null ? "someone" : request.by(), kept);
  }

  /** What the node held when it was said is not its own any more. */
  private @Nullable Response freed(String node, List<Change> changes, List<GroupName> inMaintenance) {
    List<GroupName> free = new ArrayList<>();
    for (Change change : changes) {
      if (change instanceof Change.Released r) {
        if (cluster.agreed().group(r.group()).isHeldBy(r.epoch(), r.incarnation())) {
          return null;
        }
        free.add(r.group());
      }
    }
    String kept =
        inMaintenance.isEmpty() ? "" : "; not freed, as in maintenance: " + GroupNames.list(inMaintenance);
    return Response.done(
        node + " is down for good: " + GroupNames.list(free) + (free.size() == 1 ? " is" : " are") + " free"
            + kept);
  }

  /**
   * A holder first: another machine may have its name by now, and this daemon may never have heard it. Of two
   * holders with one name the one that is not heard.
   */
  private @Nullable NodeId find(String name) {
    NodeId found = null;
    for (GroupState state : cluster.agreed().groups().values()) {
      Holder holder = state.holder();
      if (holder != null && isCalled(holder, name)) {
        boolean heard = cluster.heard().peer(holder.node()) != null;
        found = found == null || !heard ? holder.node() : found;
      }
    }
    return found == null
        ? cluster.heard().named(name).map(Peer::id).orElse(null)
        : found;
  }

  private boolean isCalled(Holder holder, String name) {
    return holder.node().toString().equals(name) || cluster.nameOf(holder.node()).text().equals(name);
  }

  private static Plan refused(String why) {
    return new Plan.Refused(Response.refused(Refusal.NOT_ELIGIBLE, why));
  }
}
