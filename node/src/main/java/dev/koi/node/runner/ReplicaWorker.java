package dev.koi.node.runner;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.lease.Goal;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replica.ReplicaConditions;
import dev.koi.core.replica.ReplicaOutput;
import dev.koi.core.replica.ReplicaRunner;
import dev.koi.core.replica.ReplicaTask;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.Replica;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ReplicatedService;
import dev.koi.core.runner.RunnerInput;
import dev.koi.core.runner.RunnerSettings;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.PoolerLink;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Clock;
import dev.koi.node.state.Memory;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link ReplicaRunner} of one group with its scripts, the state file and the network.
 */
final class ReplicaWorker {

  private final Self self;
  private final GroupName group;
  private final Post post;
  private final Memory memory;
  private final Diary diary;
  private final Launching launching;
  private final ClusterMembers members;
  private final Clock clock;
  private final ReplicaRunner runner;

  private List<ReplicatedService> found = List.of();

  /** Whether the runner has a service, or a script left of one. */
  private boolean active;

  /** Why this cluster cannot replicate; null if it can, or if that is not known yet. */
  private @Nullable ServiceProblem unsupported;

  /**
   * The group as its worker sees it.
   *
   * @param orders null until a leader was heard
   * @param current whether they are those of a leader that is heard now, and this node stays in the
   *     group
   */
  record Context(
      RunnerState services,
      RunnerSettings settings,
      Goal goal,
      Tenure tenure,
      GroupWorker.@Nullable Orders orders,
      boolean current) {}

  ReplicaWorker(
      Self self,
      GroupName group,
      Post post,
      Memory memory,
      Diary diary,
      Launching launching,
      ClusterMembers members,
      Clock clock) {
    this.clock = clock;
    this.members = members;
    this.self = self;
    this.group = group;
    this.post = post;
    this.memory = memory;
    this.diary = diary;
    this.launching = launching;
    Replica replica = new Replica(self.id(), self.settings().name());
    this.runner = new ReplicaRunner(group, replica, memory.data(group), self.process());
  }

  ReplicaRunner runner() {
    return runner;
  }

  /** Looks for the replicated service, and returns whether {@link #step} has anything to do. */
  boolean look(RunnerState services) {
    found = ReplicatedService.of(services);
    return active || !found.isEmpty();
  }

  /**
   * Does what is due. Returns what the group's runner must be told before the next step; null if
   * nothing.
   */
  @Nullable RunnerInput step(Context at, Moment now) {
    GroupWorker.Orders orders = at.orders();
    unsupported = orders == null || found.isEmpty() ? null : whyUnsupported(orders.level());
    ReplicatedService service =
        orders == null || found.isEmpty() || unsupported != null ? null : found.getFirst();
    GroupState agreed = orders != null && at.current() ? orders.state() : null;
    Duration own = service == null ? null : service.spec().options().statusInterval();
    ReplicaConditions conditions =
        new ReplicaConditions(
            service,
            at.goal(),
            agreed,
            held(at.tenure()),
            memory.durableData(group),
            Objects.requireNonNullElse(own, at.settings().statusInterval()),
            held(at.tenure()).equals(Epoch.NONE) ? new TreeSet<>() : members.names(),
            service == null || (service.settings().backups() == null && !self.isDistant())
                ? ReplicaConditions.WallTime.UNUSED
                : wallTime(),
            self.isDistant());
    RunnerInput input = null;
    List<ReplicaOutput> outputs;
    do {
      outputs = runner.step(conditions, now);
      for (ReplicaOutput output : outputs) {
        if (output instanceof ReplicaOutput.Recheck recheck) {
          input = new RunnerInput.Recheck(recheck.service());
        } else if (input == null && output instanceof ReplicaOutput.StatusDue due) {
          input = new RunnerInput.StatusDue(due.service());
        }
        act(output, at, now);
      }
    } while (input == null && !outputs.isEmpty());
    memory.markData(group, runner.record());
    active = service != null || !runner.isIdle();
    return input;
  }

  /** These services have left koi on this node. */
  void handedBack(Set<ServiceName> services) {
    if (found.size() == 1 && services.contains(found.getFirst().spec().name())) {
      runner.handedBack();
      memory.markData(group, runner.record());
    }
  }

  private ReplicaConditions.WallTime wallTime() {
    Instant wall = clock.wall();
    return new ReplicaConditions.WallTime(
        wall.getEpochSecond(), ZoneId.systemDefault().getRules().getOffset(wall).getTotalSeconds());
  }

  private static Epoch held(Tenure tenure) {
    if (tenure.lease() != null) {
      return tenure.givingUp() == null ? tenure.lease().epoch() : Epoch.NONE;
    }
    return tenure.offer() == null ? Epoch.NONE : tenure.offer().epoch();
  }

  private void act(ReplicaOutput output, Context at, Moment now) {
    switch (output) {
      case ReplicaOutput.Launch launch -> launch(launch, at, now);
      case ReplicaOutput.Terminate t -> launching.scripts().terminate(t.id());
      case ReplicaOutput.Kill k -> launching.scripts().kill(Set.of(k.id()));
      case ReplicaOutput.Send send -> post.to(send.to(), send.message(), now);
      case ReplicaOutput.Recheck _, ReplicaOutput.StatusDue _ -> {}
      case ReplicaOutput.Log log -> {
        String text = GroupAssignments.isNamed(group) ? group + ": " + log.text() : log.text();
        if (log.warning()) {
          diary.warn(text);
        } else {
          diary.info(text);
        }
      }
    }
  }

  private void launch(ReplicaOutput.Launch launch, Context at, Moment now) {
    ServiceSpec service = launch.service();
    ReplicaAction action = launch.task().action();
    Epoch held = at.services().anythingPromoted() ? held(at.tenure()) : Epoch.NONE;
    GroupWorker.Orders orders = at.orders();
    Map<String, String> environment = new TreeMap<>(at.settings().environment());
    environment.putAll(service.environment());
    environment.put("KOI_IS_PROMOTED", held.equals(Epoch.NONE) ? "0" : "1");
    environment.put("KOI_STATE", at.services().nodeState().word());
    environment.put("KOI_GROUP", group.text());
    environment.put("KOI_SERVICE", service.name().text());
    environment.put("KOI_ACTION", action.word());
    environment.put("KOI_EPOCH", held.toString());
    boolean vacant = launch.task() instanceof ReplicaTask.Final;
    environment.put(
        "KOI_MASTER",
        vacant || orders == null || orders.master() == null ? "" : orders.master().text());
    environment.put("KOI_LEASE_MS", Long.toString(at.tenure().millisLeft(now)));
    environment.putAll(launch.task().variables());
    if (launch.task() instanceof ReplicaTask.Follow follow) {
      NodeId master = follow.master().id();
      String address = post.hostOf(master, now);
      if (address == null) {
        Ending refused = new Ending.NotBegun("this node has no direct path to " + follow.master());
        runner.ended(launch.id(), new Ending.Report(refused, List.of()), now);
        return;
      }
      environment.put("KOI_MASTER_ADDRESS", address);
      environment.putAll(peerVariables(now));
    }
    if (vacant) {
      diary.scripts().began(group, launch.id(), service.name(), action.word(), now);
    }
    launching.launch(launch.id(), service, action, environment, at.tenure());
  }

  /** For the scripts that start or check the service. */
  Map<String, String> peerVariables(Moment now) {
    Map<String, String> variables = new TreeMap<>();
    variables.put(GroupPeers.VARIABLE, members.peers(group, now));
    variables.put(GroupPeers.REPLICAS_VARIABLE, members.replicas(group, now));
    members
        .memoryShare(group, now)
        .ifPresent(bytes -> variables.put(MemoryShare.VARIABLE, Long.toString(bytes)));
    if (self.settings().memoryBytes() > 0) {
      variables.put(MemoryShare.NODE_VARIABLE, Long.toString(self.settings().memoryBytes()));
    }
    return variables;
  }

  /** For the scripts of a pooler or its database; empty for any other service. */
  Map<String, String> linkVariables(ServiceSpec service, Moment now) {
    List<GroupName> groups = PoolerLink.linkedGroups(service.options());
    return groups.isEmpty()
        ? Map.of()
        : Map.of(GroupPeers.LINKED_VARIABLE, members.linked(groups, now));
  }

  /** For {@code demote}, which must not wait for these nodes (SAFETY C1). */
  Map<String, String> distantVariables(Moment now) {
    String addresses = found.isEmpty() ? "" : members.distantAddresses(group, now);
    return addresses.isEmpty() ? Map.of() : Map.of(GroupPeers.DISTANT_VARIABLE, addresses);
  }

  private @Nullable ServiceProblem whyUnsupported(int level) {
    String text =
        found.getFirst().spec().name() + " cannot be promoted: a replicated service needs ";
    if (self.configuration().cluster().electors().isEmpty()) {
      return problem(
          ProblemKind.SERVICE_MISCONFIGURED,
          text + "a store",
          "list the electors in cluster.electors of koi.conf, on every node");
    }
    int needed =
        found.getFirst().settings().needsLevel3() ? FeatureLevel.DEFINITION : FeatureLevel.GROUPS;
    String cause =
        needed == FeatureLevel.GROUPS ? "" : " for promotable, synchronous and max_failover_lag";
    if (found.getFirst().settings().otherZone() == OtherZone.REQUIRE) {
      needed = FeatureLevel.ZONES;
      cause = " for `other_zone require`";
    }
    return level < needed
        ? problem(
            ProblemKind.UPGRADE_NOT_FINALIZED,
            text + "feature level " + needed + cause,
            "upgrade every node, then run `koi upgrade finalize`")
        : null;
  }

  private static ServiceProblem problem(ProblemKind kind, String text, String advice) {
    return ServiceProblem.of(kind.of(text, advice));
  }

  /**
   * Whether replication lets this node take an epoch. The folder's problems say what is missing.
   */
  boolean isAble() {
    return found.isEmpty()
        || (active && found.size() == 1 && found.getFirst().settings().isComplete());
  }

  List<ServiceProblem> problems() {
    if (found.isEmpty()) {
      return List.of();
    }
    List<ServiceProblem> all = new ArrayList<>();
    if (unsupported != null) {
      all.add(unsupported);
    } else if (found.getFirst().settings().isComplete()) {
      all.addAll(runner.problems());
    }
    ServiceOptions.Replicated settings = found.getFirst().settings();
    if (self.isDistant() && !settings.has(ReplicaAction.SYNC) && settings.syncReplicas() > 0) {
      all.add(
          problem(
              ProblemKind.SERVICE_MISCONFIGURED,
              found.getFirst().spec().name()
                  + " counts the acknowledgements of this distant node too, so a failover needs it",
              "make the service asynchronous, or leave this node out of the group's `runners`"));
    }
    return List.copyOf(all);
  }
}
