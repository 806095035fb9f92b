package dev.koi.core.message;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.name.NodeName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Digests of what a node has for a group, so that status can name the nodes that differ. They
 * decide nothing about leases.
 *
 * @param settings {@link #ofSettings} of the group as the node's own koi.conf has it; {@link
 *     #UNKNOWN} if the file does not have the group
 * @param scripts of the names and contents of its scripts; {@link #UNKNOWN} before the folder was
 *     read
 * @param services what each service consists of; empty from a node of an earlier version
 */
public record GroupDigests(long settings, long scripts, List<ServiceDigest> services) {

  public GroupDigests {
    services = List.copyOf(services);
  }

  /** As the level 2 release reports them. */
  public GroupDigests(long settings, long scripts) {
    this(settings, scripts, List.of());
  }

  /** Differs from nothing: it is left out of every comparison. */
  public static final long UNKNOWN = 0;

  /** What the level 1 release reports. */
  public static final GroupDigests NONE = new GroupDigests(UNKNOWN, UNKNOWN);

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** What a node reports at level 1. */
  public GroupDigests ofServicesOnly() {
    return new GroupDigests(UNKNOWN, UNKNOWN, services);
  }

  /** Whether both digests are known and unequal. */
  public static boolean differ(long one, long other) {
    return one != UNKNOWN && other != UNKNOWN && one != other;
  }

  /**
   * The digest of what koi.conf says about a group. Nodes of different versions compare it, so its
   * input is a wire format.
   */
  public static long ofSettings(GroupSpec spec) {
    Timing timing = spec.timing();
    List<NodeName> prefer = spec.prefer();
    Duration failback = spec.failback();
    if (spec.type() == GroupSpec.Type.PACKAGE) {
      // Its control script may set the lease and the preferred nodes, and has a digest of its own.
      timing = Profile.NORMAL.lease().as(timing.kind(), new Watchdog(Duration.ZERO));
      prefer = List.of();
    }
    // A group without a preferred zone keeps the digest that older nodes compute.
    String zone = spec.preferZone() == null ? "" : " zone:" + spec.preferZone();
    return ofText(
        String.join(
            "\n",
            spec.type().name(),
            timing.kind().name(),
            Long.toString(timing.renew().toNanos()),
            Long.toString(timing.soft().toNanos()),
            Long.toString(timing.hard().toNanos()),
            Long.toString(timing.budget().toNanos()),
            Long.toString(timing.end().toNanos()),
            String.join(" ", spec.runners().stream().map(node -> node.text()).sorted().toList()),
            String.join(" ", prefer.stream().map(node -> node.text()).toList()) + zone,
            failback == null ? "never" : failback.toString(),
            String.join("\0", spec.resources())));
  }

  /** The 64-bit FNV-1a hash of a text; never {@link #UNKNOWN}. */
  public static long ofText(String text) {
    long hash = FNV_OFFSET;
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (b & 0xff)) * FNV_PRIME;
    }
    return hash == UNKNOWN ? 1 : hash;
  }
}
