package dev.koi.config;

import dev.koi.config.Setting.Effect;
import dev.koi.config.info.Position;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What no single key can tell: rules between keys, and keys that do not do what one may hope. */
final class Checks {

  /** A default of the original, so known to everybody. */
  private static final String WELL_KNOWN_PASSWORD = "secret";

  private static final int SHORT_PASSWORD = 12;

  private final Values values;
  private final Problems problems;

  /** Where to point when the key in question is not written. */
  private final Position origin;

  /** What this node is called unless it is written; null: nobody knows. */
  private final @Nullable NodeName otherwise;

  /** Which files everyone on this machine may read. */
  private final Predicate<String> open;

  /** Said once, however many groups have the class. */
  private final Set<String> classWarnings = new HashSet<>();

  Checks(
      Values values,
      Problems problems,
      Position origin,
      @Nullable NodeName otherwise,
      Predicate<String> open) {
    this.values = values;
    this.problems = problems;
    this.origin = origin;
    this.otherwise = otherwise;
    this.open = open;
  }

  /**
   * All of them.
   *
   * @param ofDefault keys of the flat services folder's group
   * @param complete whether everything that was written is known: else nothing can be called
   *     missing
   */
  void run(Map<GroupName, GroupConfig> groups, Values ofDefault, FenceSections fence, boolean complete) {
    secret(complete);
    roles();
    electors();
    transport();
    groupClass(ofDefault, fence);
    unusedDevice(ofDefault, groups);
    withoutEffect();
  }

  private void secret(boolean complete) {
    Written password = values.written(ClusterSettings.PASSWORD);
    if (values.isWritten(ClusterSettings.KEYFILE)) {
      if (password != null) {
        problems.warning(password.keyAt(), "cluster.password is ignored: cluster.keyfile overrides it");
      }
      return;
    }
    if (password == null) {
      if (complete && !values.isWritten(ClusterSettings.PASSWORD)) {
        problems.error(
            origin,
            "cluster.password or cluster.keyfile is missing: nodes need a shared secret; 'koi key new'"
                + " makes a key file");
      }
    } else if (password.value().equals(WELL_KNOWN_PASSWORD)) {
      problems.error(
          password.valueAt(),
          "cluster.password: 'secret' was the original's default, so everybody knows it");
    } else if (!password.value().isEmpty() && password.value().length() < SHORT_PASSWORD) {
      problems.warning(
          password.valueAt(),
          "cluster.password has fewer than "
              + SHORT_PASSWORD
              + " characters and can be guessed from a recorded datagram; 'koi key new' makes a key"
              + " file");
    }
    if (password != null && open.test(password.valueAt().file())) {
      String file = password.valueAt().file();
      problems.warning(
          password.valueAt(),
          "cluster.password can be read by everyone on this machine, who could then control the cluster:"
              + " chmod o= " + file + ", and choose another one");
    }
  }

  private void roles() {
    List<Setting<Boolean>> both = List.of(NodeSettings.ELECTOR, NodeSettings.RUNNER);
    boolean idle = !values.get(NodeSettings.ELECTOR) && !values.get(NodeSettings.RUNNER);
    if (values.areSound(both) && idle) {
      problems.warning(
          values.positionOf(NodeSettings.ELECTOR, origin),
          "this node is neither elector nor runner: it only watches");
    }
    if (values.or(NodeSettings.DISTANT, false)) {
      distant();
    }
  }

  /** After a disaster it founds a store from its own copy, and runs the services. */
  private void distant() {
    Position at = values.positionOf(NodeSettings.DISTANT, origin);
    if (!values.or(NodeSettings.ELECTOR, true) || !values.or(NodeSettings.RUNNER, true)) {
      problems.error(
          at, "node.distant needs `elector true` and `runner true`; such a node has no vote all the same");
    }
    if (values.or(ClusterSettings.ELECTORS, List.of()).isEmpty() || StoreSettings.etcd(values) != null) {
      problems.error(at, "node.distant needs the embedded store: cluster.electors, and no `backend etcd`");
    }
    if (!values.or(ClusterSettings.TIEBREAK, TiebreakChoice.NONE).equals(TiebreakChoice.NONE)) {
      problems.error(at, "node.distant does not work with cluster.tiebreak: use a witness at the main site");
    }
  }

  private void electors() {
    List<NodeName> electors = values.or(ClusterSettings.ELECTORS, List.of());
    Position at = values.positionOf(ClusterSettings.ELECTORS, origin);
    Written quorum = values.written(ClusterSettings.QUORUM);
    Set<NodeName> once = new HashSet<>();
    for (NodeName elector : electors) {
      if (!once.add(elector)) {
        problems.error(at, "cluster.electors names " + elector + " twice");
      }
    }
    boolean voters = StoreSettings.etcd(values) == null; // with etcd, one elector that is up is enough
    boolean tied = electors.size() == 2 && values.get(ClusterSettings.TIEBREAK).equals(TiebreakChoice.NONE);
    if (voters && tied && !Files.exists(PeersFile.of(Path.of(origin.file())))) {
      problems.warning(
          at,
          "of two electors both are needed: the loss of either stops failover; a third node with"
              + " `runner false` is enough, see docs/how-to/witness.md, or set cluster.tiebreak");
    }
    if (!electors.isEmpty() && quorum != null) {
      problems.warning(
          quorum.keyAt(),
          "cluster.quorum is ignored: of the members in cluster.electors more than half decide");
    }
    boolean named = values.isWritten(NodeSettings.NAME);
    NodeName self = named ? values.find(NodeSettings.NAME) : otherwise;
    String thisNode = self + ", this node" + (named ? "" : " as long as node.name is not written");
    boolean wantsVote = values.get(NodeSettings.ELECTOR) && !values.or(NodeSettings.DISTANT, false);
    if (self != null && !once.isEmpty() && !once.contains(self) && wantsVote) {
      problems.warning(
          at,
          "cluster.electors does not list " + thisNode + ": write `elector false`, or it waits"
              + " without a vote for 'koi member add'");
    }
    if (self != null && once.contains(self) && !values.get(NodeSettings.ELECTOR)) {
      problems.error(
          values.positionOf(NodeSettings.ELECTOR, at),
          "cluster.electors lists " + thisNode + ", which has `elector false`");
    }
  }

  private void transport() {
    Position at = values.positionOf(ClusterSettings.TRANSPORT, origin);
    List<Address> addresses = values.get(ClusterSettings.TRANSPORT);
    if (!values.areSound(List.of(ClusterSettings.TRANSPORT, ClusterSettings.QUORUM))) {
      return;
    }
    int electors = values.or(ClusterSettings.ELECTORS, List.of()).size();
    if (electors > 1 && addresses.isEmpty()) {
      problems.warning(
          at, "cluster.transport lists no address: the other electors are found only if they find this node");
    }
    if (electors > 0 || values.get(ClusterSettings.TIEBREAK).gateway() != null) {
      return; // how many are needed follows from them
    }
    long nodes = addresses.stream().filter(address -> !address.multicast()).distinct().count();
    quorum(nodes, addresses.stream().anyMatch(Address::multicast), at);
  }

  /** Behind a multicast group there may be any number of nodes. */
  private void quorum(long nodes, boolean anyNumber, Position transportAt) {
    int quorum = values.get(ClusterSettings.QUORUM);
    Position at = values.positionOf(ClusterSettings.QUORUM, transportAt);
    if (nodes == 0 && !anyNumber) {
      problems.warning(transportAt, "cluster.transport lists no address: this node is alone");
    }
    if (quorum > Math.max(nodes, 1) && !anyNumber) {
      problems.warning(
          at,
          "a cluster.quorum of "
              + quorum
              + " is never reached if cluster.transport ("
              + nodes
              + " addresses) lists all nodes");
    } else if (nodes > 1 && 2L * quorum <= nodes) {
      problems.warning(
          at,
          "two masters are possible during a network partition: a cluster.quorum of "
              + Math.max(quorum, 0)
              + " is not more than half of the "
              + nodes
              + " addresses of cluster.transport, if each is a node of its own");
    } else if (anyNumber && quorum < 2) {
      problems.warning(
          at,
          "two masters are possible during a network partition: a cluster.quorum of "
              + Math.max(quorum, 0)
              + " is not more than half of two nodes, and multicast finds any number");
    }
  }

  /** What a class needs of the file; of the machine only 'koi config check' and the guards can tell. */
  private void groupClass(Values group, FenceSections fence) {
    GroupClass kind = new LeaseRules(values, group, problems).kind();
    Position at = group.positionOf(ClassSettings.KIND, values.positionOf(TimeSettings.PROFILE, origin));
    if (kind == GroupClass.FENCE) {
      fence(at, fence);
    } else if (kind != GroupClass.GRACEFUL
        && values.get(NodeSettings.RUNNER)
        && !values.get(NodeSettings.GUARD)) {
      problems.error(at, "group.class " + kind.word() + " cannot hold: node.guard is off");
    }
    Written leftovers = group.written(ClassSettings.LEFTOVERS);
    if (leftovers != null && values.get(NodeSettings.RUNNER) && !values.get(NodeSettings.GUARD)) {
      problems.error(
          leftovers.keyAt(), "group.leftovers cannot hold: node.guard is off, so a cut removes nothing");
    }
  }

  /** The first reason why the class or the leftovers of a named group cannot hold; null if they can. */
  GroupChecks.@Nullable Violation classViolation(GroupName name, Walk.Group group, FenceSections fence) {
    Problems found = new Problems();
    new Checks(values, found, group.at(), otherwise, open).groupClass(group.values(), fence);
    for (Problem problem : found.inOrder()) {
      Position at = new Position(problem.file(), problem.line(), problem.column());
      if (problem.severity() == Severity.ERROR) {
        return new GroupChecks.Violation(at, "group " + name + ": " + problem.text());
      }
      if (classWarnings.add(problem.text())) {
        problems.warning(at, problem.text());
      }
    }
    return null;
  }

  private void unusedDevice(Values ofDefault, Map<GroupName, GroupConfig> groups) {
    if (new LeaseRules(values, ofDefault, problems).kind() != GroupClass.WATCHDOG
        && groups.values().stream().noneMatch(group -> group.lease().kind() == GroupClass.WATCHDOG)) {
      for (Setting<?> unused : List.of(ClassSettings.DEVICE, ClassSettings.TIMEOUT)) {
        Written written = values.written(unused);
        if (written != null) {
          problems.warning(
              written.keyAt(), unused.name() + " is not used: only `class watchdog` needs a device");
        }
      }
    }
  }

  /** Whoever leads calls the agent, and must know of those that another leader has called. */
  private void fence(Position at, FenceSections sections) {
    boolean elector = values.get(NodeSettings.ELECTOR);
    boolean fences =
        elector
            && !Configuration.Node.yieldsLead(
                values.get(NodeSettings.RUNNER), values.get(NodeSettings.PRIORITY));
    if (fences && FenceSettings.command(values).isEmpty() && sections.nodes().isEmpty()) {
      problems.error(
          at,
          "group.class fence cannot hold: each elector needs an agent; write fence { node NAME { ... } } for"
              + " each node, or fence.command");
    } else if (fences) {
      new FenceChecks(values, sections, problems).checkCoverage(at);
    }
    if (elector && values.or(ClusterSettings.ELECTORS, List.of()).isEmpty()) {
      problems.error(
          at,
          "group.class fence cannot hold: it needs a store, and cluster.electors lists no electors for one");
    }
  }

  private void withoutEffect() {
    warnOnce(
        written(values, Effect.LEASE_DECIDES),
        ": accepted, and changes nothing, because the lease decides: time.profile,"
            + " time.renew_interval, time.lease_soft, time.lease_hard and time.heartbeat_interval"
            + " say how fast");
    warnOnce(
        written(values, Effect.LATER),
        ": accepted, and changes nothing in this version, which does not have that feature");
  }

  private static List<Written> written(Values values, Effect effect) {
    List<Written> found = new ArrayList<>();
    for (Written value : values.all()) {
      if (value.setting().effect() == effect) {
        found.add(value);
      }
    }
    return found;
  }

  private void warnOnce(List<Written> keys, String text) {
    if (!keys.isEmpty()) {
      String names = keys.stream().map(Written::fullName).collect(Collectors.joining(", "));
      problems.warning(keys.getFirst().keyAt(), names + text);
    }
  }
}
