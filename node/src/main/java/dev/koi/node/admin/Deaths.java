package dev.koi.node.admin;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Situation;
import dev.koi.core.elector.Testimony;
import dev.koi.core.elector.Testimony.Verdict;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What {@code koi confirm-dead} changes, or why it is refused. */
final class Deaths {

  /** The log has it whole; what is agreed goes out with heartbeats. */
  private static final int LONGEST_REASON = 200;

  private final ClusterView cluster;

  Deaths(ClusterView cluster) {
    this.cluster = cluster;
  }

  Plan plan(Request request, GroupName group, Moment now) {
    String name = request.node() == null ? "" : request.node();
    NodeId node = find(name);
    Situation at = cluster.situation(now);
    if (node == null || at == null) {
      return Plans.unknown(request);
    }
    String reason = request.reason() == null ? "" : request.reason();
    String kept = reason.substring(0, Math.min(reason.length(), LONGEST_REASON));
    String by = request.by() == null ? "someone" : request.by();
    Proof.ConfirmedDead word = new Proof.ConfirmedDead(by, kept);
    return switch (Testimony.judge(at, node, word)) {
      case Verdict.Believed b -> new Plan.Accepted(group, b.changes(), new TreeMap<>());
      case Verdict.HoldsNothing _ ->
          new Plan.Refused(
              Response.done(name + " holds nothing, so nobody waits for it; nothing is changed"));
      case Verdict.WasHeard h ->
          refused(
              name + " was heard " + millis(h.ago()) + " ago: it is not down. This is for a node that"
                  + " nobody has heard for " + millis(h.within()) + " and that will never come back");
      case Verdict.IsHeardBy h ->
          refused(
              name + " is heard by " + cluster.nameOf(h.elector())
                  + ": it is not down, but cut off from the leader");
      case Verdict.TooEarly t ->
          refused("its lease may live for " + millis(t.remaining()) + " more: try again then");
    };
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

  private static String millis(Duration duration) {
    return duration.toMillis() + " ms";
  }
}
