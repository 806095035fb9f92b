package dev.koi.node.status;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.GroupName;
import dev.koi.core.status.Groups;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the group that a request names, and writes the names of groups in messages. */
public final class GroupNames {

  private static final int MAX_LISTED = 5;

  private GroupNames() {}

  /** The refusal for a group that does not exist; null if it does, or if none is named. */
  public static @Nullable Response unknown(ClusterView cluster, @Nullable String group) {
    if (group == null) {
      return null;
    }
    GroupName name = new GroupName(group);
    if (name.equals(GroupName.DEFAULT) && cluster.agreed().spec().groups().isEmpty()) {
      return null;
    }
    if (Groups.inUse(cluster.agreed(), cluster.heard()).contains(name)) {
      return null;
    }
    if (cluster.heard().named(group).isPresent()) {
      return Response.refused(
          Refusal.UNKNOWN_GROUP,
          "%1$s is a node, not a group. To make it a master, run `koi move GROUP %1$s`."
              .formatted(group));
    }
    String next =
        cluster.agreed().level() < FeatureLevel.GROUPS
            ? "named groups need feature level 2; run `koi upgrade finalize`"
            : "`koi group list` shows the groups";
    return Response.refused(
        Refusal.UNKNOWN_GROUP, "No group " + group + " is known in this cluster: " + next + ".");
  }

  /** Such as "a, b, c, d, e and 12 more". */
  public static String list(Collection<?> names) {
    List<String> first = names.stream().limit(MAX_LISTED).map(Object::toString).toList();
    int more = names.size() - first.size();
    return String.join(", ", first) + (more == 0 ? "" : " and " + more + " more");
  }

  /** What limits a suggested command to the group. {@code default} needs nothing. */
  public static String option(GroupName group) {
    return group.equals(GroupName.DEFAULT) ? "" : " --group " + group;
  }

  /** What puts the group before a text about it. {@code default} is not named. */
  public static String prefix(GroupName group) {
    return group.equals(GroupName.DEFAULT) ? "" : group + ": ";
  }
}
