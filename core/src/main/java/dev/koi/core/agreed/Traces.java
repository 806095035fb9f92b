package dev.koi.core.agreed;

import dev.koi.core.name.ServiceName;
import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a promotion may leave on its machine, as the files of the run that held the group had it: whoever
 * cleans up after that run may find other files.
 *
 * @param leftovers by their names: addresses, mounts, units
 * @param services those that could be promoted
 * @param folder where their scripts were; null if that was not recorded, as in version 1 of the state file
 */
public record Traces(
    SortedSet<String> leftovers,
    SortedSet<ServiceName> services,
    @Nullable String folder,
    GroupSpec.Type type) {

  public static final Traces NONE = new Traces(Set.of(), Set.of());

  public Traces(Set<String> leftovers, Set<ServiceName> services) {
    this(leftovers, services, null, GroupSpec.Type.SCRIPT);
  }

  public Traces(
      Set<String> leftovers, Set<ServiceName> services, @Nullable String folder, GroupSpec.Type type) {
    this(new TreeSet<>(leftovers), new TreeSet<>(services), folder, type);
  }

  public Traces {
    leftovers = Collections.unmodifiableSortedSet(new TreeSet<>(leftovers));
    services = Collections.unmodifiableSortedSet(new TreeSet<>(services));
  }

  /** What remains when none of the services is promoted any more. */
  public Traces withoutServices() {
    return new Traces(leftovers, Set.of(), folder, type);
  }
}
