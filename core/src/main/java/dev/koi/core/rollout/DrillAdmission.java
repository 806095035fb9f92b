package dev.koi.core.rollout;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.Drill;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.GroupReplicas;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.service.DrillFault;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Groups;
import dev.koi.core.status.Loss;
import dev.koi.core.status.LossForecast;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a drill may begin or go on, and chooses its nodes. */
public final class DrillAdmission {

  public static final String NEEDS_UPGRADE =
      "drills and probes need feature level 4: upgrade every node, then run `koi upgrade finalize`";

  /** Their results must fit into the stored log beside its revisions. */
  private static final int MAX_STANDBYS = 16;

  /** A shorter one would move the group before a failover is proven. */
  private static final Duration MIN_FAILBACK = Duration.ofMinutes(1);

  /**
   * What the leader knows beside its {@link Situation}.
   *
   * @param fenceObstacle why a node would not come back by itself after it was fenced; else null
   */
  public record Facts(
      Assessment.Electors electors,
      boolean usesEtcd,
      Function<NodeName, @Nullable String> fenceObstacle) {}

  private final Situation at;
  private final GroupName group;
  private final GroupState state;

  DrillAdmission(Situation at, GroupName group) {
    this.at = at;
    this.group = group;
    this.state = at.agreed().group(group);
  }

  /** The operation with its group and its nodes, or why it cannot be done. */
  public static ReplicaOperations.Outcome resolve(Operation asked, Situation at, Facts facts) {
    if (at.agreed().level() < FeatureLevel.DRILLS) {
      return new ReplicaOperations.Refused(NEEDS_UPGRADE);
    }
    SortedSet<GroupName> groups = Groups.inUse(at.agreed(), at.heard());
    GroupName group = asked.group();
    boolean onlyBackup = Objects.requireNonNull(asked.drill()).scope() == Drill.Scope.BACKUP;
    List<GroupName> possible =
        groups.stream()
            .filter(each -> !onlyBackup || at.agreed().group(each).replicas() != null)
            .toList();
    if (group == null && (groups.size() == 1 || possible.size() == 1)) {
      group = possible.isEmpty() ? groups.getFirst() : possible.getFirst();
    }
    if (group == null || !groups.contains(group)) {
      return new ReplicaOperations.Refused(
          (group == null ? "name the group" : "there is no group " + group)
              + "; the groups are "
              + groups
              + (group != null && group.text().equals("cancel")
                  ? ". `koi cancel` ends a drill"
                  : ""));
    }
    return new DrillAdmission(at, group).plan(asked, facts);
  }

  private ReplicaOperations.Outcome plan(Operation asked, Facts facts) {
    Drill drill = Objects.requireNonNull(asked.drill());
    NodeName only = asked.node();
    Peer master = master();
    if (master == null) {
      return new ReplicaOperations.Refused(noMaster());
    }
    NodeName home = master.card().name();
    List<NodeName> standbys =
        standbys().stream()
            .map(peer -> peer.card().name())
            .filter(name -> only == null || only.equals(name))
            .sorted()
            .toList();
    NodeName restorer =
        drill.scope() == Drill.Scope.FAILOVER || !hasBackup()
            ? null
            : standbys.isEmpty() ? home : standbys.getFirst();
    boolean onlyBackup = drill.scope() == Drill.Scope.BACKUP;
    String why;
    if (only != null && standbys.isEmpty() && !(onlyBackup && only.equals(home))) {
      why = noStandby(only, home);
    } else if (onlyBackup) {
      why = restorer == null ? group + " has no backup; `koi replica backup` takes one" : null;
    } else {
      why = failoverObstacle(drill, home, standbys, facts);
    }
    if (why != null) {
      return new ReplicaOperations.Refused(why);
    }
    Drill planned =
        onlyBackup
            ? drill.planned(null, List.of(), restorer, state.epoch())
            : drill.planned(home, standbys, restorer, state.epoch());
    return new ReplicaOperations.Accepted(Operation.ofDrill(group, only, planned));
  }

  private String noStandby(NodeName node, NodeName master) {
    if (at.heard().called(node).isEmpty()) {
      return "no node " + node + " is known";
    }
    return node.equals(master)
        ? "%s is the master of %s; name a standby".formatted(node, group)
        : "%s is no standby that could take %s over; see `koi why %2$s`".formatted(node, group);
  }

  private @Nullable String failoverObstacle(
      Drill drill, NodeName home, List<NodeName> standbys, Facts facts) {
    GroupSpec spec = at.agreed().spec().group(group);
    Duration failback = spec == null ? null : spec.failback();
    if (failback != null && failback.compareTo(MIN_FAILBACK) < 0) {
      return "the failback of %s would undo each failover; a drill needs `failback after 1m` or more"
          .formatted(group);
    }
    if (drill.schedule() != null && drill.fault() == DrillFault.FENCE) {
      return "the fault fence is never scheduled";
    }
    if (standbys.size() > MAX_STANDBYS) {
      return "%s has more than %d standbys; name one with --node".formatted(group, MAX_STANDBYS);
    }
    String backup = drill.schedule() == null ? null : runningBackup(at, group);
    String why = backup == null ? obstacle(DrillFault.MOVE) : waitsFor(backup);
    if (why == null && standbys.isEmpty()) {
      why = "no standby could take %s over; see `koi why %1$s`".formatted(group);
    }
    if (why != null || drill.fault() == DrillFault.MOVE) {
      return why;
    }
    // After a fault the elector may choose any standby, which then has the next one.
    return Stream.concat(Stream.of(home), standbys().stream().map(peer -> peer.card().name()))
        .flatMap(node -> Stream.ofNullable(faultObstacle(drill.fault(), node, facts)))
        .findFirst()
        .orElse(null);
  }

  private @Nullable String faultObstacle(DrillFault fault, NodeName node, Facts facts) {
    Assessment.Electors electors = facts.electors();
    Peer peer = Objects.requireNonNull(heard(node));
    boolean pairFences = electors.tiebreak() == Tiebreak.FENCE;
    boolean fences = pairFences || at.timing(group).kind() == GroupClass.FENCE;
    if (electors.tiebreak() == Tiebreak.MANUAL) {
      return "with `tiebreak manual`, a person would have to confirm the loss of a node; leave out"
          + " --fault";
    }
    if (fault == DrillFault.FENCE && !fences) {
      return "no node is fenced for %s, which needs `class fence`".formatted(group);
    }
    if (fences && (fault == DrillFault.SILENCE || (pairFences && fault == DrillFault.DAEMON))) {
      return "this fault would have %s fenced; to rehearse that, use --fault fence".formatted(node);
    }
    if (facts.usesEtcd() && fault != DrillFault.DAEMON) {
      return "a node's connection to etcd cannot be silenced; use --fault daemon";
    }
    if (electors.heard() < electors.known() || electors.spareWithout(peer.id(), at) < 0) {
      return "the cluster could lose its quorum without %s; see `koi status`".formatted(node);
    }
    String why = fences ? facts.fenceObstacle().apply(node) : null;
    why = why != null ? why : otherGroups(peer);
    return why != null ? why : stoppedGroups(peer, electors);
  }

  private @Nullable String stoppedGroups(Peer peer, Assessment.Electors electors) {
    SortedSet<GroupName> groups = Groups.inUse(at.agreed(), at.heard());
    // Only what the fault causes counts: no group that lacks a master anyway, and no failed drill,
    // which this one may make up for. The time of an election stops no group.
    Assessment.Facts facts =
        new Assessment.Facts(
            at.heard(),
            at.agreed(),
            electors,
            groups,
            groups,
            Set.of(),
            new TreeSet<>(),
            List.of(),
            at,
            at.settings().patience(),
            at.now());
    List<GroupName> stopped =
        new LossForecast(facts, at, Duration.ZERO, _ -> List.of())
            .ofNodes(List.of(peer), new LossForecast.Survivor(false, _ -> false))
            .groups(Loss.Service.STOPS);
    return stopped.isEmpty()
        ? null
        : "%s would stop, or its writes would wait, without %s; leave out --fault"
            .formatted(stopped.getFirst(), peer.card().name());
  }

  private @Nullable String otherGroups(Peer peer) {
    List<GroupName> others = new ArrayList<>(Forecast.heldBy(at, peer.id()));
    others.remove(group);
    others.removeIf(other -> !Groups.needsMaster(at.agreed(), other));
    return others.isEmpty()
        ? null
        : "the fault would also hit %s, whose master is %s; leave out --fault"
            .formatted(others.getFirst(), peer.card().name());
  }

  /** Why a failover by this fault might not work now, or lose something; null if it would not. */
  @Nullable String obstacle(DrillFault fault) {
    Peer master = master();
    if (master == null) {
      return noMaster();
    }
    if (at.agreed().maintenance(group)) {
      return group + " is in maintenance";
    }
    if (state.target() != null || state.recall() != null) {
      return group + " is being moved";
    }
    for (Peer peer : runners()) {
      GroupHealth health = GroupHealth.of(at, group, peer);
      if (health.state() != GroupHealth.State.HEALTHY) {
        return "%s is not healthy on %s: %s".formatted(group, peer.card().name(), health.why());
      }
    }
    String why = dataObstacle();
    if (why == null
        && !(Forecast.ofLossWithoutLag(at, Set.of(master.id())).outcomes().get(group)
            instanceof Forecast.Granted)) {
      why =
          "%s would get no new master; see `koi simulate --kill %s`"
              .formatted(group, master.card().name());
    }
    if (why != null || fault == DrillFault.MOVE) {
      return why;
    }
    return at.heard().electors().stream().allMatch(this::isHeard)
        ? otherGroups(master)
        : "an elector is not heard";
  }

  private @Nullable String dataObstacle() {
    GroupReplicas replicas = GroupReplicas.of(group, at);
    ReplicaSet set = state.replicas();
    if (replicas == null) {
      return null;
    }
    if (set != null && set.lagLimit() != null) {
      return group + " replicates asynchronously, so a failover can lose acknowledged writes";
    }
    return set == null || !set.promoted() || set.isChanging() || !replicas.risks().isEmpty()
        ? "not every standby of %s follows its master synchronously; see `koi status`"
            .formatted(group)
        : null;
  }

  /** Names the scheduled backup that the group's master is taking; null if it takes none. */
  public static @Nullable String runningBackup(Situation at, GroupName group) {
    Peer master = new DrillAdmission(at, group).master();
    GroupReport report = master == null ? null : master.group(group);
    return master != null
            && report != null
            && report.problems().stream().anyMatch(p -> p.is(ProblemKind.BACKUP_RUNNING))
        ? "the backup that is running on " + master.card().name()
        : null;
  }

  /** What a user is told before a drill that would end this work. */
  public static String interrupts(String work) {
    return "the drill interrupts " + work;
  }

  /** Why a scheduled drill does not begin during this work. */
  public static String waitsFor(String work) {
    return "it waits for " + work;
  }

  private String noMaster() {
    return "%s has no master; `koi why %1$s` says why".formatted(group);
  }

  private boolean hasBackup() {
    return runners().stream()
        .flatMap(peer -> Stream.ofNullable(peer.group(group)))
        .flatMap(report -> Stream.ofNullable(report.replica()))
        .map(replica -> replica.facts().lastBackup())
        .anyMatch(last -> last != null && last > 0);
  }

  /** Null unless it is promoted and heard. */
  @Nullable Peer master() {
    Holder holder = state.holder();
    Peer peer = holder == null ? null : at.heard().peer(holder.incarnation());
    return peer != null && isHeard(peer) && GroupHealth.isPromoted(at, group) ? peer : null;
  }

  /** The nodes that could take the group over now. */
  List<Peer> standbys() {
    return Forecast.successors(at, group).stream().filter(p -> !state.isHeldBy(p.id())).toList();
  }

  /** The nodes that run the group, are heard, and are not in maintenance. */
  List<Peer> runners() {
    return at.heard().freshReporting(group, at.now(), at.settings().patience()).stream()
        .filter(peer -> GroupHealth.runs(at, group, peer))
        .filter(peer -> !at.agreed().spec().nodeMaintenance().containsKey(peer.id()))
        .sorted(Comparator.comparing(peer -> peer.card().name()))
        .toList();
  }

  /** Null if no node of this name is heard. */
  @Nullable Peer heard(NodeName node) {
    return at.heard().called(node).stream().filter(this::isHeard).findFirst().orElse(null);
  }

  private boolean isHeard(Peer peer) {
    return peer.isFresh(at.now(), at.settings().patience());
  }
}
