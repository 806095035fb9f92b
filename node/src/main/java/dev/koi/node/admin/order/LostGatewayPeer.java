package dev.koi.node.admin.order;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Promise;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code koi confirm-dead} of the other node of a gateway pair in maintenance. It frees what that
 * node held, and lets this one end the maintenance alone (SAFETY P9, E6d).
 */
final class LostGatewayPeer {
  /** A machine that was switched off longer ago may have been switched on again. */
  private static final Duration VALID_FOR = Duration.ofMinutes(10);

  private final ClusterView cluster;
  private @Nullable Moment confirmed;

  LostGatewayPeer(ClusterView cluster) {
    this.cluster = cluster;
  }

  static boolean isAbout(Request request, Situation at) {
    return request.command() == Command.CONFIRM_DEAD
        && request.group() == null
        && at.lacksPeer()
        && at.agreed().hasAnyMaintenance();
  }

  /** A node that has restarted does not know the name of the other, so it takes any but its own. */
  Plan plan(Request request, Situation at) {
    Peer named = Plans.named(cluster, request);
    List<Peer> others = others(at);
    if (named == null && !others.isEmpty()) {
      return Plans.unknown(cluster, request);
    }
    if (named != null && named.id().equals(cluster.self().id())) {
      return Plan.refused(Refusal.NOT_ELIGIBLE, request.node() + " is this node: it is not down");
    }
    List<Promise> promises = promisesToPeer(at);
    Moment sign = others.stream().map(Peer::heardAt).reduce(cluster.self().began(), Moment::max);
    if (at.now().waitedSince(sign).compareTo(at.longestWait()) <= 0
        || promises.stream().anyMatch(p -> p.age().compareTo(p.timing().electorWait()) <= 0)) {
      return Plan.refused(
          Refusal.NOT_ELIGIBLE,
          request.node() + " has not been silent for a lease wait yet: if it is off, try again");
    }
    confirmed = at.now();
    String text =
        request.node()
            + " is down for good, so maintenance can end without it\nnext: koi maintenance off";
    return new Plan.Accepted(
        null,
        Set.of(),
        releases(promises, Deaths.proof(request), at),
        _ -> Response.done(text + scope(at.agreed())));
  }

  /** Why maintenance must not change in this way; null if it may. */
  @Nullable Plan refusal(boolean on, Situation at) {
    if (!at.lacksPeer()) {
      confirmed = null;
      return null;
    }
    List<Peer> others = others(at);
    Moment since = confirmed;
    if (!on
        && since != null
        && at.now().since(since).compareTo(VALID_FOR) < 0
        && others.stream().allMatch(peer -> peer.heardAt().isBefore(since))) {
      return null;
    }
    String name = others.isEmpty() ? "NODE" : others.getFirst().card().name().text();
    return Plan.refused(
        Refusal.NOT_ELIGIBLE,
        "with cluster.tiebreak gateway, maintenance changes only while both nodes hear each other\n"
            + "next: start koinode on the other node, or repair the network"
            + (on
                ? ""
                : "; or switch it off, and run `koi confirm-dead " + name + " --reason '...'`"));
  }

  /** After a restart, this node's promise is all that is left of a grant. */
  private static List<Change> releases(List<Promise> promises, Proof proof, Situation at) {
    List<Change> changes = new ArrayList<>();
    for (Promise p : promises) {
      GroupState group = at.agreed().group(p.group());
      boolean forgotten = group.holder() == null && p.epoch().isAfter(group.epoch());
      if (forgotten) {
        changes.add(new Change.Adopted(p.group(), p.epoch(), new Holder(p.holder(), p.timing())));
      }
      if (forgotten || group.isHeldBy(p.epoch(), p.holder())) {
        changes.add(new Change.Released(p.group(), p.epoch(), p.holder(), proof, at.wallMillis()));
      }
    }
    return changes;
  }

  private String scope(Agreed agreed) {
    if (agreed.maintenance()) {
      return "";
    }
    return agreed.spec().nodeMaintenance().isEmpty()
        ? " --group " + agreed.spec().groupMaintenance().firstKey()
        : " --node " + cluster.nameOf(agreed.spec().nodeMaintenance().firstKey());
  }

  private List<Promise> promisesToPeer(Situation at) {
    Peer own = at.heard().peer(cluster.self().id());
    return own == null
        ? List.of()
        : own.heartbeat().promises().stream()
            .filter(promise -> !promise.released() && !promise.holder().node().equals(own.id()))
            .toList();
  }

  private List<Peer> others(Situation at) {
    return at.heard().electors().stream()
        .filter(peer -> !peer.id().equals(cluster.self().id()))
        .toList();
  }
}
