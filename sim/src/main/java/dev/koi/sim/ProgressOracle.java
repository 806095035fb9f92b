package dev.koi.sim;

import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.node.daemon.Inspection;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Judges one round of lasting faults by the promises of progress in docs/safety.md. It goes by the
 * simulated services, data and network, and asks koi only for its status and for the agreed replica
 * set.
 */
final class ProgressOracle {

  private static final long SECOND = 1_000 * Stage.MILLI;

  /** SAFETY L1: the longest time without a write. */
  static final long BOUND = 30 * SECOND;

  /** SAFETY L4: by how much a periodic check may be late while its service runs. */
  private static final long CHECK_SLACK = 10 * SECOND;

  /** A master must have served for so long, and status be wrong for so long, before that counts. */
  private static final long STATUS_SLACK = 5 * SECOND;

  /** SAFETY L2: a witness passes the lead to a node twice before it keeps it. */
  private static final int MAX_ELECTIONS = 5;

  private static final int MAX_SUSPENSIONS = 5;
  private static final long MINUTE = 60 * SECOND;

  private final Scene scene;
  private final Stage stage;
  private final SimReplication data;
  private final LastingFaults faults;
  private final long judgedFrom;
  private final Deque<Long> suspensions = new ArrayDeque<>();

  private int acknowledged;
  private long elections;
  private long written;
  private long asked;
  private long truthful;
  private @Nullable StatusView status;

  /** The node that was master last, and since when it has served without a break. */
  private @Nullable SimNode master;

  private long servesSince;
  private boolean wasFrozen;

  /** The last moment at which that master did not have to be replaced. */
  private long tolerated;

  ProgressOracle(
      Scene scene, Stage stage, SimReplication data, LastingFaults faults, long judgedFrom) {
    this.scene = scene;
    this.stage = stage;
    this.data = data;
    this.faults = faults;
    this.judgedFrom = judgedFrom;
  }

  void look() {
    long now = scene.now();
    List<SimNode> majority = healthyMajority();
    observeMaster(majority, now);
    boolean wrote =
        data.replicas().isEmpty() ? stage.master() != null : data.acknowledged() > acknowledged;
    acknowledged = data.acknowledged();
    written = wrote || majority == null ? now : written;
    if (majority != null && now > judgedFrom - 2 * STATUS_SLACK && now - asked > SECOND) {
      asked = now;
      ask(majority.get((int) (now / (2 * STATUS_SLACK) % majority.size())));
    }
    truthful = majority == null || now < judgedFrom || untruth(majority) == null ? now : truthful;
    elections = majority == null || now < judgedFrom ? scene.tally().elections : elections;
    if (now < judgedFrom) {
      return;
    }
    stage.nodes().stream().filter(faults::isFit).forEach(this::judgeChecks);
    if (majority != null && now - written > BOUND && !successors(majority).isEmpty()) {
      violated("no write succeeds");
    }
    if (scene.tally().elections - elections > MAX_ELECTIONS) {
      violated("the lead goes round in circles");
    }
    if (majority != null && now - truthful > STATUS_SLACK) {
      violated("status " + untruth(majority));
    }
    if (now - tolerated > BOUND) {
      violated("a master that keeps being suspended is not replaced");
    }
  }

  /**
   * A majority that steadily hears itself and a fit node with every acknowledged write; null if
   * none does.
   */
  private @Nullable List<SimNode> healthyMajority() {
    return faults.majorities().stream()
        .filter(voters -> stage.nodes().stream().anyMatch(node -> couldServe(node, voters)))
        .findFirst()
        .orElse(null);
  }

  private boolean couldServe(SimNode node, List<SimNode> majority) {
    SimReplica replica = node.scripts().replica();
    return node.isRunner()
        && faults.reachesAll(node, majority)
        && (replica == null || data.isComplete(replica));
  }

  // SAFETY L5.

  private void observeMaster(@Nullable List<SimNode> majority, long now) {
    SimNode serving = stage.master();
    if (serving != null && !serving.equals(master)) {
      master = serving;
      servesSince = now;
      suspensions.clear();
    }
    servesSince = serving == null ? now : servesSince;
    boolean frozen = master != null && master.scripts().hasFrozenTree();
    if (frozen && !wasFrozen) {
      suspensions.add(now);
    }
    wasFrozen = frozen;
    suspensions.removeIf(time -> now - time > MINUTE);
    boolean due =
        majority != null
            && suspensions.size() >= MAX_SUSPENSIONS
            && !successors(majority).isEmpty();
    tolerated = due ? tolerated : now;
  }

  /** The nodes that would take writes, if the group were theirs. */
  private List<SimNode> successors(List<SimNode> majority) {
    return stage.nodes().stream()
        .filter(node -> couldServe(node, majority) && (suspensions.isEmpty() || !wasUnsteady(node)))
        .filter(node -> data.replicas().isEmpty() || (isProven(majority) && !lacksStandbys(node)))
        .toList();
  }

  /**
   * The group does not return to a node that was replaced for the same reason in an earlier round.
   */
  private boolean wasUnsteady(SimNode node) {
    return status != null
        && status.problems().stream()
            .anyMatch(
                each -> each.is(ProblemKind.MASTER_UNSTEADY) && node.name().equals(each.node()));
  }

  // SAFETY L4.

  private void judgeChecks(SimNode node) {
    long limit = scene.shape().profile().statusInterval().toNanos() + CHECK_SLACK;
    for (SimService service : node.scripts().services()) {
      if (service.uncheckedFor() > limit) {
        violated("%s on %s is not checked".formatted(service.spec().name(), node.name()));
      }
    }
  }

  // The exceptions to SAFETY L1.

  /**
   * SAFETY D2: whether enough members of the replica set can answer, without a master that they
   * miss.
   */
  private boolean isProven(List<SimNode> majority) {
    ReplicaSet set =
        majority.stream()
            .map(SimNode::inspect)
            .filter(Objects::nonNull)
            .map(Inspection::agreed)
            .max(Comparator.comparingLong(agreed -> agreed.revision()))
            .map(agreed -> agreed.group(GroupName.DEFAULT).replicas())
            .orElse(null);
    if (set == null) {
      return false;
    }
    SimReplica last =
        data.replicas().stream()
            .filter(each -> each.name().equals(set.master().name().text()))
            .findFirst()
            .orElseThrow();
    List<SimReplica> answering =
        data.replicas().stream()
            .filter(each -> faults.reachesAll(data.node(each), majority))
            .toList();
    List<String> members = set.members().stream().map(node -> node.name().text()).toList();
    return answering.contains(last)
        || answering.stream()
                .filter(
                    each -> members.contains(each.name()) && hasStoredFollow(data.node(each), set))
                .count()
            >= set.quorum();
  }

  /**
   * SAFETY D3: a daemon that died just after {@code follow} does not know that its data has not
   * diverged.
   */
  private static boolean hasStoredFollow(SimNode node, ReplicaSet set) {
    Inspection seen = node.inspect();
    Peer own = seen == null ? null : seen.heard().peer(seen.card().id());
    ReplicaReport report = own == null ? null : GroupReplicas.report(own, GroupName.DEFAULT);
    return report != null && !report.wiped() && report.lineage().equals(set.epoch());
  }

  /**
   * Whether the user's settings forbid writes with only the standbys that this node steadily
   * reaches.
   */
  private boolean lacksStandbys(SimNode node) {
    Shape.Replication settings = Objects.requireNonNull(replication());
    List<SimNode> standbys =
        stage.nodes().stream()
            .filter(
                other -> other.isRunner() && !other.equals(node) && faults.isSteady(node, other))
            .toList();
    boolean needsZone = settings.otherZone() == OtherZone.REQUIRE;
    boolean waits = settings.blocks() || !settings.syncScript() || needsZone;
    long remote =
        standbys.stream().filter(other -> !Objects.equals(zone(node), zone(other))).count();
    return (waits && standbys.size() < settings.syncReplicas()) || (needsZone && remote == 0);
  }

  private Shape.@Nullable Replication replication() {
    return scene.shape().services().getFirst().replication();
  }

  private @Nullable Object zone(SimNode node) {
    return scene.shape().machines().get(node.index()).zone();
  }

  // SAFETY L3.

  private void ask(SimNode node) {
    node.clients =
        (_, line) -> {
          try {
            status = ApiJson.response(line).status();
          } catch (MalformedResponse e) {
            violated("an answer cannot be read: " + e.getMessage());
          }
        };
    stage.ask(node, Request.of(Command.STATUS));
  }

  /** What is wrong with the latest status; null if nothing is. */
  private @Nullable String untruth(List<SimNode> majority) {
    long now = scene.now();
    if (status == null) {
      return "is not answered";
    }
    if (status.verdict() == Verdict.OK && faults.hasBrokenPath()) {
      return "is OK beside a broken path";
    }
    boolean steady =
        master != null
            && now - servesSince > STATUS_SLACK
            && majority.stream()
                .anyMatch(voter -> faults.isSteady(voter, Objects.requireNonNull(master)));
    if (steady
        && master != null
        && (status.verdict() == Verdict.NO_MASTER
            || status.groups().stream().noneMatch(group -> master.name().equals(group.master())))) {
      return "does not name the master " + master.name();
    }
    boolean advises =
        status.problems().stream()
            .filter(
                each -> each.is(ProblemKind.GROUP_NO_MASTER) || each.is(ProblemKind.WRITES_BLOCKED))
            .anyMatch(each -> !each.commands().isEmpty());
    // Without a script sync, the service alone decides whether its writes wait.
    Shape.Replication settings = replication();
    boolean byKoi = settings == null || settings.syncScript() || stage.master() == null;
    boolean stands = now - written > BOUND && suspensions.isEmpty();
    return stands && byKoi && !advises ? "names no command that ends the wait" : null;
  }

  private void violated(String what) {
    List<String> problems =
        status == null
            ? List.of()
            : status.problems().stream().map(each -> each.node() + ": " + each.text()).toList();
    String text = "%s under %s; %s; status: %s".formatted(what, faults, data.replicas(), problems);
    scene.oracle().violated(scene.now(), text);
  }
}
