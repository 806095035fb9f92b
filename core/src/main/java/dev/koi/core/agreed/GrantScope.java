package dev.koi.core.agreed;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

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

  /** Whether a grant with these settings would name the same. */
  public boolean covers(GroupSpec spec) {
    return type == spec.type() && resources.equals(spec.resources());
  }

  /** The scope of the next grant of a group with these settings. */
  public static GrantScope of(GroupSpec spec) {
    return new GrantScope(spec.type(), spec.resources());
  }
}
