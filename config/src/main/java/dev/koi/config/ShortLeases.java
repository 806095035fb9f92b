package dev.koi.config;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a lease as short as that of profile instant needs, and which settings and services do not
 * fit it.
 */
public final class ShortLeases {

  /** A lease is short if the next holder waits less than this: half of what profile fast waits. */
  private static final Duration LIMIT = Profile.FAST.lease().electorWait().dividedBy(2);

  /**
   * A candidate must have answered a heartbeat within the lease wait (SAFETY E9), also if one is
   * lost.
   */
  private static final int HEARTBEATS_PER_WAIT = 4;

  private ShortLeases() {}

  /** Lines for {@link Bounds}, about the shortest lease; none if no lease is short. */
  static List<String> describe(Configuration configuration, Duration election) {
    Timing lease =
        configuration.groups().sections().values().stream()
            .filter(group -> !group.leaseFromScript())
            .map(GroupConfig::lease)
            .min(Comparator.comparing(Timing::electorWait))
            .orElse(configuration.time().lease());
    if (!isShort(lease)) {
      return List.of();
    }
    String wait = Durations.text(lease.electorWait());
    List<String> lines = new ArrayList<>();
    lines.add(
        ("a lease wait of %s needs real-time priority, a quiet LAN and a fast disk: a stall of %s"
                + " on the master or the leader demotes the group")
            .formatted(wait, Durations.text(lease.soft().minus(lease.renew()))));
    Duration heartbeat = configuration.time().heartbeat();
    if (heartbeat.multipliedBy(HEARTBEATS_PER_WAIT).compareTo(lease.electorWait()) > 0) {
      lines.add(
          ("warning: a heartbeat every %s is too slow for a lease wait of %s: healthy nodes may not"
                  + " count as candidates; set time.profile instant or a shorter"
                  + " time.heartbeat_interval")
              .formatted(Durations.text(heartbeat), wait));
    }
    if (election.compareTo(lease.electorWait()) > 0) {
      lines.add(
          ("warning: an election takes up to %s, longer than the lease wait of %s: a silent leader"
                  + " leaves the group without a master for that long; set time.profile instant")
              .formatted(Durations.text(election), wait));
    }
    return List.copyOf(lines);
  }

  /** Why a service of this type does not fit the lease of its group; null if it does. */
  public static @Nullable String misfit(
      Configuration configuration, GroupName group, ServiceType type) {
    GroupConfig section = configuration.groups().sections().get(group);
    Timing lease = section == null ? configuration.time().lease() : section.lease();
    if (!isShort(lease)
        || type instanceof ServiceType.Vip
        || type instanceof ServiceType.Link
        || lease.kind() == GroupClass.CRASH_ONLY) {
      return null;
    }
    return ("the lease of %s is meant for virtual IPs: when it is lost, this service has %s to"
            + " demote and %s more to stop before another node is promoted; use profile fast or"
            + " normal unless that is enough")
        .formatted(group, Durations.text(lease.demoteBound()), Durations.text(lease.budget()));
  }

  private static boolean isShort(Timing lease) {
    return lease.electorWait().compareTo(LIMIT) < 0;
  }
}
