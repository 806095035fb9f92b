package dev.koi.config;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups of koi.conf.
 *
 * @param sections by name; {@code default} only if its section has replicated settings of its own
 * @param packageFolder where the control scripts of packages are
 */
public record GroupsConfig(SortedMap<GroupName, GroupConfig> sections, String packageFolder) {

  public static final GroupsConfig NONE = new GroupsConfig(new TreeMap<>(), "/etc/koi/packages");

  public GroupsConfig {
    sections = Collections.unmodifiableSortedMap(new TreeMap<>(sections));
  }

  /** The sections without that of {@code default}. */
  public SortedMap<GroupName, GroupConfig> named() {
    SortedMap<GroupName, GroupConfig> named = new TreeMap<>(sections);
    named.remove(GroupName.DEFAULT);
    return named;
  }

  /**
   * Whether a group that may run on this node has the class.
   *
   * @param node null: on any node
   */
  public boolean hasClass(GroupClass kind, @Nullable NodeName node) {
    return sections.values().stream()
        .filter(
            group -> node == null || group.runners().isEmpty() || group.runners().contains(node))
        .anyMatch(group -> group.lease().kind() == kind);
  }
}
