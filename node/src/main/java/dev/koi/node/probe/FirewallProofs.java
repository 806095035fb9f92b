package dev.koi.node.probe;

import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProofSchedule;
import dev.koi.core.drill.RecentClients;
import dev.koi.core.guard.Leftover;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.ClientPath;
import dev.koi.core.message.Evidence;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.port.Firewall;
import dev.koi.node.status.ClusterView;
import dev.koi.services.definition.ClientAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Proves that this node's firewall admits the recent clients of each group. The probes cannot, as
 * they come from other nodes, and a standby has no virtual IP.
 */
final class FirewallProofs {

  private static final Duration PERIOD = Duration.ofSeconds(15);
  private static final Duration AFTER_NO_TRIAL = Duration.ofMinutes(2);

  private static final class Watched {
    private final RecentClients clients = new RecentClients();
    private final ProofSchedule proof = new ProofSchedule(Epoch.NONE, Duration.ZERO);
    private boolean running;
    private boolean reported;
  }

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final Jobs jobs;
  private final LongSupplier tickets;
  private final Map<GroupName, Watched> groups = new TreeMap<>();

  FirewallProofs(ClusterView cluster, GroupProbes probes, Jobs jobs, LongSupplier tickets) {
    this.cluster = cluster;
    this.probes = probes;
    this.jobs = jobs;
    this.tickets = tickets;
  }

  void step(Firewall firewall, Moment now) {
    List<GroupName> probed = probes.groups(probing -> probing.interval() != null);
    groups.keySet().retainAll(Set.copyOf(probed));
    for (GroupName group : probed) {
      Watched one = groups.computeIfAbsent(group, _ -> new Watched());
      Holder holder = cluster.agreed().group(group).holder();
      if (holder != null && !one.running && one.proof.isDue(cluster.self().uptime(now))) {
        boolean master = holder.node().equals(cluster.self().id());
        Peer peer = cluster.heard().peer(holder.node());
        if (!master && peer != null) {
          one.clients.adopt(clientsOf(peer, group), cluster.self().uptime(now));
        }
        begin(firewall, group, one, master, now);
      }
    }
  }

  private static List<ClientPath> clientsOf(Peer master, GroupName group) {
    return master.health().evidence().stream()
        .filter(each -> group.equals(each.group()))
        .flatMap(each -> each.clients().stream())
        .toList();
  }

  private void begin(Firewall firewall, GroupName group, Watched one, boolean master, Moment now) {
    List<ClientAccess> access =
        probes.services(group).stream()
            .map(ProbeCall.Service::options)
            .map(ClientAccess::of)
            .toList();
    Set<String> addresses =
        access.stream()
            .flatMap(each -> each.provided().stream())
            .filter(each -> each.contains(":") || each.matches("[0-9.]+"))
            .collect(Collectors.toSet());
    Set<Integer> ports =
        access.stream()
            .flatMap(each -> each.ports().stream())
            .filter(each -> each.number().matches("[0-9]{1,5}"))
            .map(each -> Integer.valueOf(each.number()))
            .collect(Collectors.toSet());
    // The definition may have changed, and a node at another site has other addresses.
    one.clients.retain(each ->
        ports.contains(each.port())
            && (addresses.isEmpty()
                ? each.address().isEmpty()
                : addresses.contains(each.address())));
    Set<String> nodes =
        probes.nodeAddresses(now).stream()
            .map(each -> Leftover.named(each).key())
            .collect(Collectors.toSet());
    Map<String, String> devices = new HashMap<>();
    boolean checksRoutes = true;
    for (ProbeCall.Service each : probes.services(group)) {
      if (each.options().type() instanceof ServiceType.Vip vip) {
        checksRoutes &= master || vip.routes().isEmpty();
        vip.addresses().stream()
            .filter(address -> address.device() != null)
            .forEach(
                address -> devices.put(address.key(), Objects.requireNonNull(address.device())));
      }
    }
    var call =
        new Firewall.Call(
            one.clients.paths(),
            master ? ports : Set.of(),
            addresses,
            devices,
            nodes,
            checksRoutes);
    one.running = true;
    jobs.<Firewall.Trial>run(
        tickets.getAsLong(),
        job -> firewall.run(job, call),
        (trial, at) -> ended(one, master, trial, cluster.self().uptime(at)));
  }

  private static void ended(Watched one, boolean master, Firewall.Trial trial, Duration now) {
    one.running = false;
    if (master) {
      one.clients.update(trial.connected(), trial.rejected(), now);
    }
    List<ClientPath> known = one.clients.counted();
    one.reported = !known.isEmpty() || !trial.rejected().isEmpty() || trial.untried() != null;
    if (trial.untried() != null) {
      one.proof.unprovable(trial.untried(), AFTER_NO_TRIAL, now);
    } else if (known.isEmpty() && !trial.rejected().isEmpty()) {
      one.proof.unprovable("the trial rejects clients that are connected", PERIOD, now);
    } else {
      RecentClients.lockedOut(known, trial.rejected())
          .ifPresentOrElse(
              each -> one.proof.failed(words(each), now), () -> one.proof.passed(PERIOD, now));
    }
  }

  private static String words(ClientPath path) {
    String address = path.address().isEmpty() ? "" : " of " + path.address();
    return "a rule or a route keeps %s from port %d%s"
        .formatted(path.client(), path.port(), address);
  }

  /** A group without clients has none, and a first client does not end OK until it is tried. */
  List<Evidence> evidence() {
    List<Evidence> all = new ArrayList<>();
    groups.forEach((group, one) -> {
      Evidence evidence = one.proof.evidence(Evidence.Kind.FIREWALL, group, "");
      if (one.reported && evidence.outcome() != Evidence.Outcome.PENDING) {
        all.add(evidence.withClients(one.clients.counted()));
      }
    });
    return all;
  }
}
