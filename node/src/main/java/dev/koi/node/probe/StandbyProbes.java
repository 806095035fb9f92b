package dev.koi.node.probe;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProofSchedule;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Evidence;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.status.ProofStanding;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Lets a database's master log in at its standbys. They connect to the master themselves, so
 * nothing else would notice a firewall that keeps clients away after a failover.
 */
final class StandbyProbes {

  private static final Duration PERIOD = Duration.ofSeconds(20);

  private record Standby(GroupName group, NodeName node) {}

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final LongSupplier tickets;
  private Map<Standby, ProofSchedule> proofs = Map.of();

  /** A driver answers one call at a time, so a group has one probe at most. */
  private final Set<GroupName> running = new HashSet<>();

  StandbyProbes(ClusterView cluster, GroupProbes probes, LongSupplier tickets) {
    this.cluster = cluster;
    this.probes = probes;
    this.tickets = tickets;
  }

  /** {@code served}: whether a group has a master that should work. */
  void step(Predicate<GroupName> served, Moment now) {
    Map<Standby, ProofSchedule> next = new LinkedHashMap<>();
    for (GroupName group : probes.groups(probing -> probing.interval() != null)) {
      List<ProbeCall.Service> databases = databases(group);
      if (databases.isEmpty() || !probes.isMaster(group) || !served.test(group)) {
        continue;
      }
      for (Peer peer : probes.runners(group, now)) {
        String address = probes.addressOf(peer.id(), now);
        if (address != null && mayStandBy(peer, group)) {
          Standby standby = new Standby(group, peer.card().name());
          ProofSchedule proof =
              proofs.getOrDefault(standby, new ProofSchedule(Epoch.NONE, Duration.ZERO));
          next.put(standby, proof);
          if (proof.isDue(cluster.self().uptime(now)) && running.add(group)) {
            probe(standby, databases, address, proof);
          }
        }
      }
    }
    proofs = next;
  }

  /** Only electors get the nodes' reports. The leader leaves out a standby that does not count. */
  private boolean mayStandBy(Peer peer, GroupName group) {
    return peer.group(group) == null
        ? !peer.card().distant() && !peer.id().equals(cluster.self().id())
        : ProofStanding.isReadyStandby(peer, group);
  }

  private List<ProbeCall.Service> databases(GroupName group) {
    return probes.services(group).stream()
        .filter(each -> each.options().replication() != null)
        .filter(each -> each.options().probing().interval() != null)
        .toList();
  }

  private void probe(
      Standby standby, List<ProbeCall.Service> databases, String address, ProofSchedule proof) {
    String series = cluster.self().settings().name().text();
    var call =
        new ProbeCall(
            standby.group(),
            databases,
            ProbeCall.Step.ROUTINE_REACH,
            address,
            series,
            1,
            standby.node().text());
    probes.run(
        tickets.getAsLong(),
        call,
        (result, at) -> {
          running.remove(standby.group());
          proof.note(result, PERIOD, cluster.self().uptime(at));
        });
  }

  List<Evidence> evidence() {
    List<Evidence> all = new ArrayList<>();
    proofs.forEach((standby, proof) ->
        all.add(proof.evidence(Evidence.Kind.STANDBY, standby.group(), standby.node().text())));
    return all;
  }
}
