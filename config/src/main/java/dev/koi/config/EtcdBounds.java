package dev.koi.config;

import dev.koi.core.lease.Outage;
import dev.koi.core.lease.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What an election inside etcd means for the groups: no lease is confirmed while it lasts. */
final class EtcdBounds {

  private static final int MAX_NAMED = 5;

  private EtcdBounds() {}

  static List<String> describe(Configuration configuration) {
    EtcdConfig etcd = configuration.cluster().etcd();
    if (etcd == null) {
      return List.of();
    }
    Duration election = etcd.etcdElection();
    List<String> demoted = new ArrayList<>();
    if (isDemoted(configuration.time().lease(), election)) {
      demoted.add("default");
    }
    configuration
        .groups()
        .named()
        .forEach((name, group) -> {
          if (!group.leaseFromScript() && isDemoted(group.lease(), election)) {
            demoted.add(name.text());
          }
        });
    List<String> lines = new ArrayList<>();
    String pause =
        "etcd loses its leader: it confirms no lease for up to " + Durations.text(election);
    lines.add(
        demoted.isEmpty()
            ? pause + ", and no master notices"
            : "warning: %s, which demotes %s: use `profile relaxed`, or a longer time.lease_soft"
                .formatted(pause, names(demoted)));
    // A new etcd leader starts every lease anew, and adds an election time-out to it.
    lines.add(
        "etcd's leader and koi's are lost together: a failover takes up to %s longer"
            .formatted(Durations.text(election.plus(etcd.electionTimeout()))));
    return List.copyOf(lines);
  }

  private static boolean isDemoted(Timing lease, Duration election) {
    return Outage.of(lease, election).isLeaderMissed(lease);
  }

  private static String names(List<String> groups) {
    int more = groups.size() - MAX_NAMED;
    return (groups.size() == 1 ? "group " : "groups ")
        + String.join(", ", more > 0 ? groups.subList(0, MAX_NAMED) : groups)
        + (more > 0 ? " and " + more + " more" : "");
  }
}
