package dev.koi.node.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.English;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes groups at one moment, for {@code koi status} and {@code koi group}. */
final class GroupViews {

  private final ClusterView cluster;
  private final PhaseTracker phases;
  private final ServiceViews services;
  private final Moment now;
  private final Agreed agreed;

  /** Both null unless this node leads: only the leader knows who echoes it. */
  private final @Nullable Situation at;

  private final @Nullable Candidates candidates;

  GroupViews(ClusterView cluster, PhaseTracker phases, ServiceViews services, Moment now) {
    this.services = services;
    this.cluster = cluster;
    this.phases = phases;
    this.now = now;
    this.agreed = cluster.agreed();
    Situation situation = cluster.situation(now);
    this.at = situation;
    this.candidates = situation == null ? null : new Candidates(situation);
  }

  StatusView.Group status(GroupName name, boolean withCandidates) {
    GroupState state = agreed.group(name);
    Holder holder = state.holder();
    Phase phase = phases.phase(name, at, now);
    List<StatusView.Candidate> listed = new ArrayList<>();
    long failures = 0;
    int standbys = 0;
    for (Peer peer : cluster.heard().reporting(name)) {
      failures += Groups.failures(Objects.requireNonNull(peer.group(name)));
    }
    if (candidates != null) {
      for (Peer peer : concerned(name)) {
        Fitness fitness = candidates.fitness(peer, name);
        standbys += Candidates.mayServe(fitness) && !state.isHeldBy(peer.id()) ? 1 : 0;
        if (withCandidates) {
          listed.add(candidate(peer, name, state, fitness));
        }
      }
    }
    Long until = agreed.spec().groupMaintenance().get(name);
    if (until == null && holder != null) {
      until = agreed.spec().nodeMaintenance().get(holder.node());
    }
    NodeId master = phases.master(name, at, now);
    return new StatusView.Group(
        name.text(),
        master == null ? null : cluster.nameOf(master).text(),
        state.epoch().number() == 0 ? null : state.epoch().number(),
        phase,
        phase == Phase.WAITING ? untilMillis(name) : null,
        state.manual(),
        phases.since(name, phase),
        listed,
        maintenance(until),
        failures,
        standbys,
        ReplicaViews.of(cluster, name, phase, now),
        holder == null ? null : cluster.nameOf(holder.node()).text(),
        null,
        PhaseTracker.isSuspended(cluster, name, now),
        services.of(name, master, now));
  }

  /** Null for null: no maintenance. */
  static StatusView.@Nullable Maintenance maintenance(@Nullable Long untilMillis) {
    if (untilMillis == null) {
      return null;
    }
    return new StatusView.Maintenance(
        untilMillis == ClusterSpec.NO_END
            ? null
            : Instant.ofEpochMilli(untilMillis).truncatedTo(ChronoUnit.SECONDS));
  }

  GroupsView.Settings settings(GroupName name) {
    GroupSpec declared = agreed.spec().groups().get(name);
    GroupSpec spec =
        declared == null ? GroupSpec.of(cluster.self().configuration().time().lease()) : declared;
    Holder holder = agreed.group(name).holder();
    Timing inForce = holder == null ? spec.timing() : holder.timing();
    Duration failback = spec.failback();
    return new GroupsView.Settings(
        spec.type().name().toLowerCase(Locale.ROOT),
        spec.origin().name().toLowerCase(Locale.ROOT),
        inForce.kind().word(),
        inForce.soft().toMillis(),
        inForce.electorWait().toMillis(),
        spec.runners().stream().map(NodeName::text).toList(),
        spec.prefer().stream().map(NodeName::text).toList(),
        failback == null ? null : (Long) failback.toMillis(),
        List.copyOf(spec.resources()),
        spec.removed(),
        Objects.toString(spec.preferZone(), null));
  }

  List<GroupsView.Runner> runners(GroupName name) {
    return concerned(name).stream().map(peer -> runner(peer, name)).toList();
  }

  private List<Peer> concerned(GroupName name) {
    return Groups.concerned(agreed, name, cluster.heard()).stream()
        .sorted(Comparator.comparing(peer -> peer.card().name().text()))
        .toList();
  }

  private GroupsView.Runner runner(Peer peer, GroupName name) {
    GroupReport report = peer.group(name);
    String node = peer.card().name().text();
    StatusView.Candidate candidate =
        candidates == null
            ? new StatusView.Candidate(node, false, "Not known without the leader")
            : candidate(peer, name, agreed.group(name), candidates.fitness(peer, name));
    NodeState reported = report == null ? NodeState.OTHER : state(peer, report);
    return new GroupsView.Runner(
        node,
        peer.isFresh(now, cluster.self().patience()) ? reported : NodeState.DISCONNECTED,
        candidate.eligible(),
        candidate.reason(),
        report == null ? 0 : Groups.failures(report),
        report == null
            ? List.of()
            : report.services().stream().map(s -> service(name, s)).toList());
  }

  NodeState state(Peer peer, GroupReport report) {
    return phases.state(peer, report, at, now);
  }

  static StatusView.Service service(GroupName group, ServiceReport service) {
    return new StatusView.Service(
        group.text(),
        service.name().text(),
        service.state(),
        service.action() == null ? null : service.action().word(),
        service.failed(),
        service.message(),
        service.ranking() == null ? null : service.ranking().result().word());
  }

  private static StatusView.Candidate candidate(
      Peer peer, GroupName group, GroupState state, Fitness fitness) {
    boolean heard = !(fitness instanceof Fitness.NotHeard);
    boolean last =
        fitness instanceof Fitness.GuardsLate
            || fitness instanceof Fitness.Unsteady
            || fitness instanceof Fitness.Lacks
            || fitness instanceof Fitness.Differs;
    boolean holds = state.isHeldBy(peer.id());
    boolean eligible = (Candidates.mayServe(fitness) && !last) || (holds && heard);
    String held = "holds epoch " + state.epoch();
    String node = peer.card().name().text();
    String reason =
        !holds ? English.of(fitness, node, group.text()) : heard ? held : "not heard; " + held;
    if (heard && (holds || Candidates.mayServe(fitness))) {
      reason += RankingProblems.against(peer, group);
    }
    String sentence = reason.substring(0, 1).toUpperCase(Locale.ROOT) + reason.substring(1);
    return new StatusView.Candidate(node, eligible, sentence);
  }

  private @Nullable Long untilMillis(GroupName name) {
    if (at == null || !Elector.isEndedByTime(at, name)) {
      return null; // not known, or not by time
    }
    Duration left = Elector.earliestLapse(at, name).since(now);
    return left.isNegative() ? 0 : left.toMillis();
  }
}
