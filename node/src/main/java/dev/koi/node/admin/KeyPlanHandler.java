package dev.koi.node.admin;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.join.JoinedNode;
import dev.koi.core.message.Card;
import dev.koi.core.time.Moment;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Links;
import dev.koi.node.links.Path;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * On the leader: lists the nodes whose key is to be rotated, one "UUID NAME" a line. It refuses
 * while a node that the cluster knows of is not heard, since that node would be locked out.
 */
public final class KeyPlanHandler implements RequestHandler {

  private final ClusterView cluster;
  private final Supplier<@Nullable KeyValueStore> members;
  private final Links links;

  public KeyPlanHandler(
      ClusterView cluster, Supplier<@Nullable KeyValueStore> members, Links links) {
    this.cluster = cluster;
    this.members = members;
    this.links = links;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.KEY_PLAN);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    List<String> without =
        Stream.of(Objects.requireNonNullElse(request.argument(), "").split(",", -1))
            .filter(word -> !word.isEmpty())
            .toList();
    List<Card> heard =
        cluster.heard().fresh(now, cluster.self().patience()).stream()
            .map(Peer::card)
            .sorted(Comparator.comparing(Card::name).thenComparing(Card::id))
            .toList();
    String refusal = refusal(heard, without, now);
    reply.with(
        refusal == null
            ? Response.done(
                heard.stream().map(c -> c.id() + " " + c.name()).collect(Collectors.joining("\n")))
            : Response.refused(Refusal.NOT_ELIGIBLE, refusal));
  }

  private @Nullable String refusal(List<Card> heard, List<String> without, Moment now) {
    if (cluster.agreed().level() < FeatureLevel.GROUPS) {
      return "the cluster is at feature level 1: run `koi upgrade finalize` first";
    }
    for (Card card : heard) {
      if (!card.supports(FeatureLevel.GROUPS)) {
        return "node "
            + card.name()
            + " runs koi "
            + card.version()
            + ", which cannot rotate: upgrade it";
      }
      if (without.contains(card.name().text())) {
        return "node " + card.name() + " is running: stop koinode there before you leave it out";
      }
    }
    NavigableSet<String> missing = known(now);
    heard.forEach(card -> missing.remove(card.name().text()));
    without.forEach(missing::remove);
    if (missing.isEmpty()) {
      return null;
    }
    return "not heard, and would be locked out: "
        + String.join(", ", missing)
        + "\nnext: start koinode there; for what is gone for good, add --without "
        + Stream.concat(without.stream(), missing.stream()).collect(Collectors.joining(","));
  }

  /** The names of all nodes, and the configured addresses to which no name is known. */
  private NavigableSet<String> known(Moment now) {
    NavigableSet<String> known = new TreeSet<>();
    Set<String> named = new HashSet<>();
    cluster.heard().peers().values().forEach(peer -> known.add(peer.card().name().text()));
    for (Path path : cluster.paths(now)) {
      if (cluster.heard().peer(path.peer()) != null) {
        named.add(AddressText.of(path.address()));
      }
    }
    KeyValueStore member = members.get();
    if (member != null) {
      member.memberNames().forEach(name -> known.add(name.text()));
      for (JoinedNode node : new JoinRecords(member.state().store()).nodes()) {
        known.add(node.name().text());
        named.add(node.address());
      }
    }
    for (InetSocketAddress address : links.configured()) {
      String text = AddressText.of(address);
      if (!links.isHeardOrOurs(address, now) && !named.contains(text)) {
        known.add(text);
      }
    }
    return known;
  }
}
