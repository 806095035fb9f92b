package dev.koi.core.status;

import static dev.koi.core.heard.NodeBuilder.HEARTBEAT;
import static dev.koi.core.heard.NodeBuilder.NOW;
import static dev.koi.core.heard.NodeBuilder.PATIENCE;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Specs;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.ElectorSettings;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.Situation;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.NodeBuilder;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.Tiebreak;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Unchanged, a healthy cluster: the electors a, b and c have group db, and a leads and is master.
 */
final class ObservedCluster {

  final NodeBuilder a = new NodeBuilder("a");
  final NodeBuilder b = new NodeBuilder("b");
  final NodeBuilder c = new NodeBuilder("c");
  final List<NodeBuilder> nodes = new ArrayList<>(List.of(a, b, c));
  final Set<GroupName> promoted = new TreeSet<>();
  final Set<NodeId> replaced = new TreeSet<>();
  final SortedSet<NodeId> faulty = new TreeSet<>();
  Agreed agreed;
  Tiebreak tiebreak = Tiebreak.NONE;
  boolean founding;
  boolean hasLeader = true;
  boolean leads = true;
  boolean needsAllElectors;

  ObservedCluster(GroupName group) {
    agreed =
        Specs.agreed(new Change.GroupDeclared(group, Specs.ANY_RUNNER), Specs.granted(group, "a"));
    nodes.forEach(node -> node.group(group));
    a.group(group).state = NodeState.MASTER;
    a.group(group).holds(Held.Phase.PROMOTED);
    promoted.add(group);
  }

  ObservedCluster with(Change... changes) {
    agreed = agreed.replay(List.of(changes));
    return this;
  }

  ObservedCluster standbys(Consumer<NodeBuilder> change) {
    List.of(b, c).forEach(change);
    return this;
  }

  /** Adds d, which has db and is no elector. */
  ObservedCluster runner(Consumer<NodeBuilder> change) {
    NodeBuilder d = new NodeBuilder("d");
    d.elector = false;
    d.group(Cast.DB);
    change.accept(d);
    nodes.add(d);
    return this;
  }

  ObservedCluster withoutMaster() {
    promoted.clear();
    return this;
  }

  ObservedCluster seenByFollower() {
    leads = false;
    return this;
  }

  void keepOnly(NodeBuilder... kept) {
    nodes.clear();
    Collections.addAll(nodes, kept);
  }

  Assessment assess() {
    return Assessment.of(facts());
  }

  Assessment.Facts facts() {
    Heard heard = NodeBuilder.heard(nodes.toArray(NodeBuilder[]::new));
    Set<NodeId> voting = heard.electors().stream().map(Peer::id).collect(Collectors.toSet());
    int majority = tiebreak.usesStore() ? 1 : voting.size() / 2 + 1;
    int needed = needsAllElectors ? voting.size() : majority;
    int fresh = heard.freshElectors(NOW, PATIENCE).size();
    return new Assessment.Facts(
        heard,
        agreed,
        new Assessment.Electors(
            voting.size(), fresh, needed, founding, hasLeader, leads, voting, tiebreak),
        Groups.inUse(agreed, heard),
        promoted,
        replaced,
        faulty,
        List.of(),
        leads ? situation(heard) : null,
        PATIENCE,
        NOW);
  }

  private Situation situation(Heard heard) {
    Duration none = Duration.ZERO;
    Backing store = new Backing.Store(new UUID(0, 9), RestoreGuard.NONE, List.of());
    ElectorSettings settings =
        new ElectorSettings(Cast.node("a"), store, HEARTBEAT, Specs.LEASE, none, none, none, none);
    Leadership term = Leadership.begin(agreed, NOW, NOW, NOW).pulsed(1, NOW, PATIENCE);
    return new Situation(settings, agreed, heard, term, true, NOW, 0);
  }
}
