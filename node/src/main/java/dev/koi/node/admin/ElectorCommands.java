package dev.koi.node.admin;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.message.Seat;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.MembersView.Role;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code koi member ...} where the store is etcd. The electors are listed and the lead can be
 * passed on; there are no votes to give or to take.
 */
final class ElectorCommands implements MemberCommands {

  private static final String NO_VOTES =
      "the store is etcd, so electors have no votes to change\nnext: ";

  /** A transfer is a few requests to etcd. */
  private static final Duration TRANSFER_LIMIT = Duration.ofSeconds(5);

  private final ClusterView cluster;
  private final Backend backend;
  private final KeyValueStore store;
  private @Nullable Transfer transfer;

  /** A request that waits for another leader: {@code to}, or any if that is null. */
  private record Transfer(@Nullable NodeId to, Moment until, Reply reply) {}

  ElectorCommands(ClusterView cluster, Backend backend, KeyValueStore store) {
    this.cluster = cluster;
    this.backend = backend;
    this.store = store;
  }

  @Override
  public void ask(Request request, Heard heard, Moment now, Reply reply) {
    String name = Objects.requireNonNullElse(request.node(), "");
    switch (request.command()) {
      case MEMBER_LIST -> reply.with(Response.members(view(heard, now)));
      case MEMBER_ADD, MEMBER_PROMOTE ->
          refuse(
              reply,
              Refusal.NOT_ELIGIBLE,
              NO_VOTES
                  + "give "
                  + name
                  + " the store section and `elector true`, and add it to cluster.electors on every"
                  + " elector; etcd's own members change with `etcdctl member`");
      case MEMBER_REMOVE -> remove(name, reply);
      case MEMBER_TRANSFER -> transfer(request.node(), heard, now, reply);
      default ->
          throw new IllegalStateException(request.command().word() + " is not about members");
    }
  }

  /** Only the record of a node that came by {@code koi join} can be removed. */
  private void remove(String name, Reply reply) {
    NodeName node = NodeName.isLegal(name) ? new NodeName(name) : null;
    if (node != null && store.voters().contains(node)) {
      refuse(
          reply,
          Refusal.NOT_ELIGIBLE,
          NO_VOTES
              + "stop "
              + name
              + " or give it `elector false`, and remove it from cluster.electors"
              + " on every elector");
    } else if (node == null || new JoinRecords(store.state().store()).node(node) == null) {
      unknown(name, reply);
    } else {
      MemberAdmission.write(
          store,
          JoinRecords.forget(node),
          done -> {
            if (done) {
              reply.with(
                  Response.done(name + " was no member, and the cluster no longer expects it"));
            } else {
              reply.again();
            }
          });
    }
  }

  private void transfer(@Nullable String name, Heard heard, Moment now, Reply reply) {
    Peer named = name == null ? null : heard.named(name).orElse(null);
    List<Peer> able =
        heard.freshElectors(now, cluster.self().patience()).stream()
            .filter(peer -> !isSelf(peer) && backend.isVoter(peer) && peer.isLedInStore())
            .filter(peer -> named == null || peer.id().equals(named.id()))
            .toList();
    if (name != null && (named == null || !named.card().elector())) {
      unknown(name, reply);
    } else if (transfer != null) {
      refuse(reply, Refusal.SUPERSEDED, "the leadership is being handed over already");
    } else if (named != null && isSelf(named)) {
      reply.with(Response.done(name + " leads already"));
    } else if (able.isEmpty()) {
      String who =
          name == null ? "no other elector is heard that" : name + " is not heard, or no longer";
      refuse(reply, Refusal.FAILED, "not handed over: " + who + " follows etcd; see `koi status`");
    } else {
      transfer = new Transfer(named == null ? null : named.id(), now.plus(TRANSFER_LIMIT), reply);
      backend.handOver(able.getFirst());
    }
  }

  @Override
  public void step(Moment now) {
    Transfer waiting = transfer;
    if (waiting == null) {
      return;
    }
    NodeId leader = cluster.leader();
    if (leader != null && !leader.equals(cluster.self().id())) {
      transfer = null;
      if (waiting.to() == null || waiting.to().equals(leader)) {
        waiting.reply().with(Response.done(cluster.nameOf(leader) + " leads"));
      } else {
        waiting.reply().again(); // a third one was elected, and hands over in turn
      }
    } else if (!now.isBefore(waiting.until())) {
      transfer = null;
      refuse(
          waiting.reply(),
          Refusal.FAILED,
          "not handed over: no other elector took the lead in time");
    }
  }

  private MembersView view(Heard heard, Moment now) {
    List<MembersView.Member> rows = new ArrayList<>();
    for (NodeName name : store.voters()) {
      Peer peer = heard.named(name.text()).orElse(null);
      rows.add(
          peer == null
              ? new MembersView.Member(name.text(), "", Role.VOTER, null, null, null)
              : row(peer, now));
    }
    for (Peer peer : heard.freshElectors(now, cluster.self().patience())) {
      if (store.cluster().equals(peer.home()) && !store.voters().contains(peer.card().name())) {
        rows.add(row(peer, now));
      }
    }
    rows.sort(Comparator.comparing(row -> String.valueOf(row.name())));
    List<String> warnings =
        rows.size() == 1
            ? List.of(
                "the one elector is needed: without it every master demotes; add a second one")
            : List.of();
    return new MembersView(MembersView.VERSION, store.term(), store.index(), rows, warnings);
  }

  /** How far another elector has read the log is known to that one alone. */
  private MembersView.Member row(Peer peer, Moment now) {
    String name = peer.card().name().text();
    Seat seat = peer.heartbeat().seat();
    String id = seat == null ? "" : seat.member().toString();
    return isSelf(peer)
        ? new MembersView.Member(name, id, Role.LEADER, store.index(), 0L, null)
        : new MembersView.Member(
            name, id, Role.VOTER, null, null, now.since(peer.heardAt()).toMillis());
  }

  private boolean isSelf(Peer peer) {
    return peer.id().equals(cluster.self().id());
  }

  private static void unknown(String name, Reply reply) {
    refuse(
        reply,
        Refusal.UNKNOWN_NODE,
        "no member is called " + name + ": koi member list shows them");
  }

  private static void refuse(Reply reply, Refusal refusal, String why) {
    reply.with(Response.refused(refusal, why));
  }
}
