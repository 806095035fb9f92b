package dev.koi.node.admin;

import dev.koi.config.Configuration;
import dev.koi.config.GroupsConfig;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.declare.DeclarationPlan;
import dev.koi.core.declare.DeclarationPlanner;
import dev.koi.core.declare.KnownNodes;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Declarations;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * On the leader: commits what {@link DeclarationPlanner} makes of a node's definitions, and answers
 * when that is agreed. It works on one request at a time, because each is checked against all
 * groups. Nodes repeat a request until it is answered, so one that cannot be served now is dropped.
 */
public final class DeclarationServer {

  private static final Duration ANSWER_MEMORY = Duration.ofSeconds(30);

  /** After this long a proposal that is not agreed counts as refused by the log. */
  private static final Duration COMMIT_PATIENCE = Duration.ofSeconds(5);

  /** An answer must fit into one message. */
  private static final int MAX_LINES = 40;

  private static final int MAX_LINE_LENGTH = 700;

  private record Key(NodeId from, long id) {}

  private record Work(Key key, DeclarationPlan plan, long term, Moment deadline) {}

  private record Answered(Message.Declared answer, Moment at) {}

  private final ClusterView cluster;
  private final ClusterState state;
  private final Controller controller;
  private final Post post;
  private final Diary diary;
  private final Map<Key, Answered> answered = new HashMap<>();
  private @Nullable Work work;

  public DeclarationServer(
      ClusterView cluster, ClusterState state, Controller controller, Post post, Diary diary) {
    this.cluster = cluster;
    this.state = state;
    this.controller = controller;
    this.post = post;
    this.diary = diary;
  }

  public void received(NodeId from, Message.Declare request, Moment now) {
    step(now);
    Key key = new Key(from, request.id());
    Answered before = answered.get(key);
    if (before != null) {
      post.to(from, before.answer(), now);
      return;
    }
    Peer sender = cluster.heard().peer(from);
    if (work != null
        || sender == null
        || !cluster.isQuorateLeader(now)
        || cluster.agreed().revision() == 0) {
      return;
    }
    NodeName name = sender.card().name();
    boolean store = cluster.self().configuration().cluster().hasStore();
    DeclarationPlan plan =
        DeclarationPlanner.plan(
            cluster.agreed(), knownNodes(), name, request.declarations(), store);
    if (isBlocked(plan)) {
      return;
    }
    work = new Work(key, plan, state.term(), now.plus(COMMIT_PATIENCE));
    if (!plan.changes().isEmpty()) {
      plan.notes().forEach(note -> diary.info(note + ", as " + name + " asks"));
    }
    plan.changes().forEach(change -> controller.propose(change, now));
    step(now);
  }

  public void step(Moment now) {
    if (!answered.isEmpty()) {
      answered.values().removeIf(each -> now.since(each.at()).compareTo(ANSWER_MEMORY) > 0);
    }
    Work current = work;
    if (current == null) {
      return;
    }
    DeclarationPlan plan = current.plan();
    if (plan.changes().stream().allMatch(this::isAgreed)) {
      var answer =
          new Message.Declared(current.key().id(), limited(plan.notes()), limited(plan.errors()));
      answered.put(current.key(), new Answered(answer, now));
      post.to(current.key().from(), answer, now);
      work = null;
    } else if (!cluster.leads()
        || state.term() != current.term()
        || !now.isBefore(current.deadline())) {
      work = null; // the node asks again, and is answered by what is agreed then
    }
  }

  /** What a reload of this node with these groups would change. Nothing is proposed. */
  public DeclarationPlan preview(GroupsConfig next) {
    SortedMap<GroupName, Declarations.Definition> definitions = new TreeMap<>();
    next.sections()
        .forEach((name, group) -> {
          boolean isPackage = group.type() == GroupSpec.Type.PACKAGE; // its script is not asked
          definitions.put(
              name, new Declarations.Definition(group.spec(), isPackage, group.leaseFromScript()));
        });
    SortedSet<GroupName> dropped =
        new TreeSet<>(cluster.self().configuration().groups().sections().keySet());
    dropped.removeAll(definitions.keySet());
    Declarations request = new Declarations(Declarations.Purpose.RECONFIGURE, definitions, dropped);
    return DeclarationPlanner.plan(
        cluster.agreed(), knownNodes(), cluster.self().settings().name(), request, true);
  }

  private boolean isAgreed(Change.GroupDeclared change) {
    return change.spec().equals(cluster.agreed().spec().groups().get(change.group()));
  }

  private boolean isBlocked(DeclarationPlan plan) {
    return plan.changes().stream().anyMatch(change -> state.pending().blocks(change.group()));
  }

  private KnownNodes knownNodes() {
    Map<NodeName, KnownNodes.Node> nodes = new LinkedHashMap<>();
    Configuration configuration = cluster.self().configuration();
    configuration.cluster().electors().forEach(name -> nodes.put(name, KnownNodes.Node.UNHEARD));
    Configuration.Fence fence = configuration.fence();
    if (fence != null) {
      fence.agents().keySet().forEach(name -> nodes.put(name, KnownNodes.Node.UNHEARD));
    }
    for (Peer peer : cluster.heard().peers().values()) {
      Message.Report report = peer.report();
      Set<GroupName> groups =
          report == null
              ? Set.of()
              : report.groups().stream()
                  // A node without the group reports it as an elector, for the epoch that it knows.
                  .filter(group -> group.state() != NodeState.ELECTOR)
                  .map(GroupReport::group)
                  .collect(Collectors.toSet());
      nodes.put(
          peer.card().name(),
          new KnownNodes.Node(peer.card().runner(), report != null, groups, peer.card().zone()));
    }
    return new KnownNodes(nodes);
  }

  private static List<String> limited(List<String> lines) {
    List<String> kept = new ArrayList<>();
    for (String line : lines.subList(0, Math.min(lines.size(), MAX_LINES))) {
      int half = MAX_LINE_LENGTH / 2;
      kept.add(
          line.length() <= MAX_LINE_LENGTH
              ? line
              : line.substring(0, half) + " ... " + line.substring(line.length() - half));
    }
    if (lines.size() > MAX_LINES) {
      kept.add("and " + (lines.size() - MAX_LINES) + " more");
    }
    return kept;
  }
}
