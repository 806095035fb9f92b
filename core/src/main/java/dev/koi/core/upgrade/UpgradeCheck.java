package dev.koi.core.upgrade;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Card;
import dev.koi.core.message.Seat;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Members;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an operator may raise the level: every voter, learner and holder must be heard
 * and must advertise support. Without a store every elector must. Other runners may stay older:
 * they keep running {@code default}.
 *
 * @param nodes sorted by name
 */
public record UpgradeCheck(List<Node> nodes) {

  /** Why a node matters. */
  public enum Role {
    VOTER,
    LEARNER,
    /** An elector of a cluster without a store. */
    ELECTOR,
    /** A node that holds a group and has none of the roles above. */
    HOLDER,
    /**
     * A configured address at which no node is known, in a cluster without a store: it may be an
     * elector.
     */
    UNKNOWN,
    /** Any other node. It prevents nothing. */
    RUNNER,
  }

  /**
   * One node.
   *
   * @param card what it advertised last; null if that is not known
   */
  public record Node(String name, Role role, @Nullable Card card, boolean heard) {}

  /** Why the level may not rise. */
  public sealed interface Blocker {

    /** What it advertised before says nothing about the program that it will start with. */
    record NotHeard(Node node) implements Blocker {}

    /** Its program supports only a lower level. */
    record TooOld(Node node, Card card) implements Blocker {}
  }

  public UpgradeCheck {
    nodes = nodes.stream().sorted(Comparator.comparing(Node::name)).toList();
  }

  /** Of a cluster with a store. */
  public static UpgradeCheck withStore(
      Members members, Agreed agreed, Heard heard, Duration patience, Moment now) {
    Census census = new Census(heard, patience, now);
    members.voters().forEach(member -> census.addMember(member, Role.VOTER));
    members.learners().forEach(member -> census.addMember(member, Role.LEARNER));
    return census.withRunners(agreed);
  }

  /**
   * Of a cluster whose store is etcd: every elector applies the log, whether it is listed or not.
   */
  public static UpgradeCheck withElectors(
      Collection<NodeName> listed, Agreed agreed, Heard heard, Duration patience, Moment now) {
    Census census = new Census(heard, patience, now);
    heard.freshElectors(now, patience).forEach(peer -> census.add(peer, Role.ELECTOR));
    for (NodeName name : listed) {
      heard
          .named(name.text())
          .ifPresentOrElse(
              peer -> census.add(peer, Role.ELECTOR),
              () -> census.nodes.add(new Node(name.text(), Role.ELECTOR, null, false)));
    }
    return census.withRunners(agreed);
  }

  /**
   * Of a cluster without a store.
   *
   * @param silentAddresses configured addresses at which no node is known
   */
  public static UpgradeCheck withoutStore(
      Collection<String> silentAddresses,
      Agreed agreed,
      Heard heard,
      Duration patience,
      Moment now) {
    Census census = new Census(heard, patience, now);
    heard.electors().forEach(peer -> census.add(peer, Role.ELECTOR));
    silentAddresses.forEach(
        address -> census.nodes.add(new Node(address, Role.UNKNOWN, null, false)));
    return census.withRunners(agreed);
  }

  /** What prevents this level; empty if nothing does. */
  public List<Blocker> blockers(int level) {
    List<Blocker> blockers = new ArrayList<>();
    for (Node node : nodes) {
      Card card = node.card();
      if (node.role() == Role.RUNNER) {
        continue;
      }
      if (card == null || !node.heard()) {
        blockers.add(new Blocker.NotHeard(node));
      } else if (!card.supports(level)) {
        blockers.add(new Blocker.TooOld(node, card));
      }
    }
    return blockers;
  }

  /** Collects each node once, with the first role that it is given. */
  private static final class Census {

    private final Heard heard;
    private final Duration patience;
    private final Moment now;
    private final List<Node> nodes = new ArrayList<>();
    private final Set<NodeId> counted = new TreeSet<>();

    Census(Heard heard, Duration patience, Moment now) {
      this.heard = heard;
      this.patience = patience;
      this.now = now;
    }

    void add(Peer peer, Role role) {
      if (counted.add(peer.id())) {
        nodes.add(
            new Node(peer.card().name().text(), role, peer.card(), peer.isFresh(now, patience)));
      }
    }

    private static boolean isMember(Peer peer, MemberId member) {
      Seat seat = peer.heartbeat().seat();
      return seat != null && seat.member().equals(member.drawn());
    }

    /** By its drawn id: a node of the same name with a new journal is another member. */
    void addMember(MemberId member, Role role) {
      heard.peers().values().stream()
          .filter(peer -> isMember(peer, member))
          .max(Comparator.comparing(peer -> peer.isFresh(now, patience)))
          .ifPresentOrElse(
              peer -> add(peer, role),
              () -> nodes.add(new Node(member.name().text(), role, null, false)));
    }

    UpgradeCheck withRunners(Agreed agreed) {
      for (GroupState group : agreed.groups().values()) {
        Holder holder = group.holder();
        if (holder == null) {
          continue;
        }
        Peer peer = heard.peer(holder.node());
        if (peer != null) {
          add(peer, Role.HOLDER);
        } else if (counted.add(holder.node())) {
          nodes.add(new Node(heard.nameOf(holder.node(), agreed).text(), Role.HOLDER, null, false));
        }
      }
      heard.peers().values().stream()
          .filter(peer -> !isReplaced(peer))
          .forEach(peer -> add(peer, Role.RUNNER));
      return new UpgradeCheck(nodes);
    }

    private boolean isReplaced(Peer peer) {
      return !peer.isFresh(now, patience)
          && heard.called(peer.card().name()).stream()
              .anyMatch(each -> each.isFresh(now, patience));
    }
  }
}
