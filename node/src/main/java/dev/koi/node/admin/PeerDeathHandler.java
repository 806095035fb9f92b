package dev.koi.node.admin;

import dev.koi.core.elector.Elector;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.pair.PairFacts;
import dev.koi.core.pair.PairGroups;
import dev.koi.core.reason.English;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.order.Deaths;
import dev.koi.node.events.Diary;
import dev.koi.node.pair.PairService;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code koi confirm-dead}. For the other node of a pair, the asked node first becomes the
 * only voter (SAFETY P3, P4, P7). What is left is the ordinary order.
 */
public final class PeerDeathHandler implements RequestHandler {
  private final ClusterView cluster;
  private final PairService pair;
  private final OrderHandler orders;
  private final Diary diary;
  private final List<Pending> pending = new ArrayList<>();

  private record Pending(
      Request request, NodeName peer, boolean newStore, Moment deadline, Reply reply) {}

  public PeerDeathHandler(ClusterView cluster, PairService pair, OrderHandler orders, Diary diary) {
    this.cluster = cluster;
    this.pair = pair;
    this.orders = orders;
    this.diary = diary;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.CONFIRM_DEAD);
  }

  @Override
  public boolean answersWithoutLeader(Request request, Moment now) {
    PairFacts facts = pair.facts(now);
    return facts != null && awaitedPeer(request, facts) != null;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    PairFacts facts = pair.facts(now);
    NodeName peer = facts == null ? null : awaitedPeer(request, facts);
    if (facts == null || peer == null) {
      orders.handle(request, deadline, now, reply);
      return;
    }
    String objection = objection(peer, facts);
    if (objection != null) {
      reply.with(Response.refused(Refusal.NOT_ELIGIBLE, objection));
      return;
    }
    diary.note(new NodeReason.Ordered("confirm-dead " + peer, request.by(), request.reason()));
    pending.add(
        new Pending(
            request, peer, pair.confirmDead(facts, Deaths.proof(request)), deadline, reply));
  }

  /** The name may be misspelt, and only a leader knows all names. */
  @Override
  public @Nullable Response withoutLeader(Request request, Moment now) {
    PairFacts facts = pair.facts(now);
    MemberId peer = facts == null || !facts.view().isActive() ? null : facts.view().peer();
    if (peer == null || cluster.leader() != null || peer.name().text().equals(request.node())) {
      return null;
    }
    return Response.refused(
        Refusal.NO_LEADER,
        "this node waits for %s, not for %s; nothing is changed"
            .formatted(peer.name(), request.node()));
  }

  /** The peer, if the request names it and this node cannot continue without it. */
  private @Nullable NodeName awaitedPeer(Request request, PairFacts facts) {
    MemberId peer = facts.view().peer();
    String named = request.node();
    if (peer == null || named == null || !pair.monitor().dependsOnPeer(facts)) {
      return null;
    }
    String name = cluster.heard().named(named).map(node -> node.card().name().text()).orElse(named);
    // Once the member replies again, the order can only be about an earlier run that holds a group.
    boolean back = cluster.hearsLeader(facts.now()) && !pair.monitor().probes().isSilent(facts);
    return peer.name().text().equals(name) && !back ? peer.name() : null;
  }

  /** SAFETY E6d. */
  private @Nullable String objection(NodeName peer, PairFacts facts) {
    Duration wait = facts.times().silence();
    for (Peer node : cluster.heard().called(peer)) {
      Duration ago = facts.now().waitedSince(node.heardAt());
      if (ago.compareTo(wait) <= 0) {
        return "%s was heard %s ago: it is not down. If it has failed since, try again in %s"
            .formatted(peer, English.millis(ago), English.millis(wait.minus(ago)));
      }
      for (Peer other : cluster.heard().fresh(facts.now(), cluster.self().patience())) {
        if (other.heartbeat().hears().contains(node.id())) {
          return "%s is heard by %s: it is not down".formatted(peer, other.card().name());
        }
      }
    }
    return pair.monitor().probes().isSilent(facts)
        ? null
        : "%s has not been silent for %s yet: try again".formatted(peer, English.millis(wait));
  }

  @Override
  public void step(Moment now) {
    for (Pending order : List.copyOf(pending)) {
      Situation at = cluster.situation(now);
      PairFacts facts = pair.facts(now);
      boolean late = !now.isBefore(order.deadline());
      if (at == null || facts == null || !facts.view().isCommitted()) {
        if (late) {
          finish(order, Outcomes.notInTime());
        }
      } else if (!awaitsProof(order.peer(), at)) {
        finish(order, Response.done(result(order)));
      } else if (late
          || now.waitedSince(at.leadership().since()).compareTo(longestWait(order.peer(), at))
              > 0) {
        pending.remove(order);
        orders.handle(order.request(), order.deadline(), now, order.reply());
      }
    }
  }

  /** Whether the peer holds a group, outside maintenance, that time does not free. */
  private static boolean awaitsProof(NodeName peer, Situation at) {
    return PairGroups.heldBy(at.agreed(), peer).entrySet().stream()
        .filter(held -> !at.agreed().maintenance(held.getKey()))
        .anyMatch(held ->
            held.getValue().timing().kind() == GroupClass.FENCE
                || !Elector.isEndedByTime(at, held.getKey()));
  }

  private static Duration longestWait(NodeName peer, Situation at) {
    return PairGroups.heldBy(at.agreed(), peer).values().stream()
        .map(holder -> holder.timing().electorWait())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private String result(Pending order) {
    String text = cluster.self().settings().name() + " continues without " + order.peer();
    if (order.newStore()) {
      text +=
          ", in a new store: what "
              + order.peer()
              + " committed alone is lost, and a replicated group needs --accept-data-loss";
    }
    return text + "\nnext: koi status";
  }

  private void finish(Pending order, Response response) {
    pending.remove(order);
    order.reply().with(response);
  }

  @Override
  public void close() {
    List.copyOf(pending).forEach(order -> finish(order, Outcomes.stopping()));
  }
}
