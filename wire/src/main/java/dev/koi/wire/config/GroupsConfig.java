package dev.koi.wire.config;

import dev.koi.core.name.GroupName;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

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
}
