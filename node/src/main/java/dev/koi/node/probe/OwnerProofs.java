package dev.koi.node.probe;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProofSchedule;
import dev.koi.core.message.Evidence;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.ServiceOptions;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The proof that a master admits the owner of its declared database. Its status makes the login.
 */
final class OwnerProofs {

  private static final Duration PERIOD = Duration.ofSeconds(20);

  private record Proof(ProofSchedule schedule, String token, boolean passes) {}

  private final ClusterView cluster;
  private final GroupProbes probes;
  private SortedMap<GroupName, Proof> proofs = new TreeMap<>();

  OwnerProofs(ClusterView cluster, GroupProbes probes) {
    this.cluster = cluster;
    this.probes = probes;
  }

  /** Reads the last results. A standby has an empty proof, which counts once it is the master. */
  List<Evidence> evidence(Duration uptime) {
    List<Evidence> all = new ArrayList<>();
    SortedMap<GroupName, Proof> next = new TreeMap<>();
    for (GroupName group : probes.groupsWith(each -> owner(each) != null)) {
      for (ProbeCall.Service service : probes.services(group)) {
        String owner = owner(service.options());
        if (owner != null) {
          Proof proof = update(group, service, uptime);
          next.put(group, proof);
          all.add(proof.schedule().evidence(Evidence.Kind.OWNER, group, owner));
        }
      }
    }
    proofs = next;
    return all;
  }

  private Proof update(GroupName group, ProbeCall.Service service, Duration uptime) {
    Epoch epoch = cluster.agreed().group(group).epoch();
    String token = service.options().environment().getOrDefault("LOGIN_ID", Dependency.ANY_TOKEN);
    boolean passes = probes.isMaster(group) && token.equals(probes.usable(group, service.name()));
    Proof known = proofs.get(group);
    Proof proof =
        known != null
                && known.schedule().epoch().equals(epoch)
                && known.token().equals(token)
                && known.passes() == passes
            ? known
            : new Proof(new ProofSchedule(epoch, Duration.ZERO), token, passes);
    if (passes && proof.schedule().isDue(uptime)) {
      proof.schedule().passed(PERIOD, uptime);
    }
    return proof;
  }

  private static @Nullable String owner(ServiceOptions options) {
    Map<String, String> variables = options.environment();
    return options.isDatabase() && variables.containsKey("DATABASE_NAME")
        ? variables.getOrDefault("DATABASE_OWNER", variables.get("DATABASE_NAME"))
        : null;
  }
}
