package dev.koi.node.admin;

import dev.koi.config.Closest;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the groups of a starting node whose names are probably mistyped. If the node declared one,
 * it would promote the scripts of the real group beside that group's master.
 */
final class MisspeltGroups {

  private MisspeltGroups() {}

  /**
   * Each new group of the file that is named almost like one that the file has lost, with that one.
   *
   * @param earlier the groups that this node knew before it started
   */
  static SortedMap<GroupName, GroupName> find(
      Set<GroupName> file, Set<GroupName> earlier, ClusterSpec spec) {
    SortedMap<GroupName, GroupName> found = new TreeMap<>();
    for (GroupName name : file) {
      if (spec.groups().containsKey(name) || name.equals(GroupName.DEFAULT)) {
        continue;
      }
      Closest.to(
              name.text(),
              earlier.stream()
                  .filter(old -> !file.contains(old) && mayExist(spec, old))
                  .map(GroupName::text)
                  .filter(old -> !Closest.differInDigitsOnly(old, name.text()))
                  .sorted())
          .ifPresent(old -> found.put(name, new GroupName(old)));
    }
    return found;
  }

  /** Just after a start, the node may not have learned of a group again yet. */
  private static boolean mayExist(ClusterSpec spec, GroupName group) {
    GroupSpec declared = spec.groups().get(group);
    return declared == null || !declared.removed();
  }
}
