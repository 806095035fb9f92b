package dev.koi.core.message;

import dev.koi.core.lease.Profile;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicationPolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds a group's report; unchanged, that of a healthy standby with the service pg. */
public final class ReportBuilder {

  public static final ServiceName PG = new ServiceName("pg");

  public GroupName group;
  public NodeState state = NodeState.SLAVE;
  public Epoch highest = Epoch.NONE;
  public Epoch dead = Epoch.NONE;
  public @Nullable Held held;
  public boolean ready = true;
  public boolean resting;
  public boolean stray;
  public boolean cleaning;
  public boolean holdsApart;
  public @Nullable Duration sinceFailure;
  public List<ServiceReport> services =
      List.of(new ServiceReport(PG, ServiceState.STARTED, null, false, null));
  public List<FailureNote> failures = List.of();
  public List<ServiceProblem> problems = List.of();
  public GroupDigests digests = GroupDigests.NONE;
  public @Nullable ReplicaReport replica;
  public List<String> resources = List.of();

  public ReportBuilder(GroupName group) {
    this.group = group;
  }

  /** A report of group db. */
  public static GroupReport report(Consumer<ReportBuilder> change) {
    ReportBuilder builder = new ReportBuilder(Cast.DB);
    change.accept(builder);
    return builder.build();
  }

  public void holds(Held.Phase phase) {
    held = new Held(new Epoch(1), Profile.FAST.lease(), phase, Held.Continuity.STEADY);
  }

  public void hasProblem(ServiceProblem.Impact impact) {
    problems = List.of(new ServiceProblem(impact, ProblemKind.SCRIPT_PROBLEM.of("what", "advice")));
  }

  public void replicates(ReplicaReport.State as, long position) {
    ReplicationPolicy policy = new ReplicationPolicy(1, false, true, true, null);
    replica = new ReplicaReport(policy, as, new Epoch(1), Position.of(position), false, null, null);
  }

  public GroupReport build() {
    return new GroupReport(
        group,
        state,
        highest,
        dead,
        held,
        ready,
        resting,
        stray,
        cleaning,
        sinceFailure,
        services,
        failures,
        problems,
        digests,
        replica,
        resources,
        null,
        Duration.ZERO,
        holdsApart);
  }
}
