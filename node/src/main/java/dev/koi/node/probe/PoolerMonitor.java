package dev.koi.node.probe;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProbeWatch;
import dev.koi.core.drill.ProofSchedule;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Evidence;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.service.PoolerLink;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Probes the poolers, which serve clients on every node of their group. Each node takes the next
 * one by name, so all are probed from another machine, and no node's cost grows with the group.
 */
final class PoolerMonitor {

  /**
   * How long a watch outlasts the silence of its node or of the leader. If it began anew each time,
   * a link that flaps would prevent every probe.
   */
  private static final Duration KEPT_WHILE_SILENT = Duration.ofMinutes(1);

  private record Pooler(GroupName group, ServiceName service, NodeName node, Incarnation run) {}

  private static final class Watched {
    private final ProbeWatch watch;
    private final ProofSchedule proof = new ProofSchedule(Epoch.NONE, Duration.ZERO);
    private boolean entersProof;
    private Duration interval;
    private @Nullable Long ticket;

    /** The latest step in which it could be probed. */
    private Moment reachable;

    Watched(Duration interval, Moment now) {
      reachable = now;
      this.interval = interval;
      watch = new ProbeWatch(now.plus(interval));
    }

    void used(ProbeCall.Result result, Duration uptime, Moment now) {
      ticket = null;
      if (result.unchecked() && entersProof) {
        watch.skipped(now);
      } else {
        watch.ended(result.failure(), interval, now);
      }
      ClientProof.note(proof, result, watch, interval, uptime);
    }
  }

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final Map<Pooler, Watched> known = new LinkedHashMap<>();

  /** Those of the known ones that are probed now. */
  private Map<Pooler, Watched> poolers = new LinkedHashMap<>();

  PoolerMonitor(ClusterView cluster, GroupProbes probes) {
    this.cluster = cluster;
    this.probes = probes;
  }

  static boolean watches(ServiceOptions options) {
    return options.probing().interval() != null && PoolerLink.isProbedPooler(options);
  }

  /** {@code served}: whether a group has a master that should work. */
  void step(List<GroupName> groups, Predicate<GroupName> served, Moment now) {
    Map<Pooler, Watched> before = poolers;
    poolers = new LinkedHashMap<>();
    for (GroupName group : groups) {
      for (ProbeCall.Service service : probes.services(group)) {
        if (!watches(service.options()) || !shouldServe(group, service.options(), served)) {
          known
              .keySet()
              .removeIf(p -> p.group().equals(group) && p.service().equals(service.name()));
          continue;
        }
        Peer next = cluster.hearsLeader(now) ? next(group, now) : null;
        if (next != null) {
          Duration interval = Objects.requireNonNull(service.options().probing().interval());
          Pooler pooler =
              new Pooler(group, service.name(), next.card().name(), next.card().incarnation());
          before.remove(pooler);
          Watched one = known.computeIfAbsent(pooler, _ -> new Watched(interval, now));
          if (!one.entersProof && cluster.agreed().level() >= FeatureLevel.PROOFS) {
            one.entersProof = true;
            one.watch.probeSoon(interval, now);
          }
          one.reachable = now;
          one.interval = interval;
          poolers.put(pooler, one);
          probeIfDue(one, group, service, next, now);
        }
      }
    }
    for (Watched one : before.values()) {
      if (one.ticket != null) {
        probes.cancel(one.ticket);
        one.ticket = null;
      }
    }
    known.values().removeIf(one -> now.since(one.reachable).compareTo(KEPT_WHILE_SILENT) > 0);
  }

  /** A database without a master is not the pooler's fault. */
  private boolean shouldServe(
      GroupName group, ServiceOptions options, Predicate<GroupName> served) {
    GroupName database = PoolerLink.databaseGroup(options);
    return cluster.agreed().level() >= FeatureLevel.DEFAULTS
        && !cluster.agreed().maintenance(group)
        && !cluster.agreed().maintenance(group, cluster.self().id())
        && (database == null || cluster.mayLackStateOf(database) || served.test(database));
  }

  private @Nullable Peer next(GroupName group, Moment now) {
    List<Peer> nodes = probes.runners(group, now);
    NodeName own = cluster.self().settings().name();
    return nodes.stream()
        .filter(peer -> peer.card().name().compareTo(own) > 0)
        .findFirst()
        .orElse(nodes.isEmpty() ? null : nodes.getFirst());
  }

  private void probeIfDue(
      Watched one, GroupName group, ProbeCall.Service service, Peer node, Moment now) {
    if (one.ticket != null || now.isBefore(one.watch.due())) {
      return;
    }
    String address = probes.addressOf(node.id(), now);
    if (address != null) {
      String series = cluster.self().settings().name().text();
      var call = new ProbeCall(group, List.of(service), ProbeCall.Step.USE, address, series, 1, "");
      one.ticket =
          probes.run(call, (result, at) -> one.used(result, cluster.self().uptime(at), at));
    }
  }

  List<Evidence> evidence() {
    List<Evidence> all = new ArrayList<>();
    poolers.forEach((pooler, one) ->
        all.add(one.proof.evidence(Evidence.Kind.POOLER, pooler.group(), pooler.node().text())));
    return all;
  }

  List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    poolers.forEach((pooler, one) -> {
      if (one.watch.failure() != null) {
        findings.add(
            ProblemKind.POOLER_UNUSABLE
                .of(
                    "cannot use the database through the pooler on %s: %s"
                        .formatted(pooler.node(), one.watch.failure()),
                    "check the firewall and the pooler on " + pooler.node())
                .inGroup(pooler.group())
                .about(pooler.node())
                .ofService(pooler.service()));
      }
    });
    return findings;
  }
}
