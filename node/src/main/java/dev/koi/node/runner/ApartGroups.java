package dev.koi.node.runner;

import dev.koi.config.GroupsConfig;
import dev.koi.core.name.GroupName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Which groups {@code apart_from} separates, in either direction, and which this node holds. */
final class ApartGroups {

  private final Map<GroupName, Set<GroupName>> apart = new HashMap<>();
  private final Set<GroupName> held = new HashSet<>();

  void configure(GroupsConfig groups) {
    apart.clear();
    groups
        .sections()
        .forEach((group, section) -> section.apartFrom().forEach(other -> separate(group, other)));
  }

  /** A node starts with a group that names itself, and only warns of it. */
  private void separate(GroupName one, GroupName other) {
    if (!one.equals(other)) {
      apart.computeIfAbsent(one, _ -> new TreeSet<>()).add(other);
      apart.computeIfAbsent(other, _ -> new TreeSet<>()).add(one);
    }
  }

  /** Notes whether this node holds the group. Returns the groups whose reports that may change. */
  Set<GroupName> note(GroupName group, boolean holds) {
    boolean changed = holds ? held.add(group) : held.remove(group);
    return changed ? apart.getOrDefault(group, Set.of()) : Set.of();
  }

  boolean holdsApartFrom(GroupName group) {
    return apart.getOrDefault(group, Set.of()).stream().anyMatch(held::contains);
  }
}
