package dev.koi.config;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One {@code group} section of koi.conf, with its defaults filled in.
 *
 * @param folder where its services are; of a package, where its control script is
 * @param lease of its profile and class
 * @param leaseFromScript a package without a configured profile: its script's time-outs set the
 *     lease
 * @param failback null: never
 * @param apartFrom not replicated: each runner reports whether it holds one of these groups
 */
public record GroupConfig(
    GroupSpec.Type type,
    String folder,
    Timing lease,
    boolean leaseFromScript,
    Duration statusInterval,
    List<NodeName> runners,
    List<NodeName> prefer,
    @Nullable Duration failback,
    List<Leftover> leftovers,
    @Nullable ZoneName preferZone,
    List<GroupName> apartFrom) {

  public GroupConfig {
    runners = List.copyOf(runners);
    prefer = List.copyOf(prefer);
    leftovers = List.copyOf(leftovers);
    apartFrom = List.copyOf(apartFrom);
  }

  /** The part that is replicated. */
  public GroupSpec spec() {
    TreeSet<String> resources = new TreeSet<>();
    leftovers.forEach(leftover -> resources.add(leftover.key()));
    return new GroupSpec(
        type,
        GroupSpec.Origin.FILE,
        lease,
        runners,
        prefer,
        failback,
        resources,
        false,
        preferZone);
  }
}
