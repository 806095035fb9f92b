package dev.koi.core.agreed;

import dev.koi.core.name.GroupName;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a grant covers, fixed for its epoch (SAFETY E10). A group whose settings name something else
 * is released before it is granted with them.
 *
 * @param resources addresses, mounts and units that no other group gets while the grant lasts
 */
public record GrantScope(GroupSpec.Type type, SortedSet<String> resources) {

  public GrantScope {
    resources = Collections.unmodifiableSortedSet(new TreeSet<>(resources));
  }

  /**
   * The scope of a group's next grant; null if it was never declared. {@code default} is still
   * granted after its settings were removed, and has no resources then.
   */
  public static @Nullable GrantScope next(ClusterSpec cluster, GroupName name) {
    GroupSpec spec = cluster.groups().get(name);
    if (spec == null) {
      return null;
    }
    return spec.removed() ? new GrantScope(GroupSpec.Type.SCRIPT, new TreeSet<>()) : of(spec);
  }

  /** The scope of the next grant of a group with these settings. */
  public static GrantScope of(GroupSpec spec) {
    return new GrantScope(spec.type(), spec.resources());
  }
}
